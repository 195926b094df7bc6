// A cluster in the model of membership. Members have no identity: a member's ID is its position plus one, and two
// clusters that differ only in the order of their members are the same state.
import type { Configuration, MemberId } from '@conclave/core';
import { type MemberState, memberState } from '@conclave/protocol';
import { roleIn } from '../../src/peers/directory.ts';

export const roles = ['voter', 'learner', 'removed'] as const;
/** The last three exist only in a joint configuration. */
const places = ['none', 'learner', 'voter', 'promoting', 'demoting', 'removing'] as const;
/** A member that is `behind` runs, but the leader does not replicate to it yet. A `damaged` one asks for a repair. */
const healths = ['current', 'behind', 'down', 'damaged'] as const;

export type Role = (typeof roles)[number];
type Place = (typeof places)[number];

export interface Member {
  /** Its role in the member table. */
  readonly role: Role;
  /** Its place in Raft's configuration. */
  readonly place: Place;
  readonly health: (typeof healths)[number];
  readonly hasKey: boolean;
  /** Whether it is the new member of the open repair. */
  readonly isSuccessor: boolean;
}

export type Cluster = readonly Member[];

/** One character for each member, in sorted order. */
export type StateKey = string;

const membersByCode: readonly Member[] = roles.flatMap((role) =>
  places.flatMap((place) =>
    healths.flatMap((health) =>
      [0, 1, 2, 3].map((flags) => ({ role, place, health, hasKey: flags >= 2, isSuccessor: flags % 2 === 1 })),
    ),
  ),
);

/** Forgets the members that neither the table nor Raft has. */
export function encode(cluster: Cluster): StateKey {
  const codes: number[] = [];
  for (const { hasKey, health, isSuccessor, place, role } of cluster) {
    if (role === 'removed' && place === 'none') continue;
    // A member that can never be repaired, or never join, is as good as down.
    const isLost =
      health === 'damaged' ? role === 'removed' || !(hasKey || isSuccessor) : role === 'removed' && !hasKey;
    const kind = roles.indexOf(role) * places.length + places.indexOf(place);
    const code = (kind * healths.length + healths.indexOf(isLost ? 'down' : health)) * 4 + 2 * +hasKey + +isSuccessor;
    let i = codes.length;
    for (; i > 0 && codes[i - 1]! > code; i--) codes[i] = codes[i - 1]!;
    codes[i] = code;
  }
  return String.fromCharCode(...codes);
}

export function decode(key: StateKey): Cluster {
  const cluster: Member[] = [];
  for (let i = 0; i < key.length; i++) cluster.push(membersByCode[key.charCodeAt(i)]!);
  return cluster;
}

export function describe(cluster: Cluster): string {
  const describeMember = ({ hasKey, health, isSuccessor, place, role }: Member): string =>
    `[table ${role}, Raft ${place}, ${health}${hasKey ? '' : ', no key'}${isSuccessor ? ', successor' : ''}]`;
  return cluster.map(describeMember).join(' ');
}

export function idAt(index: number): MemberId {
  return (index + 1) as MemberId;
}

export function idsOf(cluster: Cluster, matches: (member: Member) => boolean): MemberId[] {
  const ids: MemberId[] = [];
  for (let i = 0; i < cluster.length; i++) if (matches(cluster[i]!)) ids.push(idAt(i));
  return ids;
}

export function withHealth(cluster: Cluster, index: number, health: Member['health']): Cluster {
  return cluster.with(index, { ...cluster[index]!, health });
}

export function isRunning({ health }: Member): boolean {
  return health === 'current' || health === 'behind';
}

export function isChanging({ place }: Member): boolean {
  return place === 'promoting' || place === 'demoting' || place === 'removing';
}

export function hasVote({ place }: Member): boolean {
  return place !== 'none' && place !== 'learner';
}

export function stateOf(member: Member): MemberState {
  return memberState(member.role, roleIn(configurationOf([member]), idAt(0)));
}

export function configurationOf(cluster: Cluster): Configuration {
  const isJoint = cluster.some(isChanging);
  return {
    voters: idsOf(cluster, ({ place }) => place === 'voter' || place === 'promoting'),
    votersOutgoing: isJoint ? idsOf(cluster, (member) => hasVote(member) && member.place !== 'promoting') : [],
    learners: idsOf(cluster, ({ place }) => place === 'learner'),
    learnersNext: idsOf(cluster, ({ place }) => place === 'demoting'),
    leaseReads: false,
  };
}

export function withConfiguration(cluster: Cluster, configuration: Configuration): Cluster {
  const { learners, learnersNext, voters, votersOutgoing } = configuration;
  const placeOf = (id: MemberId): Place => {
    if (voters.includes(id)) return votersOutgoing.length === 0 || votersOutgoing.includes(id) ? 'voter' : 'promoting';
    if (votersOutgoing.includes(id)) return learnersNext.includes(id) ? 'demoting' : 'removing';
    return learners.includes(id) ? 'learner' : 'none';
  };
  return cluster.map((member, i) => ({ ...member, place: placeOf(idAt(i)) }));
}

/** Returns whether a majority of the voters runs, in both halves of a joint configuration. */
export function hasMajority(cluster: Cluster): boolean {
  let incoming = 0;
  let outgoing = 0;
  for (const member of cluster) {
    const vote = isRunning(member) ? 1 : -1;
    if (member.place === 'voter' || member.place === 'promoting') incoming += vote;
    if (hasVote(member) && member.place !== 'promoting') outgoing += vote;
  }
  return incoming > 0 && outgoing > 0;
}

/** Any current voter may be the leader. No decision depends on which one it is, so the state does not say. */
export function hasLeader(cluster: Cluster): boolean {
  return cluster.some((member) => hasVote(member) && member.health === 'current');
}
