import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32 } from 'node:zlib';
import { bytes, founders, hasCode, position } from '../../testing/conformance/fixtures.ts';
import { decodeCheckpoint, encodeCheckpoint } from './checkpoint-record.ts';

const record = {
  storeUuid: '01234567-89ab-4cde-8f01-23456789abcd',
  generation: 3,
  checkpoint: { position: position(7, 2), configuration: founders, digest: bytes('digest') },
};

/** Encodes the record with the given format version and a valid checksum. */
function inFormat(format: number): Buffer {
  const encoded = encodeCheckpoint(record);
  encoded[0] = format;
  encoded.writeUInt32BE(crc32(encoded.subarray(0, -4)), encoded.length - 4);
  return encoded;
}

test('a checkpoint record round-trips in format 1, and an unknown format is rejected', () => {
  assert.deepEqual(decodeCheckpoint(encodeCheckpoint(record)), record);
  assert.deepEqual(decodeCheckpoint(inFormat(1)), record);
  assert.throws(() => decodeCheckpoint(inFormat(2)), hasCode('unknown-format'));
});
