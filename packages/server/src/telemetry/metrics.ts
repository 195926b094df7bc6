import { setTimeout as delay } from 'node:timers/promises';
import { endOfPrefix } from '@conclave/formats';
import { type Backlog, type Histogram, type Member, seesUsage } from '@conclave/member';
import type { Permissions } from '@conclave/protocol';
import { collectDefaultMetrics, type Metric, Registry } from 'prom-client';
import { bounds } from '../bounds.ts';
import { version } from './host-process.ts';
import { JobCensus, type JobCounts } from './job-census.ts';
import { standardError } from './line-writer.ts';

interface Sample {
  readonly labels: Readonly<Record<string, string | number>>;
  readonly value: number;
  /** The part of a histogram, such as `_sum`. */
  readonly suffix?: string;
}

/** A single value, labeled values, or a histogram of durations. `null` omits the sample. */
type Value = number | null | readonly Sample[] | Histogram;

/** The counts by namespace that several metrics share. */
interface Counts {
  readonly jobs: ReadonlyMap<string, JobCounts>;
  readonly backlogs: ReadonlyMap<string, Backlog>;
}

interface Definition {
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly help: string;
  readonly read: (member: Member, counts: Counts) => Value;
}

const flag = (value: boolean): number => (value ? 1 : 0);

function readJobs(count: keyof JobCounts): Definition['read'] {
  return (_, { jobs }) => [...jobs].map(([namespace, counts]) => ({ labels: { namespace }, value: counts[count] }));
}

function readBacklogs(read: (backlog: Backlog) => number): Definition['read'] {
  return (_, { backlogs }) =>
    [...backlogs].map(([namespace, backlog]) => ({ labels: { namespace }, value: read(backlog) }));
}

/**
 * The metrics served at `/metrics`, in addition to the standard Node.js ones.
 *
 * To add a metric, add an entry here and a row to docs/reference/metrics.md (a test compares the two). Counters and
 * histograms are recorded in packages/member/src/meters.ts.
 */
const metrics: Readonly<Record<string, Definition>> = {
  conclave_info: {
    type: 'gauge',
    help: 'Always 1. The labels identify the release, member and cluster.',
    read: ({ raft: { id }, status: { clusterId } }) => [
      { labels: { version, member: id, cluster_id: clusterId }, value: 1 },
    ],
  },
  conclave_cluster_level: {
    type: 'gauge',
    help: 'The cluster level, which rises when an upgrade is finalized.',
    read: ({ status: { level } }) => level,
  },
  conclave_has_leader: {
    type: 'gauge',
    help: '1 if this member knows a leader. Without one, it serves only local reads.',
    read: ({ raft: { leader } }) => flag(leader !== null),
  },
  conclave_is_leader: {
    type: 'gauge',
    help: '1 if this member is the leader.',
    read: ({ raft: { role } }) => flag(role === 'leader'),
  },
  conclave_leader_changes_total: {
    type: 'counter',
    help: 'Leader changes seen by this member.',
    read: ({ stats }) => stats.leaderChanges.count,
  },
  conclave_raft_term: { type: 'gauge', help: 'Current Raft term.', read: ({ raft: { term } }) => term },
  conclave_raft_last_index: {
    type: 'gauge',
    help: 'Index of the last log entry.',
    read: ({ raft: { lastIndex } }) => lastIndex,
  },
  conclave_raft_durable_index: {
    type: 'gauge',
    help: 'Index of the last entry synced to disk.',
    read: ({ raft: { durable } }) => durable,
  },
  conclave_raft_committed_index: {
    type: 'gauge',
    help: 'Highest index known to be committed.',
    read: ({ raft: { committed } }) => committed,
  },
  conclave_raft_applied_index: {
    type: 'gauge',
    help: 'Index of the last applied entry.',
    read: ({ raft: { applied } }) => applied,
  },
  conclave_state_confirmed_index: {
    type: 'gauge',
    help: "Latest index at which a majority of the voters had this member's digest.",
    read: ({ stats }) => stats.checks.confirmedIndex,
  },
  conclave_raft_disk_behind_seconds: {
    type: 'gauge',
    help: 'Age of the oldest log write that is not synced yet.',
    read: ({ raft: { diskBehindMs } }) => diskBehindMs / 1_000,
  },
  conclave_raft_peer_match_index: {
    type: 'gauge',
    help: 'Highest index known to be durable on each peer. Leader only.',
    read: ({ raft: { peers } }) => peers.map(({ id, match }) => ({ labels: { peer: id }, value: match })),
  },
  conclave_raft_peer_last_contact_seconds: {
    type: 'gauge',
    help: 'Time since the last message from each peer. Leader only.',
    read: ({ raft: { peers } }) =>
      peers.map(({ id, sinceLastContactMs }) => ({ labels: { peer: id }, value: sinceLastContactMs / 1_000 })),
  },
  conclave_log_sync_duration_seconds: {
    type: 'histogram',
    help: 'Latency of log writes, including fdatasync and the anchor.',
    read: ({ stats }) => stats.meters.syncs,
  },
  conclave_write_duration_seconds: {
    type: 'histogram',
    help: 'Latency of applied client writes, from request arrival to response.',
    read: ({ stats }) => stats.meters.writes,
  },
  conclave_read_duration_seconds: {
    type: 'histogram',
    help: 'Latency of client reads, from request arrival to response.',
    read: ({ stats }) => stats.meters.reads,
  },
  conclave_requests_refused_total: {
    type: 'counter',
    help: 'Rejected requests and connections, by error code.',
    read: ({ stats }) => [...stats.meters.refusals].map(([code, value]) => ({ labels: { code }, value })),
  },
  conclave_access_refusals_total: {
    type: 'counter',
    help: 'Refusals by access control, by kind: unauthenticated, denied, or observed (allowed until enforcement).',
    read: ({ stats }) =>
      Object.entries(stats.meters.accessRefusals).map(([kind, value]) => ({ labels: { kind }, value })),
  },
  conclave_quota_rejections_total: {
    type: 'counter',
    help: 'Requests and connections rejected by a quota, by resource.',
    read: ({ stats }) =>
      Object.entries(stats.meters.quotaRejections).map(([resource, value]) => ({ labels: { resource }, value })),
  },
  conclave_quota_used: {
    type: 'gauge',
    help: 'Usage by resource and name, for memory, every prefix quota and the principals closest to a limit.',
    read: ({ stats }) => stats.quotas.map(({ name, resource, used }) => ({ labels: { resource, name }, value: used })),
  },
  conclave_quota_limit: {
    type: 'gauge',
    help: 'The limit for each series of conclave_quota_used.',
    read: ({ stats }) =>
      stats.quotas.map(({ limit, name, resource }) => ({ labels: { resource, name }, value: limit })),
  },
  conclave_pool_used_ratio: {
    type: 'gauge',
    help: 'Used share of each pool that clients compete for. One client fills at most three quarters.',
    read: ({ admission }) =>
      Object.entries(admission.pools).map(([pool, { limits, used }]) => ({
        labels: { pool },
        value: used / limits.total,
      })),
  },
  conclave_batches_total: {
    type: 'counter',
    help: 'Batches of writes that this member proposed as leader.',
    read: ({ stats }) => stats.meters.batches.count,
  },
  conclave_batched_writes_total: {
    type: 'counter',
    help: 'Writes that this member proposed as leader. Puts can share a log entry.',
    read: ({ stats }) => stats.meters.batches.writes,
  },
  conclave_batch_lingers_total: {
    type: 'counter',
    help: 'Times that a batch waited for busy clients to write again.',
    read: ({ stats }) => stats.meters.batches.lingers,
  },
  conclave_watch_events_sent_total: {
    type: 'counter',
    help: 'Events sent, counted once per watch.',
    read: ({ stats }) => stats.meters.events,
  },
  conclave_pending_mutations: {
    type: 'gauge',
    help: 'Writes waiting for a response on this member.',
    read: ({ stats }) => stats.counts.pending,
  },
  conclave_client_connections: {
    type: 'gauge',
    help: 'Clients connected to this member.',
    read: ({ stats }) => stats.counts.connections,
  },
  conclave_client_sessions: {
    type: 'gauge',
    help: 'Sessions attached to this member.',
    read: ({ stats }) => stats.counts.sessions,
  },
  conclave_watches: { type: 'gauge', help: 'Watches on this member.', read: ({ stats }) => stats.counts.watches },
  conclave_revision: {
    type: 'gauge',
    help: 'Latest applied revision.',
    read: ({ stats }) => stats.contents.revision,
  },
  conclave_keys: { type: 'gauge', help: 'Keys in the state.', read: ({ stats }) => stats.contents.keys },
  conclave_leases: {
    type: 'gauge',
    help: 'Leases in the cluster, excluding sessions.',
    read: ({ stats: { contents } }) => contents.leases,
  },
  conclave_sessions: {
    type: 'gauge',
    help: 'Sessions in the cluster.',
    read: ({ stats }) => stats.contents.sessions,
  },
  conclave_holds: {
    type: 'gauge',
    help: 'Current holds on locks, semaphores and elections.',
    read: ({ stats }) => stats.contents.holds,
  },
  conclave_lock_waiters: {
    type: 'gauge',
    help: 'Lock requests that are waiting now, by namespace. Excludes elections and jobs.',
    read: readBacklogs(({ waiters }) => waiters),
  },
  conclave_lock_oldest_wait_seconds: {
    type: 'gauge',
    help: 'Longest current wait for a lock, or 0, by namespace. Excludes elections and jobs.',
    read: readBacklogs(({ oldestWaitMs }) => oldestWaitMs / 1_000),
  },
  conclave_lock_wait_seconds: {
    type: 'histogram',
    help: 'Time until a lock request was granted or ended, by namespace. Excludes elections and jobs.',
    read: (member) => lockDurations(member, 'waits'),
  },
  conclave_lock_hold_seconds: {
    type: 'histogram',
    help: 'Duration of ended holds, by namespace. Excludes elections and jobs.',
    read: (member) => lockDurations(member, 'holds'),
  },
  conclave_lock_timeouts_total: {
    type: 'counter',
    help: 'Lock requests that gave up waiting, by namespace. Excludes elections and jobs.',
    read: (member) => lockCounts(member, 'timeouts'),
  },
  conclave_lock_losses_total: {
    type: 'counter',
    help: 'Holds that expired or were revoked, by namespace. Excludes jobs.',
    read: (member) => lockCounts(member, 'losses'),
  },
  conclave_members: {
    type: 'gauge',
    help: 'Cluster members by membership state: voter, learner, joining or leaving.',
    read: ({ status: { members } }) =>
      ['voter', 'learner', 'joining', 'leaving'].map((membership) => ({
        labels: { membership },
        value: members.filter((member) => member.membership === membership).length,
      })),
  },
  conclave_tolerated_failures: {
    type: 'gauge',
    help: 'How many more voters can fail, as far as this member knows. Negative without a quorum.',
    read: ({ stats }) => stats.toleratedFailures,
  },
  conclave_disk_free_bytes: {
    type: 'gauge',
    help: 'Free space on the data disk.',
    read: ({ stats }) => stats.disk.freeBytes,
  },
  conclave_log_size_bytes: {
    type: 'gauge',
    help: 'Size of the log on disk.',
    read: ({ stats }) => stats.disk.logBytes,
  },
  conclave_state_size_bytes: {
    type: 'gauge',
    help: 'Size of the state on disk.',
    read: ({ stats }) => stats.disk.stateBytes,
  },
  conclave_last_scrub_timestamp_seconds: {
    type: 'gauge',
    help: 'When the data directory was last found intact, at startup or by the daily scrub.',
    read: ({ stats }) => stats.checks.scrubbedAtMs / 1_000,
  },
  conclave_dropped_log_lines_total: {
    type: 'counter',
    help: 'Log lines lost because standard error failed or was not read.',
    read: () => standardError.droppedLines,
  },
  conclave_elections_failing: {
    type: 'gauge',
    help: 'Elections and shards whose leader function has thrown and not worked since, by namespace.',
    read: readJobs('failingElections'),
  },
  conclave_jobs_failed: {
    type: 'gauge',
    help: 'Jobs whose last run failed or whose record is invalid, by namespace.',
    read: readJobs('failed'),
  },
  conclave_jobs_overdue: {
    type: 'gauge',
    help: 'Jobs that are late, hung, interrupted or have skipped a firing, by namespace.',
    read: readJobs('overdue'),
  },
  conclave_jobs_unchecked: {
    type: 'gauge',
    help: 'Jobs that are too many or too large for the member to check, by namespace.',
    read: readJobs('unchecked'),
  },
  conclave_releases: {
    type: 'gauge',
    help: 'Open configuration releases by state: proposed or rolling. Leader only.',
    read: ({ raft: { role }, stats }) =>
      (role === 'leader' ? ['proposed', 'rolling'] : []).map((state) => ({
        labels: { state },
        value: stats.meters.openReleases.filter((release) => release.state === state).length,
      })),
  },
  conclave_release_oldest_open_seconds: {
    type: 'gauge',
    help: 'Time since the oldest open release was proposed, or 0. Leader only.',
    read: ({ clock, raft: { role }, stats }) => {
      const agesMs = stats.meters.openReleases.map(({ sinceMs }) => (sinceMs === null ? 0 : clock.wallMs() - sinceMs));
      return role === 'leader' ? agesMs.reduce((a, b) => Math.max(a, b), 0) / 1_000 : null;
    },
  },
  conclave_releases_ended_total: {
    type: 'counter',
    help: 'Releases that ended while this member led, by result: completed or rolled-back.',
    read: ({ stats }) =>
      Object.entries(stats.meters.endedReleases).map(([result, value]) => ({ labels: { result }, value })),
  },
  conclave_webhook_deliveries_total: {
    type: 'counter',
    help: 'Attempts to send an event, by webhook and result: delivered, failed, or dropped (a gap was sent).',
    read: ({ stats }) =>
      [...stats.meters.deliveries].flatMap(([webhook, counts]) =>
        Object.entries(counts).map(([result, value]) => ({ labels: { webhook, result }, value })),
      ),
  },
  conclave_alarm: {
    type: 'gauge',
    help: '1 for each active alarm. The `about` label is the affected member.',
    read: ({ stats }) =>
      stats.alarmMonitor.alarms.map(({ kind, member }) => ({ labels: { kind, about: member }, value: 1 })),
  },
};

/** Histogram buckets, from a fast fdatasync to a slow election. */
const bucketSeconds: readonly number[] = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

/** Fewer buckets for locks, because each namespace has its own. */
const lockBucketSeconds: readonly number[] = [0.001, 0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 15, 60, 300];

/** prom-client gauges that are named like counters, which fails `promtool check metrics`. */
const misnamed = ['nodejs_active_handles_total', 'nodejs_active_requests_total', 'nodejs_active_resources_total'];

/** The body of `/metrics`. Rendering takes milliseconds, so concurrent requests share one result. */
export class MetricsPage {
  readonly contentType: string;
  readonly #registry: Registry;
  readonly #census: JobCensus;
  readonly #member: Member;
  #counts: Counts = { jobs: new Map(), backlogs: new Map() };
  #renderedMs = Number.NEGATIVE_INFINITY;
  #next: Promise<Buffer> | null = null;

  constructor(member: Member) {
    this.#member = member;
    this.#registry = createRegistry(member, () => this.#counts);
    this.#census = new JobCensus(member);
    this.contentType = this.#registry.contentType;
  }

  /** Resolves to a page that is no older than this call, apart from the counts of jobs. */
  async render(permissions: Permissions): Promise<Buffer> {
    this.#next ??= this.#render();
    return visiblePart(await this.#next, permissions);
  }

  async #render(): Promise<Buffer> {
    await delay(Math.max(0, this.#renderedMs + bounds.metricsIntervalMs - performance.now()));
    // Later requests need fresh values, so they wait for the next rendering.
    this.#next = null;
    this.#renderedMs = performance.now();
    this.#counts = { jobs: await this.#census.count(), backlogs: this.#member.stats.locks.backlogs() };
    return Buffer.from(await this.#registry.metrics());
  }
}

/** Leaves out the series of the namespaces whose locks the scraper may not read, and the quotas that it may not see. */
function visiblePart(page: Buffer, permissions: Permissions): Buffer {
  if (permissions.allows('locks read')) return page;
  const text = page.toString().replaceAll(/^\w+\{namespace="([^"]*)".*\n/gm, (line, namespace: string) => {
    const key = Buffer.from(namespace);
    return permissions.covers('locks read', key, endOfPrefix(key)) ? line : '';
  });
  const quotaSeries = /^conclave_quota_(?:used|limit)\{resource="(\w+)",name="(.*)".*\n/gm;
  return Buffer.from(
    text.replaceAll(quotaSeries, (line, resource: string, name: string) => {
      const prefix = resource === 'keys' || resource === 'bytes' ? parsePrefix(name) : null;
      return resource === 'memory' || seesUsage(permissions, prefix) ? line : '';
    }),
  );
}

/** The label has `\xNN` for an unprintable byte, and the page doubles its backslash. */
function parsePrefix(label: string): Uint8Array {
  const text = label.replaceAll(/\\\\x(..)/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
  return Buffer.from(text, 'latin1');
}

function createRegistry(member: Member, counts: () => Counts): Registry {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: bounds.loopSampleMs });
  for (const name of misnamed) registry.removeSingleMetric(name);
  for (const [name, { help, read, type }] of Object.entries(metrics)) {
    const get = async (): Promise<object> => ({ name, help, type, values: toSamples(name, read(member, counts())) });
    // Values are read from the member at scrape time. The registry needs only these four properties.
    registry.registerMetric({ name, help, type, get } as object as Metric);
  }
  return registry;
}

function toSamples(name: string, value: Value): readonly (Sample & { readonly metricName?: string })[] {
  if (value === null) return [];
  if (typeof value === 'number') return [{ labels: {}, value }];
  const samples = 'sumMs' in value ? histogramSamples(value, bucketSeconds) : value;
  return samples.map(({ suffix = '', ...sample }) => ({ ...sample, metricName: name + suffix }));
}

/** Includes zeros, because `increase()` misses the first value of a new series. */
function lockCounts({ stats }: Member, name: 'timeouts' | 'losses'): Sample[] {
  return [...stats.locks.meters()].map(([namespace, meters]) => ({ labels: { namespace }, value: meters[name] }));
}

/** Leaves out the namespaces that use no locks. */
function lockDurations({ stats }: Member, name: 'waits' | 'holds'): Sample[] {
  return [...stats.locks.meters()]
    .filter(([namespace, { holds, waits }]) => namespace === '' || waits.count + holds.count > 0)
    .flatMap(([namespace, meters]) => histogramSamples(meters[name], lockBucketSeconds, { namespace }));
}

function histogramSamples(histogram: Histogram, buckets: readonly number[], labels: Sample['labels'] = {}): Sample[] {
  const { count, sumMs } = histogram;
  return [
    ...buckets.map((le) => ({ labels: { ...labels, le }, value: histogram.atMost(le * 1_000), suffix: '_bucket' })),
    { labels: { ...labels, le: '+Inf' }, value: count, suffix: '_bucket' },
    { labels, value: sumMs / 1_000, suffix: '_sum' },
    { labels, value: count, suffix: '_count' },
  ];
}
