import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DevCluster } from '../harness/dev-cluster.ts';
import { formatNumber, formatVerdict } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { trackCpuPercent } from '../harness/process-usage.ts';
import { sum } from '../harness/statistics.ts';
import { SteadyPuts } from '../harness/steady-puts.ts';

/** Limit on the members' combined CPU usage above idle, as a percentage of one core. */
const maxRenewalPercent = 20;
/** Warms up the JIT, which would otherwise inflate the idle baseline. */
const warmupSeconds = 10;
const warmupOutstanding = 16;
const idleSettleMs = 5_000;
/** Lets the checkpoints and garbage collection caused by opening the sessions finish. */
const settleTtls = 1;
/** How long to watch after killing the leader. An unrenewed session would expire well within this time. */
const watchedTtls = 2;
const sampleIntervalMs = 250;

export interface SessionsOptions extends FleetOptions {
  /** Length of the measurement window. */
  readonly seconds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

export interface SessionsReport extends FleetOptions {
  readonly seconds: number;
  readonly fileSystem: string;
  readonly openSeconds: number;
  /** CPU usage as a percentage of one core, leader first. */
  readonly memberPercents: readonly number[];
  readonly corePercent: number;
  /** Combined CPU usage before any session was opened. */
  readonly idlePercent: number;
  readonly maxRenewalPercent: number;
  readonly clientPercent: number;
  /** The smallest remaining TTL seen after the leader was killed. */
  readonly minRemainingMs: number;
  readonly lost: number;
  readonly notHeld: number;
  readonly met: boolean;
}

/** Measures the CPU cost of idle sessions and checks that they survive a leader crash. */
export async function measureSessions(options: SessionsOptions): Promise<SessionsReport> {
  const { directory, progress, seconds, ...fleetOptions } = options;
  using runDirectory = new RunDirectory(directory);
  await using cluster = await DevCluster.start(runDirectory.path);
  await warmUp(cluster);
  progress(`measuring idle members for ${seconds} s`);
  const idlePercent = sum(await measureCpu(seconds, cluster.pids));
  progress(`opening ${fleetOptions.sessions} sessions over ${fleetOptions.connections} connections`);
  const startMs = performance.now();
  using fleet = await Fleet.open(cluster.endpoints, fleetOptions);
  const openSeconds = (performance.now() - startMs) / 1_000;
  progress(`opened in ${formatNumber(openSeconds)} s`);
  await sleep(settleTtls * fleetOptions.ttlMs);
  progress(`measuring for ${seconds} s`);
  const members = cluster.pids.length;
  const percents = await measureCpu(seconds, [...cluster.pids, ...fleet.pids]);
  const [memberPercents, clientPercent] = [percents.slice(0, members), sum(percents.slice(members))];
  progress(
    `all members together: ${formatNumber(sum(memberPercents))}% of one core; clients: ${formatNumber(clientPercent)}%; kill -9 of the leader`,
  );
  process.kill(cluster.pids[0] as number, 'SIGKILL');
  let minRemainingMs = Number.POSITIVE_INFINITY;
  const untilMs = performance.now() + watchedTtls * fleetOptions.ttlMs;
  while (performance.now() < untilMs) {
    await sleep(sampleIntervalMs);
    minRemainingMs = Math.min(minRemainingMs, (await fleet.query('status')).minRemainingMs);
  }
  const { lost, notHeld } = await fleet.query('verify');
  const corePercent = sum(memberPercents);
  return {
    ...fleetOptions,
    seconds,
    fileSystem: runDirectory.fileSystem,
    openSeconds,
    memberPercents,
    corePercent,
    idlePercent,
    maxRenewalPercent,
    clientPercent,
    minRemainingMs,
    lost,
    notHeld,
    met: corePercent - idlePercent < maxRenewalPercent && lost === 0 && notHeld === 0,
  };
}

async function warmUp(cluster: DevCluster): Promise<void> {
  await using puts = new SteadyPuts(cluster.endpoints, warmupOutstanding);
  await sleep(warmupSeconds * 1_000);
  await puts.stop();
  await sleep(idleSettleMs);
}

async function measureCpu(seconds: number, pids: readonly number[]): Promise<readonly number[]> {
  const percents = trackCpuPercent(pids);
  await sleep(seconds * 1_000);
  return percents();
}

export function formatSessions(report: SessionsReport): string {
  const { corePercent, minRemainingMs, lost, memberPercents, notHeld, idlePercent } = report;
  const renewalPercent = corePercent - idlePercent;
  return [
    `${report.sessions} sessions of ${report.ttlMs} ms over ${report.connections} connections, a lock each; file system ${report.fileSystem}; opened in ${formatNumber(report.openSeconds)} s`,
    `CPU over ${report.seconds} s, % of one core: leader + followers ${memberPercents.map((value) => formatNumber(value)).join(' + ')}; clients ${formatNumber(report.clientPercent)}`,
    `all members together: ${formatNumber(corePercent)}%, of which ${formatNumber(idlePercent)}% is the idle baseline`,
    `renewals: ${formatNumber(renewalPercent)}%, target below ${maxRenewalPercent}%: ${formatVerdict(renewalPercent < maxRenewalPercent)}`,
    `after killing the leader: ${lost} sessions or locks lost, ${notHeld} not confirmed by the cluster: ${formatVerdict(lost === 0 && notHeld === 0)}; lowest remaining TTL ${formatNumber(minRemainingMs)} ms`,
  ].join('\n');
}

export interface FleetOptions {
  readonly connections: number;
  readonly sessions: number;
  readonly ttlMs: number;
}

/** `status` reports the clients' view. `verify` also checks each lock with the cluster. */
export type FleetRequest = 'status' | 'verify';

export interface FleetStatus {
  /** Sessions whose client reports an expired session or a lost lock. */
  readonly lost: number;
  /** The smallest remaining TTL of any session. */
  readonly minRemainingMs: number;
  /** Locks that the cluster no longer considers held. */
  readonly notHeld: number;
}

const maxProcesses = 2;
/** A large young generation offsets the GC cost of packing thousands of clients into one process. */
const semiSpaceMiB = 64;

/**
 * Runs the sessions in child processes at the lowest priority. Real clients run on other machines, but here a reconnect
 * storm could starve the members and prevent an election.
 */
class Fleet implements Disposable {
  readonly #children: readonly ChildProcess[];

  static async open(endpoints: readonly string[], { connections, sessions, ttlMs }: FleetOptions): Promise<Fleet> {
    const count = Math.min(maxProcesses, connections);
    const children = Array.from({ length: count }, (_, i) => {
      const args = [splitEvenly(connections, count, i), splitEvenly(sessions, count, i), ttlMs].map(String);
      return fork(join(import.meta.dirname, 'sessions.process.ts'), [...args, ...endpoints], {
        execPath: 'nice',
        execArgv: ['-n', '19', process.execPath, `--max-semi-space-size=${semiSpaceMiB}`, ...process.execArgv],
      });
    });
    const fleet = new Fleet(children);
    try {
      await Promise.all(children.map(async (child) => nextMessage(child)));
    } catch (error) {
      fleet[Symbol.dispose]();
      throw error;
    }
    return fleet;
  }

  private constructor(children: readonly ChildProcess[]) {
    this.#children = children;
  }

  get pids(): readonly number[] {
    return this.#children.map(({ pid }) => pid as number);
  }

  async query(request: FleetRequest): Promise<FleetStatus> {
    const statuses = await Promise.all(
      this.#children.map(async (child) => {
        child.send(request);
        return (await nextMessage(child)) as FleetStatus;
      }),
    );
    return {
      lost: sum(statuses.map(({ lost }) => lost)),
      minRemainingMs: Math.min(...statuses.map(({ minRemainingMs }) => minRemainingMs)),
      notHeld: sum(statuses.map(({ notHeld }) => notHeld)),
    };
  }

  [Symbol.dispose](): void {
    for (const child of this.#children) child.kill('SIGKILL');
  }
}

function splitEvenly(total: number, parts: number, index: number): number {
  return Math.floor((total * (index + 1)) / parts) - Math.floor((total * index) / parts);
}

/** Rejects if the child exits first. */
async function nextMessage(child: ChildProcess): Promise<unknown> {
  const stopping = new AbortController();
  const { signal } = stopping;
  try {
    return await Promise.race([
      once(child, 'message', { signal }).then(([message]: unknown[]) => message),
      once(child, 'exit', { signal }).then(() => {
        throw new Error('a client process exited unexpectedly');
      }),
    ]);
  } finally {
    stopping.abort();
  }
}
