import { fail } from './assertion.ts';
import { sizeOf } from './log.ts';
import type { AppendAccepted, AppendRejected } from './message.ts';
import type { Progress } from './progress.ts';
import { leadingQuorum, reachedByQuorum } from './quorum.ts';
import { type Raft, send } from './raft.ts';
import { expireSnapshot, sendSnapshot } from './snapshot.ts';
import type { Entry, Index, LoadToken, MemberId, Millis } from './types.ts';

/** Probes up to this fraction of `maxAppendBytes` are resent without first checking whether they arrived. */
const smallProbeShare = 1 / 64;

/** Appends per heartbeat interval for a peer whose entries are held back (docs/decisions/batches.md). */
const batchesPerHeartbeat = 5;

/** Sends each peer what flow control allows. Runs once per output, which batches proposals into one append. */
export function replicate(raft: Raft): void {
  raft.appendDeadline = Number.POSITIVE_INFINITY;
  for (const [member, progress] of raft.progress) {
    if (progress.state === 'snapshot') expireSnapshot(raft, progress);
    else if (needsSnapshot(raft, progress)) sendSnapshot(raft, member, progress);
    else if (canWait(raft, member, progress)) raft.appendDeadline = Math.min(raft.appendDeadline, progress.batchUntil);
    else sendEntries(raft, member, progress);
    if (progress.hasWaiters) sendCommitNotice(raft, member, progress);
  }
}

/** Returns whether the peer's next entry has been compacted and replication to it is not paused. */
function needsSnapshot({ log }: Raft, progress: Progress): boolean {
  return progress.next <= log.base.index && !(progress.state === 'probe' && progress.probeSent);
}

/**
 * Returns whether to hold back new entries, because the peer has no clients and is not needed for the quorum.
 * If a member of the leading quorum slows down, this peer overtakes it with that batch and takes its place.
 */
function canWait(
  { configuration, log, now, options, progress: all, transfer }: Raft,
  peer: MemberId,
  progress: Progress,
): boolean {
  if (progress.hasWaiters || now >= progress.batchUntil || progress.next > log.lastIndex) return false;
  // Writes are paused for a transfer's target, and no later leader replicates to a removed member.
  if (transfer?.to === peer || progress.leaving !== null) return false;
  const matchOf = (member: MemberId): number =>
    member === options.id ? Number.POSITIVE_INFINITY : (all.get(member)?.match ?? 0);
  const matchedAtOf = (member: MemberId): Millis => all.get(member)?.matchedAt ?? 0;
  return !leadingQuorum(configuration, matchOf, matchedAtOf).includes(peer);
}

function sendEntries(raft: Raft, member: MemberId, progress: Progress): void {
  if (progress.next <= raft.log.base.index) return;
  while (progress.next <= raft.log.lastIndex && progress.mayReceive(raft.options)) {
    const entries = raft.log.slice(progress.next, raft.options.maxAppendBytes);
    if (entries === null) load(raft, progress);
    else sendAppend(raft, member, progress, entries);
  }
}

function sendAppend(raft: Raft, to: MemberId, progress: Progress, entries: readonly Entry[]): void {
  const { log, options, term } = raft;
  const prevIndex = (progress.next - 1) as Index;
  const prevTerm = log.termAt(prevIndex);
  const last = entries.at(-1);
  if (prevTerm === null || last === undefined || entries[0]?.index !== progress.next)
    fail(`append must start at next index ${progress.next}`);
  send(raft, { type: 'append', from: options.id, to, term, prevIndex, prevTerm, commit: log.committed, entries });
  progress.sentCommit = Math.min(log.committed, last.index) as Index;
  const bytes = entries.reduce((sum, entry) => sum + sizeOf(entry), 0);
  progress.sent(last.index, bytes, raft.now);
  if (last.index === log.lastIndex) progress.batchUntil = raft.now + options.heartbeatMs / batchesPerHeartbeat;
  if (bytes <= smallProbeShare * options.maxAppendBytes) progress.probedAt = null;
}

/** Sends the commit index unless an append or heartbeat has already carried it. */
function sendCommitNotice(raft: Raft, to: MemberId, progress: Progress): void {
  const commit = Math.min(raft.log.committed, progress.match) as Index;
  if (commit <= progress.sentCommit) return;
  progress.sentCommit = commit;
  send(raft, { type: 'commitNotice', from: raft.options.id, to, term: raft.term, commit });
}

function load(raft: Raft, progress: Progress): void {
  const token: LoadToken = raft.nextToken++;
  progress.loading = token;
  raft.outbox.loads.push({ token, from: progress.next, maxBytes: raft.options.maxAppendBytes });
}

/** Sends entries loaded from storage, if the peer still needs them. */
export function entriesLoaded(raft: Raft, token: LoadToken, entries: readonly Entry[]): void {
  for (const [member, progress] of raft.progress) {
    if (progress.loading !== token) continue;
    progress.loading = null;
    // Pause after a failed read. An immediate retry would spin on failing storage.
    if (entries[0]?.index !== progress.next) progress.pause(raft.now);
    // The log was compacted during the read, so `replicate` will send a snapshot.
    else if (progress.next <= raft.log.base.index) continue;
    else if (progress.mayReceive(raft.options)) sendAppend(raft, member, progress, entries);
  }
}

export function handleAppendAccepted(raft: Raft, message: AppendAccepted): void {
  const progress = raft.progress.get(message.from);
  if (progress === undefined) return;
  progress.recordContact(raft.now);
  progress.accepted(message.match, { base: raft.log.base.index, last: raft.log.lastIndex }, raft.now);
  retryProbeIfLost(raft, progress);
  advanceCommit(raft);
}

/** Allows a resend once a response shows that the probe was lost. Resending on silence would flood a slow link. */
function retryProbeIfLost({ now, options }: Raft, progress: Progress): void {
  if (progress.probedAt !== null && now - progress.probedAt >= options.heartbeatMs) progress.probeSent = false;
}

/**
 * Moves `next` back after a failed consistency check. The peer's hint skips the peer's entries whose term is too high
 * to match. The leader then skips its own entries whose term is higher than the hint's.
 */
export function handleAppendRejected(raft: Raft, message: AppendRejected): void {
  const progress = raft.progress.get(message.from);
  if (progress === undefined) return;
  progress.recordContact(raft.now);
  if (progress.isStaleRejection(message.rejected)) return;
  // `common` is never below the log's base, but the hint can be. `next` then follows the hint, triggering a snapshot.
  const common = raft.log.terms.lastAtMost(message.hintIndex, message.hintTerm);
  const next = Math.min(message.rejected, message.hintIndex + 1, common.index + 1);
  progress.probeFrom(Math.max(next, progress.match + 1) as Index);
}

/** Falls back to probing after the transport dropped a message to `member`. */
export function unreachable(raft: Raft, member: MemberId): void {
  const progress = raft.progress.get(member);
  if (progress?.state === 'replicate') progress.probeFrom((progress.match + 1) as Index);
  else if (progress !== undefined) progress.probedAt = null;
}

/** Commits up to the highest entry that is durable on a quorum, if it is from this term (Raft §5.3, §5.4.2). */
export function advanceCommit(raft: Raft): void {
  const { configuration, durability, log, options, progress } = raft;
  const quorumIndex = reachedByQuorum(configuration, (member) =>
    member === options.id ? durability.durableIndex : (progress.get(member)?.match ?? 0),
  ) as Index;
  if (quorumIndex > log.committed && log.termAt(quorumIndex) === raft.term) log.commitTo(quorumIndex);
}
