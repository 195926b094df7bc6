import type { Configuration, MemberId } from '@conclave/core';

/** A deliberately naive quorum check, independent of core so that it cannot share core's bugs. */
export function isQuorum({ voters, votersOutgoing }: Configuration, members: ReadonlySet<MemberId>): boolean {
  return isMoreThanHalf(voters, members) && (votersOutgoing.length === 0 || isMoreThanHalf(votersOutgoing, members));
}

function isMoreThanHalf(voters: readonly MemberId[], members: ReadonlySet<MemberId>): boolean {
  return 2 * voters.filter((voter) => members.has(voter)).length > voters.length;
}

/** Returns a quorum of each configuration such that the two are disjoint, or null if all quorums intersect. */
export function disjointQuorums(one: Configuration, other: Configuration): [MemberId[], MemberId[]] | null {
  const all = [...new Set([...one.voters, ...one.votersOutgoing, ...other.voters, ...other.votersOutgoing])];
  for (let bits = 0; bits < 2 ** all.length; bits++) {
    const inside = all.filter((_member, i) => (bits >> i) & 1);
    const outside = all.filter((_member, i) => !((bits >> i) & 1));
    if (isQuorum(one, new Set(inside)) && isQuorum(other, new Set(outside))) return [inside, outside];
  }
  return null;
}
