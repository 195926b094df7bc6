// The states of a member, and what it may do in each. docs/decisions/membership.md has the transitions.
import type { MemberStatus, MembershipState } from './messages/admin.ts';
import type { MemberDescription } from './operations/cluster.ts';

/**
 * - `joining`: it does not have the role that the member table gives it yet, and does not vote
 * - `learner`: it gets the log, and does not vote
 * - `voter`: it votes, and stays
 * - `leaving`: it still votes, but the table says that it should not
 * - `removed`: neither the table nor Raft has it. Its ID and its key never return
 */
export type MemberState = MembershipState | 'removed';

/** Takes a member's role in the member table, and its role in Raft's configuration or `null` if it has none. */
export function memberState(desired: MemberDescription['role'], actual: 'voter' | 'learner' | null): MemberState {
  if (actual === 'voter') return desired === 'voter' ? 'voter' : 'leaving';
  if (actual === 'learner') return desired === 'voter' ? 'joining' : 'learner';
  return desired === 'removed' ? 'removed' : 'joining';
}

const everyMember = ['joining', 'learner', 'voter', 'leaving'] as const;

const rights = {
  vote: ['voter', 'leaving'],
  /** A leaving member can win an election, and then hands over as soon as a voter can take its place. */
  lead: ['voter'],
  /** Talk to peers and clients. */
  serve: everyMember,
  /** Sign fences and endorsements. */
  sign: everyMember,
  /** Let a new or a repaired member in. A leaving member must, because it may be the only one that is up. */
  sponsor: everyMember,
} as const;

export function memberMay(right: keyof typeof rights, state: MemberState): boolean {
  return (rights[right] as readonly MemberState[]).includes(state);
}

export interface VoterCount {
  readonly voters: number;
  readonly reachable: number;
  /** The size of a majority. */
  readonly needed: number;
}

export function countVoters(members: readonly Pick<MemberStatus, 'membership' | 'role'>[]): VoterCount {
  const voters = members.filter(({ membership }) => memberMay('vote', membership));
  const reachable = voters.filter(({ role }) => role !== 'unreachable').length;
  return { voters: voters.length, reachable, needed: Math.floor(voters.length / 2) + 1 };
}

/** Returns the members for a join token or a roster. An address belongs to the newest member that has it. */
export function listSponsors<T extends Pick<MemberStatus, 'id' | 'peerUrl'>>(
  records: readonly T[],
  stateOf: (record: T) => MemberState,
): T[] {
  const sponsors = records.filter((record) => memberMay('sponsor', stateOf(record)));
  return sponsors.filter((old) => !sponsors.some((next) => next.peerUrl === old.peerUrl && next.id > old.id));
}
