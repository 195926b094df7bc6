import type { Client, Held } from '@conclave/client';
import { controlCron, stopJob } from '@conclave/client/internal';
import { cron, once } from '@conclave/client/jobs';
import type { Random } from '@conclave/member/in-memory';
import { expectedError } from './calls.ts';
import type { ClientProcess } from './client-process.ts';
import type { Claim, MemberObserver, WorkRun } from './observer.ts';

/** The part of its lock that the function of `withLock`, `once` or `cron` uses. */
type WorkContext = Pick<Held, 'signal' | 'fence' | 'remainingMs' | 'guard'>;

interface Plan {
  readonly options: { readonly signal: AbortSignal; readonly ttlMs?: number; readonly maxHoldMs?: number };
  readonly work: (context: WorkContext) => Promise<number>;
}

const shutdownShare = 0.3;
const steps = 3;
const maxStepMs = 100;
const maxWaitMs = 1_000;
const maxCalls = 4;
const maxCronLifeMs = 3_000;
/** Interruptions never make a job fail for good. */
const maxAttempts = Number.MAX_SAFE_INTEGER;
const orderLock = 'orders';

/**
 * Applications that pass a function to `withLock`, `once` or `cron` and believe what the SDK tells them. They repeat a
 * call after `not-applied`, and move on to the next job once it has succeeded.
 */
export class Tasks {
  readonly counts = { tasks: 0, taskRetries: 0, workRuns: 0, earlyReturns: 0, escapedErrors: 0, overruns: 0 };
  readonly #random: Random;
  readonly #observers: readonly MemberObserver[];
  /** The number of the `once` job for which all clients compete. */
  #job = 1;

  constructor(random: Random, observers: readonly MemberObserver[]) {
    this.#random = random;
    this.#observers = observers;
  }

  async run(client: ClientProcess): Promise<void> {
    const kind = this.#random.pick(['withLock', 'withLock', 'once', 'once', 'cron'] as const);
    const task = `task ${++this.counts.tasks} (${kind} on ${client.name})`;
    client.intents++;
    try {
      const sdk = await client.client();
      if (kind === 'cron') await this.#deployCron(client, sdk, task);
      else if (kind === 'once') await this.#retry(client, task, async () => this.#runOnce(client, sdk, task));
      else await this.#retry(client, task, async () => this.#chargeOrder(client, sdk, task));
    } finally {
      client.intents--;
    }
  }

  async #retry(client: ClientProcess, task: string, call: () => Promise<void>): Promise<void> {
    for (let calls = 0; calls < maxCalls; calls++) {
      if (calls > 0) this.counts.taskRetries++;
      try {
        return await call();
      } catch (error) {
        if (expectedError(client, error, task).outcome !== 'not-applied') return;
      }
    }
  }

  async #chargeOrder(client: ClientProcess, sdk: Client, task: string): Promise<void> {
    const { options, work } = this.#plan(client, sdk, task);
    await sdk.withLock(orderLock, work, { ...options, timeoutMs: this.#randomWaitMs() });
  }

  async #runOnce(client: ClientProcess, sdk: Client, task: string): Promise<void> {
    const job = this.#job;
    const { options, work } = this.#plan(client, sdk, task);
    const fence = await once(sdk, `j${job}`, work, { ...options, timeoutMs: this.#randomWaitMs() });
    this.#trustDone(client, `jobs/once/j${job}`, fence);
    this.#job = Math.max(this.#job, job + 1);
  }

  /** Runs an instance for a while. Each process has its own job, because their wall clocks are minutes apart. */
  async #deployCron(client: ClientProcess, sdk: Client, task: string): Promise<void> {
    const { name, process } = client;
    const { options, work } = this.#plan(client, sdk, null);
    const instance = cron(sdk, name, '* * * * * *', work, {
      ...options,
      maxAttempts,
      catchUp: this.#random.pick(['none', 'latest', 'all'] as const),
      onRun: ({ fence, firing, isManual, state }) => {
        const key = `jobs/runs/${name}/${firing.toISOString()}${isManual ? '+manual' : ''}`;
        if (state === 'done') this.#trustDone(client, key, fence);
      },
      onError: (error) => void expectedError(client, error, task),
    });
    for (let half = 0; half < 2; half++) {
      await process.sleep(this.#random.between(0, maxCronLifeMs / 2));
      await this.#actOnCall(client, sdk, task);
    }
    await instance.close();
  }

  async #actOnCall(client: ClientProcess, sdk: Client, task: string): Promise<void> {
    const action = this.#random.pick(['run', 'stop', 'pause', 'resume', 'resume'] as const);
    const [{ name }, call] = [client, { timeoutMs: maxWaitMs }];
    const acting =
      action === 'stop' ? stopJob(sdk, { kind: 'cron', name }, call) : controlCron(sdk, name, action, call);
    await acting.catch((error: unknown) => void expectedError(client, error, task, ['NOT_FOUND']));
  }

  #trustDone(client: ClientProcess, key: string, fence: number): void {
    this.#observe(client, (observer) => observer.onJobDone?.(key, fence));
  }

  #randomWaitMs(): number {
    return this.#random.chance(0.2) ? 0 : this.#random.between(0, maxWaitMs);
  }

  /** A shutdown comes at a random time, or is aimed at the function. It does not wait for the work. */
  #plan(client: ClientProcess, sdk: Client, task: string | null): Plan {
    const random = this.#random;
    const shutdown = new AbortController();
    const maybeShutDown = (withinMs: number): void => {
      if (random.chance(shutdownShare)) client.process.after(random.between(0, withinMs), () => shutdown.abort());
    };
    maybeShutDown(maxWaitMs);
    const limit = random.chance(0.3) ? { maxHoldMs: random.integer(1, steps * maxStepMs) } : {};
    return {
      options: { ...client.ttlOption, ...limit, signal: shutdown.signal },
      work: async (context) => {
        maybeShutDown(2 * maxStepMs);
        return this.#work(client, sdk, context, task);
      },
    };
  }

  /** Returns the fence, even if it stops early because its signal has aborted. */
  async #work(client: ClientProcess, sdk: Client, context: WorkContext, task: string | null): Promise<number> {
    const run: WorkRun = { id: ++this.counts.workRuns, fence: context.fence, task };
    this.#observe(client, (observer) => observer.onWorkStarted?.(run));
    const endClaim = this.#claim(client, context);
    // The function can outlive its call.
    client.intents++;
    try {
      let step = 0;
      for (; step < steps && !context.signal.aborted; step++) await this.#takeStep(client, sdk, context, run);
      if (step < steps) this.counts.earlyReturns++;
      else this.#observe(client, (observer) => observer.onWorkFinished?.(run));
      return run.fence;
    } catch (error) {
      this.counts.escapedErrors++;
      throw error;
    } finally {
      if (context.signal.reason?.details?.cause === 'time-limit') this.counts.overruns++;
      client.intents--;
      endClaim();
    }
  }

  /** Makes a guarded write, and sometimes a call that is likely to fail with `not-applied`. */
  async #takeStep({ process }: ClientProcess, sdk: Client, context: WorkContext, { id }: WorkRun): Promise<void> {
    const random = this.#random;
    const charge = { if: [context.guard()], then: [{ put: 'charge', value: `run ${id}` }] };
    await sdk.txn(charge, { timeoutMs: maxWaitMs });
    if (random.chance(0.1)) await sdk.get('charge', { timeoutMs: random.between(0, 2) });
    await process.sleep(random.between(0, maxStepMs));
  }

  /** Claims the lock until its signal aborts. Returns a function that ends the claim earlier. */
  #claim(client: ClientProcess, context: WorkContext): () => void {
    const ended = new AbortController();
    const { holder } = context.guard();
    const claim: Claim = { client, ...holder, signal: ended.signal, remainingMs: () => context.remainingMs() };
    context.signal.addEventListener('abort', () => ended.abort());
    client.claim(claim);
    this.#observe(client, (observer) => observer.onHold?.(claim, context.fence));
    return () => ended.abort();
  }

  /** The SDK would catch a violation that is thrown from the application's function. */
  #observe({ process }: ClientProcess, call: (observer: MemberObserver) => void): void {
    process.spawn(async () => {
      for (const observer of this.#observers) call(observer);
    });
  }
}
