import {
  callback,
  check,
  checkArgumentCount,
  checkOptions,
  integer,
  milliseconds,
  oneOf,
  type Rules,
  shortText,
} from '../call/argument.ts';
import { onAbort, sleep, waitBriefly } from '../call/call.ts';
import { callSafely, reportTo } from '../call/callback.ts';
import { ConclaveError, clientClosedError } from '../call/error.ts';
import { toText } from '../call/text.ts';
import type { Client } from '../client.ts';
import { checkClient, getCore, getInternals } from '../client-handle.ts';
import type { TxnStep } from '../keys/txn.ts';
import type { Lock } from '../lock/handle.ts';
import type { WorkOptions } from '../lock/work.ts';
import {
  type CronRun,
  type CronState,
  defaultKeep,
  describeSkipped,
  maxScheduleBytes,
  readState,
  runStep,
  startedUntil,
  stateAfter,
  stateStep,
  storedSchedule,
  trimRuns,
} from './cron-state.ts';
import { registerLoop } from './duplicate-loops.ts';
import { cronRequest, findRequestedRun, RequestWatch } from './rerun-requests.ts';
import {
  describeStart,
  escapeName,
  executeRun,
  type JobContext,
  type JobOutcome,
  now,
  retryMs,
  runRules,
  writeGuarded,
} from './run.ts';
import { findFiring, parseSchedule, type Schedule } from './schedule.ts';

/** The argument of a scheduled job function. */
export interface CronContext extends JobContext {
  /** The scheduled time of this run. It is the same on every instance and attempt. */
  readonly firing: Date;
}

/** Options for `cron`. */
export interface CronOptions extends WorkOptions {
  /**
   * Which firings to run that were missed, because no instance was up or a run was in progress. The others are recorded
   * as skipped, and reported to the client's `onWarning`. Default: `latest`.
   */
  readonly catchUp?: 'none' | 'latest' | 'all';
  /** IANA time zone of the schedule. Default: `UTC`, regardless of the machine's time zone. */
  readonly timezone?: string;
  /**
   * How many milliseconds late a firing may still start, 0 to `Infinity`. Default with `catchUp: 'none'`: `ttlMs` plus
   * 10,000, so that the takeover from a crashed instance skips no firing. Otherwise `Infinity`.
   */
  readonly graceMs?: number;
  /**
   * Milliseconds until another instance takes over from a crashed one, 1,000 to 300,000.
   * Default: 15,000, or 60,000 in a large fleet.
   */
  readonly ttlMs?: number;
  /** A name to record with each run, up to 1,024 bytes. Default: `HOST PID PROGRAM`, or else `session ID`. */
  readonly by?: string;
  /** A firing is recorded as failed after this many interrupted attempts, at least 1. Default: 5. */
  readonly maxAttempts?: number;
  /** Number of runs to keep in the history, 1 to 1,000. Up to 20 older failures stay too. Default: 100. */
  readonly keep?: number;
  /** Stops this instance and aborts its current run, which another instance retries. `close()` lets it finish. */
  readonly signal?: AbortSignal;
  /** Called when a run ends on this instance. `cause` is the job's exception, or `null`. Default: none. */
  readonly onRun?: (run: CronRun & JobOutcome, cause: unknown) => void;
  /** Gets the job's exceptions, and errors such as a lost lock. The instance continues. Default: the client's. */
  readonly onError?: (error: unknown) => void;
}

/** This instance's registration for a scheduled job. */
export interface CronHandle extends AsyncDisposable {
  /**
   * Stops scheduling on this instance, and lets its current run finish. The job itself must therefore not await it.
   * Then waits up to two seconds for the cluster to record the run. Never rejects.
   */
  close(): Promise<void>;
}

const lockPrefix = 'jobs/cron/';
/** A recorded firing further in the future than this indicates a wrong clock. */
const maxAheadMs = 60_000;
/** The default `graceMs` exceeds the TTL by this much. */
const graceMarginMs = 10_000;
const maxKeep = 1_000;
/** Timers fire late, so a run that starts within its second is on time whatever `graceMs` is. */
const minGraceMs = 1_000;
/** Long sleeps are split, so that a jump of the wall clock is noticed within the default grace period. */
const maxSleepMs = 5_000;

/**
 * Runs a job on a cron schedule, on one of the instances that register the same name. `schedule` has five fields, or
 * six with leading seconds.
 *
 * The cluster records completed firings, so clock differences never repeat one. If an instance crashes during a run,
 * another one retries it with a larger fence, so the job should be idempotent.
 * @throws `INVALID_ARGUMENT` if the schedule is invalid or never fires, or if an option is invalid.
 */
export function cron(
  client: Client,
  name: string,
  schedule: string,
  run: (context: CronContext) => unknown,
  options: CronOptions = {},
): CronHandle {
  checkArgumentCount('cron', arguments, 5);
  checkClient(client);
  check('schedule', schedule, shortText(maxScheduleBytes, 1));
  check('run', run, callback);
  checkOptions(options, cronRules);
  if (getCore(client).isClosed) throw clientClosedError();
  return new CronInstance(client, name, parseSchedule(schedule, options.timezone ?? 'UTC'), run, { ...options });
}

const cronRules: Rules<CronOptions> = {
  ...runRules,
  catchUp: oneOf('none', 'latest', 'all'),
  timezone: shortText(maxScheduleBytes, 1),
  graceMs: milliseconds,
  keep: integer(1, maxKeep),
  onRun: callback,
  onError: callback,
};

class CronInstance implements CronHandle {
  readonly #name: string;
  readonly #client: Client;
  readonly #schedule: Schedule;
  readonly #run: (context: CronContext) => unknown;
  readonly #options: CronOptions;
  readonly #path: string;
  readonly #stopping = new AbortController();
  readonly #stopped: Promise<void>;
  /** Resolves when the latest call of the job has ended. */
  #jobEnded: Promise<unknown> = Promise.resolve();
  #hasReportedAhead = false;

  constructor(
    client: Client,
    name: string,
    schedule: Schedule,
    run: (context: CronContext) => unknown,
    options: CronOptions,
  ) {
    this.#client = client;
    this.#name = name;
    this.#schedule = schedule;
    this.#run = run;
    this.#options = options;
    this.#path = escapeName(name);
    const { core, space } = getInternals(client);
    const lock = `lock ${toText(space.lockName(lockPrefix))}${this.#path}`;
    const stopListening = onAbort(options.signal, () => this.#stopping.abort(options.signal?.reason));
    if (options.signal?.aborted === true) this.#stopping.abort(options.signal.reason);
    const unregister = registerLoop(core, lock, `cron ${name}`, this.#stopping.signal);
    this.#stopped = this.#runLoop().finally(() => {
      stopListening();
      unregister();
    });
  }

  async close(): Promise<void> {
    this.#stopping.abort();
    await this.#jobEnded;
    await waitBriefly(getCore(this.#client).environment, this.#stopped);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  get #isStopping(): boolean {
    return this.#stopping.signal.aborted;
  }

  async #runLoop(): Promise<void> {
    while (!this.#isStopping) {
      try {
        await this.#takeTurn();
      } catch (error) {
        if (this.#isStopping || getCore(this.#client).isClosed) return;
        this.#handleError(error);
        await this.#sleep(retryMs);
      }
    }
  }

  #handleError(error: unknown): void {
    const { onError } = this.#options;
    const { report } = getCore(this.#client).environment;
    reportTo(onError && (() => onError(error)), report)(error, `cron ${this.#name}`);
  }

  /** Holds the job's lock for one run. Releasing it after each run rotates the work among the instances. */
  async #takeTurn(): Promise<void> {
    const { ttlMs } = this.#options;
    const lock = await this.#client.lock(lockPrefix + this.#path, {
      signal: this.#stopping.signal,
      ...(ttlMs !== undefined && { ttlMs }),
    });
    const { expression: schedule, timezone } = this.#schedule;
    const requests = new RequestWatch(this.#client, this.#name, lock);
    try {
      let state = await this.#loadState(lock);
      while (!this.#isStopping && !lock.signal.aborted) {
        const currentTime = now(this.#client);
        if (this.#isAhead(state, currentTime)) {
          await this.#sleep(retryMs, lock.signal);
          // The wrong clock may be this instance's own, so the others get their turn.
          if (lock.isContended) return;
          state = await this.#loadState(lock);
          continue;
        }
        const due = this.#findDue(state, currentTime);
        state = await this.#skipUntil(lock, state, due === null ? currentTime : new Date(due.getTime() - 1));
        if (due !== null) return await this.#execute(lock, state, due);
        if (this.#follows(state)) {
          if (requests.signal.aborted) return await this.#rerun(lock, state);
          await this.#sleepUntil(this.#schedule.next(state.last), requests.signal);
        } else {
          // A changed schedule starts now. Its earlier times were never scheduled, so they were not missed.
          const last = currentTime > state.last ? currentTime : state.last;
          state = await this.#record(lock, { schedule, timezone, last, running: null });
        }
      }
      lock.signal.throwIfAborted();
    } finally {
      requests.close();
      await lock[Symbol.asyncDispose]();
    }
  }

  /** A new job starts now, so earlier firings do not count as missed. */
  async #loadState(lock: Lock): Promise<CronState> {
    const state = await readState(this.#client, this.#path, { signal: this.#stopping.signal });
    const { expression: schedule, timezone } = this.#schedule;
    return state ?? this.#record(lock, { schedule, timezone, last: now(this.#client), running: null });
  }

  async #record(lock: Lock, state: CronState, more: readonly TxnStep[] = []): Promise<CronState> {
    await writeGuarded(this.#client, lock, [stateStep(this.#path, state), ...more]);
    return state;
  }

  /** Whether this instance has the schedule that the cluster has stored. */
  #follows({ schedule, timezone }: CronState): boolean {
    return schedule === this.#schedule.expression && timezone === this.#schedule.timezone;
  }

  /** Whether the job has started firings that are in this instance's future. Reports the problem once. */
  #isAhead(state: CronState, currentTime: Date): boolean {
    const until = startedUntil(state);
    const isAhead = until.getTime() - currentTime.getTime() > maxAheadMs;
    if (isAhead && !this.#hasReportedAhead) {
      const message =
        `cron ${this.#name}: paused until ${until.toISOString()}, because the job has already run up to that time. ` +
        `This instance's clock says ${currentTime.toISOString()}. If that is right, another clock was ahead: ` +
        'fix it, then call repairCron()';
      this.#handleError(new ConclaveError('UNAVAILABLE', message));
    }
    this.#hasReportedAhead = isAhead;
    return isAhead;
  }

  /** Returns the firing to run now, or `null` if there is none. */
  #findDue(state: CronState, currentTime: Date): Date | null {
    // The instance that started this run lost its lock before it recorded an outcome.
    if (state.running !== null) return state.running.firing;
    // This is the session that holds the job's lock.
    const { ttlMs } = getCore(this.#client).sessions.getImplicit(this.#options.ttlMs);
    const { catchUp = 'latest' } = this.#options;
    const { graceMs = catchUp === 'none' ? ttlMs + graceMarginMs : Number.POSITIVE_INFINITY } = this.#options;
    const schedules = [this.#schedule];
    // Until a change of schedule is recorded, only the firings that both schedules name can have been missed.
    if (!this.#follows(state)) {
      const previous = storedSchedule(state);
      if (previous === null) return null;
      schedules.push(previous);
    }
    const cutoffMs = currentTime.getTime() - Math.max(minGraceMs, graceMs);
    const wasHeldUp = state.rerunEndedAt !== undefined && state.rerunEndedAt.getTime() > cutoffMs;
    const expiredUntil = wasHeldUp ? state.last : new Date(Math.max(state.last.getTime(), cutoffMs));
    return findFiring(schedules, catchUp === 'all' ? 'first' : 'last', expiredUntil, currentTime);
  }

  /** Records and reports the firings of the stored schedule that have not run by `until`. Returns the new state. */
  async #skipUntil(lock: Lock, state: CronState, until: Date): Promise<CronState> {
    const schedule = this.#follows(state) ? this.#schedule : storedSchedule(state);
    const firstFiring = schedule?.next(state.last) ?? null;
    if (state.running !== null || firstFiring === null || firstFiring > until) return state;
    const firing = schedule?.latest(until) ?? firstFiring;
    const start = describeStart(this.#client, lock, this.#options, 1);
    const skipped = { state: 'skipped', ...start, endedAt: start.startedAt, firstFiring, firing } as const;
    await this.#finish(lock, state, skipped);
    const message = `cron ${this.#name}: skipped ${describeSkipped(skipped)}, which no instance could start in time`;
    getCore(this.#client).environment.warn?.(message);
    await this.#trimHistory(lock);
    return { ...state, last: firing };
  }

  async #trimHistory(lock: Lock): Promise<void> {
    await trimRuns(this.#client, lock, this.#path, this.#options.keep ?? defaultKeep);
  }

  async #rerun(lock: Lock, state: CronState): Promise<void> {
    const failed = await findRequestedRun(this.#client, this.#name, lock, { signal: this.#stopping.signal });
    if (failed !== null) await this.#execute(lock, state, failed.firing, failed);
  }

  async #execute(lock: Lock, state: CronState, firing: Date, failed: CronRun | null = null): Promise<void> {
    const requests = failed === null ? [] : [cronRequest(this.#name, failed)];
    const deletions = requests.map(({ put }) => ({ delete: put }));
    const { onRun } = this.#options;
    const { cause, outcome } = await executeRun(this.#client, {
      name: this.#name,
      label: `cron ${this.#name}`,
      lock,
      options: this.#options,
      stopping: this.#stopping.signal,
      onStart: (ended) => void (this.#jobEnded = ended),
      interrupted: state.running,
      failed,
      begin: (start) => this.#record(lock, { ...state, running: { ...start, firing } }, deletions),
      undo: () => this.#record(lock, state, requests),
      end: (result) => this.#finish(lock, state, { ...result, firing }),
      run: (context) => this.#run({ ...context, firing }),
      onError: (error) => this.#handleError(error),
    });
    void callSafely(
      () => onRun?.({ ...outcome, firing }, cause),
      (error) => getCore(this.#client).environment.report(error, `cron ${this.#name}: onRun`),
    );
    await this.#trimHistory(lock);
  }

  /** Marks the run's firing as handled, and adds the run to the history unless the cluster refuses that. */
  async #finish<Run extends CronRun>(lock: Lock, state: CronState, run: Run): Promise<Run> {
    const handled = stateAfter(state, run);
    try {
      await writeGuarded(this.#client, lock, [runStep(this.#path, run), stateStep(this.#path, handled)]);
    } catch (error) {
      if (!ConclaveError.is(error) || !['LIMIT_EXCEEDED', 'PERMISSION_DENIED'].includes(error.code)) throw error;
      await this.#record(lock, handled);
      const message = `cron ${this.#name}: the run of ${run.firing.toISOString()} is missing from the history`;
      this.#handleError(
        new ConclaveError(error.code, `${message}: ${error.message}`, { outcome: 'unknown', cause: error }),
      );
    }
    return run;
  }

  async #sleepUntil(next: Date | null, wake: AbortSignal): Promise<void> {
    const remainingMs = next === null ? maxSleepMs : next.getTime() - now(this.#client).getTime();
    await this.#sleep(Math.min(maxSleepMs, Math.max(1, remainingMs)), wake);
  }

  /** Returns early if the instance stops or `signal` aborts. */
  async #sleep(durationMs: number, signal?: AbortSignal): Promise<void> {
    await sleep(getCore(this.#client).environment, durationMs, this.#stopping.signal, signal);
  }
}
