import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HeaderBlockMeter } from './header-block-meter.ts';

const [data, headers, continuation, endHeaders] = [0, 1, 9, 4];

function frame(type: number, flags: number, length: number): Buffer {
  const bytes = Buffer.alloc(9 + length, headers);
  bytes.writeUIntBE(length, 0, 3);
  bytes.set([type, flags], 3);
  return bytes;
}

test('a header block counts until its last frame is complete, however the input is split', () => {
  for (const pieceBytes of [1, 7, 4_096]) {
    const meter = new HeaderBlockMeter();
    const after = (...parts: Buffer[]): number => {
      const input = Buffer.concat(parts);
      for (let at = 0; at < input.length; at += pieceBytes) meter.read(input.subarray(at, at + pieceBytes));
      return meter.bytes;
    };
    const last = frame(continuation, endHeaders, 50);
    assert.equal(after(Buffer.alloc(24, headers), frame(headers, endHeaders, 30), frame(data, 0, 300)), 0);
    assert.equal(after(frame(headers, 0, 100), frame(continuation, 0, 300)), 400);
    assert.equal(after(last.subarray(0, -1)), 449);
    assert.equal(after(last.subarray(-1)), 0);
    assert.equal(after(frame(headers, 0, 5), frame(continuation, endHeaders, 0)), 0);
  }
});

test('a header block is taken for trailers unless it opens a stream', () => {
  const reservedBit = 2 ** 31;
  const hasTrailers = (...frames: (readonly [type: number, stream: number])[]): boolean => {
    const meter = new HeaderBlockMeter();
    meter.read(Buffer.alloc(24));
    for (const [type, stream] of frames) {
      const bytes = frame(type, 0, 0);
      bytes.writeUInt32BE(stream, 5);
      meter.read(bytes);
    }
    return meter.hasTrailers;
  };
  assert.equal(hasTrailers([headers, 1], [continuation, 1], [headers, 5], [data, 1]), false);
  assert.equal(hasTrailers([headers, 1], [headers, 3], [headers, 1], [headers, 5]), true);
  assert.equal(hasTrailers([headers, 1], [headers, reservedBit + 1]), true);
});
