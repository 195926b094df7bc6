// Runs a row of the sizing table in docs/operations/performance.md at all its limits at once: the clients, the keys and
// the memory. Meanwhile another application reads and writes large values in bursts.
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, ConclaveError, connect } from '@conclave/client';
import { clusterHealth } from '@conclave/client/internal';
import { Cgroup } from '@conclave/harness/processes/cgroup';
import type { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { fill, filledPrefix } from '../harness/dataset.ts';
import { formatNumber, formatVerdict } from '../harness/format.ts';
import { CannotRunError, RunDirectory } from '../harness/machine.ts';
import { readMemory } from '../harness/process-usage.ts';
import { type Access, addPrincipal, enforceAccess, startProductionCluster } from '../harness/production-cluster.ts';
import { FleetClients, fleetGrants } from './fleet-clients.ts';

const mib = 2 ** 20;
const document = 'fleet';
const alarmPollMs = 1_000;

/** With the fleet's sessions, these keys come close to the limit in docs/operations/running.md#how-much-fits. */
const sizingTable = [
  { clients: 1_000, memoryMiB: 1_024, keys: 640_000 },
  { clients: 3_000, memoryMiB: 1_024, keys: 600_000 },
  { clients: 10_000, memoryMiB: 2_048, keys: 1_400_000 },
] as const;
const keyNameBytes = 40;

/** In a burst, every worker writes a value, reads it several times, and lists keys. */
const burst = { intervalMs: 10_000, workersPerMember: 4, valueBytes: mib, reads: 4, listedKeys: 3_000 } as const;

export interface LimitsOptions {
  /** Selects the first row that allows this many. */
  readonly clients: number;
  /** Overrides for the row, or `null`. */
  readonly keys: number | null;
  readonly memoryMiB: number | null;
  readonly ttlMs: number | null;
  readonly minutes: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

/** The failures since the clients began to connect. */
interface Incidents {
  /** The reason for each connection that a client has lost. */
  readonly closedConnections: string[];
  /** The cause of each lost lock. */
  readonly lostLocks: string[];
  /** The error code of each failed request. */
  readonly failedRequests: string[];
}

export interface LimitsReport extends Readonly<Incidents> {
  readonly clients: number;
  readonly keys: number;
  readonly memoryMiB: number;
  readonly minutes: number;
  readonly bursts: number;
  readonly alarms: readonly string[];
  /** The peak of each member's resident memory, or `null` if the member has exited. */
  readonly peakMiB: readonly (number | null)[];
  readonly met: boolean;
}

export async function measureLimits(options: LimitsOptions): Promise<LimitsReport> {
  const { clients, minutes, progress, ttlMs } = options;
  const row = sizingTable.find((candidate) => clients <= candidate.clients);
  if (row === undefined) throw new CannotRunError(`the sizing table has no row for ${clients} clients`);
  if (process.getuid?.() !== 0) throw new CannotRunError('--limits requires root, to create cgroups');
  const [keys, memoryMiB] = [options.keys ?? row.keys, options.memoryMiB ?? row.memoryMiB];

  using runDirectory = new RunDirectory(options.directory);
  await using containers = new Containers(memoryMiB * mib);
  await using cluster = await startProductionCluster(runDirectory.path, 'limits', {
    tls: true,
    spawn: (args, child) => containers.create().spawn(args, { ...child, detached: false }),
  });
  const { access, adminAccess } = await enforceAccess(cluster, fleetGrants);
  await using admin = await connect(adminAccess);
  using alarms = collectAlarms(admin);
  const credentials = await addPrincipal(admin, 'bulk', ['keys read,write bulk/', `keys read ${filledPrefix}`]);
  await admin.put(`config/${document}`, '0');
  progress(`writing ${keys} keys`);
  await fill(admin, keys, keyNameBytes);
  progress(`connecting ${clients} clients`);
  using fleet = await FleetClients.start({ access, count: clients, document, ttlMs });

  const incidents: Incidents = { closedConnections: [], lostLocks: [], failedRequests: [] };
  await using bulk = await connectBulkJob({ ...access, credentials }, incidents);
  let bursts = 0;
  for (const endMs = performance.now() + minutes * 60_000; performance.now() < endMs;) {
    const change = admin.put(`config/${document}`, `${++bursts}`);
    await Promise.all([bulk.runBurst(), countFailure(change, incidents), sleep(burst.intervalMs)]);
    const { closeReasons, lostLocks } = await fleet.until(({ waiting }) => waiting === 0);
    incidents.closedConnections.push(...closeReasons);
    incidents.lostLocks.push(...lostLocks);
    const counts = `${incidents.closedConnections.length} connections closed, ${incidents.lostLocks.length} locks lost`;
    progress(`burst ${bursts}: ${counts}, ${alarms.seen.size} alarms, peaks of ${formatPeaks(readPeaksMiB(cluster))}`);
  }

  // An exit is a result of this benchmark. The cluster would otherwise throw when it is disposed.
  for (const { child } of cluster.processes) child.expectExit();
  const peakMiB = readPeaksMiB(cluster);
  const met = incidents.closedConnections.length === 0 && incidents.lostLocks.length === 0 && !peakMiB.includes(null);
  return { clients, keys, memoryMiB, minutes, bursts, ...incidents, alarms: [...alarms.seen], peakMiB, met };
}

/** Cgroups that each have the same memory limit. */
class Containers implements AsyncDisposable {
  readonly #limitBytes: number;
  readonly #cgroups: Cgroup[] = [];

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
  }

  create(): Cgroup {
    const cgroup = new Cgroup();
    this.#cgroups.push(cgroup);
    cgroup.limitMemory(this.#limitBytes);
    return cgroup;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const cgroup of this.#cgroups) await cgroup[Symbol.asyncDispose]();
  }
}

function collectAlarms(admin: Client): Disposable & { readonly seen: ReadonlySet<string> } {
  const seen = new Set<string>();
  const poll = async (): Promise<void> => {
    // The next poll makes up for one that fails.
    const health = await clusterHealth(admin).catch(() => null);
    for (const { kind, member } of health?.alarms ?? [])
      seen.add(member === null ? kind : `${kind} on member ${member}`);
  };
  const timer = setInterval(() => void poll(), alarmPollMs);
  return { seen, [Symbol.dispose]: () => clearInterval(timer) };
}

interface BulkJob extends AsyncDisposable {
  runBurst(): Promise<unknown>;
}

/** Keeps a client on each member, so that all of them serve large requests. */
async function connectBulkJob(access: Access, incidents: Incidents): Promise<BulkJob> {
  const clients = await Promise.all(
    access.endpoints.map(async (url) => connect({ ...access, endpoints: [url], preferLeader: false })),
  );
  for (const client of clients) {
    client.on('state', (state, error) => {
      if (state === 'reconnecting') incidents.closedConnections.push(`bulk job: ${error?.message}`);
    });
  }
  const value = randomBytes(burst.valueBytes);
  const work = async (client: Client, worker: number): Promise<void> => {
    await countFailure(client.put(`bulk/${worker}`, value), incidents);
    for (let read = 0; read < burst.reads; read++) await countFailure(client.get(`bulk/${worker}`), incidents);
    await countFailure(client.list(filledPrefix, { limit: burst.listedKeys }), incidents);
  };
  const workers = clients.flatMap((client) => Array.from({ length: burst.workersPerMember }, () => client));
  return {
    runBurst: async () => Promise.all(workers.map(work)),
    [Symbol.asyncDispose]: async () => void (await Promise.all(clients.map(async (client) => client.close()))),
  };
}

async function countFailure(request: Promise<unknown>, { failedRequests }: Incidents): Promise<void> {
  try {
    await request;
  } catch (error) {
    if (!ConclaveError.is(error)) throw error;
    failedRequests.push(error.code);
  }
}

/** A cgroup's own peak would say little, because the page cache fills it to its limit. */
function readPeaksMiB(cluster: ProcessCluster): (number | null)[] {
  return cluster.ids.map((id) => (cluster.isRunning(id) ? readMemory(cluster.member(id).pid).peakBytes / mib : null));
}

function formatPeaks(peakMiB: LimitsReport['peakMiB']): string {
  return peakMiB.map((peak) => (peak === null ? 'EXITED' : `${formatNumber(peak)} MiB`)).join(', ');
}

function formatTally(title: string, items: readonly string[]): string[] {
  const count = (item: string): number => items.filter((other) => other === item).length;
  return [`- ${title}: ${items.length}`, ...[...new Set(items)].map((item) => `  - ${count(item)} × ${item}`)];
}

export function formatLimits(report: LimitsReport): string {
  const { alarms, bursts, clients, keys, memoryMiB, minutes } = report;
  return [
    `${clients} clients and ${keys} keys in ${memoryMiB} MiB, with ${bursts} bursts in ${minutes} min:`,
    ...formatTally('closed connections', report.closedConnections),
    ...formatTally('lost locks', report.lostLocks),
    ...formatTally('failed requests', report.failedRequests),
    `- alarms: ${alarms.join(', ') || 'none'}`,
    `- peak resident memory: ${formatPeaks(report.peakMiB)}`,
    `no connection was closed and no lock was lost: ${formatVerdict(report.met)}`,
  ].join('\n');
}
