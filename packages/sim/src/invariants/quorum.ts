import type { Configuration, MemberId } from '@conclave/core';

/** A deliberately naive quorum check, independent of core so that it cannot share core's bugs. */
export function isQuorum({ voters, votersOutgoing }: Configuration, members: ReadonlySet<MemberId>): boolean {
  return isMoreThanHalf(voters, members) && (votersOutgoing.length === 0 || isMoreThanHalf(votersOutgoing, members));
}

function votersOf({ voters, votersOutgoing }: Configuration): MemberId[] {
  return [...new Set([...voters, ...votersOutgoing])];
}

function isMoreThanHalf(voters: readonly MemberId[], members: ReadonlySet<MemberId>): boolean {
  return 2 * voters.filter((voter) => members.has(voter)).length > voters.length;
}

/**
 * Returns a quorum of each configuration such that the two are disjoint, or null if all quorums intersect. The lists
 * restrict the members that each quorum may contain.
 */
export function disjointQuorums(
  first: Configuration,
  second: Configuration,
  inFirst: readonly MemberId[] = votersOf(first),
  inSecond: readonly MemberId[] = votersOf(second),
): [MemberId[], MemberId[]] | null {
  const voters = votersOf(first).filter((member) => inFirst.includes(member));
  for (let bits = 0; bits < 2 ** voters.length; bits++) {
    const inside = voters.filter((_member, i) => (bits >> i) & 1);
    const outside = inSecond.filter((member) => !inside.includes(member));
    if (isQuorum(first, new Set(inside)) && isQuorum(second, new Set(outside))) return [inside, outside];
  }
  return null;
}
