// Streams with valid checksums but invalid content, as a buggy or hostile sender could produce.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32 } from 'node:zlib';
import { bytes, founders, hasCode, position } from '../../testing/conformance/fixtures.ts';
import { maxValueBytes } from '../bounds.ts';
import { ChunkKind, chunkHeaderBytes, encodeHead, encodeTrailer, sealChunk } from './chunk.ts';
import { ChunkDecoder } from './chunk-decoder.ts';

const meta = { id: 'made-up', position: position(9, 2), configuration: founders };
const expected = { clusterId: 'intake', meta };
const head = { ...expected, digest: bytes('digest'), bytes: 100, savedAtMs: 0 };

/** Builds correctly chained chunks for a decoder. */
class Sender {
  readonly decoder = new ChunkDecoder(expected, crc32);
  #crc = 0;

  /** Returns a function that feeds the chunk to the decoder. A rejected chunk does not advance the chain. */
  offer(kind: ChunkKind, payload: Uint8Array): () => readonly unknown[] {
    const frame = new Uint8Array(chunkHeaderBytes + payload.length);
    frame.set(payload, chunkHeaderBytes);
    const crc = sealChunk(frame, kind, this.decoder.next, this.#crc, crc32);
    return () => {
      const taken = this.decoder.take(frame);
      this.#crc = crc;
      return taken;
    };
  }

  head(): this {
    this.offer(ChunkKind.Head, encodeHead(head).subarray(chunkHeaderBytes))();
    return this;
  }

  records(...parts: readonly Uint8Array[]): () => readonly unknown[] {
    return this.offer(ChunkKind.Records, Buffer.concat(parts));
  }

  trailer(records: number, total: number): () => readonly unknown[] {
    return this.offer(ChunkKind.Trailer, encodeTrailer({ records, bytes: total }).subarray(chunkHeaderBytes));
  }
}

const u32 = (value: number): Buffer => {
  const field = Buffer.alloc(4);
  field.writeUInt32BE(value);
  return field;
};
const none = u32(0);
const record = (key: string, value: string, valueBytes = value.length): Buffer =>
  Buffer.concat([u32(key.length), u32(valueBytes), Buffer.from(key), Buffer.from(value)]);

test('a trailer with wrong totals is rejected, and the right one is still accepted', () => {
  const sender = new Sender().head();
  sender.records(none, record('a', '1'), record('b', '22'))();
  for (const [records, total] of [
    [1, 5],
    [3, 5],
    [2, 4],
  ] as const) {
    assert.throws(sender.trailer(records, total), hasCode('bad-chunk'));
  }
  assert.throws(() => sender.decoder.complete, hasCode('bad-chunk'));
  sender.trailer(2, 5)();
  assert.deepEqual(sender.decoder.complete, head);
});

test('out-of-order keys are rejected within and across chunks, without side effects', () => {
  const sender = new Sender().head();
  assert.throws(sender.records(none, record('b', '1'), record('a', '1')), hasCode('bad-chunk'));
  assert.throws(sender.records(none, record('b', '1'), record('b', '1')), hasCode('bad-chunk'));
  assert.equal(sender.records(none, record('b', '1'))().length, 1);
  for (const key of ['b', 'a', '']) {
    assert.throws(sender.records(none, record(key, '1')), hasCode('bad-chunk'), key);
  }
  assert.equal(sender.records(none, record('ba', '1'))().length, 1);
  sender.trailer(2, 5)();
});

test('a split value must be continued exactly to its end', () => {
  const sender = new Sender().head();
  assert.throws(sender.records(u32(1), Buffer.from('x')), hasCode('bad-chunk'));
  assert.deepEqual(sender.records(none, record('a', 'be', 6))(), []);
  assert.throws(sender.trailer(1, 7), hasCode('bad-chunk'));
  assert.throws(sender.records(none, record('b', '1')), hasCode('bad-chunk'));
  assert.throws(sender.records(u32(2), Buffer.from('gi'), record('b', '1')), hasCode('bad-chunk'));
  assert.throws(sender.records(u32(5), Buffer.from('gin n')), hasCode('bad-chunk'));
  assert.throws(sender.records(u32(5), Buffer.from('gin')), hasCode('bad-chunk'));
  assert.deepEqual(sender.records(u32(2), Buffer.from('gi'))(), []);
  const [one, other] = sender.records(u32(2), Buffer.from('ns'), record('b', '1'))() as { value: Uint8Array }[];
  assert.deepEqual([text(one!.value), text(other!.value)], ['begins', '1']);
  sender.trailer(2, 9)();
});

test('oversized, truncated and unknown chunks are rejected', () => {
  const sender = new Sender().head();
  const wrong = {
    'an empty payload of records': sender.records(Buffer.of(1)),
    'an oversized value': sender.records(none, record('a', '', maxValueBytes + 1)),
    'an oversized key': sender.records(none, u32(2 ** 31), none),
    'half a header': sender.records(none, u32(1)),
    'a second head': sender.offer(ChunkKind.Head, encodeHead(head).subarray(chunkHeaderBytes)),
    'an unknown kind': sender.offer(3 as ChunkKind, bytes('{}')),
    'a trailer with invalid JSON': sender.offer(ChunkKind.Trailer, bytes('{')),
  };
  for (const [what, take] of Object.entries(wrong)) assert.throws(take, hasCode('bad-chunk'), what);
  sender.trailer(0, 0)();
});

test('a head must match the expected snapshot, in any field order', () => {
  const others = [
    { ...head, clusterId: 'other' },
    { ...head, meta: { ...meta, id: 'other' } },
    { ...head, meta: { ...meta, position: position(9, 3) } },
    { ...head, meta: { ...meta, configuration: { ...founders, learners: founders.voters } } },
  ];
  for (const other of others) {
    const sender = new Sender();
    const payload = encodeHead(other).subarray(chunkHeaderBytes);
    assert.throws(sender.offer(ChunkKind.Head, payload), hasCode('bad-chunk'), JSON.stringify(other));
  }
  const fields = JSON.parse(text(encodeHead(head).subarray(chunkHeaderBytes))) as object;
  const reversed = Object.fromEntries(Object.entries(fields).toReversed());
  const sender = new Sender();
  sender.offer(ChunkKind.Head, bytes(JSON.stringify(reversed)))();
  assert.deepEqual(sender.decoder.head, head);
});

function text(value: Uint8Array): string {
  return new TextDecoder().decode(value);
}
