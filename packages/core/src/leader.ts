import { appendAsLeader, trackMembers } from './leader-log.ts';
import type { HeartbeatResponse, ReadSequence } from './message.ts';
import type { Progress } from './progress.ts';
import { reachedByQuorum } from './quorum.ts';
import { changeRole, type Raft, send } from './raft.ts';
import { advanceCommit } from './replication.ts';
import { resendTimeoutNow, resign } from './transfer.ts';
import { EntryKind, type Index, type MemberId, type Proposal } from './types.ts';

/** A write gets another election timeout for each 512 KiB that wait to be applied, and at most five in all. */
const backlogBytesPerTimeout = 524_288;
const maxStallTimeouts = 5;

export function becomeLeader(raft: Raft): void {
  changeRole(raft, 'leader', raft.options.id);
  trackMembers(raft, (raft.log.lastIndex + 1) as Index);
  raft.lease.begin();
  // Entries from earlier terms commit only through an entry of this term (Raft §5.4.2), so append one right away.
  raft.termStart = appendAsLeader(raft, EntryKind.Noop, new Uint8Array(0));
  raft.roundsAt = [raft.now];
  raft.quorumContact = Number.NEGATIVE_INFINITY;
  raft.backlogBeforeWait = 0;
  raft.heartbeatDeadline = raft.now + raft.options.heartbeatMs;
  heartbeat(raft);
}

export function propose(raft: Raft, proposals: readonly Proposal[]): void {
  for (const { id, data } of proposals) {
    const reason = checkProposal(raft, data.byteLength);
    if (reason === null) {
      const index = appendAsLeader(raft, EntryKind.Command, data);
      raft.outbox.accepted.push({ id, index, term: raft.term });
    } else {
      raft.outbox.failed.push({ what: 'proposal', id, reason, detail: null, leaderHint: raft.leader });
    }
  }
}

function checkProposal(raft: Raft, bytes: number): 'not-leader' | 'transferring' | 'overloaded' | null {
  if (raft.role !== 'leader') return 'not-leader';
  if (raft.transfer !== null) return 'transferring';
  const { maxUnappliedBytes, maxUnappliedEntries } = raft.options;
  const { unappliedBytes, unappliedEntries } = raft.log;
  // Always admit one entry, even if it exceeds the limit by itself.
  if (unappliedEntries === 0) return null;
  return unappliedBytes + bytes > maxUnappliedBytes || unappliedEntries >= maxUnappliedEntries ? 'overloaded' : null;
}

/**
 * Sends heartbeats, or steps down if a quorum has ignored an election timeout's worth of them (CheckQuorum, thesis
 * §6.2). It counts rounds and not time, because after a pause this timer fires before the responses have been read.
 */
export function heartbeatTimeout(raft: Raft): void {
  const lastContact = reachedByQuorum(raft.configuration, (member) => lastContactWith(raft, member));
  raft.unansweredRounds = lastContact > raft.quorumContact ? 0 : raft.unansweredRounds + 1;
  raft.quorumContact = lastContact;
  if (raft.unansweredRounds * raft.options.heartbeatMs >= raft.options.electionMs) {
    changeRole(raft, 'follower', null);
    return;
  }
  const since = raft.durability.waitingSince ?? raft.now;
  const isNewWait = raft.roundsAt.every((at) => at <= since);
  raft.roundsAt = raft.roundsAt.filter((at) => at >= since);
  if (isDiskStalled(raft)) {
    resign(raft);
    return;
  }
  if (isNewWait) raft.backlogBeforeWait = raft.log.unappliedBytes;
  raft.roundsAt = [...raft.roundsAt, raft.now];
  raft.heartbeatDeadline = raft.now + raft.options.heartbeatMs;
  heartbeat(raft);
  resendTimeoutNow(raft);
}

/**
 * Returns whether a write has been in flight for over an election timeout. Such a leader applies nothing, yet its
 * heartbeats prevent the election of a healthy one (hashicorp/raft #503, #614; consul #3552).
 *
 * A backlog extends the timeout, because a flood slows down a healthy disk, and would do the same to the next leader.
 * Only the backlog from when the write began counts, because a stalled disk causes a backlog itself.
 *
 * Like CheckQuorum, it counts rounds and not time. A write takes several turns of the event loop, so a leader that is
 * paused or short of CPU time would blame its disk.
 */
function isDiskStalled({ backlogBeforeWait, options, roundsAt }: Raft): boolean {
  const timeouts = Math.min(1 + Math.floor(backlogBeforeWait / backlogBytesPerTimeout), maxStallTimeouts);
  return (roundsAt.length - 1) * options.heartbeatMs >= timeouts * options.electionMs;
}

/**
 * Sends a round of heartbeats, by default to all peers. Leaves `heartbeatDeadline` alone, or frequent reads would
 * starve CheckQuorum.
 */
export function heartbeat(raft: Raft, recipients?: readonly MemberId[]): ReadSequence {
  const readSequence = raft.reads.nextSequence();
  raft.lease.sent(readSequence, raft.now);
  for (const [to, progress] of raft.progress) {
    if (recipients?.includes(to) === false) continue;
    const commit = Math.min(raft.log.committed, progress.match) as Index;
    progress.sentCommit = commit;
    send(raft, {
      type: 'heartbeat',
      from: raft.options.id,
      to,
      term: raft.term,
      commit,
      readSequence,
    });
  }
  return readSequence;
}

export function handleHeartbeatResponse(raft: Raft, message: HeartbeatResponse): void {
  const progress = raft.progress.get(message.from);
  if (progress === undefined) return;
  progress.recordContact(raft.now);
  progress.canLead = message.canLead;
  progress.hasWaiters = message.hasWaiters;
  if (message.readSequence > progress.readSequence) progress.readSequence = message.readSequence;
  // The last append or its response may have been lost, so retry even if the window is full. Retry at most once per
  // heartbeat interval, because reads can trigger thousands of heartbeat responses per second.
  if (progress.state === 'snapshot') return;
  if (progress.match < raft.log.lastIndex && raft.now - progress.lastActivity >= raft.options.heartbeatMs) {
    progress.lastActivity = raft.now;
    if (progress.isProbeDue(raft.log)) progress.probeSent = false;
    else sendEmptyAppend(raft, message.from, progress);
  }
}

/** Sends an empty append, which the peer rejects if an earlier one was lost (etcd's replicate_pause, etcd #14633). */
function sendEmptyAppend(raft: Raft, to: MemberId, progress: Progress): void {
  const prevIndex = (progress.next - 1) as Index;
  const prevTerm = raft.log.termAt(prevIndex);
  // The entry was compacted, so the peer needs a snapshot instead.
  if (prevTerm === null) return;
  const { log, options, term } = raft;
  send(raft, { type: 'append', from: options.id, to, term, prevIndex, prevTerm, commit: log.committed, entries: [] });
}

/** Recomputes the commit index after a local write. The leader's disk counts toward the quorum like any other. */
export function handleLocalWrite(raft: Raft): void {
  if (raft.role === 'leader') advanceCommit(raft);
}

function lastContactWith(raft: Raft, member: MemberId): number {
  return member === raft.options.id ? raft.now : (raft.progress.get(member)?.lastContact ?? Number.NEGATIVE_INFINITY);
}
