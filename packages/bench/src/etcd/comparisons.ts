import { measureHandovers } from '../benchmarks/contend.ts';
import { measureFanOut } from '../benchmarks/fan-out.ts';
import { formatNumber } from '../harness/format.ts';
import { loadConclave, prefilledKeys, type RunResult, type RunSize, type Task } from '../harness/load.ts';
import { defaultConnections } from '../harness/load-generator.ts';
import type { Clusters } from './context.ts';
import type { EtcdLoad } from './etcd-load.ts';
import { measureKeepalives } from './keepalives.ts';
import { atLeast, atMost, type Criterion } from './rows.ts';

export interface Systems extends Clusters {
  readonly generator: EtcdLoad;
}

/** A workload to run on both systems, and the targets to evaluate. */
export interface Comparison {
  readonly name: string;
  /** Quick mode runs this comparison only once. */
  readonly hasSlowSetup?: true;
  readonly criteria: readonly Criterion<RunResult>[];
  readonly ours: (systems: Systems, size: RunSize) => Promise<RunResult>;
  readonly etcd: (systems: Systems, size: RunSize) => Promise<RunResult>;
  /** Takes an additional Conclave-only measurement and returns a note for the report. */
  readonly note?: (systems: Systems, size: RunSize) => Promise<string>;
}

export const rate = ({ perSecond }: RunResult): number => perSecond;
const p50 = ({ p50Ms }: RunResult): number => p50Ms;
const p99 = ({ p99Ms }: RunResult): number => p99Ms;

/** Defines a comparison for a workload that both load generators implement. */
export function load(
  work: Task['work'],
  outstanding: number,
  criteria: Comparison['criteria'],
  connections: number = defaultConnections(outstanding),
): Comparison {
  return {
    name: `${work}, ${outstanding} outstanding`,
    criteria,
    ours: async ({ ours }, size) => loadConclave(ours, { ...size, ...prefilledKeys, work, outstanding, connections }),
    etcd: async ({ etcd, generator }, size) =>
      generator.measure(etcd, work, size, { out: outstanding, conns: connections }),
  };
}

const contenders = 50;

/** Each holder keeps the lock for `holdMs`. */
function handover(holdMs: number, criteria: Comparison['criteria']): Comparison {
  const flags = { mode: 'contended', out: contenders, conns: contenders, hold: `${holdMs}ms` };
  return {
    name: `contended lock, ${contenders} clients, held ${holdMs} ms`,
    criteria,
    ours: async ({ ours }, size) => measureHandovers(ours, { ...size, clients: contenders, holdMs }),
    etcd: async ({ etcd, generator }, size) => generator.measure(etcd, 'lock', size, flags),
  };
}

/** Conclave batches keepalives for tens of milliseconds, so it takes many leases to saturate the members. */
const fleet = { leases: 10_000, connections: 100 };

const keepalives: Comparison = {
  name: `keepalives of ${formatNumber(fleet.leases)} leases`,
  hasSlowSetup: true,
  criteria: [atLeast('lease keepalives/s, one message each', 3, rate)],
  ours: async ({ ours }, size) => measureKeepalives(ours, { ...size, ...fleet, batchSize: 1 }),
  etcd: async ({ etcd, generator }, size) => {
    const { connections: conns, leases: n } = fleet;
    return generator.measure(etcd, 'lease', size, { mode: 'ka', out: n, n, conns });
  },
  note: async ({ ours }, size) => {
    const batchSize = fleet.leases / fleet.connections;
    const { perSecond, serverMicrosPerOp } = await measureKeepalives(ours, { ...size, ...fleet, batchSize });
    return `Conclave with ${batchSize} leases per keepalive, as the SDK batches them: ${formatNumber(perSecond)} renewals/s, ${formatNumber(serverMicrosPerOp)} µs of server CPU each`;
  },
};

const watchLoad = { watchers: 10_000, connections: 100 };

function watch(undelivered: number, criteria: Comparison['criteria']): Comparison {
  return {
    name: `${formatNumber(watchLoad.watchers)} watchers, ${undelivered} undelivered`,
    hasSlowSetup: true,
    criteria,
    ours: async ({ ours }, size) => measureFanOut(ours, { ...size, ...watchLoad, undelivered }),
    etcd: async ({ etcd, generator }, size) => {
      const { connections: conns, watchers: n } = watchLoad;
      return generator.measure(etcd, 'watch', size, { n, conns, window: undelivered });
    },
  };
}

/** These run first. The read comparisons follow once etcd has settled. */
export const writeComparisons: readonly Comparison[] = [
  load('put', 1, [atLeast('put/s at 1', 1, rate), atMost('put p50 ms at 1', 0.9, p50)]),
  load('put', 64, [atLeast('put/s at 64', 2.2, rate), atMost('put p99 ms at 64', 0.6, p99)]),
  load('put', 256, [
    atLeast('put/s at 256', 2.2, rate),
    atMost('put p99 ms at 256', 0.6, p99),
    atMost('server CPU µs per put at 256', 0.42, ({ serverMicrosPerOp }) => serverMicrosPerOp),
  ]),
  load('put', 1_000, [atLeast('put/s at 1000', 2.2, rate), atMost('put p99 ms at 1000', 0.6, p99)]),
  // One connection and session per worker.
  load('lock', 128, [atLeast('lock+unlock/s with 128 clients', 2, rate)], 128),
  handover(0, [atMost('contended lock, handover p50 ms', 0.9, p50)]),
  handover(5, [atMost('contended lock held for 5 ms, handover p50 ms', 1, p50)]),
  keepalives,
  watch(1, [
    atLeast('events/s, 10,000 watchers, 1 undelivered', 4, rate),
    atMost('event delay p50 ms, 10,000 watchers, 1 undelivered', 0.3, p50),
  ]),
  watch(32, [atLeast('events/s, 10,000 watchers, 32 undelivered', 2.5, rate)]),
];

export const readComparisons: readonly Comparison[] = [
  load('get', 64, [atLeast('linearizable get/s at 64', 4, rate)]),
  load('get', 256, [atLeast('linearizable get/s at 256', 4.5, rate)]),
  load('get', 1_000, [atLeast('linearizable get/s at 1000', 4.5, rate)]),
  load('mixed', 256, [atLeast('mixed 90/10/s at 256', 4, rate)]),
];
