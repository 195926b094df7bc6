import { loadavg } from 'node:os';
import { join } from 'node:path';
import type { Attack } from '@conclave/harness/attacks/attack';
import { Attacker, type Counts } from '@conclave/harness/attacks/attacker';
import { attacks } from '@conclave/harness/attacks/catalog';
import { OrdinaryClient } from '@conclave/harness/attacks/ordinary-client';
import { attackDuring, fillStore, hostileAddress } from '@conclave/harness/attacks/trial';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { CannotRunError, RunDirectory } from '../harness/machine.ts';
import { percentile } from '../harness/statistics.ts';

/** Limit on the ordinary client's p99 during an attack, relative to its p99 before the attack. */
const maxRatio = 3;
/** Members that have just started are slow, which would flatter the ratio. */
const warmUpSeconds = 2;
/** The production defaults. `ProcessCluster` would otherwise use shorter timeouts. */
const timing = { heartbeatMs: 100, electionMs: 1_000 };

export interface HostileOptions {
  /** Comma-separated substrings that select attacks by name. */
  readonly only: string;
  /** Attacks from the ordinary client's address, so that limits for each address cannot separate the two. */
  readonly sameAddress: boolean;
  /** Length of each measurement: before the attack and during it. */
  readonly seconds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

interface Row {
  readonly attack: string;
  readonly p99BeforeMs: number;
  readonly p99DuringMs: number;
  readonly maxDuringMs: number;
  readonly failures: readonly string[];
  readonly elections: number | null;
  readonly restingBytes: number;
  readonly peakBytes: number;
  readonly counts: Counts;
  readonly met: boolean;
}

export interface HostileReport {
  readonly fileSystem: string;
  readonly loadAverage: number;
  readonly maxRatio: number;
  readonly rows: readonly Row[];
  readonly met: boolean;
}

/** Measures each attack's effect on an ordinary client, using a new cluster per attack. */
export async function measureHostile(options: HostileOptions): Promise<HostileReport> {
  const { directory, only, progress } = options;
  const selected = attacks.filter(({ name }) => only.split(',').some((text) => name.includes(text)));
  if (selected.length === 0) {
    throw new CannotRunError(`--only ${only} matches none of: ${attacks.map(({ name }) => name).join(', ')}`);
  }
  using runDirectory = new RunDirectory(directory);
  const rows: Row[] = [];
  for (const attack of selected) {
    progress(`${attack.name}: a client ${attack.summary}`);
    rows.push(await measureAttack(attack, join(runDirectory.path, attack.name), options));
  }
  return {
    fileSystem: runDirectory.fileSystem,
    loadAverage: loadavg()[0] ?? Number.NaN,
    maxRatio,
    rows,
    met: rows.every(({ met }) => met),
  };
}

async function measureAttack(
  { name }: Attack,
  directory: string,
  { sameAddress, seconds }: HostileOptions,
): Promise<Row> {
  await using cluster = await ProcessCluster.start({
    ...timing,
    etcd: true,
    directoryOf: (id) => join(directory, `${id}`),
  });
  await fillStore(cluster);
  using attacker = await Attacker.start();
  await using client = await OrdinaryClient.connect(cluster.endpoints);
  await client.work(warmUpSeconds);
  const localAddress = sameAddress ? '127.0.0.1' : hostileAddress;
  const before = await client.work(seconds);
  const trial = await attackDuring(cluster, attacker, { attack: name, localAddress }, async () => client.work(seconds));
  const { counts, elections, peakBytes, restingBytes, result: during } = trial;
  const p99BeforeMs = percentile(before.latenciesMs, 99);
  const p99DuringMs = percentile(during.latenciesMs, 99);
  return {
    attack: name,
    p99BeforeMs,
    p99DuringMs,
    maxDuringMs: percentile(during.latenciesMs, 100),
    failures: during.failures,
    elections,
    restingBytes,
    peakBytes,
    counts,
    met: during.failures.length === 0 && elections === 0 && p99DuringMs < maxRatio * p99BeforeMs,
  };
}

const bytesPerMiB = 2 ** 20;

export function formatHostile({ fileSystem, loadAverage, met, rows }: HostileReport): string {
  const head = ['attack', 'p99 ms before', 'during', 'ratio', 'max ms', 'failed', 'elections', 'MiB before', 'peak'];
  return [
    `an ordinary client before and during each attack; file system ${fileSystem}; load average ${formatNumber(loadAverage)}`,
    '',
    formatTable(
      head,
      rows.map((row) => [
        row.attack,
        ...[row.p99BeforeMs, row.p99DuringMs, row.p99DuringMs / row.p99BeforeMs, row.maxDuringMs].map(formatNumber),
        `${row.failures.length}`,
        `${row.elections ?? 'unknown'}`,
        ...[row.restingBytes, row.peakBytes].map((bytes) => formatNumber(bytes / bytesPerMiB)),
      ]),
    ),
    '',
    ...rows.flatMap(({ attack, failures }) => (failures.length === 0 ? [] : [`${attack}: ${failures[0]}`])),
    `no failures, no elections, and p99 below ${maxRatio} times the baseline: ${formatVerdict(met)}`,
  ].join('\n');
}
