import { type KeyValue, limits, ProtocolError, type Range, type RangeResult, type Revision } from '@conclave/protocol';
import { overheadBytes, revisionsPerIncarnation } from '../bounds.ts';
import { type Span, spanOf, toLatin1 } from '../encoding/key-bytes.ts';
import { countUpTo, type KeyNode, type KeyVersion, VersionKind, versionAt } from '../mvcc/key-version.ts';
import { entryOf } from '../mvcc/value-cache.ts';
import type { State } from '../state.ts';
import { runToCompletion, type Steps, visitsPerStep, visitsPerValue } from '../steps.ts';
import { oldestReadable } from './retention.ts';

/** Larger ranges bypass the value cache. They are usually one-time scans, such as exports. */
const maxCachedRangeEntries = 1_000;

/** Reads a range at `operation.revision`, by default the current one. Throws FUTURE_REVISION or COMPACTED. */
export function queryRange(state: State, operation: Range): RangeResult {
  const revision = readableRevision(state, operation);
  return readRange(state, dropStaleModifiedSince(state, operation), revision, revision, limits.maxRangeBytes, true)
    .result;
}

/** Incremental `queryRange`. Entries may be applied between steps, as long as the revision is not compacted. */
export function* queryRangeInSteps(state: State, operation: Range): Steps<RangeResult> {
  const revision = readableRevision(state, operation);
  return (yield* readRangeInSteps(
    state,
    dropStaleModifiedSince(state, operation),
    revision,
    revision,
    limits.maxRangeBytes,
    true,
  )).result;
}

function readableRevision(state: State, { range, revision }: Range): Revision {
  if (revision === null) return state.counters.revision;
  checkReadable(state, revision, oldestReadable(state, spanOf(range)));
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
 * Reads up to `maxBytes` of a range as of `revision`. With `atLeastOne`, the first entry may exceed the limit, so that
 * paging always makes progress.
 */
export function readRange(
  state: State,
  operation: Range,
  revision: Revision,
  reportedRevision: Revision,
  maxBytes: number,
  atLeastOne: boolean,
): RangeRead {
  const { end, key } = operation.range;
  if (end !== null)
    return runToCompletion(readRangeInSteps(state, operation, revision, reportedRevision, maxBytes, atLeastOne));
  // Fast path: a single key needs neither a generator nor the sorted index.
  const node = state.keys.get(toLatin1(key));
  const page = new Page(state, operation, revision, existence(node, revision), maxBytes, atLeastOne);
  if (node !== undefined) page.offer(node);
  return page.finish(reportedRevision);
}

/** Incremental `readRange`. Entries may be applied between steps, as long as `revision` is not compacted. */
export function* readRangeInSteps(
  state: State,
  operation: Range,
  revision: Revision,
  reportedRevision: Revision,
  maxBytes: number,
  atLeastOne: boolean,
): Steps<RangeRead> {
  if (operation.range.end === null)
    return readRange(state, operation, revision, reportedRevision, maxBytes, atLeastOne);
  const span = spanOf(operation.range);
  const page = new Page(state, operation, revision, yield* countAt(state, span, revision), maxBytes, atLeastOne);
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
    const isCurrent = revision >= counters.revision;
    let visits = 0;
    let lastKey = '';
    const visit = (node: KeyNode): boolean => {
      visits += page.offer(node) ? visitsPerValue : 1;
      lastKey = node.key;
      return !page.isFull && visits < visitsPerStep;
    };
    const isAscending = order === 'ascending';
    const isComplete = isAscending
      ? keys.forEach(rest, visit, isCurrent)
      : keys.forEachDescending(rest, visit, isCurrent);
    if (isComplete || page.isFull) return;
    rest = isAscending ? { low: `${lastKey}\u0000`, high: rest.high } : { low: rest.low, high: lastKey };
    yield;
  }
}

/** Collects the entries of a range response, up to its count and size limits. */
class Page {
  readonly entries: KeyValue[] = [];
  isFull: boolean;
  #bytes = 0;
  readonly #state: State;
  readonly #operation: Range;
  readonly #revision: Revision;
  /** Number of keys in the range. */
  readonly #count: number;
  readonly #maxEntries: number;
  readonly #maxBytes: number;
  readonly #atLeastOne: boolean;
  /** The range is too large for a cache, so its values should not displace others. */
  readonly #bypassCache: boolean;

  constructor(
    state: State,
    operation: Range,
    revision: Revision,
    count: number,
    maxBytes: number,
    atLeastOne: boolean,
  ) {
    this.#state = state;
    this.#operation = operation;
    this.#revision = revision;
    this.#count = count;
    const limit = operation.limit === 0 ? limits.maxRangeEntries : Math.min(operation.limit, limits.maxRangeEntries);
    this.#maxEntries = operation.countOnly ? 0 : Math.min(limit, count);
    this.#maxBytes = maxBytes;
    this.#atLeastOne = atLeastOne;
    this.#bypassCache = count > maxCachedRangeEntries;
    this.isFull = this.#maxEntries === 0;
  }

  /** Adds the key if it existed at the page's revision and fits. Returns whether a value was read. */
  offer(node: KeyNode): boolean {
    if (this.isFull) return false;
    const version = versionAt(node, this.#revision);
    if (version === null || version.kind !== VersionKind.Put) return false;
    const withValue = this.#sendsValue(version);
    const bytes = overheadBytes + node.key.length + (withValue ? version.valueBytes : 0);
    const isFirst = this.#atLeastOne && this.entries.length === 0;
    if (this.#bytes + bytes > this.#maxBytes && !isFirst) {
      this.isFull = true;
      return false;
    }
    this.#bytes += bytes;
    const value = withValue ? this.#state.values.get(node, version, this.#bypassCache) : null;
    this.entries.push(entryOf(node, version, value));
    this.isFull = this.entries.length === this.#maxEntries;
    return withValue;
  }

  finish(revision: Revision): RangeRead {
    const { entries } = this;
    const more = !this.#operation.countOnly && this.#count > entries.length;
    return { result: { type: 'range', revision, entries, more, count: this.#count }, bytes: this.#bytes };
  }

  #sendsValue(version: KeyVersion): boolean {
    const { keysOnly, modifiedSince } = this.#operation;
    return !keysOnly && (modifiedSince === null || version.revision > modifiedSince);
  }
}

/**
 * Returns how many keys of `span` existed at `revision`.
 *
 * The index has only the current count. For an older revision, this either subtracts the later changes or scans the
 * keys, whichever is cheaper.
 */
export function* countAt(state: State, span: Span, revision: Revision): Steps<number> {
  const { counters, keys, timeline } = state;
  const changes = timeline.length - timeline.find(revision + 1);
  if (changes === 0) return keys.count(span);
  // Below the compacted revision, only keys with extended retention can be read, and the timeline has gaps.
  if (revision < counters.compacted || changes > keys.size) return yield* countByScan(state, span, revision);
  return yield* countBack(state, span, revision);
}

/** Subtracts the changes after `revision` from the current count. Ignores changes applied after the first step. */
function* countBack({ keys, timeline }: State, span: Span, revision: Revision): Steps<number> {
  const last = timeline.revision(timeline.length - 1);
  let count = keys.count(span);
  for (let from = revision + 1; ; ) {
    // Look up the position again, because a sweep between steps shifts the timeline.
    const first = timeline.find(from);
    let position = first;
    // A step must end on a revision boundary, because the next step resumes by revision.
    while (position < timeline.length && (position - first < visitsPerStep || timeline.revision(position) === from)) {
      from = timeline.revision(position);
      if (from > last) return count;
      count -= countDelta(timeline.node(position++), span, revision, from, last);
    }
    if (position === timeline.length) return count;
    from = timeline.revision(position);
    yield;
  }
}

/**
 * Returns 1 if the key was created between `revision` and `last`, -1 if it was deleted, and 0 otherwise. To count each
 * key once, the result is 0 unless `changeRevision` is the key's first change after `revision`.
 */
function countDelta(
  node: KeyNode,
  { high, low }: Span,
  revision: Revision,
  changeRevision: Revision,
  last: Revision,
): number {
  if (node.key < low || node.key >= high) return 0;
  const firstChange = node.older?.[countUpTo(node, revision)] ?? node.latest;
  if (firstChange.revision !== changeRevision) return 0;
  return existence(node, last) - existence(node, revision);
}

/** Returns 1 if the key existed at `revision`, and 0 if not. */
export function existence(node: KeyNode | undefined, revision: Revision): 0 | 1 {
  const version = node === undefined ? null : versionAt(node, revision);
  return version !== null && version.kind === VersionKind.Put ? 1 : 0;
}

function* countByScan({ keys }: State, { high, low }: Span, revision: Revision): Steps<number> {
  let count = 0;
  for (let from = low; ; ) {
    let visits = 0;
    let lastKey = from;
    const isComplete = keys.forEach({ low: from, high }, (node) => {
      count += existence(node, revision);
      lastKey = node.key;
      return ++visits < visitsPerStep;
    });
    if (isComplete) return count;
    from = `${lastKey}\u0000`;
    yield;
  }
}
