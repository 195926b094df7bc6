// The RangeStream call of etcd 3.7. Merging its responses gives the response of Range.
import { sizeOfEntries, sizeOfEntry } from '@conclave/member';
import { type KeyValue as Entry, limits } from '@conclave/protocol';
import { type Call, type Responses, type StreamHandler, sizeOfEncoded } from '../call.ts';
import { etcdLimits } from '../limits.ts';
import { messageType } from '../schema/codec.ts';
import { type RangeRequest, type RangeResponse, sortOrders, sortTargets } from '../schema/kv.ts';
import { codes, StatusError } from '../status.ts';
import { toKeyValue } from './keys.ts';
import { checkRange, discard, hasFilter, isComplete, limitOf, readPages, toRangeQuery } from './range.ts';

/** Room for any encoded page, unless a quota allows larger values. */
const pageBytes = 2 * limits.maxRangeBytes;

const responseType = messageType('etcdserverpb.RangeStreamResponse');
const sorted = new StatusError(codes.unimplemented, 'RangeStream does not support custom sort orders');
const filtered = new StatusError(codes.unimplemented, 'RangeStream does not support revision filters');

export const rangeStream: StreamHandler<RangeRequest, object> = (call, responses) => ({
  // The promise holds back further requests, of which there should be none.
  receive: (request) =>
    sendRange(call, request, responses).then(
      () => responses.end(),
      (error: unknown) => responses.end(error),
    ),
  end: () => {},
});

/** Reads each page after the client has read the previous one. */
async function sendRange(call: Call, request: RangeRequest, responses: Responses<object>): Promise<void> {
  checkRange(request);
  if (request.sort_order === sortOrders.descend || request.sort_target !== sortTargets.key) throw sorted;
  if (hasFilter(request)) throw filtered;
  const query = toRangeQuery(request);
  let reservedBytes = 0;
  // Only a stream that has sent nothing can wait for memory, so it reserves enough for its later pages too.
  const first = await call.collect(async () => {
    const page = await call.query(query, { consistency: request.serializable ? 'local' : 'linearizable' });
    reservedBytes = Math.max(sizeOfEntries(page.entries), isComplete(request, page) ? 0 : pageBytes);
    call.reserve(reservedBytes);
    return page;
  });
  const header = call.header(query.revision === null ? first.revision : undefined);
  let left = limitOf(request);
  for await (const page of readPages(call, query, first, left)) {
    const { entries, more } = page;
    left -= entries.length;
    const summary = more && left > 0 ? {} : { header, more, count: first.count };
    const chunks = await call.inTurn(sizeOfEntries(entries), () => encodeChunks(call, entries, summary));
    discard(page);
    const bytes = sizeOfEncoded(chunks);
    if (bytes > reservedBytes) call.reserve(bytes - reservedBytes);
    reservedBytes = Math.max(reservedBytes, bytes);
    for (const chunk of chunks) await new Promise<void>((written) => responses.send([chunk], written));
  }
}

/**
 * Splits a page into small responses, because two unread pages would fill the `output` of their connection and stop its
 * other calls. `summary` shares the last response with entries, because Kubernetes rejects `more` without any.
 */
function encodeChunks(call: Call, entries: readonly Entry[], summary: Partial<RangeResponse>): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  let next = 0;
  do {
    const kvs: object[] = [];
    for (let bytes = 0; next < entries.length && bytes < etcdLimits.maxPieceBytes; next++) {
      bytes += sizeOfEntry(entries[next]!);
      kvs.push(toKeyValue(call, entries[next]!));
    }
    chunks.push(responseType.encode({ range_response: next < entries.length ? { kvs } : { ...summary, kvs } }));
  } while (next < entries.length);
  return chunks;
}
