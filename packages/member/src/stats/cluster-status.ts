import { type MemberId, type RaftStatus, votersOf } from '@conclave/core';
import { type ClusterStatus, type MemberStatus, type MembershipState, wireLimits } from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import type { Membership } from '../peers/membership.ts';
import type { MemberReports } from '../replication/member-reports.ts';
import type { MemberAddress } from '../settings.ts';

const unreachable = {
  role: 'unreachable',
  applied: null,
  commit: null,
  durable: null,
  pid: null,
  diskLow: null,
  release: null,
  maxLevel: null,
} as const;

/** Describes the cluster from this member's Raft state and the latest report of each member. */
export function describeCluster(context: MemberContext, membership: Membership, reports: MemberReports): ClusterStatus {
  const { incarnation, level, revision } = context.machine;
  const raft = context.raft.status();
  return {
    clusterId: context.settings.clusterId,
    term: raft.term,
    leader: raft.leader,
    revision,
    hasQuorum: raft.leader !== null,
    incarnation,
    level,
    leaseReads: raft.configuration.leaseReads,
    members: listedMembers(membership, raft).map(({ clientUrl, id, name, peerUrl }) => {
      const state = membership.stateOf(id);
      const member = { id, name, membership: state, clientUrl, peerUrl };
      const report = reports.get(id);
      if (report === null) return { ...member, ...unreachable };
      const { applied, commit, diskLow, durable, maxLevel, pid, release } = report;
      const role = roleOf(id, state, raft);
      return { ...member, role, applied, commit, durable, pid: pid === 0 ? null : pid, diskLow, release, maxLevel };
    }),
  };
}

/** Removed learners linger for a moment, so a burst of changes can leave more of them than a status may list. */
function listedMembers(membership: Membership, raft: RaftStatus): MemberAddress[] {
  const { participants } = membership.directory;
  const voters = votersOf(raft.configuration);
  const lingering = participants.filter(({ id }) => membership.stateOf(id) === 'leaving' && !voters.includes(id));
  const omitted = new Set(lingering.slice(0, Math.max(0, participants.length - wireLimits.maxMembers)));
  return participants.filter((member) => !omitted.has(member));
}

function roleOf(id: MemberId, state: MembershipState, raft: RaftStatus): MemberStatus['role'] {
  if (id === raft.leader) return 'leader';
  if (id === raft.id && raft.role !== 'follower') return 'candidate';
  return state === 'voter' || state === 'leaving' ? 'follower' : 'learner';
}
