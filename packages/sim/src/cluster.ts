import {
  configurationOf,
  defaultOptions,
  emptyConfiguration,
  type Index,
  isJoint,
  type MemberId,
  type Message,
  membersOf,
} from '@conclave/core';
import { createDiskImage } from '@conclave/core/testing/disk-image.ts';
import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import { Clock } from './clock.ts';
import { Host } from './host.ts';
import { Network } from './network.ts';
import type { Observers } from './observer.ts';
import { SimSnapshots } from './snapshots.ts';
import type { Settings } from './swarm.ts';
import type { Trace } from './trace.ts';

const snapshotDeadlineMs = 5_000;
const resetShare = 0.5;

export interface Cluster {
  readonly hosts: readonly Host[];
  readonly network: Network;
  readonly snapshots: SimSnapshots;
}

export function createCluster(
  settings: Settings,
  scheduler: VirtualScheduler,
  random: Random,
  trace: Trace,
  observers: Observers,
): Cluster {
  const ids = Array.from({ length: settings.members }, (_, i) => (i + 1) as MemberId);
  const { leaseReads, spares } = settings.membership;
  const initial = { ...configurationOf(ids), leaseReads };
  const spareIds = Array.from({ length: spares }, (_, i) => (settings.members + i + 1) as MemberId);
  const deliver = (message: Message): void => {
    trace.record(scheduler.now, kindOf(message), message.from, message.to, message.term, () => describe(message));
    hosts[message.to - 1]?.enqueue({ type: 'message', message });
  };
  const { disconnectRate } = settings.network;
  const links = random.fork('links');
  const disconnect = (host: Host | undefined, member: MemberId): void => {
    if (links.chance(disconnectRate)) host?.enqueue({ type: 'peerDisconnected', member });
  };
  const reportUnreachable = (message: Message): void => {
    hosts[message.from - 1]?.enqueue({ type: 'unreachable', member: message.to });
    disconnect(hosts[message.from - 1], message.to);
  };
  // Some cuts reset the connection, and the others are silent.
  const onCut = (from: number, to: number): void => {
    if (links.chance(resetShare)) disconnect(hosts[to - 1], from as MemberId);
  };
  const network = new Network(scheduler, random.fork('network'), settings.network, deliver, reportUnreachable, onCut);
  const snapshots = new SimSnapshots(scheduler, random.fork('snapshots'), settings.snapshots, (from, to) =>
    network.connects(from, to),
  );
  const hosts: Host[] = [...ids, ...spareIds].map((id) => {
    const hostRandom = random.fork(`host ${id}`);
    const drift = settings.faults.clockDrift;
    const configuration = ids.includes(id) ? initial : emptyConfiguration;
    const options = {
      ...defaultOptions,
      id,
      electionMs: settings.electionMs,
      heartbeatMs: settings.heartbeatMs,
      maxAppendBytes: settings.maxAppendBytes,
      maxInFlightAppends: settings.maxInFlightAppends,
      maxLogWindowBytes: settings.maxLogWindowBytes,
      maxUnappliedBytes: settings.maxUnappliedBytes,
      keptLogEntries: settings.snapshots.keptLogEntries,
      keptLogBytes: settings.snapshots.keptLogBytes,
      keptForPeersBytes: settings.snapshots.keptForPeersBytes,
      snapshotDeadlineMs,
      maxClockDrift: Math.max(drift, 1e-6),
    };
    const rate = hostRandom.pick([1 - drift, 1 + drift, hostRandom.between(1 - drift, 1 + drift)]);
    return new Host(options, createDiskImage(configuration), {
      scheduler,
      random: hostRandom,
      clock: new Clock(scheduler, rate, hostRandom.between(0, 1e6)),
      settings,
      observers,
      send: (message) => network.send(message),
      sendSnapshot: (send) => {
        const [from, to] = [hosts[id - 1], hosts[send.member - 1]];
        if (from?.node && to !== undefined) snapshots.send(from, to, from.node.state.term, send);
      },
      disconnectPeers: () => {
        for (const other of hosts) if (other.id !== id) disconnect(other, id);
      },
    });
  });
  return { hosts, network, snapshots };
}

const kinds = [
  'preVote',
  'preVoteResponse',
  'vote',
  'voteResponse',
  'append',
  'appendAccepted',
  'appendRejected',
  'heartbeat',
  'heartbeatResponse',
  'commitNotice',
  'readIndexRequest',
  'readIndexResponse',
  'timeoutNow',
] as const;

function kindOf(message: Message): number {
  return kinds.indexOf(message.type);
}

function describe(message: Message): string {
  const { from, to, type, term, ...rest } = message;
  const detail = JSON.stringify(rest, (key, value: unknown) => (key === 'data' ? undefined : value));
  return `${from} -> ${to} ${type} term ${term} ${detail}`;
}

/** Returns the leader if all `hosts` follow it in the same term, or null otherwise. */
export function agreedLeader(hosts: readonly Host[]): Host | null {
  const id = hosts[0]?.leader ?? null;
  const term = hosts[0]?.node?.state.term;
  const agreed = hosts.every((host) => host.leader === id && host.node?.state.term === term);
  return agreed ? (hosts.find((host) => host.id === id && host.isLeader) ?? null) : null;
}

/** Returns the cluster's members according to the host with the highest commit index. */
export function currentMembers(hosts: readonly Host[]): Host[] {
  const members = membersOf(mostCommitted(hosts)?.node?.state.configuration ?? emptyConfiguration);
  return hosts.filter((host) => members.includes(host.id));
}

export function currentVoters(hosts: readonly Host[]): Host[] {
  const voters = mostCommitted(hosts)?.node?.state.configuration.voters ?? [];
  return hosts.filter((host) => voters.includes(host.id));
}

/** Returns whether the host with the highest commit index has no membership change in progress. */
export function isSettled(hosts: readonly Host[]): boolean {
  const raft = mostCommitted(hosts)?.node?.state;
  return raft !== undefined && !isJoint(raft.configuration) && raft.configurations.latestIndex <= raft.log.committed;
}

/** Returns a generous bound on the time all members need to catch up, at one entry per round trip plus a snapshot. */
export function catchUpMs(hosts: readonly Host[], { disk, network, snapshots }: Settings): number {
  const lastIndex = (host: Host): number => host.disk.base.index + host.disk.entries.length;
  const backlog = Math.max(...hosts.map(lastIndex)) - Math.min(...currentMembers(hosts).map(lastIndex));
  const roundMs = 2 * (network.minDelayMs + network.meanDelayMs) + disk.minWriteMs + disk.meanWriteMs;
  // Only one transfer in 22,000 takes ten times the mean. Also allow for two unreported transfers in a row.
  const snapshotMs = 10 * snapshots.meanSendMs + (snapshots.unreportedRate > 0 ? 2 * snapshotDeadlineMs : 0);
  return 2 * backlog * roundMs + snapshotMs;
}

function mostCommitted(hosts: readonly Host[]): Host | undefined {
  const committed = (host: Host): number => host.node?.state.log.committed ?? -1;
  return hosts.toSorted((a, b) => committed(b) - committed(a))[0];
}

export function highestApplied(hosts: readonly Host[]): Index {
  return Math.max(...hosts.map((host) => host.appliedIndex)) as Index;
}
