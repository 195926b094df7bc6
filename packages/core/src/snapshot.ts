import type { Progress } from './progress.ts';
import { acknowledge, becomeFollower, type Raft, sendWhenDurable } from './raft.ts';
import type { Index, LogPosition, MemberId, SnapshotMeta, SnapshotToken, Term } from './types.ts';

/** Starts a snapshot transfer to a peer that needs compacted entries (Raft §7), unless the peer is inactive. */
export function sendSnapshot(raft: Raft, member: MemberId, progress: Progress): void {
  if (raft.now - progress.lastContact > raft.options.electionMs) return;
  const token: SnapshotToken = raft.nextToken++;
  progress.beginSnapshot({ token, atLeast: raft.checkpointed, lastProgress: raft.now });
  const { base } = raft.log;
  const oldest = raft.termStart < base.index ? { index: raft.termStart, term: raft.term } : base;
  raft.outbox.snapshotSends.push({ token, member, atLeast: raft.checkpointed, oldest });
}

/** Resumes replication after the snapshot. If the peer did not install it, it will reject the next append. */
export function snapshotSent(raft: Raft, token: SnapshotToken, index: Index): void {
  for (const progress of raft.progress.values()) {
    if (progress.snapshot?.token === token) progress.snapshotSent(index, raft.now);
  }
}

/** Pauses replication to the peer. A later heartbeat response triggers a retry. */
export function snapshotFailed(raft: Raft, token: SnapshotToken): void {
  for (const progress of raft.progress.values()) {
    if (progress.snapshot?.token === token) progress.pause(raft.now);
  }
}

/** Extends the deadline, so that a large snapshot on a slow link can take as long as it needs. */
export function snapshotProgress(raft: Raft, token: SnapshotToken): void {
  for (const { snapshot } of raft.progress.values()) {
    if (snapshot?.token === token) snapshot.lastProgress = raft.now;
  }
}

/** Fails a transfer that the driver stopped reporting on. The peer would otherwise be stuck forever (etcd #10225). */
export function expireSnapshot(raft: Raft, progress: Progress): void {
  const lastProgress = progress.snapshot?.lastProgress ?? raft.now;
  if (raft.now - lastProgress > raft.options.snapshotDeadlineMs) progress.pause(raft.now);
}

/** Checks committed positions of the leader's log, because its snapshot would erase any evidence of lost writes. */
export function snapshotOffered(raft: Raft, positions: readonly LogPosition[]): void {
  for (const position of positions) raft.log.checkLeaderPosition(position);
}

/**
 * Installs or discards a staged snapshot. A snapshot contains only committed state, so it is valid even from a deposed
 * leader. It replaces the log only if the log lacks the snapshot's last entry (Raft §7).
 */
export function snapshotReceived(raft: Raft, snapshot: SnapshotMeta, term: Term): void {
  const { durability, log, outbox } = raft;
  const { position } = snapshot;
  log.checkLeaderPosition(position);
  if (term > raft.term) becomeFollower(raft, term, null);
  const isNewer = raft.role !== 'leader' && position.index > log.committed;
  if (!isNewer || durability.isInstalling || log.matches(position)) {
    if (isNewer && log.matches(position)) log.commitTo(position.index);
    outbox.discarded.push(snapshot.id);
    return;
  }
  install(raft, snapshot);
}

/** Marks the restore as complete, unless a newer snapshot has been installed since. */
export function restored(raft: Raft, id: string): void {
  if (raft.restoring === id) raft.restoring = null;
}

function install(raft: Raft, snapshot: SnapshotMeta): void {
  const { durability, log } = raft;
  const { index } = snapshot.position;
  // End any campaign, because its vote requests describe the log being replaced.
  if (raft.role !== 'follower') becomeFollower(raft, raft.term, null);
  durability.stageSnapshot(snapshot, log.committed);
  raft.restoring = snapshot.id;
  log.resetTo(snapshot.position);
  raft.configurations.resetTo(index, snapshot.configuration);
  raft.checkpointed = index;
  // The log may now end before an index acknowledged in an earlier term, so update the acknowledgement high-water mark.
  acknowledge(raft, index);
  if (raft.leader === null) return;
  const { leader: to, options, term } = raft;
  sendWhenDurable(raft, { type: 'appendAccepted', from: options.id, to, term, match: index });
}
