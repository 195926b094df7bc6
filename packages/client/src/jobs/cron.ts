import {
  bindMethods,
  ConclaveError,
  type CronInfo,
  callback,
  check,
  checkArgumentCount,
  checkOptions,
  describeSkipped,
  endRun,
  type FinishedRun,
  type Firing,
  integer,
  isUnintended,
  type JobName,
  jobKey,
  maxScheduleBytes,
  milliseconds,
  oneOf,
  type Rules,
  type RunStart,
  serializeCron,
  shortText,
  startedUntil,
  toText,
} from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { onAbort, sleep, waitBriefly } from '../call/call.ts';
import { callSafely, reportTo } from '../call/callback.ts';
import { clientClosedError } from '../call/error.ts';
import type { Client } from '../client.ts';
import { checkClient, getCore, getInternals } from '../client-handle.ts';
import type { Lock } from '../lock/handle.ts';
import type { WorkOptions } from '../lock/work.ts';
import type { Environment } from '../platform/environment.ts';
import { defaultKeep, describeInterruptions } from './cron-history.ts';
import { type Change, CronPlanner, type Step } from './cron-planner.ts';
import { CronRecorder } from './cron-recorder.ts';
import { readCron, type StoredCron } from './cron-state.ts';
import { registerLoop } from './duplicate-loops.ts';
import { parseSchedule, type Schedule } from './schedule.ts';
import { type Registration, Scheduler } from './scheduler.ts';
import { isStillHeld, type JobContext, now, retryMs, runRules, Turn } from './turn.ts';

/** The argument of a scheduled job function. */
export interface CronContext extends JobContext {
  /** The scheduled time of this run, or the start of a manual run. It is the same on every instance and attempt. */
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
   * How many milliseconds late an instance may find a firing and still run it, 0 to `Infinity`. The time that it then
   * needs to take the lock does not count. Default: 25,000 with `catchUp: 'none'`, and otherwise `Infinity`.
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
  readonly onRun?: (run: FinishedRun, cause: unknown) => void;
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

/** A recorded firing further in the future than this indicates a wrong clock. */
const maxAheadMs = 60_000;
/** Outlasts an election, and the default TTL of an instance that crashed just after it took the lock. */
const noCatchUpGraceMs = 25_000;
const defaultMaxAttempts = 5;
const maxKeep = 1_000;
/** A timer cannot wait for more than 24 days. */
const maxSleepMs = 86_400_000;
/** Without a watch, an instance learns of an operator's request only by reading the record. */
const maxUnwatchedSleepMs = 60_000;
const maxBackoffMs = 30_000;
const maxStaggerMs = 250;
/** The stagger keeps up to about this many instances from trying for the lock together. */
const staggeredInstances = 1_000;
/** An instance that is busy with other jobs waits longer, so that idle instances get the job first. */
const delayPerRunMs = 50;
const maxBusyDelayMs = 500;

/**
 * Runs a job on a cron schedule, on one of the instances that register the same name. `schedule` has five fields, or
 * six with leading seconds. The job fails by throwing, and its return value is ignored.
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
  maxAttempts: integer(1),
  keep: integer(1, maxKeep),
  onRun: callback,
  onError: callback,
};

/**
 * Sleeps until a job's record calls for a step, and only then tries for its lock. Every instance of the job does the
 * same, and those that lose go back to sleep.
 */
class CronInstance implements CronHandle {
  readonly #client: Client;
  readonly #job: JobName;
  readonly #run: (context: CronContext) => unknown;
  readonly #options: CronOptions;
  readonly #environment: Environment;
  readonly #planner: CronPlanner;
  readonly #scheduler: Scheduler;
  readonly #registration: Registration;
  readonly #stopping = new AbortController();
  readonly #stopped: Promise<void>;
  /** Aborts if the record or the clock may have changed since this instance last looked. */
  #outdated = new AbortController();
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
    bindMethods(this);
    const { core, space } = getInternals(client);
    this.#client = client;
    this.#job = { kind: 'cron', name };
    this.#run = run;
    this.#options = options;
    this.#environment = core.environment;
    this.#planner = new CronPlanner(schedule, now(client));
    this.#scheduler = Scheduler.of(core);
    const key = jobKey(this.#job);
    const lock = `lock ${toText(space.lockName(key))}`;
    this.#registration = this.#scheduler.register(client, key, () => this.#outdated.abort(null));
    const stopListening = onAbort(options.signal, () => this.#stopping.abort(options.signal?.reason));
    if (options.signal?.aborted === true) this.#stopping.abort(options.signal.reason);
    const unregister = registerLoop(core, lock, this.#label, this.#stopping.signal);
    this.#stopped = this.#runLoop().finally(() => {
      stopListening();
      unregister();
      this.#registration.remove();
    });
  }

  async close(): Promise<void> {
    this.#stopping.abort();
    await this.#jobEnded;
    await waitBriefly(this.#environment, this.#stopped);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  get #label(): string {
    return `cron ${this.#job.name}`;
  }

  get #isStopping(): boolean {
    return this.#stopping.signal.aborted || getCore(this.#client).isClosed;
  }

  /** The time between two checks of another instance's run. It adds to the time that a takeover needs. */
  get #pollMs(): number {
    return (this.#options.ttlMs ?? limits.defaultTtlMs) / 3;
  }

  async #runLoop(): Promise<void> {
    let backoffMs = retryMs;
    while (!this.#isStopping) {
      try {
        const { idleMs, stored } = await this.#scheduler.reads.run(async () => this.#look());
        await (idleMs > 0 ? this.#sleep(idleMs) : this.#contend(stored));
        backoffMs = retryMs;
      } catch (error) {
        if (this.#isStopping) return;
        this.#handleError(error);
        await sleep(this.#environment, retryMs, this.#stopping.signal);
        await this.#sleep(backoffMs - retryMs);
        backoffMs = Math.min(maxBackoffMs, 2 * backoffMs);
      }
    }
  }

  /** Returns early if the instance stops, or if what it has read is outdated. */
  async #sleep(durationMs: number): Promise<void> {
    await sleep(this.#environment, durationMs, this.#stopping.signal, this.#outdated.signal);
  }

  #handleError(error: unknown): void {
    const { onError } = this.#options;
    reportTo(onError && (() => onError(error)), this.#environment.report)(error, this.#label);
  }

  /** Reads the record without the lock. `idleMs` is the time until there is something to do, which may be 0. */
  async #look(): Promise<{ stored: StoredCron; idleMs: number }> {
    this.#outdated = new AbortController();
    const call = { signal: this.#stopping.signal };
    const stored = await readCron(this.#client, this.#job.name, call);
    if (stored === null) {
      const created = serializeCron(this.#planner.create(now(this.#client)));
      await this.#client.put(jobKey(this.#job), created, { ...call, ifRevision: 0 });
      return this.#look();
    }
    const step = this.#plan(stored.info);
    if (step.type === 'wait') {
      const idleMs = (step.until?.getTime() ?? Number.POSITIVE_INFINITY) - now(this.#client).getTime();
      const limitMs = this.#registration.isWatched() ? maxSleepMs : maxUnwatchedSleepMs;
      return { stored, idleMs: Math.min(Math.max(1, idleMs), limitMs) };
    }
    const { running } = stored.info;
    if (running === null || !(await isStillHeld(this.#client, this.#job, running, call))) return { stored, idleMs: 0 };
    this.#planner.sawRunning(running, now(this.#client));
    return { stored, idleMs: this.#pollMs };
  }

  #plan(info: CronInfo, staggeredMs = 0): Step {
    const time = now(this.#client);
    if (this.#isAhead(info, time)) return { type: 'wait', until: startedUntil(info) };
    const { catchUp = 'latest' } = this.#options;
    const { graceMs = catchUp === 'none' ? noCatchUpGraceMs : Number.POSITIVE_INFINITY } = this.#options;
    return this.#planner.plan(info, time, { which: catchUp === 'all' ? 'first' : 'last', graceMs, staggeredMs });
  }

  /** Whether the job has started firings that are in this instance's future. Reports the problem once. */
  #isAhead(info: CronInfo, time: Date): boolean {
    const until = startedUntil(info);
    const isAhead = until.getTime() - time.getTime() > maxAheadMs;
    if (isAhead && !this.#hasReportedAhead) {
      const message =
        `${this.#label}: waiting until ${until.toISOString()}, because the job has already run up to that time. ` +
        `This instance's clock says ${time.toISOString()}. If that is right, another clock was ahead: ` +
        'fix it, then start over with `conclave jobs delete`';
      this.#handleError(new ConclaveError('UNAVAILABLE', message));
    }
    this.#hasReportedAhead = isAhead;
    return isAhead;
  }

  /** Tries for the job's lock after a delay. Most instances learn before then that another one was quicker. */
  async #contend(stored: StoredCron): Promise<void> {
    const { runs } = this.#scheduler;
    const randomMs = staggerMs(this.#environment.random.fraction());
    await this.#sleep(randomMs);
    const busyMs = Math.min(maxBusyDelayMs, runs.used * delayPerRunMs);
    await this.#sleep(busyMs);
    const hadTurn = await runs.run(async () => {
      if (this.#isStopping || this.#outdated.signal.aborted) return false;
      // The plan holds for the whole turn, however long the cluster takes.
      const step = this.#plan(stored.info, randomMs + busyMs);
      if (step.type === 'wait') return false;
      const { ttlMs } = this.#options;
      const options = { signal: this.#stopping.signal, ...(ttlMs !== undefined && { ttlMs }) };
      const lock = await this.#client.tryLock(jobKey(this.#job), options);
      if (lock === null) return false;
      try {
        await this.#takeTurn(lock, stored, step);
        return true;
      } finally {
        await lock[Symbol.asyncDispose]();
      }
    });
    // The winner normally changes the record at once, which ends this sleep. It does not if it is shutting down.
    if (!hadTurn) await this.#sleep(retryMs);
  }

  /** Does nothing if the record is no longer `stored`. */
  async #takeTurn(lock: Lock, stored: StoredCron, { info, missed, run }: Change): Promise<void> {
    const turn = new Turn(this.#client, this.#job, lock, this.#options, (error) => this.#handleError(error));
    const recorder = new CronRecorder(this.#client, turn, this.#planner);
    const skipped = missed === null ? [] : await recorder.describeMissed(missed);
    if (this.#isStopping) return;
    const { running: interrupted } = info;
    if (interrupted !== null && interrupted.attempt >= (this.#options.maxAttempts ?? defaultMaxAttempts)) {
      await this.#giveUp(recorder, stored, interrupted);
    } else {
      const running = run && { ...turn.describeStart((interrupted?.attempt ?? 0) + 1), ...run };
      const requestedAt = run?.isManual && interrupted === null ? null : info.requestedAt;
      const updated = await recorder.update(stored, { ...info, requestedAt, running }, skipped);
      if (updated === null) return;
      for (const firings of skipped.filter(isUnintended))
        this.#environment.warn?.(`${this.#label}: skipped ${describeSkipped(firings)}`);
      // The instance may have been told to stop while it recorded the start. That uses up no attempt.
      if (running !== null && this.#isStopping) await recorder.update({ ...updated, info: stored.info }, info);
      else if (running !== null) await this.#execute(turn, recorder, running);
    }
    await recorder.trimHistory(this.#options.keep ?? defaultKeep);
  }

  async #giveUp(recorder: CronRecorder, stored: StoredCron, interrupted: RunStart & Firing): Promise<void> {
    const error = describeInterruptions(interrupted.attempt);
    const { finished, info } = endRun(stored.info, {
      ...interrupted,
      state: 'failed',
      error,
      endedAt: now(this.#client),
    });
    if ((await recorder.update(stored, info, [finished])) === null) return;
    this.#handleError(new Error(`${this.#label}: ${error}`));
    this.#reportRun(finished, null);
  }

  async #execute(turn: Turn, recorder: CronRecorder, { firing, isManual, ...start }: RunStart & Firing): Promise<void> {
    const ended = Promise.withResolvers<void>();
    this.#jobEnded = ended.promise;
    const called = turn.call(start, (context) => this.#run({ ...context, firing }));
    const { outcome, value } = await turn.untilRevoked(called).finally(ended.resolve);
    this.#planner.sawRunning(start, outcome.endedAt);
    if (!isManual) this.#planner.ran();
    if (outcome.state === 'failed') this.#handleError(value);
    this.#reportRun(await recorder.finish({ ...outcome, firing, isManual }), outcome.state === 'failed' ? value : null);
  }

  #reportRun(run: FinishedRun, cause: unknown): void {
    void callSafely(
      () => this.#options.onRun?.(run, cause),
      (error) => this.#environment.report(error, `${this.#label}: onRun`),
    );
  }
}

/**
 * Turns a random fraction into a delay of up to `maxStaggerMs`. Short delays are exponentially rare, so about one
 * instance is early whatever their number (Nonnenmacher and Biersack, "Scalable feedback for large groups", 1999).
 */
function staggerMs(fraction: number): number {
  return (maxStaggerMs * Math.log1p(fraction * (staggeredInstances - 1))) / Math.log(staggeredInstances);
}
