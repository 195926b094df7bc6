import { fromLatin1 } from '@conclave/formats';
import { type KeyValue, limits, ProtocolError, type Range, type RangeResult, type Revision } from '@conclave/protocol';
import { overheadBytes, revisionsPerIncarnation } from '../bounds.ts';
import { type Span, spanOf } from '../encoding/key-bytes.ts';
import type { Version } from '../mvcc/version.ts';
import type { State } from '../state.ts';
import { runToCompletion, type Steps, visitsPerStep, visitsPerValue } from '../steps.ts';
import { clearedUpTo } from './cleared-history.ts';
import { oldestReadable } from './retention.ts';

/** Larger ranges bypass the value cache. They are usually one-time scans, such as exports. */
const maxCachedRangeBytes = 33_554_432;

const noBytes = new Uint8Array(0);

/**
 * Sorts a range by revision, in the range's `order`, and returns only the first entry. Among equals, the lowest key
 * wins. It is not part of the protocol, because a logged transaction must not scan a range of any size.
 */
export interface FirstByRevision {
  readonly target: 'createRevision' | 'modRevision';
  /** Entries whose target is above this are left out. */
  readonly max: number;
}

type RangeQuery = Range & {
  readonly first?: FirstByRevision;
  /** The caller keeps nothing of the result, so its values may be views of the cache. */
  readonly isLent?: boolean;
};

/** Reads a range at `operation.revision`, by default the current one. Throws FUTURE_REVISION or COMPACTED. */
export function queryRange(state: State, operation: RangeQuery): RangeResult {
  if (operation.first !== undefined) return runToCompletion(queryRangeInSteps(state, operation));
  const revision = readableRevision(state, operation);
  const range = dropStaleModifiedSince(state, operation);
  return readRange(state, range, revision, revision, Number.POSITIVE_INFINITY).result;
}

/** Incremental `queryRange`. Entries may be applied between steps, as long as the revision is not compacted. */
export function* queryRangeInSteps(state: State, operation: RangeQuery): Steps<RangeResult> {
  const revision = readableRevision(state, operation);
  const range = dropStaleModifiedSince(state, operation);
  if (operation.first !== undefined) return yield* readFirst(state, range, operation.first, revision);
  return (yield* readRangeInSteps(state, range, revision, revision, Number.POSITIVE_INFINITY)).result;
}

function* readFirst(state: State, operation: Range, first: FirstByRevision, revision: Revision): Steps<RangeResult> {
  const { keys } = state;
  const direction = operation.order === 'ascending' ? 1 : -1;
  let [count, matches, bestRank, bestKey] = [0, 0, Number.POSITIVE_INFINITY, ''];
  yield* visitPuts(state, spanOf(operation.range), revision, (version) => {
    count += 1;
    const target = first.target === 'createRevision' ? keys.createRevision(version) : keys.revision(version);
    if (target > first.max) return;
    matches += 1;
    if (direction * target >= bestRank) return;
    bestRank = direction * target;
    bestKey = keys.key(version);
  });
  if (matches === 0) return { type: 'range', revision, entries: [], more: false, count };
  const best = { ...operation, range: { key: fromLatin1(bestKey), end: null } };
  return { ...readRange(state, best, revision, revision, Number.POSITIVE_INFINITY).result, more: matches > 1, count };
}

function readableRevision(state: State, { range, revision }: Range): Revision {
  if (revision === null) return state.counters.revision;
  const span = spanOf(range);
  checkReadable(state, revision, Math.max(oldestReadable(state, span), clearedUpTo(state, span, revision)));
  const gap = state.retention.gaps.find(({ after, before }) => after < revision && revision < before);
  if (gap !== undefined) {
    const message = `revision ${revision} was lost in a restore, whose backup ends at revision ${gap.after}`;
    throw new ProtocolError('COMPACTED', message, 'not-applied', { oldest: gap.before, revision });
  }
  return revision;
}

/**
 * Ignores a `modifiedSince` from before the last restore. The client may have cached writes that the backup lacks, so
 * it needs all values again.
 */
function dropStaleModifiedSince({ counters }: State, operation: Range): Range {
  const incarnationStart = (counters.incarnation - 1) * revisionsPerIncarnation;
  return (operation.modifiedSince ?? incarnationStart) >= incarnationStart
    ? operation
    : { ...operation, modifiedSince: null };
}

/** Returns the revision before which the history of a key is compacted. */
export function oldestOfKey(state: State, key: Uint8Array): Revision {
  return oldestReadable(state, spanOf({ key, end: null }));
}

/** Throws FUTURE_REVISION or COMPACTED unless `revision` lies between `oldest` and the current revision. */
export function checkReadable(state: State, revision: Revision, oldest: Revision = state.counters.compacted): void {
  const { counters } = state;
  if (revision > counters.revision) {
    throw new ProtocolError(
      'FUTURE_REVISION',
      `revision ${revision} does not exist yet; the current revision is ${counters.revision}`,
      'not-applied',
      { revision: counters.revision },
    );
  }
  if (revision < oldest) {
    throw new ProtocolError(
      'COMPACTED',
      `revision ${revision} was compacted; the oldest readable revision is ${oldest}`,
      'not-applied',
      { oldest, revision },
    );
  }
}

export interface RangeRead {
  readonly result: RangeResult;
  /** Total size of the returned entries. */
  readonly bytes: number;
}

/**
 * Reads one page of a range as of `revision`, and never more than `maxBytes`. The first entry may exceed the page size,
 * so that every value can be read.
 */
export function readRange(
  state: State,
  operation: Range,
  revision: Revision,
  reportedRevision: Revision,
  maxBytes: number,
): RangeRead {
  const { end, key } = operation.range;
  if (end !== null) return runToCompletion(readRangeInSteps(state, operation, revision, reportedRevision, maxBytes));
  // Fast path: a single key needs neither a generator nor the sorted index.
  const version = state.keys.putAt(state.keys.latest(key), revision);
  const page = new Page(state, operation, version === null ? 0 : 1, maxBytes);
  if (version !== null) page.offer(version);
  return page.finish(reportedRevision);
}

/** Incremental `readRange`. Entries may be applied between steps, as long as `revision` is not compacted. */
export function* readRangeInSteps(
  state: State,
  operation: Range,
  revision: Revision,
  reportedRevision: Revision,
  maxBytes: number,
): Steps<RangeRead> {
  if (operation.range.end === null) return readRange(state, operation, revision, reportedRevision, maxBytes);
  const span = spanOf(operation.range);
  const page = new Page(state, operation, yield* countAt(state, span, revision), maxBytes);
  yield* fillPage(page, state, span, revision, operation.order);
  return page.finish(reportedRevision);
}

/** Offers the keys of `span` to `page` until it is full. */
function* fillPage(
  page: Page,
  { counters, keys }: State,
  span: Span,
  revision: Revision,
  order: Range['order'],
): Steps<void> {
  let rest = span;
  while (!page.isFull) {
    let visits = 0;
    let lastKey = '';
    const visit = (latest: Version): boolean => {
      const version = keys.putAt(latest, revision);
      visits += version !== null && page.offer(version) ? visitsPerValue : 1;
      lastKey = keys.key(latest);
      return !page.isFull && visits < visitsPerStep;
    };
    const isComplete = keys.scan(rest, visit, { order, includeDeleted: revision < counters.revision });
    if (isComplete || page.isFull) return;
    rest = order === 'ascending' ? { low: `${lastKey}\u0000`, high: rest.high } : { low: rest.low, high: lastKey };
    yield;
  }
}

/** Collects the entries of a range response, up to its count and size limits. */
class Page {
  isFull: boolean;
  readonly #versions: Version[] = [];
  /** The values that were read from disk, by position. Cached ones are copied all at once, when the page ends. */
  readonly #read: Uint8Array[] = [];
  #bytes = 0;
  #cachedBytes = 0;
  readonly #state: State;
  readonly #operation: RangeQuery;
  /** Number of keys in the range. */
  readonly #count: number;
  readonly #maxEntries: number;
  readonly #maxBytes: number;

  constructor(state: State, operation: RangeQuery, count: number, maxBytes: number) {
    this.#state = state;
    this.#operation = operation;
    this.#count = count;
    const limit = operation.limit === 0 ? limits.maxRangeEntries : Math.min(operation.limit, limits.maxRangeEntries);
    this.#maxEntries = operation.countOnly ? 0 : Math.min(limit, count);
    this.#maxBytes = maxBytes;
    this.isFull = this.#maxEntries === 0;
  }

  /** Adds a put if it fits. Returns whether its value was read from disk. */
  offer(version: Version): boolean {
    if (this.isFull) return false;
    const { keys } = this.#state;
    const withValue = this.#sendsValue(version);
    const bytes = overheadBytes + keys.key(version).length + (withValue ? keys.valueBytes(version) : 0);
    const maxBytes = this.#versions.length === 0 ? this.#maxBytes : Math.min(this.#maxBytes, limits.maxRangeBytes);
    if (this.#bytes + bytes > maxBytes) {
      this.isFull = true;
      return false;
    }
    this.#bytes += bytes;
    const position = this.#versions.push(version) - 1;
    this.isFull = this.#versions.length === this.#maxEntries;
    if (!withValue) return false;
    const { isLent = false, range } = this.#operation;
    if (range.end === null)
      this.#read[position] = isLent ? keys.borrowValue(version) : withoutSegment(keys.borrowValue(version));
    else if (keys.isCached(version)) this.#cachedBytes += keys.valueBytes(version);
    else this.#read[position] = keys.value(version, bytes * this.#count > maxCachedRangeBytes);
    return position in this.#read;
  }

  /** Unless they are lent, the values share one buffer, because views could retain evicted segments of the cache. */
  #entries(): KeyValue[] {
    const { keys } = this.#state;
    const { isLent = false } = this.#operation;
    const shared = isLent || this.#cachedBytes === 0 ? noBytes : new Uint8Array(this.#cachedBytes);
    let offset = 0;
    return this.#versions.map((version, position) => {
      const read = this.#read[position] ?? null;
      if (read !== null || !this.#sendsValue(version)) return keys.entry(version, read);
      if (isLent) return keys.entry(version, keys.borrowValue(version));
      shared.set(keys.borrowValue(version), offset);
      return keys.entry(version, shared.subarray(offset, (offset += keys.valueBytes(version))));
    });
  }

  finish(revision: Revision): RangeRead {
    const entries = this.#entries();
    const more = !this.#operation.countOnly && this.#count > entries.length;
    return { result: { type: 'range', revision, entries, more, count: this.#count }, bytes: this.#bytes };
  }

  #sendsValue(version: Version): boolean {
    const { keysOnly, modifiedSince } = this.#operation;
    return !keysOnly && (modifiedSince === null || this.#state.keys.revision(version) > modifiedSince);
  }
}

/** Copies a value that shares a segment of the cache. A result that waits would keep the segment after its eviction. */
function withoutSegment(value: Uint8Array): Uint8Array {
  return value.length === value.buffer.byteLength ? value : value.slice();
}

/**
 * Returns how many keys of `span` existed at `revision`.
 *
 * The index has only the current count. For an older revision, this either subtracts the later changes or scans the
 * keys, whichever is cheaper.
 */
export function* countAt(state: State, span: Span, revision: Revision): Steps<number> {
  const { counters, keys } = state;
  // Keys with extended retention can be read below the compacted revision, where the version queue is incomplete.
  if (revision < counters.compacted) return yield* countByScan(state, span, revision);
  const changes = keys.byRevision.end - keys.byRevision.find(revision + 1);
  if (changes === 0) return keys.count(span);
  if (changes > keys.size) return yield* countByScan(state, span, revision);
  return yield* countBack(state, span, revision);
}

/** Subtracts the changes after `revision` from the current count. Ignores changes applied after the first step. */
function* countBack({ keys }: State, span: Span, revision: Revision): Steps<number> {
  const { byRevision } = keys;
  const { end } = byRevision;
  let count = keys.count(span);
  for (let position = byRevision.find(revision + 1); position < end; position++) {
    if ((end - position) % visitsPerStep === 0) yield;
    const version = byRevision.at(position);
    const key = keys.key(version);
    if (key < span.low || key >= span.high) continue;
    if (!keys.isPut(version)) count += 1;
    else if (keys.replaced(version) === null) count -= 1;
  }
  return count;
}

function* countByScan(state: State, span: Span, revision: Revision): Steps<number> {
  let count = 0;
  yield* visitPuts(state, span, revision, () => count++);
  return count;
}

/** Visits the keys of `span` that existed at `revision`, in ascending order. */
function* visitPuts(
  { counters, keys }: State,
  { high, low }: Span,
  revision: Revision,
  onPut: (version: Version) => void,
): Steps<void> {
  for (let from = low; ;) {
    let visits = 0;
    let lastKey = from;
    const visit = (latest: Version): boolean => {
      const version = keys.putAt(latest, revision);
      if (version !== null) onPut(version);
      lastKey = keys.key(latest);
      return ++visits < visitsPerStep;
    };
    if (keys.scan({ low: from, high }, visit, { includeDeleted: revision < counters.revision })) return;
    from = `${lastKey}\u0000`;
    yield;
  }
}
