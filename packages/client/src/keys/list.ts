import {
  boolean,
  ConclaveError,
  checkArgumentCount,
  checkOptions,
  concatBytes,
  integer,
  type Rules,
} from '@conclave/formats';
import { type Revision, rangeQuery } from '@conclave/protocol';
import { toCallOptions, toDeadline } from '../call/call.ts';
import type { ClientCore } from '../client-core.ts';
import { type Entry, type KeyEntry, toEntry } from '../entries/entry.ts';
import { type KeySpace, type Selector, toListSelector } from '../entries/key-space.ts';
import { type ReadOptions, readRules } from './read.ts';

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

export function list(
  core: ClientCore,
  space: KeySpace,
  selector: Selector,
  options: ListOptions,
  given: ArrayLike<unknown> = [],
): Listing {
  let isIterated = false;
  const pages = readPages(core, space, selector, options, given, () => isIterated);
  // By the time the first page arrives, `for await` has requested its iterator and takes over the paging.
  const collected = collect(pages, () => isIterated);
  const iterate = async function* (): AsyncGenerator<Entry, void, void> {
    for (const entry of (await collected).entries) yield entry;
    for await (const { entries } of pages) for (const entry of entries) yield entry;
  };
  return Object.assign(collected, {
    [Symbol.asyncIterator]: (): AsyncIterator<Entry> => {
      isIterated = true;
      // The iterator reports errors instead.
      collected.catch(() => {});
      return iterate();
    },
  });
}

/** Joins the pages into one list, until they end or an iterator takes over. */
async function collect(pages: AsyncIterator<List, void>, isIterated: () => boolean): Promise<List> {
  const first = (await pages.next()).value as List;
  const entries = [...first.entries];
  let { more } = first;
  while (more && !isIterated()) {
    const page = await pages.next();
    if (page.done === true) break;
    entries.push(...page.value.entries);
    ({ more } = page.value);
  }
  return { ...first, entries, more };
}

/** Reads a range page by page, at the revision of the first page. Yields at least one page. */
async function* readPages(
  core: ClientCore,
  space: KeySpace,
  selector: Selector,
  options: ListOptions,
  given: ArrayLike<unknown>,
  isIterated: () => boolean,
): AsyncGenerator<List, void, void> {
  checkArgumentCount('list', given, 2);
  checkOptions(options, listRules);
  const { consistency, countOnly = false, keysOnly = false, reverse = false } = options;
  const order = reverse ? 'descending' : 'ascending';
  let { limit: remaining = Number.POSITIVE_INFINITY, revision = null } = options;
  let range = space.range(toListSelector(selector));
  let deadline = toDeadline(core.environment, options);
  for (let isFirst = true; ; isFirst = false) {
    const limit = Math.min(remaining, pageEntries);
    const operation = rangeQuery(range, { revision, limit, order, keysOnly, countOnly });
    const { result, stalenessMs } = await core
      .query('list', operation, { consistency, ...toCallOptions(core.environment, deadline) })
      .catch((error: unknown) => {
        if (isFirst || !ConclaveError.is(error, 'COMPACTED')) throw error;
        const message = `list: revision ${revision} was compacted between two pages; retry or increase retention`;
        throw new ConclaveError('COMPACTED', message, { details: error.details, cause: error });
      });
    const { count, entries, more } = result;
    ({ revision } = result);
    yield { revision, entries: entries.map((entry) => toEntry(entry, space)), more, count, stalenessMs };
    remaining -= entries.length;
    const last = entries.at(-1)?.key;
    if (!more || last === undefined || remaining <= 0) return;
    // The smallest key after `last` is `last` followed by a zero byte.
    range = reverse ? { ...range, end: last } : { ...range, key: concatBytes([last, Uint8Array.of(0)]) };
    // An iterating consumer's own time does not count against the timeout.
    if (isIterated()) deadline = toDeadline(core.environment, options);
  }
}
