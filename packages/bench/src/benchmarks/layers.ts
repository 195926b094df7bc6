// Shows what each layer adds to the cost of a lock cycle. It starts from the barest program that does the same I/O.

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Child } from '@conclave/harness/processes/child';
import { DevCluster } from '../harness/dev-cluster.ts';
import { formatMarkdownTable, formatNumber } from '../harness/format.ts';
import { jitSeconds, loadConclave, measureFor, type RunResult } from '../harness/load.ts';
import { RunDirectory } from '../harness/machine.ts';
import { addressOf, conclaveBin, killAll, runProgram, startProgram } from '../harness/programs.ts';
import { median } from '../harness/statistics.ts';
import { BareClient } from './layers-client.ts';

const rounds = 5;
const size = { seconds: 2, warmupSeconds: 0.5, keys: 1_000, valueBytes: 256 };

/** The layers that the bare members have. Each includes those before it. */
export type BareLayer = 'floor' | 'protocol' | 'state machine';

export interface LayersOptions {
  readonly clients: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

type Cost = Pick<RunResult, 'perSecond' | 'serverMicrosPerOp' | 'clientMicrosPerOp'>;

export interface LayersReport {
  readonly clients: number;
  readonly layers: readonly (Cost & { readonly name: string })[];
}

/** Three members, leader first. */
type Target = Pick<DevCluster, 'endpoints' | 'pids'>;

export async function measureLayers({ clients, directory, progress }: LayersOptions): Promise<LayersReport> {
  using runDirectory = new RunDirectory(directory);
  const { path } = runDirectory;
  await runProgram([conclaveBin, 'cert', 'create', path, '127.0.0.1']);
  await using floor = await startBareMembers('floor', path);
  await using protocol = await startBareMembers('protocol', path);
  await using machine = await startBareMembers('state machine', path);
  await using cluster = await DevCluster.start(path);
  // The first client of each factory connects to the leader.
  const onLeader = { endpoints: cluster.endpoints, pids: cluster.pids, clients: () => async () => cluster.clients()() };
  const sdkTask = { ...size, work: 'lock', outstanding: clients, connections: clients } as const;
  const layers: Readonly<Record<string, (seconds: number) => Promise<Cost>>> = {
    'floor: ws, TLS between members and LevelDB': async (seconds) => loadBare(floor, clients, seconds, false),
    '+ the wire protocol': async (seconds) => loadBare(protocol, clients, seconds),
    '+ the state machine': async (seconds) => loadBare(machine, clients, seconds),
    '+ Raft, admission control and checkpoints': async (seconds) => loadBare(cluster, clients, seconds),
    '+ the SDK': async (seconds) => loadConclave(onLeader, { ...sdkTask, seconds }),
  };
  const runs = Object.entries(layers).map(([name, run]) => ({ name, run, costs: [] as Cost[] }));
  progress('warming up');
  for (const { run } of runs) await run(jitSeconds);
  for (let round = 1; round <= rounds; round++) {
    progress(`round ${round} of ${rounds}`);
    for (const { costs, run } of runs) costs.push(await run(size.seconds));
  }
  const medians = runs.map(({ costs, name }) => ({
    name,
    perSecond: median(costs.map(({ perSecond }) => perSecond)),
    serverMicrosPerOp: median(costs.map(({ serverMicrosPerOp }) => serverMicrosPerOp)),
    clientMicrosPerOp: median(costs.map(({ clientMicrosPerOp }) => clientMicrosPerOp)),
  }));
  return { clients, layers: medians };
}

async function startBareMembers(layer: BareLayer, directory: string): Promise<Target & AsyncDisposable> {
  const program = [...process.execArgv, '--max-semi-space-size=32', join(import.meta.dirname, 'layers.process.ts')];
  const start = (name: string, ...ports: readonly string[]): Child =>
    startProgram([...program, layer, directory, name, ...ports]);
  const followers = [start('follower-1'), start('follower-2')];
  const leader = start('leader', ...(await Promise.all(followers.map(addressOf))));
  const members = [leader, ...followers];
  return {
    endpoints: [`ws://127.0.0.1:${await addressOf(leader)}`],
    pids: members.map(({ pid }) => pid),
    [Symbol.asyncDispose]: async () => killAll(members),
  };
}

async function loadBare(target: Target, count: number, seconds: number, speaksProtocol = true): Promise<Cost> {
  const clients = Array.from({ length: count }, () => new BareClient(target.endpoints[0] as string, speaksProtocol));
  const countCycles = (): number => clients.reduce((total, { cycles }) => total + cycles, 0);
  await sleep(size.warmupSeconds * 1_000);
  const before = countCycles();
  const cost = await measureFor(target, seconds, () => countCycles() - before);
  for (const client of clients) client.close();
  return cost;
}

/** Formats the report as Markdown for docs/internals/benchmarks.md. */
export function formatLayers({ clients, layers }: LayersReport): string {
  return formatMarkdownTable(
    [`lock cycles of ${clients} clients`, 'per second', 'members, CPU µs', 'client, CPU µs'],
    layers.map(({ clientMicrosPerOp, name, perSecond, serverMicrosPerOp }) => [
      name,
      ...[perSecond, serverMicrosPerOp, clientMicrosPerOp].map(formatNumber),
    ]),
  );
}
