// Encoding of cached responses, for sessions and for idempotency keys.
import { type ErrorCode, encodeResult, errorCodes } from '@conclave/protocol';
import type { RecordReader, RecordWriter } from '../encoding/record-codec.ts';
import type { CachedResponse } from '../sessions/cached-response.ts';
import type { ResponseRing } from '../sessions/response-ring.ts';

/** Stored on disk. Never renumber. */
const form = { result: 0, error: 1, forgotten: 2, request: 3, refused: 4, cancelled: 5, released: 6 } as const;

const codesByNumber = new Map(
  Object.entries(errorCodes).map(([code, { number }]) => [number as number, code as ErrorCode]),
);

export function writeResponse(writer: RecordWriter, cached: CachedResponse): void {
  switch (cached.form) {
    case 'result':
      writer.u8(form.result).blob(encodeResult(cached.result));
      return;
    case 'error':
      writer
        .u8(form.error)
        .u16(errorCodes[cached.code].number)
        .u8(cached.outcome === 'unknown' ? 1 : 0);
      if (cached.number === null) writer.u8(0);
      else writer.u8(1).u64(cached.number);
      return;
    case 'bytes':
      writer.u8(form.result).blob(cached.bytes);
      return;
    case 'forgotten':
      writer.u8(form.forgotten).u64(cached.revision);
      return;
    case 'released':
      writer.u8(form.released).u64(cached.fence);
      return;
    case 'request':
    case 'refused':
    case 'cancelled':
      writer.u8(form[cached.form]);
  }
}

export function readResponse(reader: RecordReader): CachedResponse {
  const tag = reader.u8();
  switch (tag) {
    case form.result:
      return { form: 'bytes', bytes: reader.blob().slice() };
    case form.error:
      return readError(reader);
    case form.forgotten:
      return { form: 'forgotten', revision: reader.u64() };
    case form.request:
      return { form: 'request' };
    case form.refused:
      return { form: 'refused' };
    case form.cancelled:
      return { form: 'cancelled' };
    default:
      reader.expect(tag === form.released, 'unknown response form');
      return { form: 'released', fence: reader.u64() };
  }
}

function readError(reader: RecordReader): CachedResponse {
  const code = codesByNumber.get(reader.u16());
  reader.expect(code !== undefined, 'unknown error code');
  const outcome = reader.u8() === 0 ? 'not-applied' : 'unknown';
  return { form: 'error', code, outcome, number: reader.u8() === 0 ? null : reader.u64() };
}

/** Writes one revision for each sequence number up to the ring's last put, or 0 if it has no put response. */
export function writePutResponses(writer: RecordWriter, ring: ResponseRing): void {
  const entries = ring.toArray();
  const count = entries.findLastIndex((entry) => typeof entry === 'number') + 1;
  writer.u16(count);
  for (const entry of entries.slice(0, count)) writer.varint(typeof entry === 'number' ? entry : 0);
}

export function readPutResponses(reader: RecordReader, ring: ResponseRing): void {
  const count = reader.u16();
  for (let offset = 0; offset < count; offset++) {
    const revision = reader.varint();
    if (revision > 0) ring.set(ring.start + offset, revision);
  }
}
