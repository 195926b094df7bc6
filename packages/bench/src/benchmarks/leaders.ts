// Measures the time without a leader after each kind of exit, and what one more instance costs a fleet with shards.
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@conclave/client';
import { runShards, type ShardContext } from '@conclave/client/jobs';
import type { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { Etcd3 } from 'etcd3';
import { EtcdCluster, etcdVersion } from '../etcd/etcd-cluster.ts';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { startProductionCluster } from '../harness/production-cluster.ts';
import { startProgram } from '../harness/programs.ts';
import { median } from '../harness/statistics.ts';
import { campaignInConclave, campaignInEtcd, type Ending, endings } from './leaders-endings.ts';

const [shardCount, instanceCount] = [1_000, 50];
const maxGapMs = 1_000;
const timeoutMs = 60_000;
/** Lets the successor queue, and a fleet finish its writes. */
const settleMs = 1_000;

export interface LeadersOptions {
  readonly etcd: string;
  readonly rounds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

interface Change {
  readonly ms: number;
  readonly moves: number;
  /** A move takes two: the old owner resigns, and the new one campaigns. */
  readonly writes: number;
}

export interface LeadersReport {
  readonly etcd: string;
  /** The time from the signal that ends the leader until its successor leads, in each round. */
  readonly gaps: readonly { readonly ending: Ending; readonly oursMs: number[]; readonly etcdMs: number[] }[];
  readonly shards: Readonly<Record<'start' | 'join' | 'departure', readonly Change[]>>;
  readonly met: boolean;
}

export async function measureLeaders({ directory, etcd, progress, rounds }: LeadersOptions): Promise<LeadersReport> {
  using runDirectory = new RunDirectory(directory);
  await using ours = await startProductionCluster(runDirectory.path, 'leaders');
  await using theirs = await EtcdCluster.start(etcd, runDirectory.path);
  await using client = await ours.connect();
  await using closing = new AsyncDisposableStack();
  const etcdClient = closing.adopt(new Etcd3({ hosts: [...theirs.endpoints] }), (each) => each.close());
  const gaps = endings.map((ending) => ({ ending, oursMs: [] as number[], etcdMs: [] as number[] }));
  for (let round = 1; round <= rounds; round++) {
    progress(`exits, round ${round} of ${rounds}`);
    const name = (ending: Ending): string => `${round}-${endings.indexOf(ending)}`;
    for (const { ending, oursMs } of gaps) {
      const campaign = async () => campaignInConclave(client, name(ending));
      oursMs.push(await measureGap(['conclave', ours.endpoints.join(), name(ending), ending], campaign));
    }
    // These mostly wait for a TTL, so they overlap. Each starts when the previous one has ended its leader.
    const measureEtcd = async ({ ending, etcdMs }: (typeof gaps)[number], index: number): Promise<void> => {
      await sleep(3 * settleMs * index);
      const args = ['etcd', theirs.endpoints.join(), name(ending), ending];
      etcdMs.push(await measureGap(args, async () => campaignInEtcd(etcdClient, name(ending))));
    };
    await Promise.all(gaps.map(measureEtcd));
  }
  progress('shards');
  const shards = await measureShards(ours, client, rounds);
  const met = gaps.every(({ ending, oursMs }) => ending === 'SIGKILL' || Math.max(...oursMs) <= maxGapMs);
  return { etcd: await etcdVersion(etcd), gaps, shards, met };
}

async function measureGap(args: readonly string[], campaign: () => Promise<() => Promise<void>>): Promise<number> {
  await using leader = startProgram([join(import.meta.dirname, 'leaders.process.ts'), ...args]);
  await leader.line(/^leading$/, timeoutMs);
  const elected = campaign();
  await sleep(settleMs);
  leader.expectExit();
  const startedMs = performance.now();
  leader.signal('SIGUSR2');
  const resign = await elected;
  const gapMs = performance.now() - startedMs;
  await resign();
  return gapMs;
}

/** All instances run in this process, each with a client of its own. */
async function measureShards(
  cluster: ProcessCluster,
  observer: Client,
  rounds: number,
): Promise<LeadersReport['shards']> {
  await using closing = new AsyncDisposableStack();
  const shares = new Map<Client, number>();
  let [moves, lastMoveMs] = [0, 0];
  const start = (client: Client): (() => Promise<void>) => {
    const shutdown = new AbortController();
    const count = (change: number): unknown => shares.has(client) && shares.set(client, shares.get(client)! + change);
    const work = async ({ signal }: ShardContext): Promise<void> => {
      [moves, lastMoveMs] = [moves + 1, performance.now()];
      count(1);
      await once(signal, 'abort');
      count(-1);
    };
    shares.set(client, 0);
    const running = runShards(client, 'outbox', shardCount, work, { signal: shutdown.signal });
    return async () => {
      shares.delete(client);
      shutdown.abort();
      await running;
    };
  };
  const isSpread = (): boolean => {
    const all = [...shares.values()];
    return all.reduce((a, b) => a + b) === shardCount && Math.max(...all) - Math.min(...all) <= 1;
  };
  const measure = async (change: () => unknown): Promise<Change> => {
    const before = { writes: await countWrites(cluster, observer), moves, ms: performance.now() };
    await change();
    while (!isSpread()) await sleep(5);
    await sleep(settleMs);
    const writes = (await countWrites(cluster, observer)) - before.writes;
    return { ms: lastMoveMs - before.ms, moves: moves - before.moves, writes };
  };
  const clients: Client[] = [];
  while (clients.length <= instanceCount) clients.push(closing.use(await cluster.connect()));
  const result = {
    start: [await measure(() => clients.slice(1).map(start))],
    join: [] as Change[],
    departure: [] as Change[],
  };
  while (result.join.length < rounds) {
    let stop = async (): Promise<void> => {};
    result.join.push(await measure(() => (stop = start(clients[0]!))));
    result.departure.push(await measure(stop));
  }
  return result;
}

/** Only puts share log entries, and shards make none, so each entry is one write. */
async function countWrites(cluster: ProcessCluster, observer: Client): Promise<number> {
  const leader = await cluster.leader();
  return (await observer.status()).members.find(({ id }) => id === leader)?.applied ?? Number.NaN;
}

export function formatLeaders({ etcd, gaps, met, shards }: LeadersReport): string {
  const range = (values: readonly number[]): string =>
    `${formatNumber(median(values))} (${formatNumber(Math.min(...values))} to ${formatNumber(Math.max(...values))})`;
  const exits = gaps.map(({ ending, etcdMs, oursMs }) => [ending, range(oursMs), range(etcdMs)]);
  const changes = Object.entries(shards).map(([change, rounds]) => [
    change,
    ...(['ms', 'moves', 'writes'] as const).map((figure) => range(rounds.map((round) => round[figure]))),
  ]);
  return [
    formatTable(['ms without a leader', 'Conclave', `etcd3, ${etcd}`], exits),
    `A process that ends by itself is replaced within ${maxGapMs} ms: ${formatVerdict(met)}`,
    formatTable([`${shardCount} shards, ${instanceCount} instances`, 'ms', 'moves', 'writes'], changes),
  ].join('\n\n');
}
