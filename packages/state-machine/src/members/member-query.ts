import type { MemberDescription, MemberListResult } from '@conclave/protocol';
import type { State } from '../state.ts';

/** A copy of the member table and the cluster settings. */
export interface Membership {
  /** Next member ID to assign, or 0 until the founding members are recorded. */
  readonly nextMember: number;
  /** Log index of the last change. */
  readonly changedAt: number;
  readonly leaseReads: boolean;
  /** Highest command version that may be proposed. */
  readonly level: number;
  /** Sorted by ID. Includes recently removed members. */
  readonly members: readonly (MemberDescription & { readonly joinSecretHash: Uint8Array | null })[];
}

export function listMembers(state: State): MemberListResult {
  return { type: 'members', leaseReads: state.cluster.leaseReads, members: describe(state) };
}

export function membershipOf(state: State): Membership {
  const { changedAt, leaseReads, level, nextMember } = state.cluster;
  const members = describe(state).map((one) => ({
    ...one,
    joinSecretHash: state.members.get(one.member)?.joinSecretHash ?? null,
  }));
  return { nextMember, changedAt, leaseReads, level, members };
}

/** The result is sorted by ID, because members are inserted in that order. */
function describe({ members }: State): MemberDescription[] {
  return [...members.values()].map(({ clientUrl, id: member, name, peerUrl, role }) => ({
    member,
    name,
    clientUrl,
    peerUrl,
    role,
  }));
}
