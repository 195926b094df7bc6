import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytes, type Field, int32, latin1, list, nullable, struct, text, uint } from '@conclave/formats/fields';
import * as fc from 'fast-check';
import { Packr } from 'msgpackr/pack';
import { hex } from '../../testing/plain.ts';
import { UnknownFormatError } from '../errors.ts';
import { BinaryWriter } from './binary.ts';
import { hashInto } from './hash.ts';
import { decodeRecord, encodeRecord, recordFormat, recordKey } from './record.ts';

const writer = new BinaryWriter();
const key = recordKey(1);
const fields = struct({ n: uint, mask: int32, name: nullable(text), prefix: latin1, values: list(bytes) });

test('a row survives a round trip and shares no memory with its record', async () => {
  const rows = fc.record(
    {
      n: fc.maxSafeNat(),
      mask: fc.integer(),
      name: fc.option(fc.string({ unit: 'binary', maxLength: 300, size: 'max' }).filter((s) => s[0] !== '\ufeff')),
      prefix: fc.uint8Array().map((codes) => String.fromCharCode(...codes)),
      values: fc.array(fc.uint8Array()),
    },
    { noNullPrototype: true },
  );
  await fc.assert(
    fc.property(rows, (row) => {
      const value = Buffer.from(encodeRecord(key, fields, row).value);
      const decoded = decodeRecord(key, fields, value).row;
      value.fill(0);
      assert.deepEqual(decoded, row);
    }),
  );
});

test('the bytes do not depend on property order, other properties or the sign of zero', () => {
  const pair = struct({ a: uint, b: uint });
  const reordered = { other: undefined, b: 2 ** 40, a: -0 };
  assert.equal(encoded(pair, reordered), '9200cb4270000000000000');
  assert.equal(encoded(pair, { a: 0, b: 2 ** 40 }), '9200cb4270000000000000');
});

test('a value that would not load is not written (msgpackr#195)', () => {
  for (const value of ['hi \ud83d', '\ufeffhi', undefined]) {
    assert.throws(() => encoded(nullable(text), value as string), /must be well-formed text/);
  }
  for (const value of [-1, 0.5, 2 ** 53, Number.NaN]) assert.throws(() => encoded(uint, value), /unsigned integer/);
});

test('hostile MessagePack with a valid checksum is reported as an unknown format', () => {
  const shared = [1];
  const hostile: Record<string, readonly [Uint8Array, RegExp]> = {
    'deep nesting': [new Uint8Array(1_000_000).fill(0x91), /call stack/],
    'a record definition': [new Packr().pack({ a: 1 }), /not extensible/],
    references: [new Packr({ structuredClone: true }).pack([shared, shared]), /disabled/],
    'a huge array': [Uint8Array.of(0xdd, 0xff, 0xff, 0xff, 0xff), /./],
    'trailing bytes': [Uint8Array.of(0x90, 0x90), /end of buffer not reached/],
    'a map': [Uint8Array.of(0x80), /must be an array/],
    nothing: [new Uint8Array(0), /./],
  };
  for (const [name, [content, message]] of Object.entries(hostile)) {
    const decode = (): unknown => decodeRecord(key, list(list(uint)), withChecksum(content));
    assert.throws(decode, { name: 'UnknownFormatError', message }, name);
  }
});

test('a mutated record with a valid checksum either has the declared fields or an unknown format', () => {
  const row = { n: 2 ** 40, mask: -5, name: 'é', prefix: 'p', values: [Uint8Array.of(1)] };
  const content = encodeRecord(key, fields, row).value.slice(1, -8);
  for (let offset = 0; offset < content.length; offset++) {
    for (let byte = 0; byte < 256; byte++) {
      let decoded: unknown;
      try {
        decoded = decodeRecord(key, fields, withChecksum(content.with(offset, byte))).row;
      } catch (error) {
        assert.ok(error instanceof UnknownFormatError, String(error));
        continue;
      }
      encoded<unknown>(fields, decoded);
    }
  }
});

/** Returns the MessagePack of a record. */
function encoded<Row>(field: Field<Row>, row: Row): string {
  return hex(encodeRecord(key, field, row).value.subarray(1, -8));
}

function withChecksum(content: Uint8Array): Uint8Array {
  const checksum = { high: 0, low: 0 };
  hashInto(checksum, key, 0, key.length);
  writer.begin().u8(recordFormat).raw(content).hashFrom(0, checksum);
  return writer.finish(checksum);
}

test('a field that a later level added changes only the records in which it is set', () => {
  const older = struct({ n: uint });
  const newer = struct({ n: uint, a: nullable(uint), b: nullable(uint) }, ['a', 'b']);
  const unset = { n: 1, a: null, b: null };
  assert.deepEqual(encodeRecord(key, newer, unset), encodeRecord(key, older, unset));
  for (const row of [unset, { ...unset, a: 0 }, { ...unset, b: 3 }])
    assert.deepEqual(decodeRecord(key, newer, encodeRecord(key, newer, row).value).row, row);
});
