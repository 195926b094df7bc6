import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, connect, type Session } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import { ConclaveCluster } from '../harness/conclave-cluster.ts';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { measureFor, type RunResult, type RunSize, warmUp } from '../harness/load.ts';
import { RunDirectory } from '../harness/machine.ts';
import { percentile } from '../harness/statistics.ts';

/** Limit on the median handover latency, relative to the median put latency. */
const maxRatio = 1.5;
/** Smaller than the default number of contenders, so that the sampled queues cover every grant. */
const grantsPerSample = 20;

export interface ContendOptions {
  readonly clients: number;
  readonly seconds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

interface LatencySummary {
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly count: number;
}

export interface ContendReport {
  readonly clients: number;
  readonly fileSystem: string;
  /** Time from calling `release()` until the next holder's `lock()` resolves. */
  readonly handover: LatencySummary;
  /** Latency of the put that each holder performs. */
  readonly put: LatencySummary;
  readonly ratio: number;
  readonly maxRatio: number;
  readonly granted: number;
  readonly checked: number;
  readonly violations: readonly string[];
  readonly met: boolean;
}

export async function measureContention({
  clients,
  directory,
  progress,
  seconds,
}: ContendOptions): Promise<ContendReport> {
  using runDirectory = new RunDirectory(directory);
  await using cluster = await ConclaveCluster.start(runDirectory.path);
  progress('warming up');
  await warmUp(cluster);
  const contenders = await openContenders(cluster, clients);
  await using observer = await connect({ endpoints: cluster.endpoints.slice(0, 1) });
  const run = new Contention(observer);
  progress(`${clients} clients contend for one lock for ${seconds} s`);
  const loops = contenders.map(async (contender) => run.contend(contender));
  setTimeout(() => run.handovers.stop(), seconds * 1_000);
  await Promise.all(loops);
  await Promise.all(contenders.map(async ({ client }) => client.close()));
  const { handovers, putsMs, fifo } = run;
  const ratio = percentile(handovers.timesMs, 50) / percentile(putsMs, 50);
  return {
    clients,
    fileSystem: runDirectory.fileSystem,
    handover: summarize(handovers.timesMs),
    put: summarize(putsMs),
    ratio,
    maxRatio,
    granted: fifo.granted,
    checked: fifo.checked,
    violations: fifo.violations,
    met: ratio < maxRatio && fifo.violations.length === 0 && fifo.checked > 0,
  };
}

class Contention {
  readonly fifo: FifoChecker = new FifoChecker();
  readonly handovers: Handovers = new Handovers();
  readonly putsMs: number[] = [];
  readonly #observer: Client;

  constructor(observer: Client) {
    this.#observer = observer;
  }

  async contend(contender: Contender): Promise<void> {
    await this.handovers.contend(contender, async () => {
      this.fifo.grant(contender.session.id);
      if (this.fifo.granted % grantsPerSample === 0) await this.#sampleQueue();
      const putMs = performance.now();
      await contender.client.put('between', 'x'.repeat(256));
      this.putsMs.push(performance.now() - putMs);
    });
  }

  async #sampleQueue(): Promise<void> {
    const name = { kind: 'lock', name: new TextEncoder().encode(lockName) } as const;
    const { lock } = await perform(this.#observer, { type: 'lock', name });
    this.fifo.queue(lock.queue.map(({ session }) => session));
  }
}

function summarize(ms: readonly number[]): LatencySummary {
  return { p50Ms: percentile(ms, 50), p99Ms: percentile(ms, 99), count: ms.length };
}

export function formatContention(report: ContendReport): string {
  const { clients, fileSystem, granted, handover, checked, put, ratio, violations } = report;
  const row = (name: string, { count, p50Ms, p99Ms }: LatencySummary): readonly string[] => [
    name,
    String(count),
    formatNumber(p50Ms),
    formatNumber(p99Ms),
  ];
  return [
    `${clients} clients and one lock; file system ${fileSystem}`,
    '',
    formatTable(['', 'count', 'p50 ms', 'p99 ms'], [row('handover', handover), row('put', put)]),
    '',
    `FIFO order: ${checked} of ${granted} grants were checked against the queue, ${violations.length} out of order: ${formatVerdict(violations.length === 0 && checked > 0)}`,
    ...violations.slice(0, 5),
    `handover p50 relative to put p50: ${formatNumber(ratio)}, target below ${maxRatio}: ${formatVerdict(ratio < maxRatio)}`,
  ].join('\n');
}

const lockName = 'contended';
const ttlMs = 30_000;

export interface Contender {
  readonly client: Client;
  readonly session: Session;
}

/** Opens `count` clients with one session each. */
async function openContenders(cluster: ConclaveCluster, count: number): Promise<Contender[]> {
  const openClient = cluster.clients();
  const contenders: Contender[] = [];
  for (let i = 0; i < count; i++) {
    const client = await openClient();
    contenders.push({ client, session: await client.session({ ttlMs }) });
  }
  return contenders;
}

/** Makes contenders acquire one lock in a loop, and times each handover. */
class Handovers {
  /** Time from calling `release()` until the next holder's `lock()` resolves. */
  timesMs: number[] = [];
  #releasedMs: number | null = null;
  #stopping = false;

  stop(): void {
    this.#stopping = true;
  }

  async contend({ client, session }: Contender, whileHeld: () => Promise<void>): Promise<void> {
    while (!this.#stopping) {
      const lock = await client.lock(lockName, { session });
      const heldMs = performance.now();
      if (this.#releasedMs !== null) this.timesMs.push(heldMs - this.#releasedMs);
      await whileHeld();
      this.#releasedMs = performance.now();
      await lock.release();
    }
  }
}

/** Measures handover latency when each holder keeps the lock for `holdMs`. */
export async function measureHandovers(
  cluster: ConclaveCluster,
  { clients, holdMs, seconds, warmupSeconds }: RunSize & { readonly clients: number; readonly holdMs: number },
): Promise<RunResult> {
  const contenders = await openContenders(cluster, clients);
  const handovers = new Handovers();
  const hold = async (): Promise<void> => (holdMs === 0 ? undefined : sleep(holdMs));
  const contending = Promise.all(contenders.map(async (contender) => handovers.contend(contender, hold)));
  const measuring = (async () => {
    await sleep(warmupSeconds * 1_000);
    handovers.timesMs = [];
    return measureFor(cluster, seconds, () => handovers.timesMs.length);
  })().finally(() => handovers.stop());
  const [measured] = await Promise.all([measuring, contending]);
  await Promise.all(contenders.map(async ({ client }) => client.close()));
  const { timesMs } = handovers;
  return { ...measured, p50Ms: percentile(timesMs, 50), p99Ms: percentile(timesMs, 99), errors: 0 };
}

type SessionId = number;

/** Checks that grants follow the order of the most recently sampled queue. */
export class FifoChecker {
  #expected: SessionId[] = [];
  #granted = 0;
  #checked = 0;
  readonly #violations: string[] = [];

  get granted(): number {
    return this.#granted;
  }

  /** Number of grants that were covered by a queue sample. */
  get checked(): number {
    return this.#checked;
  }

  get violations(): readonly string[] {
    return this.#violations;
  }

  /** Records a queue sample. Take it while holding the lock, so that no grant can intervene. */
  queue(waiting: readonly SessionId[]): void {
    const expected = this.#expected;
    const mismatch = expected.findIndex((contender, index) => waiting[index] !== contender);
    if (mismatch !== -1)
      this.#violations.push(`${expected.join(' ')} should be a prefix of the queue ${waiting.join(' ')}`);
    this.#expected = [...waiting];
  }

  grant(to: SessionId): void {
    this.#granted++;
    const next = this.#expected.shift();
    if (next === undefined) return;
    this.#checked++;
    if (next === to) return;
    this.#violations.push(`grant ${this.#granted} went to ${to}, expected ${next}`);
    this.#expected = [];
  }
}
