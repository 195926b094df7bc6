// Times kube-apiserver on etcd and on Conclave. Each run has a new cluster and a new API server.
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { finished } from 'node:stream/promises';
import { type KubeApiserver, startKubeApiserver } from '@conclave/harness/processes/kube-apiserver';
import { requires } from '@conclave/harness/processes/requires';
import { ConclaveCluster } from '../harness/conclave-cluster.ts';
import { formatMarkdownTable, formatNumber } from '../harness/format.ts';
import { CannotRunError, RunDirectory } from '../harness/machine.ts';
import { runProgram } from '../harness/programs.ts';
import { median } from '../harness/statistics.ts';
import { EtcdCluster, etcdVersion } from './etcd-cluster.ts';

const path = '/api/v1/namespaces/default/configmaps';
const valueBytes = 4_096;
const writesInFlight = 32;
/** A list is short, so a run reports the median of several. */
const listsPerRun = 5;
/** The watch cache would otherwise serve the lists without reading the store. */
const flags = ['--watch-cache-sizes=configmaps#0'];

const phases = ['create', 'update', 'list'] as const;
type Phase = (typeof phases)[number];
type System = 'conclave' | 'etcd';
/** Durations in milliseconds. */
type Run = Readonly<Record<Phase, number>>;

export interface KubernetesOptions {
  readonly objects: number;
  readonly rounds: number;
  /** The path of the etcd binary. */
  readonly etcd: string;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

export interface KubernetesReport {
  readonly objects: number;
  readonly etcdVersion: string;
  readonly kubernetesVersion: string;
  readonly runs: Readonly<Record<System, readonly Run[]>>;
  /** There is no target. A failed request ends the benchmark. */
  readonly met: true;
}

/** @throws CannotRunError if a program is missing. */
export async function measureKubernetes(options: KubernetesOptions): Promise<KubernetesReport> {
  const { etcd, objects, progress, rounds } = options;
  if (!existsSync(etcd)) throw new CannotRunError(`${etcd} does not exist: install etcd-server, or set --etcd`);
  if (requires('kube-apiserver')) throw new CannotRunError('kube-apiserver is not on the PATH');
  const runs: Record<System, Run[]> = { conclave: [], etcd: [] };
  const systems: System[] = ['etcd', 'conclave'];
  for (let round = 1; round <= rounds; round++) {
    for (const system of round % 2 === 1 ? systems : systems.toReversed()) {
      progress(`round ${round} of ${rounds}: ${system}`);
      runs[system].push(await measureRun(system, options));
    }
  }
  const kubernetesVersion = (await runProgram(['--version'], { program: 'kube-apiserver' })).trim();
  return { objects, etcdVersion: await etcdVersion(etcd), kubernetesVersion, runs, met: true };
}

async function measureRun(system: System, { directory, etcd, objects }: KubernetesOptions): Promise<Run> {
  using runDirectory = new RunDirectory(directory);
  await using store =
    system === 'etcd'
      ? await EtcdCluster.start(etcd, runDirectory.path)
      : await ConclaveCluster.start(runDirectory.path, { etcd: true });
  const storeEndpoints = store.endpoints.map((endpoint) => `http://${endpoint.replace('ws://', '')}`);
  await using server = await startKubeApiserver({ storeEndpoints, flags, detached: false });
  const create = await timeMs(async () => writeAll(server, objects, 'POST'));
  const update = await timeMs(async () => writeAll(server, objects, 'PUT'));
  if (store instanceof EtcdCluster) await store.settle();
  const { items } = JSON.parse(await send(server, 'GET', path)) as { readonly items: readonly unknown[] };
  if (items.length !== objects) throw new Error(`${system} listed ${items.length} of ${objects} objects`);
  const lists: number[] = [];
  while (lists.length < listsPerRun)
    lists.push(await timeMs(async () => finished((await server.stream(path)).resume())));
  return { create, update, list: median(lists) };
}

async function writeAll(server: KubeApiserver, objects: number, method: 'POST' | 'PUT'): Promise<void> {
  let next = 0;
  const writeRepeatedly = async (): Promise<void> => {
    while (next < objects) {
      const name = `object-${next++}`;
      const object = { metadata: { name }, binaryData: { value: randomBytes(valueBytes).toString('base64') } };
      await send(server, method, method === 'POST' ? path : `${path}/${name}`, object);
    }
  };
  await Promise.all(Array.from({ length: writesInFlight }, writeRepeatedly));
}

async function send(server: KubeApiserver, method: string, url: string, object?: object): Promise<string> {
  const { body, status } = await server.request(method, url, object);
  if (status >= 300) throw new Error(`${method} ${url} failed with status ${status}: ${body}`);
  return body;
}

async function timeMs(work: () => Promise<void>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return performance.now() - startedMs;
}

export function formatKubernetes(report: KubernetesReport): string {
  const { objects, runs } = report;
  const rows = phases.map((phase) => {
    const ours = runs.conclave.map((run) => run[phase]);
    const etcd = runs.etcd.map((run) => run[phase]);
    const ratios = ours.map((ms, round) => ms / etcd[round]!);
    const range = `${formatNumber(Math.min(...ratios))} … ${formatNumber(Math.max(...ratios))}`;
    return [phase, ...[median(ours), median(etcd), median(ours) / median(etcd)].map(formatNumber), range];
  });
  return [
    formatMarkdownTable(['phase', 'Conclave, ms', 'etcd, ms', 'ratio of times', 'range'], rows),
    '',
    `- ${formatNumber(objects)} ConfigMaps of ${valueBytes} random bytes, ${writesInFlight} writes in flight, no watch cache for them`,
    `- rounds: ${runs.etcd.length}; Node.js ${process.versions.node}, ${report.kubernetesVersion}, ${report.etcdVersion}`,
  ].join('\n');
}
