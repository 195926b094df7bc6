import {
  bindMethods,
  ConclaveError,
  check,
  checkArgumentCount,
  checkOptions,
  integer,
  type Rules,
  revisionNumber,
  toLatin1,
} from '@conclave/formats';
import { asConclaveError, type Revision } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import {
  type CallOptions,
  Condition,
  callRules,
  type Deadline,
  noDeadline,
  signalRules,
  toDeadline,
} from '../call/call.ts';
import { Emitter, type Unsubscribe } from '../call/emitter.ts';
import type { ClientCore } from '../client-core.ts';
import type { Entry } from '../entries/entry.ts';
import type { Key, KeySpace, Selector } from '../entries/key-space.ts';
import type { SnapshotBatch, WatchBatch } from '../watch/batch.ts';
import { openWatch, type WatchHandle } from '../watch/watcher.ts';
import { applyEvents, diffEntries, type MirrorChange } from './change.ts';
import { type Draft, SortedEntries } from './sorted-entries.ts';
import { type MirrorListOptions, type MirrorView, nameRange, View } from './view.ts';

/** Options for `Client.mirror`. */
export interface MirrorOptions extends CallOptions {
  /**
   * Memory limit in bytes, at least 1, including overhead. A mirror that exceeds it ends with `LIMIT_EXCEEDED`.
   * Default: 64 MiB.
   */
  readonly maxBytes?: number;
}

const mirrorRules: Rules<MirrorOptions> = { ...callRules, maxBytes: integer(1) };

/** Events of a `Mirror`. */
export type MirrorEvents = {
  /** The mirror changed. It already shows the new state when the listener runs. */
  readonly change: readonly [MirrorChange];
};

/**
 * A live in-memory copy of selected keys. Reads are synchronous and always reflect a single revision. After `signal`
 * aborts, reads throw its reason instead of returning outdated data.
 */
export interface Mirror extends MirrorView, AsyncDisposable {
  /** The mirror contains every change up to this revision. */
  readonly revision: Revision;
  /** Estimated memory use, counted against `maxBytes`. Actual use can double during a resync after a compaction. */
  readonly bytes: number;
  /** Milliseconds since a member with a quorum last reported on the keys. `Infinity` if none has. */
  readonly stalenessMs: number;
  /** Aborts when updates stop, because the mirror or its client was closed or `maxBytes` was exceeded. */
  readonly signal: AbortSignal;
  /** Returns an immutable snapshot of the current state, without copying it. */
  view(): MirrorView;
  /**
   * Resolves once the mirror has reached `revision`, even if that revision changed no mirrored key. Use it to read your
   * own writes.
   * @throws `COMPACTED` if the cluster is restored from a backup during the wait.
   */
  waitFor(revision: Revision, options?: CallOptions): Promise<void>;
  /** Yields future changes. A slow consumer receives several changes merged into a synthetic one. */
  changes(options?: { readonly signal?: AbortSignal }): AsyncIterable<MirrorChange>;
  /** Adds a listener for the `change` event. Returns a function that removes it. */
  on<E extends keyof MirrorEvents>(event: E, listener: (...values: MirrorEvents[E]) => void): Unsubscribe;
  /** Stops updates and frees the copy. Later reads throw `CANCELLED`. */
  close(): Promise<void>;
}

/** Receives each state in order, and delays the next until it resolves. `change` is `null` for the first state. */
export type MirrorConsumer = (view: View, change: MirrorChange | null) => Promise<void>;

export async function openMirror(
  core: ClientCore,
  space: KeySpace,
  selectors: Selector | readonly Selector[],
  options: MirrorOptions,
): Promise<Mirror> {
  checkOptions(options, mirrorRules);
  const deadline = toDeadline(core.environment, options);
  const mirror = new MirrorHandle(core, space, selectors, options.maxBytes);
  try {
    await mirror.ready(deadline);
    return mirror;
  } catch (error) {
    await mirror.close();
    throw error;
  }
}

export class MirrorHandle implements Mirror {
  readonly #core: ClientCore;
  readonly #watcher: WatchHandle;
  readonly #maxBytes: number;
  readonly #consumer: MirrorConsumer | null;
  readonly #events: Emitter<MirrorEvents>;
  readonly #ended = new AbortController();
  readonly #changed: Condition;
  readonly #emptyView: View;
  /** `null` until the first snapshot is complete. */
  #view: View | null = null;
  /** The snapshot that is being received. */
  #pendingSnapshot: Draft = SortedEntries.empty.draft();
  #lastTransition: { readonly before: SortedEntries; readonly change: MirrorChange } | null = null;
  /** The last revision that was applied and passed to the consumer. */
  #appliedRevision: Revision | null = null;
  /** Number of restores from backup that this mirror has seen. */
  #restores = 0;
  /** Set if no call waits for the first snapshot any more, because a config has started without it. */
  #isUnattended = false;
  #label = 'the mirror';

  constructor(
    core: ClientCore,
    space: KeySpace,
    selectors: Selector | readonly Selector[],
    maxBytes: number = bounds.mirrorBytes,
    consumer: MirrorConsumer | null = null,
  ) {
    bindMethods(this);
    const progressMs = bounds.mirrorProgressMs;
    this.#core = core;
    this.#watcher = openWatch(core, space, selectors, { initial: 'snapshot', onCompacted: 'resync', progressMs });
    this.#maxBytes = maxBytes;
    this.#consumer = consumer;
    this.#events = new Emitter(core.environment.report, ['change']);
    this.#changed = new Condition(core.environment, 'mirror', this.signal);
    const selectorList = Array.isArray(selectors) ? (selectors as readonly Selector[]) : [selectors as Selector];
    const minName = space.hasReservedKeys ? '\u0001' : '';
    const mirrored = selectorList.map((selector) => nameRange(selector, minName));
    this.#emptyView = new View(0, SortedEntries.empty, mirrored, minName);
    void this.#run();
  }

  /** Resolves once the mirror is complete and at least as new as anything the client had seen before opening it. */
  async ready(deadline: Deadline): Promise<void> {
    await this.#changed.until(() => this.#appliedRevision !== null, deadline);
  }

  /** Keeps following after a member's refusal, for a reader that cannot be told by an exception. */
  persist(label: string): void {
    this.#isUnattended = true;
    this.#label = label;
    this.#watcher.persist((error) => this.#core.environment.report(error, `${label} is not updated, and keeps trying`));
  }

  view(): View {
    checkArgumentCount('view', arguments, 0);
    this.signal.throwIfAborted();
    return this.#view ?? this.#emptyView;
  }

  get revision(): Revision {
    return this.view().revision;
  }

  get size(): number {
    return this.view().size;
  }

  get bytes(): number {
    return this.view().entries.bytes;
  }

  get stalenessMs(): number {
    const { environment, livenessProbe } = this.#core;
    return Math.max(0, environment.clock.nowMs() - Math.min(this.#watcher.lastUpdateMs, livenessProbe.trustedUntilMs));
  }

  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  get(key: Key): Entry | null {
    checkArgumentCount('get', arguments, 1);
    return this.view().get(key);
  }

  list(selector?: Selector, options?: MirrorListOptions): Entry[] {
    checkArgumentCount('list', arguments, 2);
    return this.view().list(selector, options);
  }

  [Symbol.iterator](): Iterator<Entry, void, void> {
    return this.view()[Symbol.iterator]();
  }

  on<E extends keyof MirrorEvents>(event: E, listener: (...values: MirrorEvents[E]) => void): Unsubscribe {
    checkArgumentCount('on', arguments, 2);
    return this.#events.on(event, listener);
  }

  async waitFor(revision: Revision, options: CallOptions = {}): Promise<void> {
    checkArgumentCount('waitFor', arguments, 2);
    check('revision', revision, revisionNumber);
    checkOptions(options, callRules);
    const restores = this.#restores;
    if ((this.#appliedRevision ?? 0) < revision) this.#watcher.requestProgress(revision);
    await this.#changed.until(
      () => {
        if (restores === this.#restores) return (this.#appliedRevision ?? 0) >= revision;
        const message = `mirror: the cluster was restored from a backup, which may not have revision ${revision}`;
        throw new ConclaveError('COMPACTED', message, { details: { revision, oldest: this.view().revision } });
      },
      toDeadline(this.#core.environment, options),
    );
  }

  changes(options: { readonly signal?: AbortSignal } = {}): AsyncIterable<MirrorChange> {
    checkArgumentCount('changes', arguments, 1);
    checkOptions(options, signalRules);
    return this.#changes(this.view().entries, options.signal);
  }

  async *#changes(from: SortedEntries, signal: AbortSignal | undefined): AsyncGenerator<MirrorChange, void, void> {
    let before = from;
    for (;;) {
      const delivered = before;
      await this.#changed.until(() => this.view().entries !== delivered, { ...noDeadline, signal });
      const { entries, revision } = this.view();
      before = entries;
      const last = this.#lastTransition;
      const change = last?.before === delivered ? last.change : diffEntries(delivered, entries, revision, 'slow');
      if (change.events.length > 0) yield change;
    }
  }

  async close(): Promise<void> {
    await this.#watcher.close();
    this.#ended.abort(new ConclaveError('CANCELLED', `${this.#label} is closed`));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #run(): Promise<void> {
    try {
      for await (const batch of this.#watcher) {
        const change = this.#apply(batch);
        const view = this.#view;
        if (view === null) continue;
        if (change !== undefined) await this.#consumer?.(view, change);
        this.#appliedRevision = view.revision;
        this.#changed.notify();
        // A consumer can be slow. Without a pause, a backlog would keep the event loop from sending keepalives.
        if (this.#consumer !== null) await new Promise<void>((resolve) => this.#core.environment.timers.soon(resolve));
      }
      await this.close();
    } catch (error) {
      this.#ended.abort(asConclaveError(error));
      // No call is waiting for this error, and a configuration would otherwise go stale without notice.
      if ((this.#view !== null || this.#isUnattended) && !this.#core.isClosed)
        this.#core.environment.report(error, 'a mirror or config stopped updating');
    }
    this.#view = null;
    this.#lastTransition = null;
  }

  /**
   * Applies a batch atomically. Returns the change, `null` for the first state, or `undefined` if there is no new
   * state.
   */
  #apply(batch: WatchBatch): MirrorChange | null | undefined {
    if (batch.type === 'snapshot') return this.#applySnapshot(batch);
    const view = this.#view ?? this.#emptyView;
    if (batch.type === 'progress') {
      this.#view = view.with(batch.revision, view.entries);
      return undefined;
    }
    const draft = view.entries.draft();
    const change = applyEvents(batch, draft);
    this.#checkSize(draft);
    this.#publish(view, view.with(batch.revision, draft.finish()), change);
    return change;
  }

  #applySnapshot({ entries, first, last, reason, revision }: SnapshotBatch): MirrorChange | null | undefined {
    const view = this.#view;
    if (first) this.#pendingSnapshot = SortedEntries.empty.draft();
    for (const entry of entries) {
      const name = toLatin1(entry.keyBytes);
      const existing = view?.entries.get(name);
      this.#pendingSnapshot.put({ name, entry: existing?.modRevision === entry.modRevision ? existing : entry });
    }
    this.#checkSize(this.#pendingSnapshot);
    if (!last) return undefined;
    const current = this.#pendingSnapshot.finish();
    this.#pendingSnapshot = SortedEntries.empty.draft();
    if (reason === 'restored') this.#restores++;
    if (view === null) {
      this.#view = this.#emptyView.with(revision, current);
      return null;
    }
    const change = diffEntries(view.entries, current, revision, reason === 'restored' ? reason : 'compacted');
    if (change.events.length > 0) this.#publish(view, view.with(revision, current), change);
    else this.#view = view.with(revision, view.entries);
    return change;
  }

  #publish(before: View, current: View, change: MirrorChange): void {
    this.#lastTransition = { before: before.entries, change };
    this.#view = current;
    this.#events.emit('change', change);
  }

  #checkSize({ bytes }: Draft): void {
    const limit = this.#maxBytes;
    if (bytes <= limit) return;
    const message = `mirror: the keys take ${bytes} bytes, the limit is ${limit} (maxBytes)`;
    throw new ConclaveError('LIMIT_EXCEEDED', message, { details: { limit } });
  }
}
