import { defaultConnections } from '@conclave/load';
import type { ConclaveCluster } from '../conclave-cluster.ts';
import { loadConclave, standingKeys } from '../conclave-load.ts';
import { measureHandOvers } from '../contend/hand-overs.ts';
import type { Extent, Measured, Task } from '../measured.ts';
import { measureKeepalives } from '../sessions/keepalives.ts';
import { shown } from '../table.ts';
import { measureFanOut } from '../watchers/fan-out.ts';
import type { EtcdCluster } from './etcd-cluster.ts';
import type { EtcdLoad } from './etcd-load.ts';
import { atLeast, atMost, type Criterion } from './rows.ts';

/** Both clusters, up side by side. */
export interface Sides {
  readonly ours: ConclaveCluster;
  readonly etcd: EtcdCluster;
  readonly generator: EtcdLoad;
}

/** One load that both systems are put under, and what is read from it. */
export interface Comparison {
  readonly name: string;
  /** Takes long before anything is measured: a quick run does it once. */
  readonly isDear?: true;
  readonly criteria: readonly Criterion<Measured>[];
  readonly ours: (sides: Sides, extent: Extent) => Promise<Measured>;
  readonly etcd: (sides: Sides, extent: Extent) => Promise<Measured>;
  /** Something of ours alone that belongs beside it, in words. */
  readonly aside?: (sides: Sides, extent: Extent) => Promise<string>;
}

const third = 1 / 3;
const rate = ({ perSecond }: Measured): number => perSecond;
const p50 = ({ p50Ms }: Measured): number => p50Ms;
const p99 = ({ p99Ms }: Measured): number => p99Ms;

/** The same work of both load generators. */
function load(
  work: Task['work'],
  outstanding: number,
  criteria: Comparison['criteria'],
  connections = defaultConnections(outstanding),
): Comparison {
  return {
    name: `${work}, ${outstanding} outstanding`,
    criteria,
    ours: async ({ ours }, extent) =>
      loadConclave(ours, { ...extent, ...standingKeys, work, outstanding, connections }),
    etcd: async ({ etcd, generator }, extent) =>
      generator.measure(etcd, work, extent, { out: outstanding, conns: connections }),
  };
}

const contenders = 50;

const handOver: Comparison = {
  name: `contended lock, ${contenders} clients`,
  criteria: [atMost('contended lock, hand-over p50 ms', 0.5, p50)],
  ours: async ({ ours }, extent) => measureHandOvers(ours, { ...extent, clients: contenders }),
  etcd: async ({ etcd, generator }, extent) =>
    generator.measure(etcd, 'lock', extent, { mode: 'contended', out: contenders, conns: contenders }),
};

/**
 * So many that the rate is what the members bear: a keepalive is nothing that anybody waits for, and ours are answered some tens of milliseconds
 * later, together with others.
 */
const fleet = { leases: 10_000, connections: 100 };

const keepalives: Comparison = {
  name: `keepalives of ${shown(fleet.leases)} leases`,
  isDear: true,
  criteria: [atLeast('lease keepalives/s, one message each', 3, rate)],
  ours: async ({ ours }, extent) => measureKeepalives(ours, { ...extent, ...fleet, together: 1 }),
  etcd: async ({ etcd, generator }, extent) => {
    const { connections: conns, leases: n } = fleet;
    return generator.measure(etcd, 'lease', extent, { mode: 'ka', out: n, n, conns });
  },
  aside: async ({ ours }, extent) => {
    const together = fleet.leases / fleet.connections;
    const { perSecond, serverMicrosPerOp } = await measureKeepalives(ours, { ...extent, ...fleet, together });
    return `keepalives of ours with all ${together} leases of a connection in one message, as the SDK does it for sessions: ${shown(perSecond)} leases a second, ${shown(serverMicrosPerOp)} µs of CPU each in all members`;
  },
};

const audience = { watchers: 10_000, connections: 100 };

function watch(undelivered: number, criteria: Comparison['criteria']): Comparison {
  return {
    name: `${shown(audience.watchers)} watchers, ${undelivered} undelivered`,
    isDear: true,
    criteria,
    ours: async ({ ours }, extent) => measureFanOut(ours, { ...extent, ...audience, undelivered }),
    etcd: async ({ etcd, generator }, extent) => {
      const { connections: conns, watchers: n } = audience;
      return generator.measure(etcd, 'watch', extent, { n, conns, window: undelivered });
    },
  };
}

/** In this order: reads are measured on what the writes left, once it has settled. */
export const writing: readonly Comparison[] = [
  load('put', 1, [atLeast('put/s at 1', 1.1, rate), atMost('put p50 ms at 1', 1, p50)]),
  load('put', 64, [atLeast('put/s at 64', 3, rate), atMost('put p99 ms at 64', third, p99)]),
  load('put', 256, [
    atLeast('put/s at 256', 3.5, rate),
    atMost('put p99 ms at 256', third, p99),
    atMost('server CPU µs per put at 256', 0.4, ({ serverMicrosPerOp }) => serverMicrosPerOp),
  ]),
  load('put', 1_000, [atLeast('put/s at 1000', 3.5, rate), atMost('put p99 ms at 1000', third, p99)]),
  // A client each: a connection and a session of its own.
  load('lock', 128, [atLeast('lock+unlock/s with 128 clients', 4, rate)], 128),
  handOver,
  keepalives,
  watch(1, [
    atLeast('events/s, 10,000 watchers, 1 undelivered', 4, rate),
    atMost('event delay p50 ms, 10,000 watchers, 1 undelivered', 0.3, p50),
  ]),
  watch(32, [atLeast('events/s, 10,000 watchers, 32 undelivered', 2.5, rate)]),
];

export const reading: readonly Comparison[] = [
  load('get', 64, [atLeast('linearizable get/s at 64', 5, rate)]),
  load('get', 256, [atLeast('linearizable get/s at 256', 7, rate)]),
  load('get', 1_000, [atLeast('linearizable get/s at 1000', 8, rate)]),
  load('mixed', 256, [atLeast('mixed 90/10/s at 256', 5, rate)]),
];
