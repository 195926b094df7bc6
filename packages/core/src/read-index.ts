import { heartbeat } from './leader.ts';
import type { ReadIndexRequest, ReadIndexResponse, ReadSequence } from './message.ts';
import { leadingQuorum, reachedByQuorum } from './quorum.ts';
import { type Raft, send } from './raft.ts';
import type { Round } from './reads.ts';
import type { MemberId, Millis, ReadId } from './types.ts';

/** Under load, this many rounds of reads per heartbeat interval go to all peers. */
const broadcastsPerHeartbeat = 10;

/** Requests an index at which a read that starts now is linearizable. */
export function readIndex(raft: Raft, id: ReadId): void {
  const { reads } = raft;
  if (raft.leader === null) rejectRead(raft, id, 'not-leader');
  else if (reads.localCount >= raft.options.maxWaitingReads) rejectRead(raft, id, 'overloaded');
  else if (raft.role === 'leader') reads.waiting.push(id);
  else reads.unsent.push(id);
}

function rejectRead(raft: Raft, id: ReadId, reason: 'not-leader' | 'overloaded'): void {
  raft.outbox.failed.push({ what: 'read', id, reason, detail: null, leaderHint: raft.leader });
}

/** Confirms all queued reads as one batch, or forwards the batch to the leader. Runs once per output. */
export function advanceReads(raft: Raft): void {
  if (raft.role === 'leader') startRound(raft);
  else forwardReads(raft);
}

function startRound(raft: Raft): void {
  const { log, options, reads } = raft;
  if (!reads.hasWaiting) return;
  // A leader's commit index may be stale until it commits in its own term (Raft §8), even in a one-member cluster.
  if (log.termAt(log.committed) !== raft.term) return;
  releaseReads(raft, {
    index: log.committed,
    local: [],
    requests: reads.takeRequests(({ member }) => isMajorityWith(raft, member)),
  });
  if (!reads.hasWaiting) return;
  if (holdsLease(raft, raft.now)) {
    releaseReads(raft, { index: log.committed, ...reads.takeWaiting() });
    return;
  }
  if (reads.rounds.length >= options.maxReadRounds) return;
  reads.startRound(sendRound(raft), log.committed);
  confirmRounds(raft);
}

/**
 * Returns whether the leader may serve reads without contacting a quorum (thesis §6.4.1). A voter grants no vote for
 * one election timeout after a heartbeat, even across a restart, so no other leader can be elected in that time. This
 * depends on clock rates only, not on synchronized clocks:
 *
 *     leader  --sent---------------- lease ---------------|  margin  |
 *     voter   -------received------------------- grants no vote ---------------|
 *
 * A voter counts only once it has this term's first entry and the current configuration, so that it knows lease reads
 * are on.
 */
export function holdsLease(raft: Raft, now: Millis): boolean {
  const { configuration, configurations, lease, log, options, progress, reads } = raft;
  if (!configuration.leaseReads || lease.isRevoked || raft.transfer !== null) return false;
  if (configurations.latestIndex > log.committed) return false;
  const requiredMatch = Math.max(configurations.latestIndex, raft.termStart);
  const confirmed = reachedByQuorum(configuration, (member) => {
    if (member === options.id) return reads.sequence;
    const peer = progress.get(member);
    return peer !== undefined && peer.match >= requiredMatch ? peer.readSequence : 0;
  });
  const { electionMs, leaseMarginMs, maxClockDrift } = options;
  const leaseMs = (electionMs * (1 - maxClockDrift)) / (1 + maxClockDrift) - leaseMarginMs;
  return now < lease.sentAt(confirmed) + leaseMs;
}

/**
 * Sends frequent rounds only to the voters that were first to confirm an earlier one. If one of them stalls, the next
 * broadcast confirms the round and finds a faster voter. See docs/decisions/read-rounds.md.
 */
function sendRound(raft: Raft): ReadSequence {
  const { now, reads } = raft;
  if (reads.fastestQuorum === null || now >= reads.nextBroadcast) return broadcast(raft);
  reads.retryDeadline = reads.nextBroadcast;
  return heartbeat(raft, reads.fastestQuorum);
}

function broadcast(raft: Raft): ReadSequence {
  const { now, options, reads } = raft;
  reads.nextBroadcast = now + options.heartbeatMs / broadcastsPerHeartbeat;
  reads.retryDeadline = Number.POSITIVE_INFINITY;
  return heartbeat(raft);
}

/**
 * Returns whether the leader and `member` form a quorum, as in a cluster of three. If so, the member's request confirms
 * leadership without a heartbeat round. Neither of them had voted in a later term when the reads began, so no later
 * leader could have committed anything by then. See docs/decisions/follower-reads.md.
 */
function isMajorityWith({ configuration, options }: Raft, member: MemberId): boolean {
  return reachedByQuorum(configuration, (voter) => (voter === options.id || voter === member ? 1 : 0)) > 0;
}

/** Releases the reads of each round that a quorum has acknowledged, which proves leadership at the round's start. */
export function confirmRounds(raft: Raft): void {
  const { configuration, reads } = raft;
  if (raft.role !== 'leader' || reads.rounds.length === 0) return;
  const acknowledged = acknowledgedBy(raft);
  const confirmed = reads.takeConfirmed(reachedByQuorum(configuration, acknowledged));
  if (confirmed.length === 0) return;
  for (const round of confirmed) releaseReads(raft, round);
  // Choose the quorum now. Once the slower voters have responded too, all voters have the same sequence.
  reads.fastestQuorum = leadingQuorum(configuration, acknowledged);
  if (reads.rounds.length === 0) reads.retryDeadline = Number.POSITIVE_INFINITY;
}

/** Returns when the leader sent the latest heartbeats that a quorum has acknowledged. They need no committed entry. */
export function confirmedAt(raft: Raft): Millis {
  if (raft.role !== 'leader') return Number.NEGATIVE_INFINITY;
  return raft.lease.sentAt(reachedByQuorum(raft.configuration, acknowledgedBy(raft)));
}

function acknowledgedBy({ options, progress, reads }: Raft): (member: MemberId) => ReadSequence {
  return (member) => (member === options.id ? reads.sequence : (progress.get(member)?.readSequence ?? 0));
}

function releaseReads(raft: Raft, { index, local, requests }: Pick<Round, 'index' | 'local' | 'requests'>): void {
  for (const id of local) raft.outbox.reads.push({ id, index });
  for (const { member: to, request } of requests)
    send(raft, { type: 'readIndexResponse', from: raft.options.id, to, term: raft.term, request, index });
}

function forwardReads(raft: Raft): void {
  const { options, reads } = raft;
  if (reads.unsent.length === 0 || reads.inFlight.size >= options.maxReadRounds) return;
  const request = reads.nextRequest();
  reads.inFlight.set(request, reads.unsent);
  reads.unsent = [];
  if (reads.inFlight.size === 1) reads.retryDeadline = raft.now + options.heartbeatMs;
  sendRequest(raft, request);
}

/** Retries unconfirmed reads. The leader broadcasts a new round, and a follower resends its in-flight requests. */
export function readTimeout(raft: Raft): void {
  if (raft.role === 'leader') return void broadcast(raft);
  raft.reads.retryDeadline = raft.now + raft.options.heartbeatMs;
  for (const request of raft.reads.inFlight.keys()) sendRequest(raft, request);
}

function sendRequest(raft: Raft, request: number): void {
  if (raft.leader === null) return;
  send(raft, { type: 'readIndexRequest', from: raft.options.id, to: raft.leader, term: raft.term, request });
}

export function handleReadIndexRequest(raft: Raft, message: ReadIndexRequest): void {
  const { options, progress, reads, role } = raft;
  if (role === 'leader') reads.addRequest(message.from, message.request, progress.size * options.maxReadRounds);
}

export function handleReadIndexResponse(raft: Raft, message: ReadIndexResponse): void {
  const { reads } = raft;
  for (const id of reads.inFlight.get(message.request) ?? []) raft.outbox.reads.push({ id, index: message.index });
  reads.inFlight.delete(message.request);
  if (reads.inFlight.size === 0) reads.retryDeadline = Number.POSITIVE_INFINITY;
}
