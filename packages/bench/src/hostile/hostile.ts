import { loadavg } from 'node:os';
import { join } from 'node:path';
import type { Attack } from '../../../testkit/src/hostile/attack.ts';
import { Attacker, type Counts } from '../../../testkit/src/hostile/attacker.ts';
import { attacks } from '../../../testkit/src/hostile/attacks.ts';
import { OrdinaryClient } from '../../../testkit/src/hostile/ordinary-client.ts';
import { attackDuring, fillStore, hostileAddress } from '../../../testkit/src/hostile/trial.ts';
import { TestCluster } from '../../../testkit/src/processes/test-cluster.ts';
import { CannotRunError } from '../cannot-run.ts';
import { Workplace } from '../file-system.ts';
import { percentile } from '../statistics.ts';
import { shown, table } from '../table.ts';

/** The ordinary client's p99 during an attack, divided by its p99 before. */
const maxRatio = 3;
/** Members that have just started are slow, which would flatter the ratio. */
const warmUpSeconds = 2;
/** Defaults of a member. `TestCluster` has shorter ones of its own. */
const timing = { heartbeatMs: 100, electionMs: 1_000 };

export interface HostileOptions {
  /** Only attacks with one of these comma-separated texts in their name. */
  readonly only: string;
  /** Attack from the address of the ordinary client. Members then take both for one client, and throttle neither. */
  readonly sameAddress: boolean;
  /** Length of each measurement: before the attack and during it. */
  readonly seconds: number;
  readonly directory: string;
  readonly say: (text: string) => void;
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

/** Measures what an ordinary client notices of each attack. Every attack has a new cluster. */
export async function measureHostile(options: HostileOptions): Promise<HostileReport> {
  const { directory, only, say } = options;
  const chosen = attacks.filter(({ name }) => only.split(',').some((text) => name.includes(text)));
  if (chosen.length === 0) {
    throw new CannotRunError(`--only ${only}: no such attack; there are ${attacks.map(({ name }) => name).join(', ')}`);
  }
  using workplace = new Workplace(directory);
  const rows: Row[] = [];
  for (const attack of chosen) {
    say(`${attack.name}: a client ${attack.summary}`);
    rows.push(await measured(attack, join(workplace.directory, attack.name), options));
  }
  return {
    fileSystem: workplace.fileSystem,
    loadAverage: loadavg()[0] ?? Number.NaN,
    maxRatio,
    rows,
    met: rows.every(({ met }) => met),
  };
}

async function measured({ name }: Attack, directory: string, { sameAddress, seconds }: HostileOptions): Promise<Row> {
  await using cluster = await TestCluster.start({ ...timing, directoryOf: (id) => join(directory, `${id}`) });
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

export function hostileText({ fileSystem, loadAverage, met, rows }: HostileReport): string {
  const head = ['attack', 'p99 ms before', 'during', 'ratio', 'max ms', 'failed', 'elections', 'MiB before', 'peak'];
  return [
    `an ordinary client before and during each attack; file system ${fileSystem}; load average ${shown(loadAverage)}`,
    '',
    table(
      head,
      rows.map((row) => [
        row.attack,
        ...[row.p99BeforeMs, row.p99DuringMs, row.p99DuringMs / row.p99BeforeMs, row.maxDuringMs].map(shown),
        `${row.failures.length}`,
        `${row.elections ?? 'no answer'}`,
        ...[row.restingBytes, row.peakBytes].map((bytes) => shown(bytes / bytesPerMiB)),
      ]),
    ),
    '',
    ...rows.flatMap(({ attack, failures }) => (failures.length === 0 ? [] : [`${attack}: ${failures[0]}`])),
    `no failed request, no election, and a p99 below ${maxRatio} times the one before: ${met ? 'met' : 'MISSED'}`,
  ].join('\n');
}
