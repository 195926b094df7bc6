import type { Configuration, MemberId, Millis } from './types.ts';

export type VoteResult = 'won' | 'lost' | 'pending';

/**
 * Returns the largest value that a majority has reached, or both majorities in a joint configuration. It sorts on every
 * call, which is cheap for a few voters and avoids the bugs of incremental tracking (openraft #1802).
 */
export function reachedByQuorum(configuration: Configuration, valueOf: (member: MemberId) => number): number {
  return Math.min(
    reachedByMajority(configuration.voters, valueOf),
    reachedByMajority(configuration.votersOutgoing, valueOf),
  );
}

/** Returns Infinity for an empty set, so that it never constrains the result. */
function reachedByMajority(members: readonly MemberId[], valueOf: (member: MemberId) => number): number {
  if (members.length === 0) return Number.POSITIVE_INFINITY;
  const descending = members.map(valueOf).toSorted((a, b) => b - a);
  return descending[majorityOf(members.length) - 1] as number;
}

/**
 * Returns the majority of voters with the highest values. A tie goes to the voter that reached its value first.
 * A joint configuration yields one majority per half.
 */
export function leadingQuorum(
  configuration: Configuration,
  valueOf: (member: MemberId) => number,
  reachedAtOf: (member: MemberId) => Millis = () => 0,
): MemberId[] {
  const leading = (members: readonly MemberId[]): MemberId[] =>
    members
      .toSorted((a, b) => valueOf(b) - valueOf(a) || reachedAtOf(a) - reachedAtOf(b))
      .slice(0, majorityOf(members.length));
  return [...leading(configuration.voters), ...leading(configuration.votersOutgoing)];
}

export function tally(configuration: Configuration, votes: ReadonlyMap<MemberId, boolean>): VoteResult {
  const incoming = tallyMajority(configuration.voters, votes);
  const outgoing = tallyMajority(configuration.votersOutgoing, votes);
  if (incoming === 'lost' || outgoing === 'lost') return 'lost';
  return incoming === 'won' && outgoing === 'won' ? 'won' : 'pending';
}

function tallyMajority(members: readonly MemberId[], votes: ReadonlyMap<MemberId, boolean>): VoteResult {
  if (members.length === 0) return 'won';
  const granted = members.filter((member) => votes.get(member) === true).length;
  const rejected = members.filter((member) => votes.get(member) === false).length;
  if (granted >= majorityOf(members.length)) return 'won';
  return members.length - rejected < majorityOf(members.length) ? 'lost' : 'pending';
}

function majorityOf(size: number): number {
  return Math.floor(size / 2) + 1;
}
