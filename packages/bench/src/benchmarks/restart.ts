import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@conclave/client';
import type { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { fill, filledPrefix } from '../harness/dataset.ts';
import { formatNumber } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { probe } from '../harness/probe.ts';
import { readMemory } from '../harness/process-usage.ts';
import { pidsOf, startProductionCluster } from '../harness/production-cluster.ts';
import { stopGracefully } from '../harness/programs.ts';
import { median } from '../harness/statistics.ts';

/** Lets compaction and garbage collection finish after the fill. */
const settleMs = 10_000;
const mib = 2 ** 20;

export interface RestartOptions {
  readonly keys: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

export interface RestartReport {
  readonly keys: number;
  readonly fileSystem: string;
  /** Memory of each member before its restart. */
  readonly residentBytes: readonly number[];
  readonly restartSeconds: readonly number[];
  /** This benchmark has no target. */
  readonly met: true;
}

/** Measures restart time and memory use with a large state. */
export async function measureRestart({ directory, keys, progress }: RestartOptions): Promise<RestartReport> {
  using runDirectory = new RunDirectory(directory);
  await using cluster = await startProductionCluster(runDirectory.path, 'restart');
  await using client = await connect({ endpoints: cluster.endpoints });
  progress(`writing ${keys} keys`);
  await fill(client, keys);
  await sleep(settleMs);
  const residentBytes = pidsOf(cluster).map((pid) => readMemory(pid).residentBytes);
  progress('restarting members one by one');
  const restartSeconds = await restartAll(toRestartable(cluster), `${filledPrefix}0`);
  return { keys, fileSystem: runDirectory.fileSystem, residentBytes, restartSeconds, met: true };
}

export function formatRestart({ fileSystem, keys, residentBytes, restartSeconds }: RestartReport): string {
  const [memory, seconds] = [residentBytes.map((bytes) => bytes / mib), restartSeconds];
  return [
    `${formatNumber(keys)} keys of 256 bytes; file system ${fileSystem}`,
    `memory of each member, MiB: ${memory.map(formatNumber).join(', ')}`,
    `seconds from process start to first linearizable read: ${seconds.map(formatNumber).join(', ')}; median ${formatNumber(median(seconds))}`,
  ].join('\n');
}

const pollMs = 20;
const restartTimeoutMs = 120_000;

interface Restartable {
  readonly ids: readonly number[];
  stop(id: number): Promise<void>;
  run(id: number): void;
  /** Returns whether the member serves a linearizable read. */
  read(id: number, key: string): Promise<boolean>;
}

export function toRestartable(cluster: ProcessCluster, token?: string): Restartable {
  const access = { ca: cluster.ca, authorization: token && `Bearer ${token}` };
  return {
    ids: cluster.ids,
    stop: async (id) => stopGracefully(cluster.member(id)),
    run: (id) => void cluster.run(id),
    read: async (id, key) =>
      probe(`${cluster.endpoint(id).replace('ws', 'http')}/v1/keys/${encodeURIComponent(key)}`, access),
  };
}

/** Restarts the members one by one. Returns the seconds from each process start to its first linearizable read. */
export async function restartAll(cluster: Restartable, key: string): Promise<number[]> {
  const seconds: number[] = [];
  for (const id of cluster.ids) {
    await cluster.stop(id);
    const startMs = performance.now();
    cluster.run(id);
    while (!(await cluster.read(id, key))) {
      if (performance.now() - startMs > restartTimeoutMs) throw new Error(`member ${id} did not restart in time`);
      await sleep(pollMs);
    }
    seconds.push((performance.now() - startMs) / 1_000);
  }
  return seconds;
}
