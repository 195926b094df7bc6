import { appendAsLeader } from './leader-log.ts';
import { changeRole, type Raft, send } from './raft.ts';
import { EntryKind, type Failure, type MemberId, type TransferId } from './types.ts';

/**
 * A peer that has been silent for this fraction of the election timeout is not a transfer target. A lower value would
 * rule out every peer on a loaded machine.
 */
const maxSilenceFraction = 0.5;

/**
 * Starts a leadership transfer (thesis §3.10). The leader stops accepting proposals, brings the target up to date, and
 * sends it a timeoutNow.
 *
 * A timeoutNow that arrives after the transfer was aborted must not depose the leader, so the leader appends a no-op
 * when it aborts. A target that has the no-op sees that the request is stale. A target that lacks it loses the pre-vote
 * once the no-op has reached a quorum.
 */
export function transferLeadership(raft: Raft, id: TransferId, to: MemberId | 'best'): void {
  const target = to === 'best' ? mostCaughtUp(raft) : to;
  const reason = checkTransfer(raft, target);
  if (reason !== null || target === null) {
    raft.outbox.failed.push(failure(raft, id, reason ?? 'invalid-target'));
    return;
  }
  raft.transfer = { id, to: target, deadline: raft.now + raft.options.electionMs, sentTimeoutNow: false };
}

function checkTransfer(raft: Raft, target: MemberId | null): Failure['reason'] | null {
  if (raft.role !== 'leader') return 'not-leader';
  if (raft.transfer !== null) return 'transferring';
  const others = raft.configuration.voters.filter((member) => member !== raft.options.id);
  if (target === null) return others[0] === undefined ? 'invalid-target' : checkTarget(raft, others[0]);
  return others.includes(target) ? checkTarget(raft, target) : 'invalid-target';
}

/** Returns why `target` cannot take over now, or null. A doomed transfer would block writes until it timed out. */
function checkTarget(raft: Raft, target: MemberId): 'target-unreachable' | 'target-behind' | null {
  const progress = raft.progress.get(target);
  const silenceMs = maxSilenceFraction * raft.options.electionMs;
  if (progress === undefined || progress.isDisconnected || raft.now - progress.lastContact > silenceMs)
    return 'target-unreachable';
  const needsSnapshot = progress.state === 'snapshot' || progress.next <= raft.log.base.index;
  return needsSnapshot || !progress.canLead ? 'target-behind' : null;
}

/** Aborts the transfer if its target can no longer take over. Runs once per output, before replication. */
export function abortDoomedTransfer(raft: Raft): void {
  const reason = raft.transfer === null ? null : checkTarget(raft, raft.transfer.to);
  if (reason !== null) abortTransfer(raft, reason);
}

/** Sends the timeoutNow once the whole log is durable on the target. Runs once per output. */
export function advanceTransfer(raft: Raft): void {
  const { transfer } = raft;
  if (transfer === null || transfer.sentTimeoutNow) return;
  if (raft.progress.get(transfer.to)?.match !== raft.log.lastIndex) return;
  transfer.sentTimeoutNow = true;
  sendTimeoutNow(raft, transfer.to);
}

/** Resends the timeoutNow with each heartbeat, in case it was lost. */
export function resendTimeoutNow(raft: Raft): void {
  if (raft.transfer?.sentTimeoutNow === true) sendTimeoutNow(raft, raft.transfer.to);
}

export function transferTimeout(raft: Raft): void {
  if (raft.transfer !== null && raft.now >= raft.transfer.deadline) abortTransfer(raft, 'transfer-timeout');
}

function abortTransfer(raft: Raft, reason: Failure['reason']): void {
  const { transfer } = raft;
  if (transfer === null) return;
  raft.transfer = null;
  raft.outbox.failed.push(failure(raft, transfer.id, reason));
  // Invalidate any timeoutNow still in flight. See `transferLeadership`.
  if (transfer.sentTimeoutNow) appendAsLeader(raft, EntryKind.Noop, new Uint8Array(0));
}

/** Steps down and nominates a successor, which saves the cluster an election timeout. */
export function resign(raft: Raft): void {
  const successor = mostCaughtUp(raft);
  if (successor !== null) sendTimeoutNow(raft, successor);
  changeRole(raft, 'follower', null);
}

function sendTimeoutNow(raft: Raft, to: MemberId): void {
  // Votes for a transfer bypass the lease, and this message can arrive at any later time in the term.
  raft.lease.revoke();
  send(raft, { type: 'timeoutNow', from: raft.options.id, to, term: raft.term, lastIndex: raft.log.lastIndex });
}

/** Returns the eligible transfer target with the highest match index, or null if there is none. */
function mostCaughtUp(raft: Raft): MemberId | null {
  let best: MemberId | null = null;
  let bestMatch = -1;
  for (const member of raft.configuration.voters) {
    const progress = raft.progress.get(member);
    if (progress === undefined || checkTarget(raft, member) !== null || progress.match <= bestMatch) continue;
    best = member;
    bestMatch = progress.match;
  }
  return best;
}

function failure(raft: Raft, id: TransferId, reason: Failure['reason']): Failure {
  return { what: 'transfer', id, reason, detail: null, leaderHint: raft.leader };
}
