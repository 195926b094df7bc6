import { type Client, type Revision, type Session, type TxnCompare } from '@conclave/client';
import { type Environment, onAbort, sleep, waitFor } from '@conclave/client/internal';
import {
  livePrefix,
  type Presence,
  type Release,
  type Report,
  releaseKey,
  reportsPrefix,
  type Step,
} from '../records.ts';
import { isAt } from '../stored-document.ts';
import { toReason } from '../transition.ts';
import type { FollowedConfig } from './followed-config.ts';

export interface Identity extends Presence {
  readonly id: string;
  readonly health: () => unknown;
  readonly ttlMs: number;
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

const healthIntervalMs = 1_000;
/** Time limit for a call to the application's schema or health check. */
const callTimeoutMs = 10_000;

/** One instance's only attempt at one release: report, adopt the candidates, watch the health, and withdraw them. */
export class Trial {
  readonly #context: TrialContext;
  readonly #over = new AbortController();
  readonly #adopted = new Set<FollowedConfig>();
  /** The documents that have a report from this trial. */
  readonly #reported = new Set<string>();
  /** The documents whose report is still `trying`. */
  #unbaked: readonly string[] = [];
  #rolling: Rolling;
  /** The revision of the latest `trying` report. */
  #startRevision = 0;
  /** When the candidates pass, or `null` if there is nothing left to report. */
  #bakedAtMs: number | null = null;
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
      await this.#withdraw();
    }
    if (this.#failure === null) return;
    // A report that no longer exists belongs to an old release, and is not written again.
    const exists = (key: string): TxnCompare => ({ key, target: 'mod', op: '!=', value: 0 });
    await this.#report([...this.#reported], { result: 'failed', reason: this.#failure }, exists);
  }

  async #try(): Promise<void> {
    const { environment, identity } = this.#context;
    const { clock, random } = environment;
    const { signal } = this.#over;
    await sleep(environment, random.fraction() * this.#rolling.step.spreadMs, signal);
    while (!signal.aborted) {
      // The application may open further documents of the release at any time.
      await this.#adopt();
      const isBaked = this.#bakedAtMs !== null && clock.nowMs() >= this.#bakedAtMs;
      if (this.#adopted.size > 0) {
        await this.#call('the health check failed', async () => {
          if ((await identity.health()) === false) throw new Error('it returned false');
        });
      }
      if (isBaked) await this.#reportPassed();
      const untilBakedMs = (this.#bakedAtMs ?? Number.POSITIVE_INFINITY) - clock.nowMs();
      await sleep(environment, Math.max(0, Math.min(healthIntervalMs, untilBakedMs)), signal);
    }
  }

  /** Gives the candidates to every `Config` that lacks them, or to none. */
  async #adopt(): Promise<void> {
    const { configs, environment } = this.#context;
    const { name, release, revision: releaseRevision, step, texts } = this.#rolling;
    const joining = [...configs].filter(
      (config) => !this.#adopted.has(config) && config.keys.some((key) => texts.has(key)),
    );
    if (joining.length === 0) return;
    const options = { signal: this.#over.signal, timeoutMs: Number.POSITIVE_INFINITY };
    // The candidates must not overtake a stable value, and must not join documents that are older than the release.
    await Promise.all(joining.map(async (config) => config.reach(releaseRevision, options)));
    const reportedBefore = this.#reported.size;
    if (!(await this.#reportTrying([...texts.keys()], releaseRevision))) return;
    const revision = this.#startRevision;
    const validated = await this.#call('the schema failed', async () =>
      Promise.all(joining.map(async (config) => ({ config, candidates: await config.validate(texts, revision) }))),
    );
    this.#over.signal.throwIfAborted();
    const listenerFailed = (error: unknown): void => this.#fail(`a listener failed: ${messageOf(error)}`);
    for (const { candidates, config } of validated) {
      this.#adopted.add(config);
      config.show(name, { candidates, listenerFailed }, { revision, author: release.author, reason: release.reason });
    }
    // Another `Config` of the same documents does not restart the bake time, or frequent ones would never let it end.
    if (this.#reported.size > reportedBefore) this.#bakedAtMs = environment.clock.nowMs() + step.bakeMs;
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
      { signal: this.#over.signal, timeoutMs: Number.POSITIVE_INFINITY },
    );
    if (result.ok) {
      for (const key of keys) this.#reported.add(key);
      this.#unbaked = [...this.#unbaked, ...unreported];
      this.#startRevision = result.revision;
    } else if (result.results.some((report) => report !== null)) this.#fail('this ID has already had its attempt');
    return result.ok;
  }

  /** Runs application code. If it fails, so does the trial. */
  async #call<Result>(problem: string, run: () => Promise<Result>): Promise<Result> {
    const { environment } = this.#context;
    const { signal } = this.#over;
    signal.throwIfAborted();
    try {
      const deadline = { atMs: environment.clock.nowMs() + callTimeoutMs, signal };
      return await waitFor(environment, run(), { label: `limit of ${callTimeoutMs} ms`, deadline });
    } catch (error) {
      this.#fail(`${problem}: ${messageOf(error)}`);
      throw error;
    }
  }

  /** The condition keeps a late write from replacing a failure. */
  async #reportPassed(): Promise<void> {
    const keys = this.#unbaked;
    [this.#unbaked, this.#bakedAtMs] = [[], null];
    const value = this.#encode({ result: 'trying' });
    const isTrying = (key: string): TxnCompare => ({ key, target: 'value', op: '=', value });
    await this.#report(keys, { result: 'passed' }, isTrying, this.#over.signal);
  }

  async #report(
    keys: readonly string[],
    report: Omit<Report, 'session'>,
    condition: (report: string) => TxnCompare,
    signal: AbortSignal = this.#context.ended.signal,
  ): Promise<void> {
    if (keys.length === 0) return;
    const reports = keys.map((key) => this.#reportKey(key));
    const then = reports.map((key) => ({ put: key, value: this.#encode(report) }));
    await this.#context.root.txn({ if: reports.map(condition), then }, { signal, timeoutMs: Number.POSITIVE_INFINITY });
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
