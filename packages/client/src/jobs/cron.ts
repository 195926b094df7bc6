import {
  abortSignal,
  callback,
  check,
  checkOptions,
  integer,
  milliseconds,
  oneOf,
  type Rules,
  shortText,
} from '../argument.ts';
import { type CallOptions, Condition, callRules, onAbort } from '../call.ts';
import type { Client } from '../client.ts';
import { checkClient, getCore } from '../client-handle.ts';
import { ConclaveError } from '../error.ts';
import type { Lock } from '../lock/handle.ts';
import { ttlRule } from '../session/session.ts';
import { type CronRun, type CronState, listRuns, outcomeSteps, readState, stateSteps, trimRuns } from './cron-state.ts';
import {
  abandonedOutcome,
  escapeName,
  executeRun,
  instanceName,
  type JobContext,
  maxByBytes,
  now,
  releaseQuietly,
} from './run.ts';
import { parseSchedule, type Schedule } from './schedule.ts';

export type { CronRun } from './cron-state.ts';

/** How to handle firings that were missed because no instance was up or an earlier run was still in progress. */
export type CatchUp =
  /** Skip them. */
  | 'none'
  /** Run only the most recent one. */
  | 'latest'
  /** Run each of them in order. */
  | 'all';

/** The argument of a scheduled job function. */
export interface CronContext extends JobContext {
  /** The scheduled time of this run. It is the same on every instance and attempt. */
  readonly firing: Date;
}

/** Options for `cron`. */
export interface CronOptions {
  /** Which missed firings to run: `none`, the `latest` or `all`. Default: `none`. */
  readonly catchUp?: CatchUp;
  /** IANA time zone of the schedule. Default: `UTC`, regardless of the machine's time zone. */
  readonly timezone?: string;
  /** With `catchUp: 'none'`, how many milliseconds late a run may still start, 0 to `Infinity`. Default: 10,000. */
  readonly graceMs?: number;
  /** Milliseconds until another instance takes over from a crashed one, 1,000 to 300,000. Default: 15,000. */
  readonly ttlMs?: number;
  /** A name for this instance, up to 1,024 bytes, recorded with each run. Default: `session ID`. */
  readonly by?: string;
  /** A firing is recorded as failed after this many interrupted attempts, at least 1. Default: 5. */
  readonly maxAttempts?: number;
  /** Number of runs to keep in the history, 1 to 1,000. Default: 100. */
  readonly keep?: number;
  /** Stops this instance and aborts its current run, which another instance then retries. */
  readonly signal?: AbortSignal;
  /** Called when a run ends on this instance. `cause` is the job's exception, or `null`. Default: none. */
  readonly onRun?: (run: CronRun, cause: unknown) => void;
  /** Called on scheduling errors, such as a lost lock. The instance keeps trying. Default: the client's `onError`. */
  readonly onError?: (error: unknown) => void;
}

/** Options for `cronRuns` and `CronHandle.runs`. */
export interface RunsOptions extends CallOptions {
  /** Maximum number of runs to return, at least 1. Default: 100. */
  readonly limit?: number;
}

/** This instance's registration for a scheduled job. */
export interface CronHandle extends AsyncDisposable {
  readonly name: string;
  /** Returns the recent runs of all instances, newest first. */
  runs(options?: RunsOptions): Promise<CronRun[]>;
  /** Stops scheduling on this instance, and waits for its current run to finish. Never rejects. */
  stop(): Promise<void>;
}

/** A recorded firing further in the future than this indicates a wrong clock. */
const maxAheadMs = 60_000;
const defaultGraceMs = 10_000;
const defaultMaxAttempts = 5;
const defaultKeep = 100;
const maxKeep = 1_000;
const maxScheduleBytes = 1_024;
/** The wall clock can jump, so long sleeps are split. */
const maxSleepMs = 30_000;
const retryMs = 1_000;

/**
 * Runs a job on a cron schedule, on one of the instances that register the same name. `schedule` has five fields, or
 * six with leading seconds.
 *
 * The cluster records completed firings, so clock differences never repeat one. If an instance crashes during a run,
 * another one retries it with a larger fence, so the job should be idempotent.
 * @throws `INVALID_ARGUMENT` if the schedule or an option is invalid.
 */
export function cron(
  client: Client,
  name: string,
  schedule: string,
  run: (context: CronContext) => unknown,
  options: CronOptions = {},
): CronHandle {
  checkClient(client);
  check('schedule', schedule, shortText(maxScheduleBytes, 1));
  check('run', run, callback);
  checkOptions(options, cronRules);
  const { keep = defaultKeep, timezone = 'UTC' } = options;
  return new CronInstance(client, name, parseSchedule(schedule, timezone), run, { ...options, keep });
}

const cronRules: Rules<CronOptions> = {
  catchUp: oneOf('none', 'latest', 'all'),
  timezone: shortText(maxScheduleBytes, 1),
  graceMs: milliseconds,
  ttlMs: ttlRule,
  by: shortText(maxByBytes),
  maxAttempts: integer(1),
  keep: integer(1, maxKeep),
  signal: abortSignal,
  onRun: callback,
  onError: callback,
};
const runsRules: Rules<RunsOptions> = { ...callRules, limit: integer(1) };

/** Returns the recent runs of a scheduled job on all instances, newest first. */
export async function cronRuns(client: Client, name: string, options: RunsOptions = {}): Promise<CronRun[]> {
  checkClient(client);
  checkOptions(options, runsRules);
  const { limit = defaultKeep, ...call } = options;
  return listRuns(client, escapeName(name), limit, call);
}

class CronInstance implements CronHandle {
  readonly name: string;
  readonly #client: Client;
  readonly #schedule: Schedule;
  readonly #run: (context: CronContext) => unknown;
  readonly #options: CronOptions & { readonly keep: number };
  readonly #path: string;
  readonly #stopping = new AbortController();
  readonly #stopped: Promise<void>;
  #hasReportedAhead = false;

  constructor(
    client: Client,
    name: string,
    schedule: Schedule,
    run: (context: CronContext) => unknown,
    options: CronOptions & { readonly keep: number },
  ) {
    this.#client = client;
    this.name = name;
    this.#schedule = schedule;
    this.#run = run;
    this.#options = options;
    this.#path = escapeName(name);
    onAbort(options.signal, () => this.#stopping.abort(options.signal?.reason));
    if (options.signal?.aborted === true) this.#stopping.abort(options.signal.reason);
    this.#stopped = this.#runLoop();
  }

  async runs(options: RunsOptions = {}): Promise<CronRun[]> {
    return cronRuns(this.#client, this.name, options);
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#stopped;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  get #isStopping(): boolean {
    return this.#stopping.signal.aborted;
  }

  async #runLoop(): Promise<void> {
    while (!this.#isStopping) {
      try {
        await this.#takeTurn();
      } catch (error) {
        if (this.#isStopping) return;
        if (getCore(this.#client).isClosed) return;
        this.#handleError(error);
        await this.#sleep(retryMs);
      }
    }
  }

  #handleError(error: unknown): void {
    const { onError } = this.#options;
    if (onError === undefined) this.#report(error, 'scheduling');
    else this.#callListener(() => onError(error), 'onError');
  }

  #report(error: unknown, where: string): void {
    getCore(this.#client).environment.report(error, `cron ${this.name}: ${where}`);
  }

  /** An exception from a listener must not fail the job or this instance. */
  #callListener(listener: () => void, where: string): void {
    try {
      listener();
    } catch (error) {
      this.#report(error, where);
    }
  }

  /** Holds the job's lock for one run. Releasing it after each run rotates the work among the instances. */
  async #takeTurn(): Promise<void> {
    const { ttlMs } = this.#options;
    const lock = await this.#client.lock(`jobs/cron/${this.#path}`, {
      signal: this.#stopping.signal,
      ...(ttlMs !== undefined && { ttlMs }),
    });
    const { expression: schedule, timezone } = this.#schedule;
    try {
      let state = await this.#loadState(lock);
      while (!this.#isStopping && !lock.signal.aborted) {
        const currentTime = now(this.#client);
        const due = this.#findDue(state, currentTime);
        if (this.#isAhead(state, currentTime)) {
          await this.#sleep(retryMs, lock.signal);
          state = await this.#loadState(lock);
        } else if (state.schedule !== schedule || state.timezone !== timezone) {
          state = await this.#record(lock, { ...state, schedule, timezone });
        } else if (due === null) await this.#sleepUntil(this.#schedule.next(state.last), lock.signal);
        else if (due.runs) return await this.#execute(lock, state, due.firing);
        else state = await this.#record(lock, { ...state, last: due.firing });
      }
      lock.signal.throwIfAborted();
    } finally {
      await releaseQuietly(lock);
    }
  }

  /** A new job starts now, so earlier firings do not count as missed. */
  async #loadState(lock: Lock): Promise<CronState> {
    const state = await readState(this.#client, this.#path);
    const { expression: schedule, timezone } = this.#schedule;
    return state ?? this.#record(lock, { schedule, timezone, last: now(this.#client), running: null });
  }

  async #record(lock: Lock, state: CronState): Promise<CronState> {
    const { ok } = await this.#client.txn({ if: [lock.guard()], then: stateSteps(this.#path, state) });
    if (!ok) throw new ConclaveError('LOCK_LOST', `cron ${this.name}: the job's lock was lost`);
    return state;
  }

  /** Whether an instance with a fast clock has marked future firings as handled. Reports the problem once. */
  #isAhead({ last }: CronState, currentTime: Date): boolean {
    const isAhead = last.getTime() - currentTime.getTime() > maxAheadMs;
    if (isAhead && !this.#hasReportedAhead) {
      const message =
        `cron ${this.name}: paused until ${last.toISOString()} by an instance whose clock was ahead ` +
        `(it is now ${currentTime.toISOString()}). Fix that clock, then call resetCron()`;
      this.#handleError(new ConclaveError('UNAVAILABLE', message));
    }
    this.#hasReportedAhead = isAhead;
    return isAhead;
  }

  /** Returns the next due firing, and whether to run it or skip ahead to it. */
  #findDue({ last, running }: CronState, currentTime: Date): { readonly firing: Date; readonly runs: boolean } | null {
    // The instance that started this run lost its lock before it recorded an outcome.
    if (running !== null && running.firing > last) return { firing: running.firing, runs: true };
    const { catchUp = 'none', graceMs = defaultGraceMs } = this.#options;
    const firing = catchUp === 'all' ? this.#schedule.next(last) : this.#schedule.latest(currentTime);
    if (firing === null || firing > currentTime || firing <= last) return null;
    return { firing, runs: catchUp !== 'none' || currentTime.getTime() - firing.getTime() <= graceMs };
  }

  async #execute(lock: Lock, state: CronState, firing: Date): Promise<void> {
    const { by, keep, maxAttempts = defaultMaxAttempts, onRun, signal } = this.#options;
    const interrupted = state.running;
    if (interrupted !== null && interrupted.attempt >= maxAttempts) {
      const run: CronRun = { ...abandonedOutcome(interrupted, now(this.#client)), firing };
      const { ok } = await this.#client.txn({ if: [lock.guard()], then: outcomeSteps(this.#path, state, run) });
      if (ok) this.#callListener(() => onRun?.(run, null), 'onRun');
      return;
    }
    const start = {
      by: instanceName(lock, by),
      fence: lock.fence,
      attempt: (interrupted?.attempt ?? 0) + 1,
      startedAt: now(this.#client),
    };
    const { cause, outcome } = await executeRun(this.#client, {
      name: this.name,
      label: `cron ${this.name}`,
      lock,
      start,
      signal,
      begin: () => stateSteps(this.#path, { ...state, running: { ...start, firing } }),
      end: (ended) => outcomeSteps(this.#path, state, { ...ended, firing }),
      run: (context) => this.#run({ ...context, firing }),
    });
    await trimRuns(this.#client, lock, this.#path, keep);
    this.#callListener(() => onRun?.({ ...outcome, firing }, cause), 'onRun');
  }

  async #sleepUntil(next: Date | null, lost: AbortSignal): Promise<void> {
    const remainingMs = next === null ? maxSleepMs : next.getTime() - now(this.#client).getTime();
    await this.#sleep(Math.min(maxSleepMs, Math.max(1, remainingMs)), lost);
  }

  /** Returns early if the instance stops or `signal` aborts. */
  async #sleep(durationMs: number, signal?: AbortSignal): Promise<void> {
    const { environment } = getCore(this.#client);
    const deadline = { atMs: environment.clock.nowMs() + durationMs, signal };
    const stopped = new Condition(environment, 'sleep', this.#stopping.signal);
    // The wait rejects on timeout, stop and abort. None of these is an error here.
    await stopped.until(() => this.#isStopping, deadline).catch(() => {});
  }
}
