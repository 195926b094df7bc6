// The Range call. The member returns pages in key order, so the adapter joins, filters and sorts them.
import { type CallOf, entryOverheadBytes, sizeOfEntries, sizeOfEntry } from '@conclave/member';
import {
  type Consistency,
  type KeyValue as Entry,
  limits,
  ProtocolError,
  type Range,
  type RangeResult,
  type Revision,
  rangeQuery,
} from '@conclave/protocol';
import type { Call, Encoded, UnaryHandler } from '../call.ts';
import { messageType } from '../schema/codec.ts';
import { type OperationHeader, type RangeRequest, type RangeResponse, sortOrders, sortTargets } from '../schema/kv.ts';
import { errors } from '../status.ts';
import { noBytes, successor, toKeyRange, toKeyValue } from './keys.ts';

const responseType = messageType('etcdserverpb.RangeResponse');

interface EncodedPage extends Pick<RangeResult, 'count' | 'more' | 'revision'> {
  /** The entries, as the field `kvs` of a response. */
  readonly piece: Uint8Array;
  readonly entryCount: number;
  readonly lastKey: Uint8Array | undefined;
}

type Comparator = (a: Entry, b: Entry) => number;

const byKey: Comparator = (a, b) => Buffer.compare(a.key, b.key);
const comparators: Readonly<Record<number, Comparator>> = {
  [sortTargets.key]: byKey,
  [sortTargets.version]: (a, b) => a.version - b.version,
  [sortTargets.create]: (a, b) => a.createRevision - b.createRevision,
  [sortTargets.mod]: (a, b) => a.modRevision - b.modRevision,
  [sortTargets.value]: (a, b) => Buffer.compare(a.value ?? noBytes, b.value ?? noBytes),
};

export const range: UnaryHandler<RangeRequest, RangeResponse> = async (call, request) => {
  checkRange(request);
  const query = toRangeQuery(request);
  const consistency = request.serializable ? 'local' : 'linearizable';
  const headerAt = (revision: Revision): OperationHeader => call.header(query.revision === null ? revision : undefined);
  if (needsAllEntries(request)) {
    const page = await call.query(query, { consistency });
    const pages = readPages(call, query, page);
    return retriableIfCompacted(request, encodeSorted(call, request, headerAt(page.revision), pages));
  }
  const first = await readEncoded(call, request, query, consistency);
  const { count, entryCount, more, piece, revision } = first;
  const header = headerAt(revision);
  // One page is written at once, so it counts as output and needs none of the memory for lists.
  if (!more || entryCount === request.limit) return [responseType.encode({ header, more, count }), piece];
  return retriableIfCompacted(request, joinPages(call, request, header, query, first));
};

export function checkRange({ key, sort_order, sort_target }: RangeRequest): void {
  if (key.length === 0) throw errors.emptyKey;
  if (sort_order < 0 || sort_order > sortOrders.descend || !(sort_target in comparators))
    throw errors.invalidSortOption;
}

/** Returns whether every key in the range must be seen before the first one of the response is known. */
export function needsSorting(request: RangeRequest): boolean {
  return !request.count_only && (hasFilter(request) || request.sort_target !== sortTargets.key);
}

/** Returns whether the adapter must sort the range itself. */
function needsAllEntries(request: RangeRequest): boolean {
  return needsSorting(request) && toFirst(request) === undefined;
}

export function hasFilter(request: RangeRequest): boolean {
  const { max_create_revision, max_mod_revision, min_create_revision, min_mod_revision } = request;
  return (max_create_revision || max_mod_revision || min_create_revision || min_mod_revision) !== 0;
}

/**
 * Returns how the member can find the only entry of a sorted read, if it can. Each waiter for a lock of Go's
 * `concurrency` package sorts the whole queue to get one entry.
 */
function toFirst(request: RangeRequest): CallOf<'query'>['first'] {
  const { count_only, limit, max_create_revision, max_mod_revision, sort_target } = request;
  if (limit !== 1 || count_only || request.min_create_revision !== 0 || request.min_mod_revision !== 0)
    return undefined;
  if (sort_target === sortTargets.create && max_mod_revision === 0)
    return { target: 'createRevision', max: max_create_revision || Infinity };
  if (sort_target === sortTargets.mod && max_create_revision === 0)
    return { target: 'modRevision', max: max_mod_revision || Infinity };
  return undefined;
}

/** Returns the query for the first page. */
export function toRangeQuery(request: RangeRequest): Range {
  const needsValues = needsSorting(request) && request.sort_target === sortTargets.value;
  return rangeQuery(toKeyRange(request.key, request.range_end), {
    revision: request.revision > 0 ? request.revision : null,
    limit: Math.min(needsSorting(request) ? Infinity : limitOf(request), limits.maxRangeEntries),
    order: request.sort_order === sortOrders.descend ? 'descending' : 'ascending',
    keysOnly: request.keys_only && !needsValues,
    countOnly: request.count_only,
  });
}

/** Returns whether one result of the member answers the whole request. */
export function isComplete(request: RangeRequest, { entries, more }: RangeResult): boolean {
  return !needsSorting(request) && (!more || entries.length === limitOf(request));
}

export function toRangeResponse(call: Call, header: OperationHeader, result: RangeResult): RangeResponse {
  const { count, entries, more } = result;
  return { header, kvs: entries.map((entry) => toKeyValue(call, entry)), more, count };
}

/** Reads a range of any size. This member must have reached the revision of `query`. */
export async function encodeRange(
  call: Call,
  request: RangeRequest,
  header: OperationHeader,
  query: Range,
): Promise<Encoded> {
  const pieces = needsAllEntries(request)
    ? encodeSorted(call, request, header, readPages(call, query))
    : readEncoded(call, request, query, 'local').then((first) => joinPages(call, request, header, query, first));
  return retriableIfCompacted(request, pieces);
}

/** If the client asked for the latest revision, another attempt can succeed. */
async function retriableIfCompacted(request: RangeRequest, pieces: Promise<Encoded>): Promise<Encoded> {
  return pieces.catch((error: unknown) => {
    throw request.revision <= 0 && isCompacted(error) ? errors.timedOut : error;
  });
}

/** Encodes a page as it is read, so that its values need not be copied out of the cache first. */
function readEncoded(call: Call, request: RangeRequest, query: Range, consistency: Consistency): Promise<EncodedPage> {
  return call.query(query, { consistency, first: toFirst(request) }, ({ count, entries, more, revision }) => {
    const piece = encodeEntries(call, request, entries);
    call.holdResult(piece.length);
    return { count, more, revision, piece, entryCount: entries.length, lastKey: entries.at(-1)?.key };
  });
}

/** Reads the pages after `first`, at the same revision. */
async function joinPages(
  call: Call,
  request: RangeRequest,
  header: OperationHeader,
  query: Range,
  first: EncodedPage,
): Promise<Encoded> {
  const pieces: Uint8Array[] = [];
  for (let page = first, left = limitOf(request); ;) {
    const { entryCount, lastKey, more, piece, revision } = page;
    call.reserve(piece.length);
    pieces.push(piece);
    left -= entryCount;
    if (!more || left === 0 || lastKey === undefined)
      return [responseType.encode({ header, more, count: first.count }), ...pieces];
    page = await readEncoded(call, request, queryAfter(query, lastKey, revision, left), 'local');
  }
}

/** Returns the query for the next `limit` entries after `lastKey`. */
function queryAfter(query: Range, lastKey: Uint8Array, revision: Revision, limit: number): Range {
  const { end, key } = query.range;
  const rest = query.order === 'ascending' ? { key: successor(lastKey), end } : { key, end: lastKey };
  return { ...query, range: rest, revision, limit: Math.min(limit, limits.maxRangeEntries) };
}

/** Empties a page. A suspended function keeps its variables, so thousands of waiting calls would each keep one. */
export function discard({ entries }: RangeResult): void {
  (entries as Entry[]).length = 0;
}

/** Yields the first `limit` entries of a range, all at the revision of the first page. Each page is then discarded. */
export async function* readPages(
  call: Call,
  query: Range,
  first?: RangeResult,
  limit: number = Infinity,
): AsyncGenerator<RangeResult> {
  let page = first ?? (await call.query(query, { consistency: 'local' }));
  for (let left = limit; ;) {
    left -= page.entries.length;
    const last = page.entries.at(-1)?.key;
    yield page;
    discard(page);
    if (!page.more || left === 0 || last === undefined) return;
    page = await call.query(queryAfter(query, last, page.revision, left), { consistency: 'local' });
  }
}

/** Filters, sorts and limits all entries of a range. The pages may come in any order. */
export async function encodeSorted(
  call: Call,
  request: RangeRequest,
  header: OperationHeader,
  pages: AsyncIterable<RangeResult>,
): Promise<Encoded> {
  const byTarget = comparators[request.sort_target]!;
  const direction = request.sort_order === sortOrders.descend ? -1 : 1;
  const limit = limitOf(request);
  const summary = { header, count: 0 };
  const compare: Comparator = (a, b) => direction * byTarget(a, b) || byKey(a, b);
  const kept: Entry[] = [];
  /** The entry that another must precede to be within the limit. */
  let last: Entry | undefined;
  const trim = (): void => {
    kept.sort(compare);
    kept.length = Math.min(kept.length, limit);
    last = kept.length === limit ? kept.at(-1) : undefined;
  };
  let [matches, reservedBytes] = [0, 0];
  for await (const { entries } of pages) {
    summary.count += entries.length;
    if (request.count_only) continue;
    // `kept` is sorted already, so each step only merges one page into it.
    const keptBytes = await call.inTurn(sizeOfEntries(entries) + kept.length * entryOverheadBytes, () => {
      for (const entry of entries) {
        if (!passesFilters(request, entry)) continue;
        matches++;
        if (last !== undefined && compare(entry, last) >= 0) continue;
        // A view of the value would keep the values of its whole page.
        if (kept.push({ ...entry, value: entry.value?.slice() ?? null }) > 2 * limit) trim();
      }
      trim();
      return sizeOfEntries(kept);
    });
    if (keptBytes > reservedBytes) call.reserve(keptBytes - reservedBytes);
    reservedBytes = Math.max(reservedBytes, keptBytes);
  }
  const pieces = [responseType.encode({ ...summary, more: matches > limit })];
  for (let start = 0, end = 0; start < kept.length; start = end) {
    for (let bytes = 0; end < kept.length && bytes < limits.maxRangeBytes;) bytes += sizeOfEntry(kept[end++]!);
    const entries = kept.slice(start, end);
    const piece = await call.inTurn(sizeOfEntries(entries), () => encodeEntries(call, request, entries));
    call.reserve(piece.length);
    pieces.push(piece);
  }
  return pieces;
}

export function isCompacted(error: unknown): boolean {
  return error instanceof ProtocolError && error.code === 'COMPACTED';
}

function encodeEntries(call: Call, { keys_only }: RangeRequest, entries: readonly Entry[]): Uint8Array {
  const translate = (entry: Entry): object => toKeyValue(call, keys_only ? { ...entry, value: null } : entry);
  return responseType.encode({ kvs: entries.map(translate) });
}

function passesFilters(request: RangeRequest, { createRevision, modRevision }: Entry): boolean {
  return (
    createRevision >= request.min_create_revision &&
    createRevision <= (request.max_create_revision || Infinity) &&
    modRevision >= request.min_mod_revision &&
    modRevision <= (request.max_mod_revision || Infinity)
  );
}

export const limitOf = ({ limit }: RangeRequest): number => (limit > 0 ? limit : Infinity);
