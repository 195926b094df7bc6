import { isVoter, votersOf } from './configuration.ts';
import { becomeLeader } from './leader.ts';
import type { PreVote, PreVoteResponse, TimeoutNow, Vote, VoteResponse } from './message.ts';
import { integerBetween } from './prng.ts';
import { tally } from './quorum.ts';
import {
  becomeFollower,
  changeRole,
  type Raft,
  recordLeaderContact,
  resetElectionTimer,
  send,
  sendWhenDurable,
} from './raft.ts';
import type { MemberId, Term } from './types.ts';

/** Handles an election timeout that passed without contact from a leader or a result from a campaign. */
export function electionTimeout(raft: Raft): void {
  if (mayCampaign(raft) && isReadyToLead(raft)) preCampaign(raft);
  // Forget the silent leader, so that reads are no longer forwarded to it.
  else if (raft.leader !== null) changeRole(raft, 'follower', null);
  else resetElectionTimer(raft);
}

/**
 * Returns whether this member is eligible to campaign. A removed voter stays eligible until it knows its removal is
 * committed, because it may have the only log that can win (thesis §4.2.2). Its own vote does not count.
 */
function mayCampaign({ configurations, log, options }: Raft): boolean {
  return configurations.from(log.committed).some((configuration) => isVoter(configuration, options.id));
}

/**
 * Returns whether this member could serve as leader now. With a write stuck on its disk (as seen in cowsql) or a
 * snapshot still being restored, it would win the election only to stall the cluster.
 */
function isReadyToLead(raft: Raft): boolean {
  return raft.durability.isSettled && raft.restoring === null;
}

/** Starts a pre-vote, which keeps a partitioned member from inflating the term (thesis §9.6). */
export function preCampaign(raft: Raft): void {
  changeRole(raft, 'pre-candidate', null);
  raft.votes.set(raft.options.id, true);
  if (tally(raft.configuration, raft.votes) === 'won') {
    campaign(raft, false);
    return;
  }
  requestPreVotes(raft, false);
}

function requestPreVotes(raft: Raft, transfer: boolean): void {
  const request = { from: raft.options.id, term: raft.term, campaignTerm: nextTerm(raft), ...logEnd(raft), transfer };
  for (const to of otherVoters(raft)) send(raft, { type: 'preVote', to, ...request });
}

/** Starts an election (Raft §5.2). The self-vote and the requests are held until term and vote are durable. */
function campaign(raft: Raft, transfer: boolean): void {
  raft.term = nextTerm(raft);
  raft.vote = raft.options.id;
  raft.durability.stageHardState();
  raft.durability.dropMessagesBefore(raft.term);
  changeRole(raft, 'candidate', null);
  const envelope = { from: raft.options.id, term: raft.term } as const;
  sendWhenDurable(raft, { type: 'voteResponse', ...envelope, to: raft.options.id, granted: true });
  for (const to of otherVoters(raft))
    sendWhenDurable(raft, { type: 'vote', ...envelope, to, ...logEnd(raft), transfer });
}

/**
 * Handles an acknowledgement beyond the leader's log. A disk was rolled back, and the follower has committed entries
 * from an earlier leader of the same term. It sees the conflict only in a new term, so the leader starts one at once.
 * Otherwise the follower could win an election and append its entries to a different history.
 */
export function leaveReusedTerm(raft: Raft): void {
  if (raft.role === 'leader') campaign(raft, true);
}

/** Handles the `campaign` input. With lease reads on, a member must not campaign during the leader's lease. */
export function campaignNow(raft: Raft): void {
  if (raft.role === 'leader' || !mayCampaign(raft) || raft.restoring !== null) return;
  if (!raft.configuration.leaseReads || !hasLiveLeader(raft)) preCampaign(raft);
}

/**
 * Starts a campaign at the leader's request (thesis §3.10).
 *
 * The request may arrive after the leader has aborted the transfer. This member therefore runs a pre-vote first and
 * stays a follower until a quorum agrees, which makes a stale request harmless. See `transferLeadership`.
 */
export function handleTimeoutNow(raft: Raft, message: TimeoutNow): void {
  recordLeaderContact(raft, message.from);
  if (!mayCampaign(raft) || !isReadyToLead(raft) || raft.log.lastIndex > message.lastIndex) return;
  raft.transferIndex = raft.log.lastIndex;
  raft.votes.clear();
  raft.votes.set(raft.options.id, true);
  if (tally(raft.configuration, raft.votes) === 'won') campaign(raft, true);
  else requestPreVotes(raft, true);
}

/**
 * Handles a broken connection to `member`. A leader stops considering it as a transfer target.
 *
 * A follower that loses its leader campaigns early, since the leader has probably crashed. Followers still in contact
 * with the leader ignore that campaign. The shortcut is off with lease reads, because a lease outlives a connection.
 */
export function peerDisconnected(raft: Raft, member: MemberId): void {
  const progress = raft.progress.get(member);
  if (progress !== undefined) progress.isDisconnected = true;
  if (raft.role !== 'follower' || raft.leader !== member || raft.configuration.leaseReads) return;
  raft.lastLeaderContact = Number.NEGATIVE_INFINITY;
  const earlyDeadline = raft.now + integerBetween(raft.prng, 0, raft.options.heartbeatMs);
  raft.electionDeadline = Math.min(raft.electionDeadline, earlyDeadline);
}

export function handlePreVote(raft: Raft, message: PreVote): void {
  if (hasLiveLeader(raft) && !message.transfer) return;
  const isWilling = raft.role !== 'leader' || raft.transfer?.to === message.from;
  // Granting a pre-vote must not change a follower's term, vote or timer (hashicorp/raft #609).
  const granted = isWilling && message.campaignTerm > raft.term && isUpToDate(raft, message);
  const { campaignTerm, from } = message;
  sendWhenDurable(raft, {
    type: 'preVoteResponse',
    from: raft.options.id,
    to: from,
    term: raft.term,
    campaignTerm,
    granted,
  });
  if (granted && raft.role === 'pre-candidate' && hasPrecedence(raft, message)) yieldToRival(raft);
}

/** Abandons the pre-vote but retries soon, because the rival may lack a quorum or may have yielded too. */
function yieldToRival(raft: Raft): void {
  changeRole(raft, 'follower', null);
  const { heartbeatMs } = raft.options;
  raft.electionDeadline = raft.now + integerBetween(raft.prng, heartbeatMs, 3 * heartbeatMs);
}

/**
 * Breaks a tie between pre-candidates in favor of the more up-to-date log, then the lower ID. The caller has checked
 * that the rival's log is not behind ours.
 *
 * When a leader crashes, all its followers campaign at once. Without a tie-break they would grant each other's
 * pre-votes, split the real vote, and wait out an election timeout.
 */
function hasPrecedence({ log, options }: Raft, { from, lastIndex, lastTerm }: PreVote): boolean {
  return from < options.id || lastIndex !== log.lastIndex || lastTerm !== log.lastTerm;
}

/** Counts a pre-vote. The response may carry an older term, because a pre-vote does not advance the voter's term. */
export function handlePreVoteResponse(raft: Raft, message: PreVoteResponse): void {
  // Entries appended since the timeoutNow mean that the leader has aborted the transfer.
  if (raft.transferIndex !== raft.log.lastIndex) raft.transferIndex = null;
  const isTransfer = raft.transferIndex !== null;
  if ((raft.role !== 'pre-candidate' && !isTransfer) || message.campaignTerm !== nextTerm(raft)) return;
  raft.votes.set(message.from, message.granted);
  const result = tally(raft.configuration, raft.votes);
  if (result === 'won') campaign(raft, isTransfer);
  else if (result === 'lost' && isTransfer) raft.transferIndex = null;
  else if (result === 'lost') changeRole(raft, 'follower', null);
}

/** Grants at most one vote per term, to the first candidate whose log is up to date (Raft §5.2, §5.4.1). */
export function handleVote(raft: Raft, message: Vote): void {
  if (message.term > raft.term) {
    if (hasLiveLeader(raft) && !message.transfer) return;
    becomeFollower(raft, message.term, null);
  }
  // Check the lease again: another message may have advanced the term while the old leader still serves lease reads.
  const mayVote = raft.leader === null && (message.transfer || !hasLiveLeader(raft));
  const isVoteAvailable = raft.vote === null ? mayVote : raft.vote === message.from;
  const granted = isVoteAvailable && isUpToDate(raft, message);
  if (granted && raft.vote === null) {
    raft.vote = message.from;
    raft.durability.stageHardState();
    resetElectionTimer(raft);
  }
  sendWhenDurable(raft, { type: 'voteResponse', from: raft.options.id, to: message.from, term: raft.term, granted });
}

export function handleVoteResponse(raft: Raft, message: VoteResponse): void {
  if (raft.role !== 'candidate') return;
  raft.votes.set(message.from, message.granted);
  const result = tally(raft.configuration, raft.votes);
  if (result === 'won') becomeLeader(raft);
  else if (result === 'lost') changeRole(raft, 'follower', null);
}

/**
 * Returns whether this member is the leader or had contact with one within the election timeout. If so, it ignores vote
 * requests (thesis §4.2.3). With lease reads on, that contact still counts after a term change or a restart.
 */
function hasLiveLeader(raft: Raft): boolean {
  if (raft.role === 'leader') return true;
  const isRecent = raft.now < raft.lastLeaderContact + raft.options.electionMs;
  return isRecent && (raft.leader !== null || raft.configuration.leaseReads);
}

function isUpToDate(raft: Raft, message: PreVote | Vote): boolean {
  return raft.log.isUpToDate({ index: message.lastIndex, term: message.lastTerm });
}

function logEnd(raft: Raft): Pick<Vote, 'lastIndex' | 'lastTerm'> {
  return { lastIndex: raft.log.lastIndex, lastTerm: raft.log.lastTerm };
}

function nextTerm(raft: Raft): Term {
  return (raft.term + 1) as Term;
}

function otherVoters(raft: Raft): MemberId[] {
  return votersOf(raft.configuration).filter((member) => member !== raft.options.id);
}
