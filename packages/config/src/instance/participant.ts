import { type Client, ConclaveError, type Mirror, type MirrorView, type Session } from '@conclave/client';
import {
  backoffMs,
  Condition,
  type Environment,
  getCore,
  noDeadline,
  onAbort,
  sleep,
  toDeadline,
  waitFor,
} from '@conclave/client/internal';
import { limits } from '@conclave/protocol';
import {
  labelBitsOf,
  livePrefix,
  type Presence,
  type ReleaseRecord,
  releaseKey,
  type Step,
  selects,
} from '../records.ts';
import { toReason } from '../transition.ts';
import type { FollowedConfig } from './followed-config.ts';
import { type Identity, type Rolling, Trial } from './trial.ts';

/** Errors that an outage or a restore causes. They are retried without being reported. */
const routineErrors: ReadonlySet<string> = new Set(['SESSION_EXPIRED', 'OUTCOME_UNKNOWN', 'COMPACTED', 'CANCELLED']);
/** Time limit for the last health checks and reports of a clean exit. */
const leaveTimeoutMs = 2_000;

/** The state of the instance during one session. */
interface Term {
  readonly session: Session;
  /** Aborts when the session ends, or with an error that must end it. */
  readonly ended: AbortController;
  /** The documents whose live key this session has written. */
  readonly claimed: Set<string>;
  /** By `Rolling.name`. A trial that is over stays until its release ends, so that it is not repeated. */
  readonly trials: Map<string, Trial>;
  isLeaving: boolean;
}

/**
 * An instance on one connection. It keeps a live key for each document, follows their releases, and starts a `Trial`
 * when a step selects it.
 *
 * Any failure closes the session. That withdraws all candidates here, and makes their reports count as failed. Only
 * closing the client or a `Config` reports them as `left` first.
 */
export class Participant {
  readonly #root: Client;
  readonly #environment: Environment;
  readonly #identity: Identity;
  readonly #configs = new Set<FollowedConfig>();
  readonly #woken: Condition;
  #isWoken = false;
  /** Aborts when the client or the last `Config` is closed. */
  #stopped = new AbortController();
  #term: Term | null = null;
  /** Resolves once the latest clean exit has ended its session. */
  #left: Promise<void> = Promise.resolve();
  /** Consecutive failures. */
  #failures = 0;
  #hasWarnedOfTwin = false;

  constructor(root: Client, environment: Environment, identity: Identity) {
    this.#root = root;
    this.#environment = environment;
    this.#identity = identity;
    this.#woken = new Condition(environment, 'rollout');
  }

  add(config: FollowedConfig): void {
    const limit = limits.maxManagedDocuments;
    const count = new Set([...this.#keys, ...config.keys]).size;
    if (count > limit) {
      const message = `instance ${this.#identity.id} would follow ${count} documents, the limit is ${limit}`;
      throw new ConclaveError('LIMIT_EXCEEDED', message, { details: { limit } });
    }
    this.#configs.add(config);
    onAbort(config.host.signal, () => {
      this.#configs.delete(config);
      const abandoned = config.keys.filter((key) => !this.#keys.includes(key));
      const isTried = [...(this.#term?.trials.values() ?? [])].some((trial) => trial.concerns(abandoned));
      if (isTried && ConclaveError.is(config.host.signal.reason, 'CANCELLED')) this.#leave();
      if (this.#configs.size === 0) this.#stopped.abort();
      this.wake();
    });
    if (this.#configs.size === 1) {
      const stopped = new AbortController();
      this.#stopped = stopped;
      const leave = async (): Promise<void> => {
        this.#leave();
        stopped.abort();
        await this.#left;
      };
      const tasks = getCore(this.#root).closeTasks.add(leave);
      void this.#run(stopped.signal).finally(() => tasks.delete(leave));
    }
    this.wake();
  }

  wake(): void {
    this.#isWoken = true;
    this.#woken.notify();
  }

  get #keys(): string[] {
    return [...new Set([...this.#configs].flatMap(({ keys }) => keys))];
  }

  #liveKey(key: string): string {
    return livePrefix(key) + this.#identity.id;
  }

  /** Reports all trials as `left`, and then ends the session. If any `Config` remains, a new session follows. */
  #leave(): void {
    const term = this.#term;
    if (term === null || term.isLeaving) return;
    term.isLeaving = true;
    const reported = Promise.all([...term.trials.values()].map(async (trial) => trial.leave(leaveTimeoutMs / 2)));
    const deadline = toDeadline(this.#environment, { timeoutMs: leaveTimeoutMs });
    const end = (): void => term.ended.abort(new ConclaveError('CANCELLED', 'the instance has left'));
    this.#left = waitFor(this.#environment, reported, { label: 'leave', deadline }).then(end, end);
  }

  async #run(stopped: AbortSignal): Promise<void> {
    const { random, report } = this.#environment;
    let reported: string | null = null;
    while (!stopped.aborted) {
      const error: unknown = await this.#participate(stopped).catch((thrown: unknown) => thrown);
      // The state changes only once the client has finished closing.
      if (stopped.aborted || this.#root.state === 'closed' || ConclaveError.is(error, 'CLIENT_CLOSED')) return;
      const isRoutine = ConclaveError.is(error) && routineErrors.has(error.code);
      if (!isRoutine && String(error) !== reported) {
        reported = String(error);
        report(error, `instance ${this.#identity.id} cannot take part in rollouts, and keeps trying`);
      }
      // A missing permission takes a person to fix, and every attempt costs the cluster a session.
      await sleep(this.#environment, backoffMs(this.#failures++, random) * (isRoutine ? 1 : 10), stopped);
    }
  }

  /** Takes part with one session, and rejects with the reason why it ended. */
  async #participate(stopped: AbortSignal): Promise<never> {
    const { id, ttlMs } = this.#identity;
    const metadata = { purpose: 'rollout', instance: id };
    const options = { metadata, signal: stopped, timeoutMs: Number.POSITIVE_INFINITY };
    // A new session would take the live keys from the one that is leaving.
    await this.#left;
    const session = await this.#root.session(ttlMs === null ? options : { ...options, ttlMs });
    const term: Term = {
      session,
      ended: new AbortController(),
      claimed: new Set(),
      trials: new Map(),
      isLeaving: false,
    };
    this.#term = term;
    const { ended } = term;
    const stopListening = [
      onAbort(session.signal, () => ended.abort(session.signal.reason)),
      onAbort(stopped, () => {
        if (!term.isLeaving) ended.abort(stopped.reason);
      }),
    ];
    try {
      stopped.throwIfAborted();
      for (;;) await this.#follow(this.#keys, term);
    } catch (error) {
      throw ended.signal.aborted ? ended.signal.reason : error;
    } finally {
      ended.abort();
      for (const stop of stopListening) stop();
      session.close().catch(() => {});
    }
  }

  /** Returns when the instance follows other documents than `keys`. */
  async #follow(keys: readonly string[], term: Term): Promise<void> {
    const { signal } = term.ended;
    const options = { signal, timeoutMs: Number.POSITIVE_INFINITY };
    const mirrored = keys.flatMap((key) => [releaseKey(key), this.#liveKey(key)]);
    await using mirror = await this.#root.mirror(mirrored, options);
    // Trials must learn of a rollback at once, even while this loop waits for a write.
    mirror.on('change', () => {
      this.#updateTrials(keys, mirror.view(), term);
      this.wake();
    });
    onAbort(mirror.signal, () => this.wake());
    while (JSON.stringify(keys) === JSON.stringify(this.#keys)) {
      this.#isWoken = false;
      await this.#announce(keys, mirror, term);
      this.#updateTrials(keys, mirror.view(), term);
      this.#failures = 0;
      await this.#woken.until(() => this.#isWoken, { ...noDeadline, signal });
    }
    // Keeps the live key until the reports of `left` are written, because they require it.
    await this.#left;
    signal.throwIfAborted();
    for (const key of term.claimed) {
      if (this.#keys.includes(key)) continue;
      term.claimed.delete(key);
      const live = this.#liveKey(key);
      const isOwn = { key: live, target: 'lease', op: '=', value: term.session.id } as const;
      await this.#root.txn({ if: [isOwn], then: [{ delete: live }] }, options);
    }
  }

  /** Only the first write of a session replaces another's key, so two processes with one ID do not take turns. */
  async #announce(keys: readonly string[], mirror: Mirror, { claimed, ended, session }: Term): Promise<void> {
    const { bucket, id, labels } = this.#identity;
    const writes = keys.flatMap((key) => {
      const [error] = [...this.#configs].flatMap((config) => config.rejection(key) ?? []);
      const presence: Presence = { bucket, labels, ...(error !== undefined && { error: toReason(error) }) };
      const value = JSON.stringify(presence);
      const stored = mirror.get(this.#liveKey(key));
      if (stored === null || !claimed.has(key) || (stored.lease === session.id && stored.text() !== value))
        return { put: this.#liveKey(key), value, session };
      if (stored.lease !== session.id && !this.#hasWarnedOfTwin) {
        this.#hasWarnedOfTwin = true;
        this.#environment.warn?.(`another process uses the instance ID ${id}, so this one tries no candidates`);
      }
      return [];
    });
    if (writes.length === 0) return;
    const options = { signal: ended.signal, timeoutMs: Number.POSITIVE_INFINITY };
    const { revision } = await this.#root.txn({ then: writes }, options);
    for (const key of keys) claimed.add(key);
    await mirror.waitFor(revision, options);
  }

  #updateTrials(keys: readonly string[], view: MirrorView, { ended, isLeaving, session, trials }: Term): void {
    const rolling = new Map<string, Rolling>();
    const selected = new Set<string>();
    for (const key of keys) {
      const entry = view.get(releaseKey(key));
      const release = entry?.json() as ReleaseRecord | undefined;
      if (entry === null || release?.state !== 'rolling' || release.id === undefined) continue;
      const { documents, id } = release;
      const name = `${id} ${documents[0]}`;
      const step = release.step as Step;
      // An instance that one document selects tries the candidates of all.
      const revision = view.get(this.#liveKey(key))?.modRevision ?? Number.POSITIVE_INFINITY;
      const hasLabel = labelBitsOf(this.#identity, step.labels) !== 0;
      if (!isLeaving && selects(step, { ...this.#identity, revision }, entry.modRevision, hasLabel)) selected.add(name);
      const texts = new Map([...(rolling.get(name)?.texts ?? []), [key, release.text]]);
      rolling.set(name, { name, id, step, release, texts, revision: entry.modRevision });
    }
    for (const [name, trial] of trials) {
      if (rolling.has(name)) continue;
      trials.delete(name);
      trial.end(view.revision);
    }
    for (const [name, release] of rolling) {
      const context = { root: this.#root, environment: this.#environment, identity: this.#identity, session, ended };
      if (trials.has(name)) trials.get(name)?.update(release);
      else if (selected.has(name)) trials.set(name, new Trial({ ...context, configs: this.#configs, trials }, release));
    }
  }
}
