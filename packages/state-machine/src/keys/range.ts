import { type KeyValue, limits, ProtocolError, type Range, type RangeResult, type Revision } from '@conclave/protocol';
import { overheadBytes, revisionsPerIncarnation } from '../bounds.ts';
import { oldestOf } from '../retention/retention.ts';
import type { State } from '../state.ts';
import { countAt, existence } from './count.ts';
import { latin1Of, type Span, spanOf } from './key-bytes.ts';
import { type KeyNode, type KeyVersion, VersionKind, versionAt } from './key-version.ts';
import { complete, type Steps, visitsPerStep, visitsPerValue } from './steps.ts';
import { entryOf } from './values.ts';

/** Larger ranges bypass the value cache. They are usually one-time scans, such as exports. */
const readOftenEntries = 1_000;

/** Reads a range at `operation.revision`, by default the current one. Throws FUTURE_REVISION or COMPACTED. */
export function queryRange(state: State, operation: Range): RangeResult {
  const at = readableRevision(state, operation);
  return readRange(state, sinceRestored(state, operation), at, at, limits.maxRangeBytes, true).result;
}

/** Incremental `queryRange`. Entries may be applied between steps, as long as the revision is not compacted. */
export function* queryRangeInSteps(state: State, operation: Range): Steps<RangeResult> {
  const at = readableRevision(state, operation);
  return (yield* readRangeInSteps(state, sinceRestored(state, operation), at, at, limits.maxRangeBytes, true)).result;
}

function readableRevision(state: State, { range, revision }: Range): Revision {
  if (revision === null) return state.counters.revision;
  checkReadable(state, revision, oldestOf(state, spanOf(range)));
  return revision;
}

/**
 * Ignores a `modifiedSince` from before the last restore. The client may have cached writes that the backup lacks, so
 * it needs all values again.
 */
function sinceRestored({ counters }: State, operation: Range): Range {
  const first = (counters.incarnation - 1) * revisionsPerIncarnation;
  return (operation.modifiedSince ?? first) >= first ? operation : { ...operation, modifiedSince: null };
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
 * Reads up to `maxBytes` of a range as of revision `at`. With `atLeastOne`, the first entry may exceed the limit, so
 * that paging always makes progress.
 */
export function readRange(
  state: State,
  operation: Range,
  at: Revision,
  label: Revision,
  maxBytes: number,
  atLeastOne: boolean,
): RangeRead {
  const { end, key } = operation.range;
  if (end !== null) return complete(readRangeInSteps(state, operation, at, label, maxBytes, atLeastOne));
  // Fast path: a single key needs neither a generator nor the sorted index.
  const node = state.keys.get(latin1Of(key));
  const page = new Page(state, operation, at, existence(node, at), maxBytes, atLeastOne);
  if (node !== undefined) page.offer(node);
  return page.read(label);
}

/** Incremental `readRange`. Entries may be applied between steps, as long as `at` is not compacted. */
export function* readRangeInSteps(
  state: State,
  operation: Range,
  at: Revision,
  label: Revision,
  maxBytes: number,
  atLeastOne: boolean,
): Steps<RangeRead> {
  if (operation.range.end === null) return readRange(state, operation, at, label, maxBytes, atLeastOne);
  const span = spanOf(operation.range);
  const page = new Page(state, operation, at, yield* countAt(state, span, at), maxBytes, atLeastOne);
  yield* fill(page, state, span, at, operation.order);
  return page.read(label);
}

/** Offers the keys of `span` to `page` until it is full. */
function* fill(page: Page, { counters, keys }: State, span: Span, at: Revision, order: Range['order']): Steps<void> {
  let rest = span;
  while (!page.isFull) {
    const isPresent = at >= counters.revision;
    let visits = 0;
    let last = '';
    const visit = (node: KeyNode): boolean => {
      visits += page.offer(node) ? visitsPerValue : 1;
      last = node.key;
      return !page.isFull && visits < visitsPerStep;
    };
    const isAscending = order === 'ascending';
    const isComplete = isAscending
      ? keys.forEach(rest, visit, isPresent)
      : keys.forEachDescending(rest, visit, isPresent);
    if (isComplete || page.isFull) return;
    rest = isAscending ? { low: `${last}\u0000`, high: rest.high } : { low: rest.low, high: last };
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
  readonly #at: Revision;
  /** Number of keys in the range. */
  readonly #count: number;
  readonly #maxEntries: number;
  readonly #maxBytes: number;
  readonly #atLeastOne: boolean;
  /** The range is too large for a cache, so its values should not displace others. */
  readonly #isReadOnce: boolean;

  constructor(state: State, operation: Range, at: Revision, count: number, maxBytes: number, atLeastOne: boolean) {
    this.#state = state;
    this.#operation = operation;
    this.#at = at;
    this.#count = count;
    const limit = operation.limit === 0 ? limits.maxRangeEntries : Math.min(operation.limit, limits.maxRangeEntries);
    this.#maxEntries = operation.countOnly ? 0 : Math.min(limit, count);
    this.#maxBytes = maxBytes;
    this.#atLeastOne = atLeastOne;
    this.#isReadOnce = count > readOftenEntries;
    this.isFull = this.#maxEntries === 0;
  }

  /** Adds the key if it existed at the page's revision and fits. Returns whether a value was read. */
  offer(node: KeyNode): boolean {
    if (this.isFull) return false;
    const version = versionAt(node, this.#at);
    if (version === null || version.kind !== VersionKind.Put) return false;
    const withValue = this.#sendsValue(version);
    const bytes = overheadBytes + node.key.length + (withValue ? version.valueBytes : 0);
    const isFirst = this.#atLeastOne && this.entries.length === 0;
    if (this.#bytes + bytes > this.#maxBytes && !isFirst) {
      this.isFull = true;
      return false;
    }
    this.#bytes += bytes;
    const value = withValue ? this.#state.values.of(node, version, this.#isReadOnce) : null;
    this.entries.push(entryOf(node, version, value));
    this.isFull = this.entries.length === this.#maxEntries;
    return withValue;
  }

  read(revision: Revision): RangeRead {
    const { entries } = this;
    const more = !this.#operation.countOnly && this.#count > entries.length;
    return { result: { type: 'range', revision, entries, more, count: this.#count }, bytes: this.#bytes };
  }

  #sendsValue(version: KeyVersion): boolean {
    const { keysOnly, modifiedSince } = this.#operation;
    return !keysOnly && (modifiedSince === null || version.revision > modifiedSince);
  }
}
