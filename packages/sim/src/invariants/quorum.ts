import type { Configuration, MemberId } from '@conclave/core';

/** A deliberately naive quorum check, independent of core so that it cannot share core's bugs. */
export function isQuorum({ voters, votersOutgoing }: Configuration, members: ReadonlySet<MemberId>): boolean {
  return isMoreThanHalf(voters, members) && (votersOutgoing.length === 0 || isMoreThanHalf(votersOutgoing, members));
}

function isMoreThanHalf(voters: readonly MemberId[], members: ReadonlySet<MemberId>): boolean {
  return 2 * voters.filter((voter) => members.has(voter)).length > voters.length;
}

/** Returns a quorum of each configuration such that the two are disjoint, or null if all quorums intersect. */
export function disjointQuorums(first: Configuration, second: Configuration): [MemberId[], MemberId[]] | null {
  const voters = [...new Set([...first.voters, ...first.votersOutgoing, ...second.voters, ...second.votersOutgoing])];
  for (let bits = 0; bits < 2 ** voters.length; bits++) {
    const inside = voters.filter((_member, i) => (bits >> i) & 1);
    const outside = voters.filter((_member, i) => !((bits >> i) & 1));
    if (isQuorum(first, new Set(inside)) && isQuorum(second, new Set(outside))) return [inside, outside];
  }
  return null;
}
