import type { Client, Revision, Session, TxnCompare, WriteOptions } from '@conclave/client';
import { type Environment, onAbort, sleep, toDeadline, waitFor } from '@conclave/client/internal';
import { messageOf } from '@conclave/formats';
import { parseReport } from '../fleet.ts';
import {
  livePrefix,
  type Presence,
  type Release,
  type Report,
  releaseKey,
  reportsPrefix,
  type Step,
} from '../records.ts';
import { secretHolders } from '../secrets/holders.ts';
import { isAt } from '../stored-document.ts';
import { toReason } from '../transition.ts';
import type { FollowedConfig } from './followed-config.ts';

export interface Identity extends Presence {
  readonly id: string;
  readonly health: () => unknown;
  /** `null` lets the cluster choose. */
  readonly ttlMs: number | null;
  /** `null` stands for the defaults. */
  readonly workTimeoutMs: number | null;
}

/** A release that selects this instance. */
export interface Rolling {
  /** The ID and the first document. The ID alone is the same for all releases that one transaction has proposed. */
  readonly name: string;
  readonly id: number;
  readonly step: Step;
  readonly release: Release;
  /** The `modRevision` of its records. */
  readonly revision: Revision;
  /** The candidates of the documents that the instance follows, by their whole keys. */
  readonly texts: ReadonlyMap<string, string>;
}

type Verdict = Pick<Report, 'result' | 'reason'>;

interface TrialContext {
  readonly root: Client;
  readonly environment: Environment;
  readonly identity: Identity;
  readonly configs: ReadonlySet<FollowedConfig>;
  readonly session: Session;
  /** All trials of the session, which share one health check. */
  readonly trials: ReadonlyMap<string, Trial>;
  /** Aborts when the session ends. Aborting it closes the session. */
  readonly ended: AbortController;
}

const schemaFailed = 'the schema failed';
const healthFailed = 'the health check failed';
const healthIntervalMs = 1_000;
/** Time limit for the cluster to confirm the end of a trial. */
const callTimeoutMs = 10_000;
/** The defaults of `workTimeoutMs`. A health check that hangs is the usual sign of harm, so it gets less time. */
export const workDefaults: Readonly<Record<'applyMs' | 'healthMs', number>> = { applyMs: 600_000, healthMs: 10_000 };
/** The bake time is counted in timers of this length, so a pause of the process adds no more than this to it. */
const bakeTickMs = 250;

/** One session's only attempt at one release: report, adopt the candidates, watch the health, and withdraw them. */
export class Trial {
  readonly #context: TrialContext;
  readonly #over = new AbortController();
  readonly #adopted = new Set<FollowedConfig>();
  /** The documents that have a report from this trial. */
  readonly #reported = new Set<string>();
  /** The reports of `left` that earlier processes with this ID have written, by document. */
  readonly #predecessors = new Map<string, { readonly revision: Revision; readonly departures: number }>();
  /** Resolves once the candidates are withdrawn and the last report is written. */
  readonly #finished: Promise<void>;
  #rolling: Rolling;
  /** The latest write of `trying` reports. */
  #reporting: Promise<boolean> = Promise.resolve(false);
  /** The latest health check. Checks never overlap. */
  #checked: Promise<unknown> = Promise.resolve();
  /** Whether a failed health check fails the trial, because the candidates are applied and any grace period is over. */
  #mustBeHealthy = false;
  /** A trial reports one exception of the health check, which runs every second. */
  #hasHealthThrown = false;
  #isLeaving = false;
  #endRevision: Revision | null = null;
  #failure: string | null = null;

  constructor(context: TrialContext, rolling: Rolling) {
    this.#context = context;
    this.#rolling = rolling;
    this.#finished = this.#run().catch((error: unknown) => context.ended.abort(error));
  }

  update(rolling: Rolling): void {
    this.#rolling = rolling;
  }

  /** Ends the trial, because the release was no longer rolling at `revision`. */
  end(revision: Revision): void {
    this.#endRevision = revision;
    this.#over.abort();
  }

  /** Returns whether the trial is running, and has a candidate for one of the documents. */
  concerns(keys: readonly string[]): boolean {
    return !this.#over.signal.aborted && keys.some((key) => this.#rolling.texts.has(key));
  }

  /**
   * Ends the trial for a clean exit. It checks the health once more, because a failed liveness probe causes such an
   * exit too. A check that takes longer than `checkMs` proves nothing, and `left` is not a pass anyway.
   */
  async leave(checkMs: number): Promise<void> {
    const { environment } = this.#context;
    this.#isLeaving = true;
    await this.#reporting.catch(() => {});
    if (this.#mustBeHealthy) {
      const deadline = toDeadline(environment, { timeoutMs: checkMs });
      await waitFor(environment, this.#requireHealth(), { label: 'health', deadline }).catch(() => {});
    }
    this.#over.abort();
    await this.#finished;
  }

  #fail(reason: string): void {
    if (!this.#over.signal.aborted) this.#failure = toReason(reason);
    this.#over.abort();
  }

  async #run(): Promise<void> {
    const stopListening = onAbort(this.#context.ended.signal, () => this.#over.abort());
    try {
      this.#context.ended.signal.throwIfAborted();
      await this.#try();
    } catch (error) {
      if (!this.#over.signal.aborted) throw error;
    } finally {
      stopListening();
      this.#over.abort();
      await this.#withdraw();
    }
    // If the report cannot be written, the session ends, and that counts as a failure.
    const options = { signal: this.#context.ended.signal, timeoutMs: callTimeoutMs };
    const keys = [...this.#reported];
    // A report that no longer exists belongs to an old release, and is not written again.
    const exists = (key: string): TxnCompare => ({ key: this.#reportKey(key), target: 'mod', op: '!=', value: 0 });
    if (this.#failure !== null) {
      const emergency = { ...options, emergency: 'rollback' } as const;
      await this.#report(keys, { result: 'failed', reason: this.#failure }, keys.map(exists), emergency);
    } else if (this.#isLeaving && this.#endRevision === null) {
      // An instance that has lost its live key has already failed.
      const conditions = keys.flatMap((key) => [exists(key), this.#isLive(key)]);
      await this.#report(keys, { result: 'left' }, conditions, { ...this.#writeOptions, ...options });
    }
  }

  async #try(): Promise<void> {
    const { environment } = this.#context;
    const { signal } = this.#over;
    await sleep(environment, environment.random.fraction() * this.#rolling.step.spreadMs, signal);
    const isRepair = (await this.#checkHealth()) !== null;
    let recovered: Promise<void> | undefined;
    while (!signal.aborted) {
      const known = new Set(this.#reported);
      // The application may open further documents of the release at any time. Another `Config` of the same documents
      // does not restart the bake time, or frequent ones would never let it end.
      await this.#adopt();
      const added = [...this.#reported].filter((key) => !known.has(key));
      if (added.length > 0) {
        recovered ??= isRepair ? this.#recover() : Promise.resolve();
        this.#start(recovered.then(async () => this.#bake(added)));
        if (known.size === 0) this.#start(recovered.then(async () => this.#watchHealth()));
      }
      await sleep(environment, healthIntervalMs, signal);
    }
  }

  /** Runs a task beside the others, so that a write that has to wait does not interrupt the health checks. */
  #start(task: Promise<void>): void {
    task.catch((error: unknown) => {
      if (!this.#over.signal.aborted) this.#context.ended.abort(error);
    });
  }

  /** Gives the candidates one bake time to end a failure that began before them, such as a high error rate. */
  async #recover(): Promise<void> {
    const { environment } = this.#context;
    const untilMs = environment.clock.nowMs() + this.#rolling.step.bakeMs;
    for (;;) {
      const leftMs = untilMs - environment.clock.nowMs();
      const problem = await this.#checkHealth();
      if (problem === null) return;
      if (leftMs <= 0) this.#fail(this.#explain('the health check failed, as it did before the release', problem));
      await sleep(environment, Math.min(leftMs, healthIntervalMs), this.#over.signal);
    }
  }

  /** The bake time lies between two health checks, both of which see the applied candidates. */
  async #bake(keys: readonly string[]): Promise<void> {
    const { signal } = this.#over;
    await this.#requireHealth();
    for (let leftMs = this.#rolling.step.bakeMs; leftMs > 0 && !signal.aborted; leftMs -= bakeTickMs)
      await sleep(this.#context.environment, Math.min(leftMs, bakeTickMs), signal);
    await this.#requireHealth();
    if (this.#isLeaving) return;
    // The condition keeps a late write from replacing a failure or a departure.
    const isTrying = (key: string): TxnCompare => {
      return { key: this.#reportKey(key), target: 'value', op: '=', value: this.#encode(key, { result: 'trying' }) };
    };
    await this.#report(keys, { result: 'passed' }, keys.map(isTrying), this.#writeOptions);
  }

  async #watchHealth(): Promise<never> {
    this.#mustBeHealthy = true;
    for (;;) {
      await sleep(this.#context.environment, healthIntervalMs, this.#over.signal);
      await this.#requireHealth();
    }
  }

  async #requireHealth(): Promise<void> {
    const problem = await this.#checkHealth();
    if (problem !== null) this.#fail(this.#explain(healthFailed, problem));
    this.#over.signal.throwIfAborted();
  }

  /**
   * Returns why the application is unhealthy, or `null`. Throws once the trial is over. Health belongs to the whole
   * process, so a failure also fails the other trials that required health when the check began.
   */
  async #checkHealth(): Promise<string | null> {
    const { environment, identity, trials } = this.#context;
    let others: readonly Trial[] = [];
    const check = async (): Promise<string | null> => {
      others = [...trials.values()].filter((trial) => trial !== this && trial.#mustBeHealthy);
      try {
        return (await identity.health()) === false ? 'it returned false' : null;
      } catch (error) {
        if (!this.#hasHealthThrown) environment.report(error, `the health check of instance ${identity.id}`);
        this.#hasHealthThrown = true;
        throw error;
      }
    };
    const checked = this.#checked.then(async () => this.#limit(workDefaults.healthMs, check)).catch(messageOf);
    this.#checked = checked;
    const problem = await checked;
    this.#over.signal.throwIfAborted();
    if (problem !== null) for (const trial of others) trial.#fail(this.#explain(healthFailed, problem));
    return problem;
  }

  /** A release that restores an older value needs its reports in an emergency too. */
  get #writeOptions(): WriteOptions {
    const options = { signal: this.#over.signal, timeoutMs: Number.POSITIVE_INFINITY };
    return this.#rolling.release.emergency === 'rollback' ? { ...options, emergency: 'rollback' } : options;
  }

  /** Gives the candidates to every `Config` that lacks them, or to none. */
  async #adopt(): Promise<void> {
    const { configs } = this.#context;
    const { id, name, release, revision: releaseRevision, texts } = this.#rolling;
    const joining = [...configs].filter(
      (config) => !this.#adopted.has(config) && config.keys.some((key) => texts.has(key)),
    );
    if (joining.length === 0) return;
    const { signal } = this.#over;
    const options = { signal, timeoutMs: Number.POSITIVE_INFINITY };
    // The candidates must not overtake a stable value, and must not join documents that are older than the release.
    await Promise.all(joining.map(async (config) => config.reach(releaseRevision, options)));
    if (this.#isLeaving) return;
    this.#reporting = this.#reportTrying([...texts.keys()], releaseRevision);
    if (!(await this.#reporting)) return;
    const validated = await this.#call(schemaFailed, async () =>
      Promise.all(joining.map(async (config) => [config, await config.validate(texts, id, signal)] as const)),
    );
    signal.throwIfAborted();
    const listenerFailed = (error: unknown): void => this.#fail(this.#explain('a listener failed', error));
    for (const [config, candidates] of validated) {
      this.#adopted.add(config);
      config.show(
        name,
        { candidates, listenerFailed },
        { revision: id, author: release.author, reason: release.reason },
      );
    }
    await this.#call('a listener failed', async () => Promise.all(joining.map(async ({ host }) => host.applied())));
  }

  /**
   * Commits the reports before application code sees a candidate, so that a crash counts and is not repeated. Returns
   * false if the release has just changed, if another process has this ID, or if it has just found a predecessor.
   */
  async #reportTrying(keys: readonly string[], releaseRevision: Revision): Promise<boolean> {
    const unreported = keys.filter((key) => !this.#reported.has(key));
    const conditions = keys.flatMap((key) => [isAt(releaseKey(key), releaseRevision), this.#isLive(key)]);
    const isFree = (key: string): TxnCompare => isAt(this.#reportKey(key), this.#predecessors.get(key)?.revision ?? 0);
    const result = await this.#context.root.txn(
      {
        if: [...conditions, ...unreported.map(isFree)],
        then: unreported.map((key) => ({ put: this.#reportKey(key), value: this.#encode(key, { result: 'trying' }) })),
        else: unreported.map((key) => ({ get: this.#reportKey(key) })),
      },
      this.#writeOptions,
    );
    if (result.ok) {
      for (const key of keys) this.#reported.add(key);
      return true;
    }
    for (const [index, entry] of result.results.entries()) {
      if (entry === null) continue;
      const { departures, result: earlier } = parseReport(entry);
      if (earlier !== 'left') this.#fail('this ID has already had its attempt');
      else this.#predecessors.set(unreported[index] as string, { revision: entry.modRevision, departures });
    }
    return false;
  }

  /** Runs application code. If it fails, so does the trial. */
  async #call<Result>(problem: string, run: () => Promise<Result>): Promise<Result> {
    try {
      return await this.#limit(workDefaults.applyMs, run);
    } catch (error) {
      this.#fail(this.#explain(problem, error));
      throw error;
    }
  }

  /** The application's errors may quote a secret. `secretConfig` has already cleaned those of its schema. */
  #explain(problem: string, error: unknown): string {
    const isPrivate = problem !== schemaFailed && secretHolders.has(this.#context.environment);
    return isPrivate ? problem : `${problem}: ${messageOf(error)}`;
  }

  async #limit<Result>(defaultMs: number, run: () => Promise<Result>): Promise<Result> {
    const { environment, identity } = this.#context;
    const timeoutMs = identity.workTimeoutMs ?? defaultMs;
    const { signal } = this.#over;
    signal.throwIfAborted();
    const deadline = { atMs: environment.clock.nowMs() + timeoutMs, signal };
    const label = `limit of ${timeoutMs} ms (workTimeoutMs)`;
    const result = await waitFor(environment, run(), { label, deadline, lastError: () => null });
    // Code that blocks the event loop returns before the timer can fire.
    if (environment.clock.nowMs() > deadline.atMs) throw new Error(`${label}: timed out`);
    return result;
  }

  async #report(
    keys: readonly string[],
    verdict: Verdict,
    conditions: readonly TxnCompare[],
    options: WriteOptions,
  ): Promise<void> {
    if (keys.length === 0) return;
    const then = keys.map((key) => ({ put: this.#reportKey(key), value: this.#encode(key, verdict) }));
    await this.#context.root.txn({ if: conditions, then }, options);
  }

  #encode(key: string, verdict: Verdict): string {
    const departures = (this.#predecessors.get(key)?.departures ?? 0) + (verdict.result === 'left' ? 1 : 0);
    return JSON.stringify({ session: this.#context.session.id, ...verdict, departures } satisfies Report);
  }

  #isLive(key: string): TxnCompare {
    const { identity, session } = this.#context;
    return { key: livePrefix(key) + identity.id, target: 'lease', op: '=', value: session.id };
  }

  #reportKey(key: string): string {
    return reportsPrefix(key, this.#rolling.id) + this.#context.identity.id;
  }

  async #withdraw(): Promise<void> {
    const revision = this.#endRevision;
    if (revision !== null && this.#failure === null) {
      // If the release has completed, the application must not fall back to the old value in between.
      const options = { signal: this.#context.ended.signal, timeoutMs: callTimeoutMs };
      await Promise.allSettled([...this.#adopted].map(async (config) => config.reach(revision, options)));
    }
    const reason = this.#failure ?? (revision === null ? 'the session has ended' : 'the release was rolled back');
    const cause = { revision: revision ?? this.#rolling.revision, author: null, reason };
    for (const config of this.#adopted) config.withdraw(this.#rolling.name, cause);
  }
}
