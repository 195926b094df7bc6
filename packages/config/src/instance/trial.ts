import { type Client, type Revision, type Session, type TxnCompare, type WriteOptions } from '@conclave/client';
import { type Environment, emergencyOf, emergencyReason, onAbort, sleep, waitFor } from '@conclave/client/internal';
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

interface TrialContext {
  readonly root: Client;
  readonly environment: Environment;
  readonly identity: Identity;
  readonly configs: ReadonlySet<FollowedConfig>;
  readonly session: Session;
  /** Aborts when the session ends. Aborting it closes the session. */
  readonly ended: AbortController;
}

const schemaFailed = 'the schema failed';
const healthIntervalMs = 1_000;
/** Time limit for a call to the application's schema or health check. */
const callTimeoutMs = 10_000;
/** Time limit for the application's listeners to apply a candidate. */
const applyTimeoutMs = 60_000;
/** The bake time is counted in timers of this length, so a pause of the process adds no more than this to it. */
const bakeTickMs = 250;

/** One instance's only attempt at one release: report, adopt the candidates, watch the health, and withdraw them. */
export class Trial {
  readonly #context: TrialContext;
  readonly #over = new AbortController();
  readonly #adopted = new Set<FollowedConfig>();
  /** The documents that have a report from this trial. */
  readonly #reported = new Set<string>();
  #rolling: Rolling;
  /** The revision of the latest `trying` report. */
  #startRevision = 0;
  /** The latest health check. Checks never overlap. */
  #checked: Promise<void> = Promise.resolve();
  #endRevision: Revision | null = null;
  #failure: string | null = null;

  constructor(context: TrialContext, rolling: Rolling) {
    this.#context = context;
    this.#rolling = rolling;
    this.#run().catch((error: unknown) => context.ended.abort(error));
  }

  update(rolling: Rolling): void {
    this.#rolling = rolling;
  }

  /** Ends the trial, because the release was no longer rolling at `revision`. */
  end(revision: Revision): void {
    this.#endRevision = revision;
    this.#over.abort();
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
    if (this.#failure === null) return;
    // A report that no longer exists belongs to an old release, and is not written again.
    const exists = (key: string): TxnCompare => ({ key, target: 'mod', op: '!=', value: 0 });
    // If the report cannot be written, the session ends, and that counts as a failure too.
    const options = {
      reason: emergencyReason('rollback'),
      signal: this.#context.ended.signal,
      timeoutMs: callTimeoutMs,
    };
    await this.#report([...this.#reported], { result: 'failed', reason: this.#failure }, exists, options);
  }

  async #try(): Promise<void> {
    const { environment } = this.#context;
    const { signal } = this.#over;
    await sleep(environment, environment.random.fraction() * this.#rolling.step.spreadMs, signal);
    while (!signal.aborted) {
      const known = new Set(this.#reported);
      // The application may open further documents of the release at any time. Another `Config` of the same documents
      // does not restart the bake time, or frequent ones would never let it end.
      await this.#adopt();
      const added = [...this.#reported].filter((key) => !known.has(key));
      if (added.length > 0) this.#start(this.#bake(added));
      if (added.length > 0 && known.size === 0) this.#start(this.#watchHealth());
      await sleep(environment, healthIntervalMs, signal);
    }
  }

  /** Runs a task beside the others, so that a write that has to wait does not interrupt the health checks. */
  #start(task: Promise<void>): void {
    task.catch((error: unknown) => {
      if (!this.#over.signal.aborted) this.#context.ended.abort(error);
    });
  }

  /** The bake time lies between two health checks, both of which see the applied candidates. */
  async #bake(keys: readonly string[]): Promise<void> {
    const { signal } = this.#over;
    await this.#checkHealth();
    for (let leftMs = this.#rolling.step.bakeMs; leftMs > 0 && !signal.aborted; leftMs -= bakeTickMs)
      await sleep(this.#context.environment, Math.min(leftMs, bakeTickMs), signal);
    await this.#checkHealth();
    // The condition keeps a late write from replacing a failure.
    const value = this.#encode({ result: 'trying' });
    const isTrying = (key: string): TxnCompare => ({ key, target: 'value', op: '=', value });
    await this.#report(keys, { result: 'passed' }, isTrying, this.#writeOptions);
  }

  async #watchHealth(): Promise<never> {
    for (;;) {
      await sleep(this.#context.environment, healthIntervalMs, this.#over.signal);
      await this.#checkHealth();
    }
  }

  async #checkHealth(): Promise<void> {
    this.#checked = this.#checked.then(async () =>
      this.#call('the health check failed', callTimeoutMs, async () => {
        if ((await this.#context.identity.health()) === false) throw new Error('it returned false');
      }),
    );
    await this.#checked;
  }

  /** A release that restores an older value needs its reports in an emergency too. */
  get #writeOptions(): WriteOptions {
    const options = { signal: this.#over.signal, timeoutMs: Number.POSITIVE_INFINITY };
    const isRollback = emergencyOf(this.#rolling.release.reason) === 'rollback';
    return isRollback ? { ...options, reason: emergencyReason('rollback') } : options;
  }

  /** Gives the candidates to every `Config` that lacks them, or to none. */
  async #adopt(): Promise<void> {
    const { configs } = this.#context;
    const { name, release, revision: releaseRevision, texts } = this.#rolling;
    const joining = [...configs].filter(
      (config) => !this.#adopted.has(config) && config.keys.some((key) => texts.has(key)),
    );
    if (joining.length === 0) return;
    const options = { signal: this.#over.signal, timeoutMs: Number.POSITIVE_INFINITY };
    // The candidates must not overtake a stable value, and must not join documents that are older than the release.
    await Promise.all(joining.map(async (config) => config.reach(releaseRevision, options)));
    if (!(await this.#reportTrying([...texts.keys()], releaseRevision))) return;
    const revision = this.#startRevision;
    const validated = await this.#call(schemaFailed, callTimeoutMs, async () =>
      Promise.all(joining.map(async (config) => ({ config, candidates: await config.validate(texts, revision) }))),
    );
    this.#over.signal.throwIfAborted();
    const listenerFailed = (error: unknown): void => this.#fail(this.#explain('a listener failed', error));
    for (const { candidates, config } of validated) {
      this.#adopted.add(config);
      config.show(name, { candidates, listenerFailed }, { revision, author: release.author, reason: release.reason });
    }
    await this.#call('a listener failed', applyTimeoutMs, async () =>
      Promise.all(joining.map(async ({ host }) => host.applied())),
    );
  }

  /**
   * Commits the reports before application code sees a candidate, so that a crash counts and is not repeated. Returns
   * false if the release has just changed, or if another process has this ID.
   */
  async #reportTrying(keys: readonly string[], releaseRevision: Revision): Promise<boolean> {
    const { identity, root, session } = this.#context;
    const unreported = keys.filter((key) => !this.#reported.has(key));
    const reports = unreported.map((key) => this.#reportKey(key));
    const value = this.#encode({ result: 'trying' });
    const conditions = keys.flatMap((key): TxnCompare[] => [
      isAt(releaseKey(key), releaseRevision),
      { key: livePrefix(key) + identity.id, target: 'lease', op: '=', value: session.id },
    ]);
    const result = await root.txn(
      {
        if: [...conditions, ...reports.map((report) => isAt(report, 0))],
        then: reports.map((report) => ({ put: report, value })),
        else: reports.map((report) => ({ get: report })),
      },
      this.#writeOptions,
    );
    if (result.ok) {
      for (const key of keys) this.#reported.add(key);
      this.#startRevision = result.revision;
    } else if (result.results.some((report) => report !== null)) this.#fail('this ID has already had its attempt');
    return result.ok;
  }

  /** Runs application code. If it fails, so does the trial. */
  async #call<Result>(problem: string, timeoutMs: number, run: () => Promise<Result>): Promise<Result> {
    const { environment } = this.#context;
    const { signal } = this.#over;
    signal.throwIfAborted();
    try {
      const deadline = { atMs: environment.clock.nowMs() + timeoutMs, signal };
      const label = `limit of ${timeoutMs} ms`;
      const result = await waitFor(environment, run(), { label, deadline });
      // Code that blocks the event loop returns before the timer can fire.
      if (environment.clock.nowMs() > deadline.atMs) throw new Error(`${label}: timed out`);
      return result;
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

  async #report(
    keys: readonly string[],
    report: Omit<Report, 'session'>,
    condition: (report: string) => TxnCompare,
    options: WriteOptions,
  ): Promise<void> {
    if (keys.length === 0) return;
    const reports = keys.map((key) => this.#reportKey(key));
    const then = reports.map((key) => ({ put: key, value: this.#encode(report) }));
    await this.#context.root.txn({ if: reports.map(condition), then }, options);
  }

  #encode(report: Omit<Report, 'session'>): string {
    return JSON.stringify({ session: this.#context.session.id, ...report });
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
    const cause = { revision: revision ?? this.#startRevision, author: null, reason };
    for (const config of this.#adopted) config.withdraw(this.#rolling.name, cause);
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
