// Kills the leader of a cluster that is short of CPU time or of bandwidth, and counts the locks that this costs.
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, type Lock } from '@conclave/client';
import type { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { trackCpuPercent } from '../harness/process-usage.ts';
import { startProductionCluster } from '../harness/production-cluster.ts';
import { startProgram } from '../harness/programs.ts';
import { loadSdk } from '../harness/release.ts';
import { sum } from '../harness/statistics.ts';

const parallelConnects = 8;
/** Lets the holders open their standby connections. */
const settleMs = 12_000;
/** The time before the kill, in which the load is measured and the import fills the links. */
const steadyMs = 9_000;
/** Two TTLs. The last third shows whether the fleet has settled. */
const observedMs = 30_000;
const holderWriteMs = 2_000;
const bulk = { parallelPuts: 40, valueBytes: 1_500_000, retryMs: 200 } as const;

export interface FailoverOptions {
  readonly clients: number;
  /** The CPU time of both surviving members, in percent of what all three used before. `null` for no limit. */
  readonly cpuPercent: number | null;
  /** The rate of each connection between members, while a client imports large values. `null` for no import. */
  readonly megabits: number | null;
  /** A built checkout whose command and SDK run in place of this one's. */
  readonly release: string | undefined;
  readonly rounds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

interface Round {
  /** The CPU time of all members before the kill, in percent of a core. */
  readonly steadyPercent: number;
  /** The `cpuPercent` that the busier survivor used in the last third. Under an ample limit, its steady load. */
  readonly laterPercent: number;
  readonly lostAtKilled: number;
  readonly lostAtLive: number;
  /** The least time that any lock had left. */
  readonly leastRemainingMs: number;
  /** How often a client began to look for another member, in all and in the last third. */
  readonly searches: number;
  readonly lateSearches: number;
}

export interface FailoverReport {
  readonly rounds: readonly Round[];
  readonly met: boolean;
}

interface Holder {
  readonly client: Client;
  readonly lock: Lock;
  readonly member: number;
}

export async function measureFailover(options: FailoverOptions): Promise<FailoverReport> {
  const rounds: Round[] = [];
  while (rounds.length < options.rounds) {
    options.progress(`round ${rounds.length + 1} of ${options.rounds}`);
    rounds.push(await measureRound(options));
  }
  return { rounds, met: rounds.every(({ lostAtKilled, lostAtLive }) => lostAtKilled + lostAtLive === 0) };
}

async function measureRound(options: FailoverOptions): Promise<Round> {
  const { clients, cpuPercent, directory, megabits, release } = options;
  using runDirectory = new RunDirectory(directory);
  await using cluster = await startProductionCluster(runDirectory.path, 'failover', {
    tls: true,
    ...(megabits !== null && { proxied: 'peers' }),
    release,
  });
  const opened: Client[] = [];
  await using closing = new AsyncDisposableStack();
  closing.defer(async () => void (await Promise.all(opened.map(async (client) => client.close()))));
  const sdk = await loadSdk(release);
  const open = async (endpoints: readonly string[]): Promise<Client> => {
    const client = await sdk.connect({ endpoints, ca: cluster.ca, timeoutMs: 60_000, onError: () => {} });
    opened.push(client);
    return client;
  };
  const holders = await startHolders(cluster, clients, open);
  let searches = 0;
  for (const { client } of holders) client.on('state', (state) => (searches += state === 'reconnecting' ? 1 : 0));
  await sleep(settleMs);

  const leader = await cluster.leader();
  if (megabits !== null) {
    for (const proxy of cluster.peerProxies.values()) proxy.set({ bytesPerSecond: megabits * 125_000 });
    startImport(await open(cluster.endpoints));
    for (const [index, { client }] of holders.entries()) void writeNowAndThen(client, `progress/${index}`);
  }
  const readCpu = trackCpuPercent(cluster.ids.map((id) => cluster.member(id).pid));
  await sleep(steadyMs);
  const steadyPercent = sum(readCpu());
  const survivors = cluster.ids.filter((id) => id !== leader).map((id) => cluster.member(id).pid);
  if (cpuPercent !== null) {
    const cores = ((cpuPercent / 100) * (steadyPercent / 100)) / survivors.length;
    const program = join(import.meta.dirname, '../harness/cpu-limit.process.ts');
    const limiter = closing.use(startProgram([program, `${cores}`, ...survivors.map(String)]));
    // An election would be over before the program has started.
    await limiter.line(/limiting/, observedMs);
  }
  await cluster.kill(leader);

  let leastRemainingMs = await watchLocks(holders, (2 * observedMs) / 3);
  const [earlySearches, readLaterCpu] = [searches, trackCpuPercent(survivors)];
  leastRemainingMs = Math.min(leastRemainingMs, await watchLocks(holders, observedMs / 3));
  const laterPercent = (100 * survivors.length * Math.max(...readLaterCpu())) / steadyPercent;
  const lost = holders.filter(({ lock }) => lock.signal.aborted);
  const lostAtKilled = lost.filter(({ member }) => member === leader).length;
  const losses = { lostAtKilled, lostAtLive: lost.length - lostAtKilled };
  return { steadyPercent, laterPercent, ...losses, leastRemainingMs, searches, lateSearches: searches - earlySearches };
}

/** Spreads the holders evenly over the members. */
async function startHolders(
  cluster: ProcessCluster,
  count: number,
  open: (endpoints: readonly string[]) => Promise<Client>,
): Promise<Holder[]> {
  const holders: Holder[] = [];
  const startEvery = async (first: number): Promise<void> => {
    for (let index = first; index < count; index += parallelConnects) {
      const member = cluster.ids[index % cluster.ids.length] as number;
      const client = await open([cluster.endpoint(member)]);
      holders.push({ client, member, lock: await client.lock(`holder/${index}`) });
    }
  };
  await Promise.all(Array.from({ length: parallelConnects }, async (_, first) => startEvery(first)));
  return holders;
}

/** Writes until the client is closed. */
function startImport(client: Client): void {
  const value = randomBytes(bulk.valueBytes);
  const write = async (lane: number): Promise<void> => {
    for (let count = 0; client.state !== 'closed'; count++)
      await client.put(`import/${lane}/${count}`, value).catch(async () => sleep(bulk.retryMs));
  };
  for (let lane = 0; lane < bulk.parallelPuts; lane++) void write(lane);
}

/** A holder that does nothing but renew would not care whether its member lags. */
async function writeNowAndThen(client: Client, key: string): Promise<void> {
  for (await sleep(Math.random() * holderWriteMs); client.state !== 'closed'; await sleep(holderWriteMs))
    client.put(key, '').catch(() => {});
}

/** Returns the least time that any lock had left during `durationMs`. */
async function watchLocks(holders: readonly Holder[], durationMs: number): Promise<number> {
  let leastMs = Number.POSITIVE_INFINITY;
  for (const endMs = performance.now() + durationMs; performance.now() < endMs; await sleep(250))
    leastMs = Math.min(leastMs, ...holders.map(({ lock }) => lock.remainingMs()));
  return leastMs;
}

export function formatFailover({ met, rounds }: FailoverReport): string {
  const header = [
    'steady load, %',
    'later, % of that',
    'lost at the killed member',
    'at others',
    'least left, s',
    'searches',
    'late ones',
  ];
  const cells = rounds.map((round) =>
    [
      formatNumber(round.steadyPercent),
      formatNumber(round.laterPercent),
      round.lostAtKilled,
      round.lostAtLive,
      formatNumber(round.leastRemainingMs / 1_000),
      round.searches,
      round.lateSearches,
    ].map(String),
  );
  return [formatTable(header, cells), '', `no client lost its lock: ${formatVerdict(met)}`].join('\n');
}
