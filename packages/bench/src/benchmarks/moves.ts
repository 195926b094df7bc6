import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, connect } from '@conclave/client';
import { transferLeadership } from '@conclave/client/admin';
import { inspectMember } from '@conclave/client/internal';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { startProductionCluster } from '../harness/production-cluster.ts';
import { percentile } from '../harness/statistics.ts';

/** A client that reads at this interval is just busy enough to be moved. */
const readIntervalMs = 70;
const steadyMs = 5_000;
const pollMs = 250;
const timeoutMs = 60_000;

export interface MovesOptions {
  readonly connections: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

/** The reads that completed in one phase. */
interface Phase {
  readonly name: string;
  readonly seconds: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

export interface MovesReport {
  readonly clients: number;
  /** Clients that were connected to the new leader at the end. */
  readonly moved: number;
  readonly failedReads: number;
  readonly phases: readonly Phase[];
  readonly met: boolean;
}

/** Transfers the leadership under busy TLS clients, each of which then needs a handshake with the new leader. */
export async function measureMoves({ connections, directory, progress }: MovesOptions): Promise<MovesReport> {
  using runDirectory = new RunDirectory(directory);
  await using cluster = await startProductionCluster(runDirectory.path, 'moves', true);
  const options = { endpoints: cluster.endpoints, ca: cluster.ca, timeoutMs };
  await using operator = await connect({ ...options, preferLeader: false });
  await operator.put('key', 'value', { timeoutMs });

  progress(`connecting ${connections} clients`);
  await using readers = new Readers();
  for (let i = 0; i < connections; i++) readers.add(await connect(options));
  await waitForClients(operator, (await operator.status()).leader as number, connections);
  const before = await readers.measure('before', sleep(steadyMs));

  progress('transferring the leadership');
  const moving = transferLeadership(operator).then(async (leader) => waitForClients(operator, leader, connections));
  const phases = [before, await readers.measure('moving', moving), await readers.measure('after', sleep(steadyMs))];
  const [moved, failedReads] = [await moving, readers.failures];
  return { clients: connections, moved, failedReads, phases, met: moved === connections && failedReads === 0 };
}

/** Waits until `expected` readers are connected to the member, or time runs out. Returns their number. */
async function waitForClients(operator: Client, member: number, expected: number): Promise<number> {
  const deadlineMs = performance.now() + timeoutMs;
  const operators = (await inspectMember(operator)).member === member ? 1 : 0;
  for (;;) {
    const readers = (await inspectMember(operator, { member })).connections - operators;
    if (readers >= expected || performance.now() > deadlineMs) return Math.min(readers, expected);
    await sleep(pollMs);
  }
}

/** Clients that each read one key at a fixed interval. */
class Readers implements AsyncDisposable {
  failures = 0;
  readonly #loops: Promise<void>[] = [];
  #latenciesMs: number[] = [];
  #isStopped = false;

  add(client: Client): void {
    this.#loops.push(this.#read(client));
  }

  async measure(name: string, until: Promise<unknown>): Promise<Phase> {
    this.#latenciesMs = [];
    const startMs = performance.now();
    await until;
    const seconds = (performance.now() - startMs) / 1_000;
    const at = (percent: number): number => percentile(this.#latenciesMs, percent);
    return { name, seconds, p50Ms: at(50), p99Ms: at(99), maxMs: at(100) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
  }

  async #read(client: Client): Promise<void> {
    while (!this.#isStopped) {
      const startMs = performance.now();
      await client.get('key').catch(() => this.failures++);
      const tookMs = performance.now() - startMs;
      this.#latenciesMs.push(tookMs);
      await sleep(Math.max(0, readIntervalMs - tookMs));
    }
    await client.close();
  }
}

export function formatMoves({ clients, failedReads, met, moved, phases }: MovesReport): string {
  return [
    `${clients} TLS clients in one process, each with a linearizable read every ${readIntervalMs} ms`,
    formatTable(
      ['phase', 'seconds', 'p50 ms', 'p99 ms', 'max ms'],
      phases.map(({ maxMs, name, p50Ms, p99Ms, seconds }) => [
        name,
        ...[seconds, p50Ms, p99Ms, maxMs].map(formatNumber),
      ]),
    ),
    `${moved} moved to the new leader, and ${failedReads} reads failed: ${formatVerdict(met)}`,
  ].join('\n');
}
