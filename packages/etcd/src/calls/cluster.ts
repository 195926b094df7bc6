// The calls that describe the cluster. Members, users and backups are managed with `conclave` instead.
import { type ClusterStatus, memberMay } from '@conclave/protocol';
import type { UnaryHandler } from '../call.ts';
import { codes, errors, StatusError } from '../status.ts';

/**
 * Clients choose features by this version. Below 3.5.13, Kubernetes does not serve consistent lists from its cache.
 * Below 3.5.24, kubeadm refuses an external etcd (`MinExternalEtcdVersion`). It is not 3.6, because we
 * lack what that added, such as downgrades and the storage version.
 */
export const etcdVersion = '3.5.24';

const alarmActions = { get: 0, activate: 1, deactivate: 2 } as const;
const alarmTypes = { none: 0, noSpace: 1 } as const;

interface AlarmRequest {
  readonly action: number;
  readonly alarm: number;
}

interface Alarm {
  readonly memberID: number;
  readonly alarm: number;
}

export const memberList: UnaryHandler<unknown, object> = async (call) => ({
  // etcd reports no revision here.
  header: call.header(0),
  members: call.cluster.members.map(({ clientUrl, id, name, peerUrl, state }) => ({
    ID: id,
    name,
    peerURLs: [toHttp(peerUrl)],
    clientURLs: [toHttp(clientUrl)],
    // Clients that synchronize their endpoints skip learners.
    isLearner: !memberMay('vote', state),
  })),
});

export const status: UnaryHandler<unknown, object> = async (call) => {
  const { stateBytes, status: cluster } = await call.control('statusRequest', {});
  const self = cluster.members.find(({ id }) => id === call.cluster.memberId);
  const problems = alarmsOf(cluster).map(({ memberID }) => `memberID:${memberID} alarm:NOSPACE `);
  return {
    header: call.header(cluster.revision),
    version: etcdVersion,
    dbSize: stateBytes ?? 0,
    dbSizeInUse: stateBytes ?? 0,
    leader: cluster.leader ?? 0,
    raftIndex: self?.commit ?? 0,
    raftAppliedIndex: self?.applied ?? 0,
    raftTerm: cluster.term,
    errors: cluster.leader === null ? [errors.noLeader.message, ...problems] : problems,
    isLearner: self?.role === 'learner',
  };
};

export const alarm: UnaryHandler<AlarmRequest, object> = async (call, request) => {
  const active = alarmsOf((await call.control('statusRequest', {})).status);
  const alarms = active.filter((each) => request.alarm === alarmTypes.none || request.alarm === each.alarm);
  // Scripts disarm alarms as a precaution, so that succeeds if there is none.
  if (request.action === alarmActions.activate || (request.action === alarmActions.deactivate && alarms.length > 0)) {
    throw new StatusError(codes.unimplemented, 'alarms cannot be changed: NOSPACE ends when the disk has room again');
  }
  return { header: call.header(), alarms };
};

/** Does nothing, because LevelDB reclaims space by itself. */
export const defragment: UnaryHandler<unknown, object> = async (call) => ({ header: call.header() });

export const authStatus: UnaryHandler<unknown, object> = async (call) => ({
  header: call.header(),
  enabled: call.cluster.accessMode === 'enforce',
});

function alarmsOf({ members }: ClusterStatus): Alarm[] {
  return members.flatMap(({ diskLow, id }) => (diskLow === true ? { memberID: id, alarm: alarmTypes.noSpace } : []));
}

function toHttp(url: string): string {
  return url.replace(/^ws/, 'http').replace(/\/$/, '');
}
