// Worker processes compete for one lock or election. There must never be two holders, fencing must stop every late
// write, and a successor must take over in bounded time when a fault hits the holder.
import type { Client } from '@conclave/client';
import type { OperationRecord } from '../../history/record.ts';
import { monotonicNs } from '../../history/recorder.ts';
import { defaultElectionMs, waitTimeoutMs } from '../../processes/process-cluster.ts';
import { Contest } from '../../workers/contest.ts';
import type { Worker } from '../../workers/worker.ts';
import { type Check, type Findings, type History, percentile } from '../checks.ts';
import type { Scope } from '../scope.ts';
import type { Workload, WorkloadContext } from '../workload.ts';

const subject = 'job';
const ttlMs = 2_000;
const lockDelayMs = 500;
/** A Raft candidate waits up to two election timeouts and may need a second attempt. */
const raftElectionMs = 4 * defaultElectionMs;
/** Matches the warning that the lessor logs when it extends leases after a stall. */
const leaseExtensionLog = /"level":40,.*"leases":\d+/;

type Grant = Extract<OperationRecord<'acquire'>, { status: 'ok' }>;

/** The period from a fault on the holder until the next grant. */
interface Takeover {
  /** Fence of the holder that was hit. */
  readonly fence: number;
  readonly startNs: number;
  readonly limitMs: number;
}

export async function startLockWorkload(kind: 'lock' | 'election', context: WorkloadContext): Promise<Workload> {
  const { clients, cluster, directory, scope } = context;
  const contest = scope.use(await Contest.start(cluster, { kind, subject, ttlMs, lockDelayMs, directory }));
  const client = scope.use(await cluster.connect());
  const observer = kind === 'election' ? new ElectionObserver(client, scope) : null;
  for (let worker = 0; worker < clients; worker++) contest.startWorker();
  return new LockWorkload(context, contest, client, observer);
}

class LockWorkload implements Workload {
  readonly #context: WorkloadContext;
  readonly #contest: Contest;
  readonly #client: Client;
  readonly #observer: ElectionObserver | null;
  readonly #takeovers: Takeover[] = [];
  #pendingTakeover: Omit<Takeover, 'limitMs'> | null = null;
  #extensionsBeforeRound = 0;

  constructor(context: WorkloadContext, contest: Contest, client: Client, observer: ElectionObserver | null) {
    this.#context = context;
    this.#contest = contest;
    this.#client = client;
    this.#observer = observer;
  }

  async waitForProgress(): Promise<void> {
    await this.#waitForTakeover();
    const readVersion = async (): Promise<number> =>
      (await this.#client.get(this.#contest.guardedKey, { timeoutMs: waitTimeoutMs }))?.version ?? 0;
    const version = await readVersion();
    await this.#waitFor(async () => (await readVersion()) > version, 'no worker is writing the guarded key');
  }

  async betweenRounds(): Promise<void> {
    await this.#contest.waitForQueue(this.#context.clients - 1);
    await this.#waitFor(() => this.#holder !== undefined, 'no worker holds the lock');
    this.#extensionsBeforeRound = await this.#countLeaseExtensions();
  }

  targetHolder(): { contest: Contest; holder: Worker } | null {
    const holder = this.#holder;
    if (holder === undefined) return null;
    this.#pendingTakeover = { fence: holder.fences.at(-1) ?? 0, startNs: monotonicNs() };
    return { contest: this.#contest, holder };
  }

  async finish(): Promise<Findings> {
    const { puts, records } = await this.#contest.stop();
    const grants = records.filter((record): record is Grant => record.op === 'acquire' && record.status === 'ok');
    const fencedOff = records.filter((record) => record.op === 'use' && record.status === 'ok' && !record.out.accepted);
    const takeovers = checkTakeovers(this.#takeovers, grants);
    return {
      checks: [
        { name: 'guarded writes', checked: puts.length, violations: await this.#contest.checkGuardedKey(puts) },
        ...(this.#observer === null ? [] : [await this.#observer.check(grants)]),
        ...takeovers.checks,
      ],
      stats: { ...takeovers.stats, 'uses rejected by the fence': fencedOff.length },
    };
  }

  async history(): Promise<History> {
    const { options, records } = await this.#contest.stop();
    return { records, options, unusedCheckers: ['linearizability', 'revisions', 'truth', 'watches'] };
  }

  get #holder(): Worker | undefined {
    return this.#contest.workers.find((worker) => worker.hasUsed);
  }

  /**
   * A takeover may last one TTL, the lock delay and one Raft election. On a busy machine, each unplanned leader change
   * or stall restarts the TTL (docs/decisions/expiry-tolerance.md), which adds another TTL and election.
   */
  async #waitForTakeover(): Promise<void> {
    const takeover = this.#pendingTakeover;
    if (takeover === null) return;
    this.#pendingTakeover = null;
    await this.#waitFor(
      () => this.#contest.workers.some(({ fences }) => fences.some((fence) => fence > takeover.fence)),
      `no worker took over from the holder with fence ${takeover.fence}`,
    );
    const { cluster } = this.#context;
    // A member is down only if the plan killed the Raft leader in this round.
    const planned = cluster.ids.filter((id) => !cluster.isRunning(id)).length;
    const unplanned = Math.max(0, (await this.#countLeaseExtensions()) - this.#extensionsBeforeRound - planned);
    this.#takeovers.push({ ...takeover, limitMs: lockDelayMs + (1 + unplanned) * (ttlMs + raftElectionMs) });
  }

  /** Counts the events so far that may have restarted lease TTLs: new Raft terms and stalls of a leader. */
  async #countLeaseExtensions(): Promise<number> {
    const { term } = await this.#client.status();
    const lines = this.#context.cluster.processes.flatMap(({ child }) => child.lines);
    return term + lines.filter(({ text }) => leaseExtensionLog.test(text)).length;
  }

  async #waitFor(condition: () => boolean | Promise<boolean>, problem: string): Promise<void> {
    await this.#context.scope.waitFor(condition, () => `${problem}\n${this.#contest.output()}`);
  }
}

function checkTakeovers(takeovers: readonly Takeover[], grants: readonly Grant[]): Findings {
  // Only the `holder` schedule forces takeovers.
  if (takeovers.length === 0) return { checks: [], stats: {} };
  const durationsMs: number[] = [];
  const violations: string[] = [];
  for (const { fence, limitMs, startNs } of takeovers) {
    const grantedNs = Math.min(...grants.filter(({ out }) => out.token > fence).map(({ return_ns }) => return_ns));
    const durationMs = Math.round((grantedNs - startNs) / 1e6);
    durationsMs.push(durationMs);
    if (durationMs > limitMs)
      violations.push(`the grant after fence ${fence} took ${durationMs} ms, limit ${limitMs} ms`);
  }
  return {
    checks: [{ name: 'takeover time', checked: takeovers.length, violations }],
    stats: { 'takeover median (ms)': percentile(durationsMs, 50), 'takeover max (ms)': percentile(durationsMs, 100) },
  };
}

/** Checks that `election.observe()` reports every elected worker, in order. */
class ElectionObserver {
  readonly #scope: Scope;
  readonly #fences: number[] = [];

  constructor(client: Client, scope: Scope) {
    this.#scope = scope;
    scope.spawn(async (signal) => {
      for await (const leader of await client.election(subject).observe({ signal })) {
        if (leader !== null) this.#fences.push(leader.fence);
      }
    });
  }

  async check(grants: readonly Grant[]): Promise<Check> {
    const observed = this.#fences;
    const granted = grants.map(({ out }) => out.token);
    const last = Math.max(...granted);
    await this.#scope.waitFor(
      () => (observed.at(-1) ?? 0) >= last,
      () => `fence ${last} was not observed`,
    );
    const violations = granted
      .filter((fence) => !observed.includes(fence))
      .map((fence) => `fence ${fence} was not observed`);
    for (const [index, fence] of observed.entries()) {
      const previous = observed[index - 1] ?? 0;
      if (fence <= previous) violations.push(`fence ${fence} was observed after fence ${previous}`);
    }
    return { name: 'observed leaders', checked: observed.length, violations };
  }
}
