import { fail } from './assertion.ts';
import type { Append, CommitNotice, Heartbeat, ReadSequence } from './message.ts';
import { acknowledge, type Raft, recordLeaderContact, send, sendWhenDurable } from './raft.ts';
import type { Index, MemberId } from './types.ts';

/** Runs the consistency check, appends the new entries and advances the commit index (Raft §5.3). */
export function handleAppend(raft: Raft, message: Append): void {
  recordLeaderContact(raft, message.from);
  const { log } = raft;
  const previous = { index: message.prevIndex, term: message.prevTerm };
  log.checkLeaderPosition(previous);
  // Committed entries may be compacted, so a delayed append that starts among them skips the rest of the check.
  if (message.prevIndex >= log.committed && !log.matches(previous)) {
    const hint = log.terms.lastAtMost(message.prevIndex, message.prevTerm);
    sendWhenDurable(raft, {
      type: 'appendRejected',
      from: raft.options.id,
      to: message.from,
      term: raft.term,
      rejected: message.prevIndex,
      hintIndex: hint.index,
      hintTerm: hint.term,
    });
    return;
  }
  if (isBacklogFull(raft, message)) return;
  // A leader has the entries of its own term. It must show that it has the other committed ones, or a leader that has
  // lost them would skip the conflict.
  const known = log.termAt(log.committed) === raft.term ? log.committed : 0;
  const match = Math.max(message.prevIndex + message.entries.length, known) as Index;
  appendMissing(raft, message);
  // Commit only up to `match`. Later entries may be left over from an old term and absent from the leader's log.
  log.commitTo(Math.min(message.commit, match) as Index);
  accept(raft, message, match);
}

/**
 * Returns whether to drop the append because the state machine is too far behind. The leader retries after the next
 * heartbeat.
 *
 * Only committed entries count, since they drain without further appends. Counting uncommitted entries could deadlock:
 * a new leader needs its own entry acknowledged before it can commit them.
 */
function isBacklogFull({ log, options }: Raft, { entries }: Append): boolean {
  const first = log.firstNew(entries);
  if (first === null || first.index <= log.lastIndex) return false;
  return log.backlogBytes > options.maxUnappliedBytes || log.backlogEntries > options.maxUnappliedEntries;
}

/** Appends new entries, truncating only at a real conflict. A delayed append must not undo a later one. */
function appendMissing(raft: Raft, { entries }: Append): void {
  const first = raft.log.firstNew(entries);
  if (first === null) return;
  if (first.index <= raft.log.lastIndex) {
    raft.log.truncateFrom(first.index);
    raft.configurations.truncateFrom(first.index);
  }
  raft.durability.stageEntries(first.index);
  for (const entry of entries) {
    if (entry.index < first.index) continue;
    raft.log.append(entry);
    raft.configurations.append(entry);
  }
}

function accept(raft: Raft, message: Append, match: Index): void {
  // An acknowledgement must be recorded on disk before it is sent, so force a write even if no entry is new.
  if (acknowledge(raft, match)) raft.durability.stageHardState();
  const { options, term } = raft;
  sendWhenDurable(raft, { type: 'appendAccepted', from: options.id, to: message.from, term, match });
}

export function handleHeartbeat(raft: Raft, message: Heartbeat): void {
  recordLeaderContact(raft, message.from);
  learnCommit(raft, message);
  sendHeartbeatResponse(raft, message.from, message.readSequence);
}

/** Tells the leader about the first waiter at once, with a response that confirms no round of heartbeats. */
export function setWaiters(raft: Raft, present: boolean): void {
  raft.hasWaiters = present;
  if (present && raft.role === 'follower' && raft.leader !== null) sendHeartbeatResponse(raft, raft.leader, 0);
}

function sendHeartbeatResponse(raft: Raft, to: MemberId, readSequence: ReadSequence): void {
  const { hasWaiters, options, term } = raft;
  const canLead = raft.restoring === null;
  send(raft, { type: 'heartbeatResponse', from: options.id, to, term, readSequence, canLead, hasWaiters });
}

export function handleCommitNotice(raft: Raft, message: CommitNotice): void {
  recordLeaderContact(raft, message.from);
  learnCommit(raft, message);
}

/** Advances the commit index. The leader caps it at our match index, so a shorter log means the disk lost data. */
function learnCommit(raft: Raft, { commit }: Heartbeat | CommitNotice): void {
  if (commit > raft.log.lastIndex)
    fail(`acknowledged entries were lost: leader committed ${commit}, but the log ends at ${raft.log.lastIndex}`);
  if (commit > raft.log.committed) raft.log.commitTo(commit);
}
