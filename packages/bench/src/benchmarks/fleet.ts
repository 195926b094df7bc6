// Measures a cluster as companies use it: thousands of clients that hold a lock, follow a document and do little else.

import { spawn } from 'node:child_process';
import { availableParallelism, constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, connect } from '@conclave/client';
import { memberStats } from '@conclave/client/internal';
import type { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { formatMarkdownTable, formatNumber, formatVerdict } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { monotonicMs } from '../harness/monotonic-clock.ts';
import { readMemory, trackCpuPercent } from '../harness/process-usage.ts';
import { enforceAccess, leaderOf, startProductionCluster } from '../harness/production-cluster.ts';
import { median, percentile, sum } from '../harness/statistics.ts';
import { FleetClients, fleetGrants } from './fleet-clients.ts';

const document = 'fleet';
const deliveries = 7;
/** Keeps the work of connecting out of the steady load. */
const settleMs = 5_000;
/** A multiple of the intervals of keepalives and pings. */
const steadyMs = 20_000;
/** Longer than the interval at which members count their clients. */
const catchUpTimeoutMs = 60_000;
const catchUpPollMs = 100;
const movesPollMs = 2_000;
const competitors = 2;
const mib = 2 ** 20;

export interface FleetOptions {
  /** Numbers of clients. Each gets a new cluster. */
  readonly sizes: readonly number[];
  /** The TTL of the sessions, or `null` for the default. */
  readonly ttlMs: number | null;
  /** Kills and freezes for each size, with two processes that compete for the CPU. `null` runs one of each, without. */
  readonly rounds: number | null;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

/** The effect of one member's failure on the fleet. */
export interface Disruption {
  readonly name: string;
  /** Reconnects: of the member's clients, and of others that timed out or were moved meanwhile. */
  readonly clients: number;
  /** Time from the signal until half of them, and all of them, were connected again. */
  readonly p50Ms: number;
  readonly maxMs: number;
  readonly lostLocks: number;
  /** Clients that had not recovered after a minute. The benchmark then skips the remaining disruptions. */
  readonly stranded: number;
  /**
   * CPU time for each reconnect, beyond the steady load: of the surviving members, and of the clients' processes. Too
   * low, or even negative, if the machine is so busy that the clients cannot keep up their steady load.
   */
  readonly memberCpuMs: number;
  readonly clientCpuMs: number;
  /** How much of the machine both used meanwhile. Close to 100, the machine was the limit and not a member. */
  readonly machinePercent: number;
}

export interface FleetResult {
  readonly clients: number;
  /** Percent of a core, and resident memory, while nothing but keepalives happens. The leader comes first. */
  readonly cpuPercents: readonly number[];
  readonly residentMiB: readonly number[];
  readonly clientCpuPercent: number;
  /** Median time from the call of `put` until the last client has the value. `NaN` if a change missed a client. */
  readonly deliveryMs: number;
  /** Locks lost before any disruption. */
  readonly lostLocks: number;
  readonly disruptions: readonly Disruption[];
}

type Delivery = Pick<FleetResult, 'deliveryMs' | 'lostLocks'>;

export interface FleetReport {
  readonly results: readonly FleetResult[];
  readonly met: boolean;
}

interface Run {
  readonly cluster: ProcessCluster;
  readonly admin: Client;
  readonly fleet: FleetClients;
  readonly ttlMs: number;
}

export async function measureFleet(options: FleetOptions): Promise<FleetReport> {
  const results: FleetResult[] = [];
  for (const clients of options.sizes) results.push(await measureSize(clients, options));
  return { results, met: results.every(keptEveryLock) };
}

function keptEveryLock(result: FleetResult): boolean {
  return isHealthy(result) && result.disruptions.every(({ lostLocks, stranded }) => lostLocks + stranded === 0);
}

/** Whether the machine carries the fleet while every member is up. If not, the benchmark skips the disruptions. */
function isHealthy({ deliveryMs, lostLocks }: Delivery): boolean {
  return lostLocks === 0 && !Number.isNaN(deliveryMs);
}

async function measureSize(clients: number, options: FleetOptions): Promise<FleetResult> {
  const { directory, progress, rounds, ttlMs } = options;
  using runDirectory = new RunDirectory(directory);
  await using cluster = await startProductionCluster(runDirectory.path, 'fleet', { tls: true });
  const { access, adminAccess } = await enforceAccess(cluster, fleetGrants);
  await using admin = await connect(adminAccess);
  await admin.put(`config/${document}`, '0');

  progress(`connecting ${clients} clients`);
  // Real clients would not take CPU time from the members while they reconnect. But competitors would starve them.
  const priority = rounds === null ? constants.priority.PRIORITY_LOW : constants.priority.PRIORITY_NORMAL;
  using fleet = await FleetClients.start({ access, count: clients, document, ttlMs, priority });
  await sleep(settleMs);
  const run = { cluster, admin, fleet, ttlMs: ttlMs ?? (await defaultTtlMs(admin)) };

  progress('measuring the steady load and the delivery of changes');
  const leader = await leaderOf(admin);
  const pids = [leader, ...cluster.ids.filter((id) => id !== leader)].map((id) => cluster.member(id).pid);
  const [readMembers, readClients] = [trackCpuPercent(pids), trackCpuPercent(fleet.pids)];
  await sleep(steadyMs);
  const steady = { cpuPercents: readMembers(), clientCpuPercent: sum(readClients()) };
  const residentMiB = pids.map((pid) => readMemory(pid).residentBytes / mib);
  const delivery = await measureDelivery(run, clients);

  const disruptions: Disruption[] = [];
  using _competitors = compete(rounds === null ? 0 : competitors);
  const planned =
    rounds === null ? [kill, restart, freeze] : Array.from({ length: rounds }, () => [kill, freeze]).flat();
  for (const [name, choose, signal] of isHealthy(delivery) ? planned : []) {
    progress(name);
    const disruption = await disrupt(run, await choose(run), signal, steady);
    progress(`all were back after ${Math.round(disruption.maxMs)} ms, and ${disruption.lostLocks} locks were lost`);
    disruptions.push({ name, ...disruption });
    if (disruption.stranded > 0) break;
  }
  return { clients, ...steady, residentMiB, ...delivery, disruptions };
}

async function defaultTtlMs(admin: Client): Promise<number> {
  await using session = await admin.session();
  return session.ttlMs;
}

async function measureDelivery({ admin, fleet }: Run, clients: number): Promise<Delivery> {
  const timesMs: number[] = [];
  let lostLocks = 0;
  for (let round = 1; round <= deliveries; round++) {
    const startedMs = monotonicMs();
    await admin.put(`config/${document}`, `${round}`);
    const state = await fleet.until(({ changes }) => changes >= clients);
    lostLocks += state.lostLocks.length;
    if (state.changes < clients) return { deliveryMs: Number.NaN, lostLocks };
    timesMs.push(state.changedAtMs - startedMs);
  }
  return { deliveryMs: median(timesMs), lostLocks };
}

/** Starts processes that each use as much of a core as they can get, until the benchmark ends or dies. */
function compete(count: number): Disposable {
  const script = `while (process.ppid === ${process.pid});`;
  const children = Array.from({ length: count }, () =>
    spawn(process.execPath, ['--eval', script], { stdio: 'ignore' }),
  );
  return {
    [Symbol.dispose]: () => {
      for (const child of children) child.kill('SIGKILL');
    },
  };
}

type Scenario = readonly [name: string, choose: (run: Run) => Promise<number>, signal: NodeJS.Signals];

const kill: Scenario = ['leader killed', async ({ admin }) => leaderOf(admin), 'SIGKILL'];
const restart: Scenario = ['fullest member restarted', fullestMember, 'SIGTERM'];
/** A frozen member closes no connection, like one whose machine has lost power. */
const freeze: Scenario = ['fullest member frozen', fullestMember, 'SIGSTOP'];

async function fullestMember({ admin, cluster }: Run): Promise<number> {
  const counts = await Promise.all(cluster.ids.map(async (id) => countClients(admin, id)));
  return cluster.ids[counts.indexOf(Math.max(...counts))] as number;
}

async function countClients(admin: Client, id: number): Promise<number> {
  return (await memberStats(admin, { member: id })).at(-1)?.connections ?? 0;
}

/** Sends the signal to a member, waits until the fleet has recovered, and starts the member again. */
async function disrupt(
  { admin, cluster, fleet, ttlMs }: Run,
  id: number,
  signal: NodeJS.Signals,
  steady: Pick<FleetResult, 'cpuPercents' | 'clientCpuPercent'>,
): Promise<Omit<Disruption, 'name'>> {
  // The admin's client may be one of them.
  const expected = (await countClients(admin, id)) - 1;
  const survivors = cluster.ids.filter((other) => other !== id).map((other) => cluster.member(other).pid);
  const [readMembers, readClients] = [trackCpuPercent(survivors), trackCpuPercent(fleet.pids)];
  const startedMs = monotonicMs();
  cluster.member(id).signal(signal);
  const recovery = await fleet.until((state) => state.reconnectedAtMs.length >= expected && state.waiting === 0);
  const elapsedMs = monotonicMs() - startedMs;
  const clients = recovery.reconnectedAtMs.length;
  const [memberPercent, clientPercent] = [sum(readMembers()), sum(readClients())];
  const perReconnectMs = (percent: number): number => (elapsedMs * percent) / 100 / clients;
  const usage = {
    memberCpuMs: perReconnectMs(memberPercent - sum(steady.cpuPercents)),
    clientCpuMs: perReconnectMs(clientPercent - steady.clientCpuPercent),
    machinePercent: (memberPercent + clientPercent) / availableParallelism(),
  };

  const waitsMs = recovery.reconnectedAtMs.map((atMs) => atMs - startedMs);
  const result = { clients, p50Ms: median(waitsMs), maxMs: percentile(waitsMs, 100), ...usage };
  if (recovery.waiting > 0) return { ...result, lostLocks: recovery.lostLocks.length, stranded: recovery.waiting };

  await cluster.kill(id);
  cluster.run(id);
  // A session that is no longer renewed keeps its locks for up to one TTL.
  await Promise.all([sleep(ttlMs), waitForCatchUp(admin, id)]);
  await waitForMoves(admin, id);
  const { lostLocks, waiting } = await fleet.until((state) => state.waiting === 0);
  return { ...result, lostLocks: recovery.lostLocks.length + lostLocks.length, stranded: waiting };
}

/** Waits until a restarted member has applied all that is committed now. */
async function waitForCatchUp(admin: Client, id: number): Promise<void> {
  const committed = Math.max(...(await admin.status()).members.map(({ commit }) => commit ?? 0));
  const hasCaughtUp = async (): Promise<boolean> =>
    (await admin.status()).members.every(
      ({ applied, id: other }) => applied !== null && (other !== id || applied >= committed),
    );
  await waitFor(hasCaughtUp, catchUpTimeoutMs, () => `member ${id} is behind`, catchUpPollMs);
}

/** Waits until crowded members have stopped sending clients to a restarted one. */
async function waitForMoves(admin: Client, id: number): Promise<void> {
  for (let previous = -1, count = await countClients(admin, id); count > previous;) {
    await sleep(movesPollMs);
    [previous, count] = [count, await countClients(admin, id)];
  }
}

/** Formats the report as Markdown for docs/internals/benchmarks.md. */
export function formatFleet({ met, results }: FleetReport): string {
  const list = (values: readonly number[]): string => values.map((value) => formatNumber(value)).join(', ');
  const steady = results.map(({ clientCpuPercent, clients, cpuPercents, deliveryMs, lostLocks, residentMiB }) => [
    formatNumber(clients),
    list(cpuPercents),
    list(residentMiB),
    formatNumber(clientCpuPercent),
    formatNumber(deliveryMs),
    `${lostLocks}`,
  ]);
  const events = results.flatMap((result) =>
    result.disruptions.map(
      ({ clientCpuMs, clients, lostLocks, machinePercent, maxMs, memberCpuMs, name, p50Ms, stranded }) => [
        formatNumber(result.clients),
        stranded === 0 ? name : `${name}, ${formatNumber(stranded)} did not recover`,
        ...[clients, p50Ms / 1_000, maxMs / 1_000, memberCpuMs, clientCpuMs, machinePercent].map((value) =>
          formatNumber(value),
        ),
        `${lostLocks}`,
      ],
    ),
  );
  return [
    formatMarkdownTable(
      [
        'clients',
        'members, % of a core',
        'members, MiB',
        'clients, % of a core',
        'change reaches all, ms',
        'locks lost',
      ],
      steady,
    ),
    '',
    formatMarkdownTable(
      [
        'clients',
        'event',
        'reconnects',
        'half, s',
        'all, s',
        'member CPU, ms',
        'client CPU, ms',
        'machine, %',
        'locks lost',
      ],
      events,
    ),
    '',
    `no client lost its lock: ${formatVerdict(met)}`,
  ].join('\n');
}
