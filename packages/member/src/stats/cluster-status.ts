import type { MemberId, RaftStatus } from '@conclave/core';
import { type ClusterStatus, type MemberStatus, type MembershipState, memberMay, wireLimits } from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import type { Directory } from '../peers/directory.ts';
import type { Membership } from '../peers/membership.ts';
import type { MemberReports } from '../replication/member-reports.ts';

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
    members: listedMembers(membership).map(({ clientUrl, id, name, peerUrl, state }) => {
      const member = { id, name, membership: state, clientUrl, peerUrl };
      const report = reports.get(id);
      if (report === null) return { ...member, ...unreachable };
      const { applied, commit, diskLow, durable, maxLevel, pid, release } = report;
      const role = roleOf(id, state, raft);
      return { ...member, role, applied, commit, durable, pid: pid === 0 ? null : pid, diskLow, release, maxLevel };
    }),
  };
}

/** Removed learners stay for a moment, so a burst of changes can leave more members than a status may list. */
function listedMembers({ directory }: Membership): Directory['members'] {
  const { members } = directory;
  if (members.length <= wireLimits.maxMembers) return members;
  return members.filter(({ id, state }) => state !== 'learner' || directory.recordOf(id)?.role === 'learner');
}

function roleOf(id: MemberId, state: MembershipState, raft: RaftStatus): MemberStatus['role'] {
  if (id === raft.leader) return 'leader';
  if (id === raft.id && raft.role !== 'follower') return 'candidate';
  return memberMay('vote', state) ? 'follower' : 'learner';
}
