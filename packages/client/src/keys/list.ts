import type { KeyRange, Range, RangeResult, Revision } from '@conclave/protocol';
import { boolean, checkOptions, integer, type Rules } from '../argument.ts';
import { type Deadline, toCallOptions, toDeadline } from '../call.ts';
import type { ClientCore } from '../client-core.ts';
import { ConclaveError } from '../error.ts';
import { type Entry, type KeyEntry, toEntry } from './entry.ts';
import { type KeySpace, type Selector, toListSelector } from './key-space.ts';
import { type ReadOptions, rangeOperation, readRules } from './read.ts';

/**
 * Options for `Client.list`. `timeoutMs` covers the whole list when it is awaited, and each page when it is iterated.
 */
export interface ListOptions extends ReadOptions {
  /** Maximum number of entries, at least 1. Default: no limit. */
  readonly limit?: number;
  /** Lists in descending key order. Default: `false`. */
  readonly reverse?: boolean;
  /** Omits the values. Default: `false`. */
  readonly keysOnly?: boolean;
  /** Returns only `count` and no entries. Default: `false`. */
  readonly countOnly?: boolean;
}

const listRules: Rules<ListOptions> = {
  ...readRules,
  limit: integer(1),
  reverse: boolean,
  keysOnly: boolean,
  countOnly: boolean,
};

/** The result of awaiting `Client.list`. */
export interface List<E extends KeyEntry = Entry> {
  /** The revision at which all entries were read. */
  readonly revision: Revision;
  readonly entries: readonly E[];
  /** Whether `limit` cut the list short. */
  readonly more: boolean;
  /** Total number of selected keys, regardless of `limit`. */
  readonly count: number;
  /** How stale a local read may be, in milliseconds. `null` for a linearizable read. */
  readonly stalenessMs: number | null;
}

/**
 * The result of `Client.list`. Await it for the whole list, or iterate over it to fetch 1,000 entries at a time. All
 * pages are read at one revision. If that revision is compacted before the last page, the listing fails with
 * `COMPACTED`.
 */
export type Listing<E extends KeyEntry = Entry> = Promise<List<E>> & AsyncIterable<E>;

/** Small enough for a member to serve in a few milliseconds. */
const pageEntries = 1_000;

interface Page {
  readonly result: RangeResult;
  readonly stalenessMs: number | null;
}

/** Reads a range page by page, at the revision of the first page. */
class Pages {
  readonly #core: ClientCore;
  readonly #options: ListOptions;
  #deadline: Deadline;
  #hasFirstPage = false;
  #range: KeyRange;
  #remaining: number;
  #revision: Revision | null;

  constructor(core: ClientCore, range: KeyRange, options: ListOptions) {
    const { limit = Number.POSITIVE_INFINITY, revision = null } = options;
    this.#core = core;
    this.#options = options;
    this.#deadline = toDeadline(core.environment, options);
    this.#range = range;
    this.#remaining = limit;
    this.#revision = revision;
  }

  /** Restarts the timeout, so that an iterating consumer's own time does not count. */
  resetDeadline(): void {
    this.#deadline = toDeadline(this.#core.environment, this.#options);
  }

  get hasNext(): boolean {
    return this.#remaining > 0;
  }

  async next(): Promise<Page> {
    const { consistency, countOnly = false, keysOnly = false, reverse = false } = this.#options;
    const operation: Range = rangeOperation(this.#range, {
      revision: this.#revision,
      limit: Math.min(this.#remaining, pageEntries),
      order: reverse ? 'descending' : 'ascending',
      keysOnly,
      countOnly,
    });
    const { result, stalenessMs } = await this.#core
      .query('list', operation, { consistency, ...toCallOptions(this.#core.environment, this.#deadline) })
      .catch((error: unknown) => this.#rethrow(error));
    this.#hasFirstPage = true;
    this.#remaining -= result.entries.length;
    this.#revision = result.revision;
    const last = result.entries.at(-1);
    if (!result.more || last === undefined) this.#remaining = 0;
    else if (reverse) this.#range = { key: this.#range.key, end: last.key };
    else this.#range = { key: keyAfter(last.key), end: this.#range.end };
    return { result, stalenessMs };
  }

  #rethrow(error: unknown): never {
    if (!this.#hasFirstPage || !ConclaveError.is(error, 'COMPACTED')) throw error;
    const message = `list: revision ${this.#revision} was compacted between two pages; retry or increase retention`;
    throw new ConclaveError('COMPACTED', message, { details: error.details, cause: error });
  }
}

export function list(core: ClientCore, space: KeySpace, selector: Selector, options: ListOptions): Listing {
  const consumed = { byIterator: false };
  const first = firstPage(core, space, selector, options);
  // By the time the first page arrives, `for await` has requested its iterator and takes over the paging.
  const fullList = (async (): Promise<List> => {
    const { page, pages } = await first;
    const { count, revision } = page.result;
    const entries = page.result.entries.map((entry) => toEntry(entry, space));
    let { more } = page.result;
    while (!consumed.byIterator && pages.hasNext) {
      const { result } = await pages.next();
      for (const entry of result.entries) entries.push(toEntry(entry, space));
      more = result.more;
    }
    return { revision, entries, more, count, stalenessMs: page.stalenessMs };
  })();
  const iterate = async function* (): AsyncGenerator<Entry, void, void> {
    const { page, pages } = await first;
    for (let { result } = page; ; { result } = await pages.next()) {
      for (const entry of result.entries) yield toEntry(entry, space);
      if (!pages.hasNext) return;
      pages.resetDeadline();
    }
  };
  return Object.assign(fullList, {
    [Symbol.asyncIterator]: (): AsyncIterator<Entry> => {
      consumed.byIterator = true;
      // The iterator reports errors instead.
      fullList.catch(() => {});
      return iterate();
    },
  });
}

async function firstPage(
  core: ClientCore,
  space: KeySpace,
  selector: Selector,
  options: ListOptions,
): Promise<{ readonly pages: Pages; readonly page: Page }> {
  checkOptions(options, listRules);
  const pages = new Pages(core, space.range(toListSelector(selector)), options);
  return { pages, page: await pages.next() };
}

/** Returns the smallest key greater than `key`. */
function keyAfter(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}
