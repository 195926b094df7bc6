import { setTimeout as delay } from 'node:timers/promises';
import type { Histogram, Member } from '@conclave/member';
import { collectDefaultMetrics, type Metric, Registry } from 'prom-client';
import { bounds } from '../bounds.ts';
import { version } from '../host-process.ts';

interface Reading {
  readonly labels: Readonly<Record<string, string | number>>;
  readonly value: number;
}

/** One number, some with labels, or counted durations in seconds. Null: there is none now. */
type Value = number | null | readonly Reading[] | Histogram;

interface Definition {
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly help: string;
  readonly read: (member: Member) => Value;
}

const flag = (value: boolean): number => (value ? 1 : 0);

/** Everything that a member says of itself at /metrics, beside what any Node.js process does. docs/metrics.md is held to it. */
export const metrics: Readonly<Record<string, Definition>> = {
  conclave_info: {
    type: 'gauge',
    help: 'Always 1. Which release, member and cluster this is.',
    read: ({ raft: { id }, status: { clusterId } }) => [
      { labels: { version, member: id, cluster: clusterId }, value: 1 },
    ],
  },
  conclave_has_leader: {
    type: 'gauge',
    help: '1 while this member knows a leader: without one it answers local reads only.',
    read: ({ raft: { leader } }) => flag(leader !== null),
  },
  conclave_is_leader: {
    type: 'gauge',
    help: '1 while this member leads.',
    read: ({ raft: { role } }) => flag(role === 'leader'),
  },
  conclave_leader_changes_total: {
    type: 'counter',
    help: 'How often this member has seen another one lead, since its start.',
    read: ({ stats }) => stats.terms.changes,
  },
  conclave_raft_term: { type: 'gauge', help: 'The term of Raft.', read: ({ raft: { term } }) => term },
  conclave_raft_last_index: {
    type: 'gauge',
    help: 'Index of the last entry in the log.',
    read: ({ raft: { lastIndex } }) => lastIndex,
  },
  conclave_raft_durable_index: {
    type: 'gauge',
    help: "Index up to which the log is on this member's disk.",
    read: ({ raft: { durable } }) => durable,
  },
  conclave_raft_committed_index: {
    type: 'gauge',
    help: 'Index up to which the log is committed, as far as this member knows.',
    read: ({ raft: { committed } }) => committed,
  },
  conclave_raft_applied_index: {
    type: 'gauge',
    help: "Index of the last entry in this member's state.",
    read: ({ raft: { applied } }) => applied,
  },
  conclave_raft_disk_behind_seconds: {
    type: 'gauge',
    help: 'How long the oldest unfinished write of the log has been waiting for the disk.',
    read: ({ raft: { diskBehindMs } }) => diskBehindMs / 1_000,
  },
  conclave_raft_peer_match_index: {
    type: 'gauge',
    help: 'On the leader: index up to which another member has the log on its disk.',
    read: ({ raft: { peers } }) => peers.map(({ id, match }) => ({ labels: { peer: id }, value: match })),
  },
  conclave_raft_peer_last_contact_seconds: {
    type: 'gauge',
    help: 'On the leader: time since another member was last heard.',
    read: ({ raft: { peers } }) =>
      peers.map(({ id, sinceLastContactMs }) => ({ labels: { peer: id }, value: sinceLastContactMs / 1_000 })),
  },
  conclave_log_sync_duration_seconds: {
    type: 'histogram',
    help: 'Synced writes of the log: batch, fdatasync and anchor.',
    read: ({ stats }) => stats.meters.syncs,
  },
  conclave_write_duration_seconds: {
    type: 'histogram',
    help: "Mutations of this member's clients that were applied, from the arrival of the frame to the answer.",
    read: ({ stats }) => stats.meters.writes,
  },
  conclave_read_duration_seconds: {
    type: 'histogram',
    help: "Reads of this member's clients, from the arrival of the frame to the answer.",
    read: ({ stats }) => stats.meters.reads,
  },
  conclave_requests_refused_total: {
    type: 'counter',
    help: 'Requests that this member answered by an error without asking the state, by code.',
    read: ({ stats }) => [...stats.meters.refusals].map(([code, value]) => ({ labels: { code }, value })),
  },
  conclave_throttled_seconds_total: {
    type: 'counter',
    help: 'Time for which this member held back a client that causes most of the load.',
    read: ({ stats }) => stats.meters.throttledMs / 1_000,
  },
  conclave_watch_events_sent_total: {
    type: 'counter',
    help: 'Events sent to watches, once for each watch.',
    read: ({ stats }) => stats.meters.events,
  },
  conclave_pending_mutations: {
    type: 'gauge',
    help: 'Mutations on this member that are not answered yet.',
    read: ({ stats }) => stats.counts.pending,
  },
  conclave_client_connections: {
    type: 'gauge',
    help: 'Clients connected to this member.',
    read: ({ stats }) => stats.counts.connections,
  },
  conclave_client_sessions: {
    type: 'gauge',
    help: 'Sessions on connections of this member.',
    read: ({ stats }) => stats.counts.sessions,
  },
  conclave_watches: { type: 'gauge', help: 'Watches on this member.', read: ({ stats }) => stats.counts.watches },
  conclave_revision: {
    type: 'gauge',
    help: "The revision of this member's state.",
    read: ({ stats }) => stats.contents.revision,
  },
  conclave_keys: { type: 'gauge', help: 'Keys in the state.', read: ({ stats }) => stats.contents.keys },
  conclave_leases: {
    type: 'gauge',
    help: 'Leases in the state that are no sessions.',
    read: ({ stats: { contents } }) => contents.leases,
  },
  conclave_sessions: {
    type: 'gauge',
    help: 'Sessions in the state, on whichever member their clients are.',
    read: ({ stats }) => stats.contents.sessions,
  },
  conclave_holds: {
    type: 'gauge',
    help: 'Locks, permits and elections that are held.',
    read: ({ stats }) => stats.contents.holds,
  },
  conclave_members: {
    type: 'gauge',
    help: 'Members of the cluster, by what the committed configuration makes of them.',
    read: ({ status: { members } }) =>
      ['voter', 'learner', 'joining', 'leaving'].map((standing) => ({
        labels: { standing },
        value: members.filter((member) => member.standing === standing).length,
      })),
  },
  conclave_disk_free_bytes: {
    type: 'gauge',
    help: 'What the disk of the data directory has left.',
    read: ({ stats }) => stats.disk.freeBytes,
  },
  conclave_log_size_bytes: {
    type: 'gauge',
    help: 'Files of the log.',
    read: ({ stats }) => stats.disk.logBytes,
  },
  conclave_state_size_bytes: {
    type: 'gauge',
    help: 'Files of the state.',
    read: ({ stats }) => stats.disk.stateBytes,
  },
  conclave_alarm: {
    type: 'gauge',
    help: '1 for each alarm that this member raises; `about` is the member that it concerns.',
    read: ({ stats }) =>
      stats.alarmMonitor.alarms.map(({ kind, member }) => ({ labels: { kind, about: member }, value: 1 })),
  },
};

/** Upper bounds of buckets in seconds: an fdatasync of a good disk takes less than the first, an election about the last. */
const bucketSeconds: readonly number[] = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

/** Gauges of prom-client whose names say that they count: against the naming rules that `promtool check metrics` holds us to. */
const misnamed = ['nodejs_active_handles_total', 'nodejs_active_requests_total', 'nodejs_active_resources_total'];

/** The text of `/metrics`. Rendering it takes milliseconds, so all requests that wait share one page. */
export class MetricsPage {
  readonly contentType: string;
  readonly #registry: Registry;
  #renderedMs = Number.NEGATIVE_INFINITY;
  #next: Promise<Buffer> | null = null;

  constructor(member: Member) {
    this.#registry = registryOf(member);
    this.contentType = this.#registry.contentType;
  }

  /** Resolves to a page that is no older than this call. */
  async render(): Promise<Buffer> {
    this.#next ??= this.#render();
    return this.#next;
  }

  async #render(): Promise<Buffer> {
    await delay(Math.max(0, this.#renderedMs + bounds.metricsIntervalMs - performance.now()));
    // A request from now on could miss what this page lacks, so it gets the next one.
    this.#next = null;
    this.#renderedMs = performance.now();
    return Buffer.from(await this.#registry.metrics());
  }
}

function registryOf(member: Member): Registry {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: bounds.loopLookMs });
  for (const name of misnamed) registry.removeSingleMetric(name);
  for (const [name, { help, read, type }] of Object.entries(metrics)) {
    const get = async (): Promise<object> => ({ name, help, type, values: valuesOf(name, read(member)) });
    // Read when somebody asks: nothing is counted twice. Of a metric the registry wants no more than this.
    registry.registerMetric({ name, help, type, get } as object as Metric);
  }
  return registry;
}

function valuesOf(name: string, value: Value): readonly (Reading & { readonly metricName?: string })[] {
  if (value === null) return [];
  if (typeof value === 'number') return [{ labels: {}, value }];
  if (!('sumMs' in value)) return value;
  const { count, sumMs } = value;
  return [
    ...bucketSeconds.map((le) => ({ labels: { le }, value: value.atMost(le * 1_000), metricName: `${name}_bucket` })),
    { labels: { le: '+Inf' }, value: count, metricName: `${name}_bucket` },
    { labels: {}, value: sumMs / 1_000, metricName: `${name}_sum` },
    { labels: {}, value: count, metricName: `${name}_count` },
  ];
}
