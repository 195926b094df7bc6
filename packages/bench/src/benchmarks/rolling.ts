import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type LoadOptions, type LoadReport, runLoad } from '@conclave/cli/load';
import type { Client } from '@conclave/client';
import { clusterHealth, type TermRecord } from '@conclave/client/internal';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { ExitError } from '../harness/running-process.ts';
import { conclave, ServerCluster, waitForCatchUp } from '../harness/server-cluster.ts';
import { StallTracker } from '../harness/statistics.ts';

const maxGapMs = 300;
const outstanding = 256;
const lockers = 8;
/** Only an upper bound. The load stops after the last restart. */
const maxSeconds = 3_600;
const warmupSeconds = 3;
/** Duration of the baseline run without restarts. */
const baselineSeconds = 10;
/** Pause between restarts. */
const pauseMs = 1_000;
const sampleIntervalMs = 10;

export interface RollingOptions {
  /** Puts per second. */
  readonly rate: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

interface Restart {
  readonly id: number;
  readonly wasLeader: boolean;
  /** Time from SIGTERM to exit. */
  readonly shutdownMs: number;
  /** Time from process start until the member has caught up. */
  readonly recoveryMs: number;
  /** Longest time without an acknowledged write, at 10 ms resolution. */
  readonly gapMs: number;
  /** Problems that `conclave check` reported before the restart. */
  readonly problems: readonly string[];
}

export interface RollingReport {
  readonly rate: number;
  readonly fileSystem: string;
  readonly loadAverage: number;
  readonly restarts: readonly Restart[];
  readonly terms: readonly TermRecord[];
  /** Put results before any restart. */
  readonly baseline: LoadReport;
  readonly puts: LoadReport;
  readonly gets: LoadReport;
  readonly locks: LoadReport;
  readonly maxGapMs: number;
  readonly met: { readonly errors: boolean; readonly gap: boolean; readonly writes: boolean };
}

/** Performs the rolling restart from docs/operations/upgrading.md under load. */
export async function measureRolling({ directory, rate, progress }: RollingOptions): Promise<RollingReport> {
  using runDirectory = new RunDirectory(directory);
  await using cluster = await ServerCluster.plan('rolling', runDirectory.path);
  await cluster.start();
  const stopping = new AbortController();
  const commonOptions = { endpoints: cluster.endpoints, warmupSeconds, signal: stopping.signal };
  const load = async (putOptions: Partial<LoadOptions>): Promise<[LoadReport, LoadReport, LoadReport]> => {
    const { seconds = maxSeconds } = putOptions;
    return Promise.all([
      runLoad({ ...commonOptions, ...putOptions, seconds, work: 'put', rate, outstanding, verify: true }),
      runLoad({ ...commonOptions, seconds, work: 'get', rate, outstanding }),
      runLoad({ ...commonOptions, seconds, work: 'lock', outstanding: lockers }),
    ]);
  };
  progress(`baseline: ${rate} puts/s, ${rate} gets/s and ${lockers} lock clients for ${baselineSeconds} s`);
  const [baseline] = await load({ seconds: baselineSeconds });
  progress('restarting members one by one under the same load');
  const stalls = new StallTracker();
  const loads = load({
    progressMs: sampleIntervalMs,
    onProgress: ({ elapsedMs, operations }) => stalls.sample(operations, elapsedMs),
  });
  const restarts: Restart[] = [];
  const rolling = (async () => {
    await using operator = await cluster.connect();
    await sleep(warmupSeconds * 1_000);
    for (const id of cluster.ids) {
      stalls.takeMs();
      const restart = await restartMember(cluster, operator, id);
      restarts.push({ ...restart, gapMs: stalls.takeMs() });
      progress(
        `member ${id}${restart.wasLeader ? ' (leader)' : ''} is back after ${formatNumber(restart.shutdownMs + restart.recoveryMs)} ms`,
      );
      await sleep(pauseMs);
    }
  })().finally(() => stopping.abort());
  const [[puts, gets, locks]] = await Promise.all([loads, rolling]);
  await using client = await cluster.connect();
  const { terms } = await clusterHealth(client);
  return {
    rate,
    fileSystem: runDirectory.fileSystem,
    loadAverage: loadavg()[0] ?? Number.NaN,
    restarts,
    terms,
    baseline,
    puts,
    gets,
    locks,
    maxGapMs,
    met: {
      errors: puts.errors + gets.errors + locks.errors === 0,
      gap: puts.longestGapMs < maxGapMs,
      writes: puts.verified?.missing === 0 && puts.verified.repeated === 0,
    },
  };
}

async function restartMember(cluster: ServerCluster, operator: Client, id: number): Promise<Omit<Restart, 'gapMs'>> {
  const problems = await runCheck(cluster);
  const { leader } = await operator.status();
  const startMs = performance.now();
  await cluster.stop(id);
  const stoppedMs = performance.now();
  cluster.run(id);
  await cluster.ready(id);
  await waitForCatchUp(operator, id);
  return {
    id,
    wasLeader: leader === id,
    shutdownMs: stoppedMs - startMs,
    recoveryMs: performance.now() - stoppedMs,
    problems,
  };
}

/** Returns the problems found. They do not stop the benchmark, because shared machines often raise `diskSlow`. */
async function runCheck({ endpoints }: ServerCluster): Promise<readonly string[]> {
  const stdout = await conclave('check', '--json', '--endpoints', endpoints.join(',')).catch((error: unknown) => {
    // Exit code 1 means that the check ran and found problems.
    if (error instanceof ExitError && error.code === 1) return error.stdout;
    throw error;
  });
  const { findings } = JSON.parse(stdout) as { readonly findings: readonly Record<'severity' | 'message', string>[] };
  return findings.filter(({ severity }) => severity === 'problem').map(({ message }) => message);
}

export function formatRolling(report: RollingReport): string {
  const { gets, locks, met, puts, restarts, terms, baseline } = report;
  const loads = { puts, 'linearizable gets': gets, 'locks taken and released': locks };
  const codes = Object.entries(loads).flatMap(([name, { errorsByCode }]) =>
    Object.entries(errorsByCode).map(([code, count]) => `${count} ${code} of ${name}`),
  );
  return [
    `rolling restart under load; file system ${report.fileSystem}; load average ${formatNumber(report.loadAverage)}`,
    '',
    formatTable(
      ['member', 'leader', 'shutdown ms', 'recovery ms', 'longest gap ms'],
      restarts.map(({ recoveryMs, shutdownMs, gapMs, id, wasLeader }) => [
        `${id}`,
        wasLeader ? 'yes' : 'no',
        ...[shutdownMs, recoveryMs, gapMs].map((ms) => formatNumber(ms)),
      ]),
    ),
    '',
    formatTable(
      ['load', 'ops/s', 'p50 ms', 'p99 ms', 'max ms', 'longest gap ms', 'failed'],
      Object.entries({ 'puts, before any restart': baseline, ...loads }).map(([name, result]) => [
        name,
        ...[result.opsPerSecond, result.p50Ms, result.p99Ms, result.maxMs, result.longestGapMs].map((value) =>
          formatNumber(value),
        ),
        `${result.errors}`,
      ]),
    ),
    '',
    `leaders: ${terms.map(({ cause, leader }) => `member ${leader} (${cause})`).join(', ')}`,
    ...restarts.flatMap(({ id, problems }) =>
      problems.map((problem) => `conclave check, before member ${id}: ${problem}`),
    ),
    `failed operations: ${codes.join(', ') || 'none'}: ${formatVerdict(met.errors)}`,
    `longest time without an acknowledged write ${formatNumber(puts.longestGapMs)} ms, target below ${report.maxGapMs}: ${formatVerdict(met.gap)}`,
    `${puts.verified?.acknowledged} acknowledged writes, ${puts.verified?.missing} missing, ${puts.verified?.repeated} repeated: ${formatVerdict(met.writes)}`,
  ].join('\n');
}
