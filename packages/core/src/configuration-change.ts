import { isJoint, membersOf, sorted } from './configuration.ts';
import { maxLearners, maxVoters } from './options.ts';
import type { Configuration, ConfigurationChange, MemberId } from './types.ts';

export interface InvalidChange {
  readonly reason: 'learner-required' | 'invalid-change';
  readonly detail: string;
}

/**
 * Returns the configuration that results from `change`, or the reason the change is invalid.
 *
 * Every change of voters goes through joint consensus (Raft §6), even for a single voter. This avoids a second
 * algorithm and its known pitfall (Ongaro on raft-dev, 2015). Learners and settings affect no quorum, so they change in
 * one step.
 */
export function applyChange(configuration: Configuration, change: ConfigurationChange): Configuration | InvalidChange {
  const { addLearners = [], demote = [], leaseReads = configuration.leaseReads, promote = [], remove = [] } = change;
  const error = validateChange(configuration, change);
  if (error !== null) return error;
  const losingVote = new Set([...demote, ...remove]);
  const voters = sorted([...configuration.voters.filter((voter) => !losingVote.has(voter)), ...promote]);
  const leavingLearners = new Set([...promote, ...remove]);
  const learners = sorted([
    ...configuration.learners.filter((learner) => !leavingLearners.has(learner)),
    ...addLearners,
  ]);
  if (voters.length === 0) return invalid('the change would leave no voters');
  if (voters.length > maxVoters) return invalid(`at most ${maxVoters} voters are allowed, got ${voters.length}`);
  if (learners.length + demote.length > maxLearners) return invalid(`at most ${maxLearners} learners are allowed`);
  const changesVoters =
    promote.length > 0 || (losingVote.size > 0 && configuration.voters.some((voter) => losingVote.has(voter)));
  if (!changesVoters) return { voters, votersOutgoing: [], learners, learnersNext: [], leaseReads };
  // A demoted member votes in the outgoing half and cannot also be a learner, so it waits in `learnersNext`.
  return { voters, votersOutgoing: configuration.voters, learners, learnersNext: sorted(demote), leaseReads };
}

/** Returns the configuration that follows a joint one: C_new in Raft §6. */
export function finalConfiguration(configuration: Configuration): Configuration {
  const learners = sorted([...configuration.learners, ...configuration.learnersNext]);
  return { ...configuration, votersOutgoing: [], learners, learnersNext: [] };
}

function validateChange(configuration: Configuration, change: ConfigurationChange): InvalidChange | null {
  const { addLearners = [], demote = [], promote = [], remove = [] } = change;
  if (isJoint(configuration)) return invalid('the previous change is still in progress');
  const listed = [...addLearners, ...demote, ...promote, ...remove];
  const duplicate = listed.find((member, i) => listed.indexOf(member) !== i);
  if (duplicate !== undefined) return invalid(`member ${duplicate} is listed twice`);
  const invalidId = listed.find((member) => !isMemberId(member));
  if (invalidId !== undefined) return invalid(`${invalidId} is not a valid member id`);
  const { learners, voters } = configuration;
  const members = membersOf(configuration);
  const existing = addLearners.find((member) => members.includes(member));
  if (existing !== undefined) return invalid(`member ${existing} already exists`);
  const nonLearner = promote.find((member) => !learners.includes(member));
  if (nonLearner !== undefined) {
    if (voters.includes(nonLearner)) return invalid(`member ${nonLearner} is already a voter`);
    return { reason: 'learner-required', detail: `member ${nonLearner} must be added as a learner first` };
  }
  const nonVoter = demote.find((member) => !voters.includes(member));
  if (nonVoter !== undefined) return invalid(`member ${nonVoter} is not a voter`);
  const unknown = remove.find((member) => !members.includes(member));
  if (unknown !== undefined) return invalid(`member ${unknown} does not exist`);
  const { leaseReads = configuration.leaseReads } = change;
  return listed.length === 0 && leaseReads === configuration.leaseReads ? invalid('nothing would change') : null;
}

function isMemberId(id: MemberId): boolean {
  return Number.isInteger(id) && id > 0 && id < 2 ** 32;
}

function invalid(detail: string): InvalidChange {
  return { reason: 'invalid-change', detail };
}
