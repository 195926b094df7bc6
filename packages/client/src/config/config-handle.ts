import {
  bindMethods,
  ConclaveError,
  checkArgumentCount,
  checkOptions,
  formatIssues,
  freezeValue,
  readDocument,
  refusalError,
  type SchemaIssue,
  type Shape,
  toText,
} from '@conclave/formats';
import type { Revision } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { Condition, type Deadline, noDeadline, signalRules, toCallOptions, waitFor } from '../call/call.ts';
import { Emitter, type Unsubscribe } from '../call/emitter.ts';
import { timeoutError } from '../call/error.ts';
import type { ClientCore } from '../client-core.ts';
import type { KeySpace } from '../entries/key-space.ts';
import { list } from '../keys/list.ts';
import type { MirrorChange } from '../mirror/change.ts';
import { MirrorHandle } from '../mirror/mirror.ts';
import type { View } from '../mirror/view.ts';
import {
  type CacheContents,
  CacheWriter,
  type ConfigCache,
  decodeCache,
  encodeCache,
  findOriginError,
  type Versions,
} from './cache.ts';
import type { Config, ConfigChange, ConfigEvents } from './config.ts';
import { RefusalReporter } from './refusal.ts';
import type { Cause, Rollout, RolloutGuest, RolloutHost } from './rollout.ts';
import { TrackedDocument } from './tracked-document.ts';

/** Validates documents on top of a mirror of their keys. The mirror waits for each validation before it advances. */
export class ConfigHandle<T> implements Config<T> {
  readonly #core: ClientCore;
  readonly #space: KeySpace;
  readonly #label: string;
  readonly #shape: Shape<T>;
  readonly #documents: readonly TrackedDocument[];
  /** The whole key of each document. */
  readonly #keys: readonly string[];
  readonly #refusals: readonly RefusalReporter[];
  readonly #mirror: MirrorHandle;
  readonly #events: Emitter<ConfigEvents<T>>;
  readonly #changed: Condition;
  readonly #cache: ConfigCache | null;
  readonly #writer: CacheWriter | null;
  /** The value and the change that led to it. `null` until `start` has found a value. */
  #current: ConfigChange<T> | null = null;
  /** That of `#current`, until a release makes its candidate the stable value. */
  #revision: Revision = 0;
  /** The stable versions behind `#current`, which a rollout may have replaced with candidates. */
  #stable: Versions = [];
  #rollout: RolloutGuest | null = null;
  /** The work that listeners have begun since the latest change. */
  readonly #applying = new Set<Promise<unknown>>();
  /** The current iterations of loops over `changes`, which may be about an earlier change. */
  readonly #iterations = new Set<Promise<unknown>>();
  /** Why the cluster's documents are unusable. */
  #unusableError: ConclaveError | null = null;
  #cacheError: unknown;
  /** The contents of the cache, which are read once at the start. `null` without a cache. */
  #loading: Promise<CacheContents | null> | null = null;
  /** When the cached value was saved, or `null` if the value comes from the cluster. */
  #savedMs: number | null = null;
  /** Problems that came up before the application could add listeners. */
  #deferredEvents: (() => void)[] | null = [];

  constructor(core: ClientCore, space: KeySpace, shape: Shape<T>, cache: ConfigCache | null) {
    bindMethods(this);
    this.#core = core;
    this.#space = space;
    this.#shape = shape;
    this.#documents = shape.documents.map((spec) => new TrackedDocument(spec));
    const report = (error: unknown, where: string): void => {
      this.#rollout?.listenerFailed(error);
      core.environment.report(error, where);
    };
    this.#events = new Emitter(report, ['change', 'invalid', 'cacheFailed'], (finished) => this.#track(finished));
    this.#cache = cache;
    this.#writer = cache === null ? null : new CacheWriter(cache, (error) => this.#cacheFailed(error));
    const keys = shape.documents.map(({ key }) => key);
    this.#mirror = new MirrorHandle(core, space, keys, undefined, async (view, change) => this.#validate(view, change));
    this.#keys = keys.map((key) => toText(space.key(key)));
    this.#refusals = keys.map((key) => new RefusalReporter(core, space.key(key), this.#mirror.signal));
    this.#label = `config ${shape.documents.map(({ name }) => name).join()}`;
    this.#changed = new Condition(core.environment, this.#label, this.#mirror.signal);
  }

  /** Resolves once the cluster, the defaults or the cache provide a valid value. */
  async start(deadline: Deadline, cacheAfterMs: number = bounds.cacheAfterMs): Promise<void> {
    const useCacheAtMs = this.#core.environment.clock.nowMs() + cacheAfterMs;
    this.#loading = this.#cache === null ? null : this.#load(this.#cache, deadline);
    const loaded = this.#loading === null ? null : await this.#loading;
    if (loaded !== null || this.#canStartFromDefaults)
      await this.#waitForCluster({ ...deadline, atMs: Math.min(deadline.atMs, useCacheAtMs) });
    const originError = loaded === null ? null : findOriginError(loaded.origin, this.#core);
    if (originError !== null) this.#cacheFailed(originError);
    if (loaded !== null && originError === null) {
      if (this.#isUnusable && (await this.#hasMissedValue(loaded, deadline))) await this.#waitForCluster(deadline);
      else if (this.#current === null) this.#useCached(loaded);
    } else if (this.#canStartFromDefaults) {
      // A connected member is probably only slow, and a default may be far from the stored value.
      if (this.#current === null && this.#core.link.isReady) await this.#waitForCluster(deadline);
      if (this.#current === null && !this.#isRejecting) this.#useDefaults();
    } else if (this.#current === null) {
      await this.#waitForCluster(deadline);
    }
    if (this.#current === null) {
      // The process is likely to exit.
      await Promise.all(this.#refusals.map(async ({ attempted }) => attempted));
      if (this.#current === null) throw this.#startError();
    }
    this.#mirror.persist(this.#label);
    // Give the caller a chance to add listeners first.
    this.#core.environment.timers.soon(() => {
      const deferred = this.#deferredEvents ?? [];
      this.#deferredEvents = null;
      for (const emit of deferred) emit();
    });
  }

  attach(rollout: Rollout, client: RolloutHost['client']): void {
    this.#rollout = rollout.attach({
      client,
      documents: this.#documents,
      stable: this.#stable,
      signal: this.signal,
      reach: async (revision, options) => this.#mirror.waitFor(revision, options),
      applied: async () => this.#applied(),
      refuse: (index, revision, reason) => {
        if (this.#documents[index]?.isRejected === false) this.#refusals[index]?.update(revision, reason);
      },
      publish: (cause) => this.#publish(this.#stable, cause, cause.revision),
    });
  }

  #track(work: Promise<unknown>): void {
    this.#applying.add(work);
    void work.finally(() => this.#applying.delete(work));
  }

  async #applied(): Promise<void> {
    // A loop over `changes` first finishes its current iteration, and gets the value a few microtasks later.
    for (let round = 0; round < 2; round++) {
      await new Promise<void>((resolve) => this.#core.environment.timers.soon(resolve));
      await Promise.all([...this.#applying, ...this.#iterations]);
    }
  }

  /** Waits for the cluster's documents. Records a timeout instead of throwing it. */
  async #waitForCluster(deadline: Deadline): Promise<void> {
    try {
      await this.#mirror.ready(deadline);
      if (this.#current === null) await this.#catchUp(deadline);
    } catch (error) {
      if (!ConclaveError.is(error, 'DEADLINE_EXCEEDED')) throw error;
      this.#unusableError = timeoutError(`${this.#label}: timed out`, this.#core.link.lastError);
    }
  }

  get #canStartFromDefaults(): boolean {
    return !this.#core.waitForReady && this.#documents.every(({ spec }) => spec.fallback !== null);
  }

  /** Whether there is no value yet, and the cluster has a version that the application rejects. */
  get #isRejecting(): boolean {
    return this.#current === null && this.#documents.some(({ isRejected }) => isRejected);
  }

  /** Like `#isRejecting`, but includes a document that is missing and has no default. */
  get #isUnusable(): boolean {
    return this.#current === null && this.#documents.some(({ isUsable }) => !isUsable);
  }

  /** Returns whether the last valid state, which running instances have, differs from the cache or is unknown. */
  async #hasMissedValue({ documents }: CacheContents, deadline: Deadline): Promise<boolean> {
    for (let { revision } = this.#mirror; revision > revisionOf(documents);) {
      const call = toCallOptions(this.#core.environment, deadline);
      const options = { ...call, revision };
      let isSame = true;
      for (const [index, { spec }] of this.#documents.entries()) {
        const stored = await list(this.#core, this.#space, { key: spec.key }, options).catch(() => null);
        if (stored === null) return true;
        const [entry] = stored.entries;
        if (entry === undefined && spec.fallback === null) {
          // Without a trace of the document, as in a new cluster, the cache is the best that there is.
          const query = {
            type: 'history',
            key: this.#space.key(spec.key),
            before: options.revision + 1,
            limit: 1,
          } as const;
          const history = await this.#core.query(this.#label, query, call).catch(() => null);
          if (history === null) return true;
          revision = Math.min(revision, (history.result.changes[0]?.revision ?? Number.POSITIVE_INFINITY) - 1);
          continue;
        }
        isSame &&= entry?.modRevision === documents[index]?.revision;
        if (entry !== undefined && (await readDocument(entry.value, spec)).issues !== null)
          revision = Math.min(revision, entry.modRevision - 1);
      }
      if (revision === options.revision) return !isSame;
    }
    return false;
  }

  #useDefaults(): void {
    const { environment, link } = this.#core;
    this.#publish(this.#lastValid, null);
    const reason = link.lastError?.message ?? 'no response yet';
    environment.warn?.(`${this.#label}: using the default until a member is reachable (${reason})`);
  }

  /** Waits until the mirror reaches the revision of a linearizable read, in case the connected member lags. */
  async #catchUp(deadline: Deadline): Promise<void> {
    const [first] = this.#documents as [TrackedDocument, ...TrackedDocument[]];
    for (let isCaughtUp = false; !isCaughtUp;) {
      const { revision } = await list(
        this.#core,
        this.#space,
        { key: first.spec.key },
        toCallOptions(this.#core.environment, deadline),
      );
      isCaughtUp = await this.#waitForRevision(revision, deadline);
    }
  }

  /** Returns false if the cluster was restored from a backup, which invalidates the revision. */
  async #waitForRevision(revision: Revision, deadline: Deadline): Promise<boolean> {
    try {
      await this.#mirror.waitFor(revision, toCallOptions(this.#core.environment, deadline));
      return true;
    } catch (error) {
      if (ConclaveError.is(error, 'COMPACTED')) return false;
      throw error;
    }
  }

  async #load(cache: ConfigCache, { atMs }: Deadline): Promise<CacheContents | null> {
    try {
      const options = { label: 'load', deadline: { atMs: atMs + bounds.timeoutGraceMs }, lastError: (): null => null };
      const text = await waitFor(this.#core.environment, Promise.resolve(cache.load()), options);
      return text === null ? null : await decodeCache(text, this.#shape.documents, this.#keys);
    } catch (error) {
      this.#cacheFailed(error);
      return null;
    }
  }

  /** Uses the cached value until the cluster has valid documents. */
  #useCached({ documents, savedMs }: CacheContents): void {
    this.#markValid(documents);
    for (const [index, document] of this.#documents.entries())
      if (!document.usesDefault) document.valid ??= documents[index] ?? null;
    this.#publish(documents, null);
    this.#savedMs = savedMs;
    const [cause, saved] = [this.#unusableError?.message ?? this.#label, new Date(savedMs).toJSON()];
    this.#core.environment.warn?.(`${cause}. Starting from the cache: revision ${this.#revision}, saved at ${saved}`);
  }

  #markValid(cached: Versions): void {
    for (const [index, document] of this.#documents.entries()) document.wasValid ||= cached[index] !== null;
  }

  #startError(): ConclaveError {
    const { code, details, message } =
      this.#unusableError ?? new ConclaveError('NOT_FOUND', 'config: there is no document');
    const cause = this.#cacheError;
    const detail = cause instanceof Error ? cause.message : 'unknown error';
    const suffix = cause === undefined ? '' : `; the cache also failed: ${detail}`;
    return new ConclaveError(code, message + suffix, { cause, details });
  }

  get value(): T {
    return (this.#current as ConfigChange<T>).value;
  }

  get revision(): Revision {
    return this.#revision;
  }

  get fromCache(): boolean {
    return this.#savedMs !== null;
  }

  get stalenessMs(): number {
    if (this.#savedMs === null) return this.#mirror.stalenessMs;
    return Math.max(0, this.#core.environment.clock.wallMs() - this.#savedMs);
  }

  get signal(): AbortSignal {
    return this.#mirror.signal;
  }

  on<E extends keyof ConfigEvents<T>>(event: E, listener: (...values: ConfigEvents<T>[E]) => void): Unsubscribe {
    checkArgumentCount('on', arguments, 2);
    return this.#events.on(event, listener);
  }

  changes(options: { readonly signal?: AbortSignal } = {}): AsyncIterable<ConfigChange<T>> {
    checkArgumentCount('changes', arguments, 1);
    checkOptions(options, signalRules);
    return this.#changes(this.#current as ConfigChange<T>, options.signal);
  }

  async close(): Promise<void> {
    await this.#mirror.close();
    await this.#writer?.settled();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async *#changes(from: ConfigChange<T>, signal: AbortSignal | undefined): AsyncGenerator<ConfigChange<T>, void, void> {
    for (let latest = from; ;) {
      const delivered = latest;
      await this.#changed.until(() => this.#current !== delivered, { ...noDeadline, signal });
      latest = this.#current as ConfigChange<T>;
      const isSingleChange = latest.previous === delivered.value;
      const handled = Promise.withResolvers<void>();
      this.#iterations.add(handled.promise);
      try {
        yield isSingleChange ? { ...latest } : { ...latest, previous: delivered.value, author: null, reason: null };
      } finally {
        this.#iterations.delete(handled.promise);
        handled.resolve();
      }
    }
  }

  async #validate(view: View, change: MirrorChange | null): Promise<void> {
    const cached = this.#loading !== null && (this.#current === null || this.fromCache) ? await this.#loading : null;
    if (cached !== null && findOriginError(cached.origin, this.#core) === null) {
      this.#markValid(cached.documents);
      if (view.revision < revisionOf(cached.documents) && (await this.#isSuperseded(view))) return;
    }
    let isNew = this.#current === null;
    let hasDeletion = false;
    for (const [index, document] of this.#documents.entries()) {
      if (!(await document.update(view.get(document.spec.key)))) continue;
      const { isInvalid, isRejected, issues, revision, spec } = document;
      this.#refusals[index]?.update(revision, isRejected ? formatIssues(issues ?? []) : null);
      // An invalid version leaves the value unchanged.
      isNew ||= document.isUsable;
      hasDeletion ||= isInvalid && document.usesDefault;
      if (isInvalid && issues !== null) {
        this.#emitOrDefer(() => this.#warnIfUnobserved(document, revision, issues));
        this.#emitOrDefer(() =>
          this.#events.emit('invalid', issues, revision || (change?.revision ?? view.revision), spec.name),
        );
      }
    }
    const unusable = this.#documents.find(({ isUsable }) => !isUsable);
    if (unusable === undefined) {
      const wasCached = this.#savedMs !== null;
      this.#savedMs = null;
      // A deletion leaves no version that has its revision.
      if (isNew) this.#publish(this.#lastValid, change, hasDeletion ? view.revision : 0);
      if (isNew || wasCached) this.#save(this.#lastValid);
    } else {
      const { isRejected, issues, revision, spec } = unusable;
      this.#unusableError = isRejected
        ? refusalError(spec.name, revision, issues ?? [])
        : new ConclaveError('NOT_FOUND', `config ${spec.name}: there is no document, and there is no default`);
    }
    this.#rollout?.validated();
    this.#changed.notify();
  }

  /**
   * Returns whether a document has been written since `view`. A view that is older than the cache comes from a member
   * that lags, or from a cluster that was restored from a backup. Only the latter may replace the cached value.
   */
  async #isSuperseded({ revision }: View): Promise<boolean> {
    for (const { spec } of this.#documents) {
      const options = { timeoutMs: Infinity, signal: this.signal };
      const latest = await list(this.#core, this.#space, { key: spec.key }, options).catch(() => null);
      // The read fails when the config is closed during an outage, which must not overwrite the cache either.
      if (latest === null || (latest.entries[0]?.modRevision ?? 0) > revision) return true;
    }
    return false;
  }

  #warnIfUnobserved({ spec, valid }: TrackedDocument, revision: Revision, issues: readonly SchemaIssue[]): void {
    if (this.#events.hasListeners('invalid')) return;
    const fallback = valid === null ? 'the default' : 'the last valid value';
    const at = revision === 0 ? '' : ` at revision ${revision}`;
    this.#core.environment.warn?.(
      `config ${spec.name} is invalid${at}, so ${fallback} applies (${formatIssues(issues)})`,
    );
  }

  #publish(stable: Versions, change: Omit<Cause, 'revision'> | null, minRevision = 0): void {
    this.#stable = stable;
    const { isNew, versions: documents } = this.#rollout?.select(stable) ?? { isNew: true, versions: stable };
    this.#revision = revisionOf(documents);
    if (!isNew) return;
    const before = this.#current;
    const values = this.#shape.documents.map(({ fallback }, index) => (documents[index] ?? fallback)?.value);
    const value = freezeValue(this.#shape.assemble(values));
    const revision = Math.max(minRevision, this.#revision);
    const { author = null, reason = null } = change ?? {};
    const current = { value, previous: before === null ? value : before.value, revision, author, reason };
    this.#current = current;
    this.#applying.clear();
    // A change is never deferred, because the caller starts from the latest value and must not be sent back.
    if (before !== null) this.#events.emit('change', Object.freeze(current));
    this.#changed.notify();
  }

  get #lastValid(): Versions {
    return this.#documents.map(({ valid }) => valid);
  }

  #save(documents: Versions): void {
    const { endpoints, environment, link } = this.#core;
    if (this.#writer === null || link.cluster === null) return;
    const { clusterId, foundedAtMs, incarnation } = link.cluster;
    const origin = { clusterId, foundedAtMs, incarnation, endpoints };
    this.#writer.save(encodeCache({ savedMs: environment.clock.wallMs(), origin, documents }, this.#keys));
  }

  #cacheFailed(error: unknown): void {
    this.#cacheError = error;
    this.#emitOrDefer(() => {
      if (this.#events.hasListeners('cacheFailed')) this.#events.emit('cacheFailed', error);
      else this.#core.environment.report(error, `the cache of ${this.#label}`);
    });
  }

  #emitOrDefer(emit: () => void): void {
    if (this.#deferredEvents === null) emit();
    else this.#deferredEvents.push(emit);
  }
}

function revisionOf(documents: Versions): Revision {
  return Math.max(0, ...documents.map((document) => document?.revision ?? 0));
}
