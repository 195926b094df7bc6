import {
  bindMethods,
  boolean,
  ConclaveError,
  check,
  checkArgumentCount,
  checkOptions,
  integer,
  needsValue,
  oneOf,
  orNull,
  type Rule,
  type Rules,
  revisionNumber,
} from '@conclave/formats';
import { limits, type Revision, wireLimits } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { callRules, type Deadline, onAbort, toDeadline, waitFor, waitUntilSent } from '../call/call.ts';
import { canceledError } from '../call/error.ts';
import type { Entry, KeyEntry } from '../entries/entry.ts';
import { type KeySpace, type Selector, selectorForms } from '../entries/key-space.ts';
import type { Exchange } from '../exchange/exchange.ts';
import type { Environment } from '../platform/environment.ts';
import type { WatchBatch } from './batch.ts';
import type { WatchStream } from './watch-stream.ts';
import type { Watches } from './watches.ts';

/** The parts of a client that a watch uses. */
interface WatchOwner {
  readonly environment: Environment;
  readonly exchange: Pick<Exchange, 'revision'>;
  readonly watches: Watches;
  checkDeadlines(): void;
}

/** Options for `Client.watch`. */
export interface WatchOptions {
  /** The first revision to deliver. To resume a watch, pass the last processed revision plus one. Default: from now. */
  readonly from?: Revision;
  /** With `snapshot`, the watch first delivers the current entries. Cannot be combined with `from`. Default: `none`. */
  readonly initial?: 'none' | 'snapshot';
  /** Omits the values. Default: `false`. */
  readonly keysOnly?: boolean;
  /** Includes the previous entry in each event, unless it was compacted. Default: `false`. */
  readonly previous?: boolean;
  /** The event types to deliver. Default: `all`. */
  readonly events?: 'all' | 'put' | 'delete';
  /**
   * Milliseconds between progress batches while there are no events, 100 to 600,000, or `null` for none. Default:
   * 5,000.
   */
  readonly progressMs?: number | null;
  /**
   * What to do if history that the watch needs was compacted. `throw`, the default, fails with `COMPACTED`. `resync`
   * delivers a snapshot and continues from there.
   */
  readonly onCompacted?: 'throw' | 'resync';
  /**
   * The member pauses the watch when this many bytes are unread, 4 KiB to 64 MiB. One revision may exceed it. Default:
   * 1 MiB.
   */
  readonly maxBufferedBytes?: number;
  /** Time limit in milliseconds for the start of the watch, 0 to `Infinity`. Default: 30,000. */
  readonly timeoutMs?: number;
  /** Ends the watch: the call or the iteration throws `CANCELLED`. */
  readonly signal?: AbortSignal;
}

const watchRules: Rules<WatchOptions> = {
  from: needsValue(revisionNumber),
  initial: oneOf('none', 'snapshot'),
  keysOnly: boolean,
  previous: boolean,
  events: oneOf('all', 'put', 'delete'),
  progressMs: orNull(integer(wireLimits.minProgressMs, wireLimits.maxProgressMs)),
  onCompacted: oneOf('throw', 'resync'),
  maxBufferedBytes: integer(limits.maxKeyBytes, wireLimits.maxCreditBytes),
  ...callRules,
};

/**
 * A stream of batches in revision order, without gaps or duplicates, even across reconnects. Leaving the `for await`
 * loop or calling `close` ends the watch.
 */
export interface Watcher<E extends KeyEntry = Entry> extends AsyncIterable<WatchBatch<E>>, AsyncDisposable {
  /** Waits for the next batch. `done` is true once the watch is closed. */
  next(): Promise<IteratorResult<WatchBatch<E>, void>>;
  /** @hidden Not public API. Bytes received and not yet read. */
  readonly bufferedBytes: number;
  /** @hidden Not public API. Requests a progress batch at `revision`, by default the newest one seen. */
  requestProgress(revision?: Revision): void;
  /** Ends the watch and drops unread batches. Safe to call more than once. */
  close(): Promise<void>;
}

export async function startWatch(
  core: WatchOwner,
  space: KeySpace,
  selectors: Selector | readonly Selector[],
  options: WatchOptions,
): Promise<WatchHandle> {
  const watcher = openWatch(core, space, selectors, options);
  try {
    await watcher.started(toDeadline(core.environment, options));
    return watcher;
  } catch (error) {
    await watcher.close();
    await waitUntilSent(core.environment);
    throw error;
  }
}

const selectorsRule: Rule = {
  expected: `${selectorForms}, or an array of them`,
  accepts: (value) => typeof value === 'string' || (typeof value === 'object' && value !== null),
};

/** Does not wait for the start, so the watch must begin with a snapshot or at a given revision. */
export function openWatch(
  core: WatchOwner,
  space: KeySpace,
  selectors: Selector | readonly Selector[],
  options: WatchOptions,
): WatchHandle {
  checkOptions(options, watchRules);
  const { from, initial = 'none', progressMs = bounds.watchProgressMs, signal } = options;
  const { maxBufferedBytes = bounds.watchBufferBytes } = options;
  if (from !== undefined && initial === 'snapshot') {
    throw new ConclaveError('INVALID_ARGUMENT', "from must not be combined with initial: 'snapshot'");
  }
  check('selectors', selectors, selectorsRule);
  const selectorList = Array.isArray(selectors) ? (selectors as readonly Selector[]) : [selectors as Selector];
  if (selectorList.length === 0 || selectorList.length > wireLimits.maxSelectorsPerWatch) {
    const limit = wireLimits.maxSelectorsPerWatch;
    throw new ConclaveError(
      'INVALID_ARGUMENT',
      `selectors must have 1 to ${limit} elements, got ${selectorList.length}`,
    );
  }
  if (signal?.aborted === true) throw canceledError(signal, 'watch');
  core.checkDeadlines();
  const stream = core.watches.open({
    space,
    selectors: Array.from(selectorList, (selector) => space.range(selector)),
    start:
      initial === 'snapshot'
        ? { at: 'snapshot' }
        : from === undefined
          ? { at: 'now' }
          : { at: 'revision', revision: Math.max(1, from) },
    keysOnly: options.keysOnly ?? false,
    previous: options.previous ?? false,
    events: options.events ?? 'all',
    progressMs,
    onCompacted: options.onCompacted ?? 'throw',
    maxBufferedBytes,
  });
  return new WatchHandle(core, stream, signal);
}

export class WatchHandle implements Watcher {
  readonly #core: WatchOwner;
  readonly #stream: WatchStream;

  constructor(core: WatchOwner, stream: WatchStream, signal: AbortSignal | undefined) {
    bindMethods(this);
    this.#core = core;
    this.#stream = stream;
    stream.onEnded = onAbort(signal, () => stream.fail(canceledError(signal, 'watch')));
  }

  async started(deadline: Deadline): Promise<void> {
    const error = await waitFor(this.#core.environment, this.#stream.started, { label: 'watch', deadline });
    if (error !== null) throw error;
  }

  /** From now on, the watch outlasts a refusal, such as a missing permission, and then resumes where it stopped. */
  persist(onRefused: (error: ConclaveError) => void): void {
    this.#stream.onRefused = onRefused;
  }

  get bufferedBytes(): number {
    return this.#stream.buffer.bytes;
  }

  requestProgress(upTo: Revision = this.#core.exchange.revision): void {
    check('revision', upTo, revisionNumber);
    this.#stream.requestProgress(upTo);
  }

  /** Monotonic time of the last event, snapshot or progress report. */
  get lastUpdateMs(): number {
    return this.#stream.lastUpdateMs;
  }

  async next(): Promise<IteratorResult<WatchBatch, void>> {
    checkArgumentCount('next', arguments, 0);
    return this.#stream.buffer.next();
  }

  [Symbol.asyncIterator](): AsyncIterator<WatchBatch, void, void> {
    return {
      next: () => this.#stream.buffer.next(),
      return: async () => {
        await this.close();
        return { done: true, value: undefined };
      },
    };
  }

  async close(): Promise<void> {
    this.#stream.close();
    await Promise.resolve();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}
