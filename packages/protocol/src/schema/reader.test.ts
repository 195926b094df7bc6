import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Packr } from 'msgpackr/pack';
import { Unpackr } from 'msgpackr/unpack';
import * as arbitrary from '../../testing/arbitrary.ts';
import { decodeClientFrame } from '../../testing/frames.ts';
import { decodeOperation, decodeResult, encodeOperation, encodeResult } from '../codec.ts';
import { ProtocolError } from '../error.ts';
import { encodeClientFrame } from '../frame.ts';
import { list, nullable, struct } from './composites.ts';
import { boolean, bytes, integer, record, string } from './primitives.ts';
import { decodeExact, decodePrefix, type Schema } from './schema.ts';
import { SchemaViolation } from './violation.ts';

const number = integer(0);
const numbers = list(number, 1_000);
const short = string(100);
const blob = bytes(0, 1_000);
const names = record(40);
const mixed = record<string | number>(40, { allowsIntegers: true });

const hex = (digits: string): Uint8Array => new Uint8Array(Buffer.from(digits.replaceAll(' ', ''), 'hex'));

function assertRejected(type: Schema, digits: string | Uint8Array, message: RegExp): void {
  const input = typeof digits === 'string' ? hex(digits) : digits;
  assert.throws(
    () => decodeExact(type, input),
    (error) => {
      assert.ok(error instanceof SchemaViolation, String(error));
      assert.match(error.message, message);
      return true;
    },
  );
}

/** Estimates what decoding allocated: one unit per value, plus the length of binary fields. */
function estimateSize(value: unknown): number {
  if (typeof value === 'string') return 1;
  if (value instanceof Uint8Array) return 1 + value.length;
  if (typeof value !== 'object' || value === null) return 1;
  return Object.values(value).reduce<number>((sum, element) => sum + estimateSize(element), 1);
}

interface Codec {
  readonly decode: (bytes: Uint8Array) => unknown;
  readonly encode: (value: never) => Uint8Array;
}

const codecs: readonly Codec[] = [
  { decode: decodeOperation, encode: encodeOperation },
  { decode: decodeResult, encode: encodeResult },
  { decode: decodeClientFrame, encode: encodeClientFrame },
];

/** Returns whether any decoder accepts the input. Asserts that accepted values are small and survive a round trip. */
function checkDecoders(input: Uint8Array): boolean {
  let accepted = false;
  for (const { decode, encode } of codecs) {
    let value: unknown;
    try {
      value = decode(input);
    } catch (error) {
      assert.ok(error instanceof ProtocolError, String(error));
      continue;
    }
    accepted = true;
    // A single tag byte can decode to several values.
    assert.ok(estimateSize(value) <= 8 * input.length, 'the decoded value is too large for its input');
    // A result may hold an enumeration value of a newer release, which has no encoding here.
    if (!JSON.stringify(value).includes('"unknown"')) assert.deepEqual(decode(encode(value as never)), value);
  }
  return accepted;
}

test('random bytes are rejected or decode to a value of proportional size', async () => {
  // Purely random bytes are almost never valid, so mix in short arrays of small integers.
  const shaped = fc
    .array(fc.nat({ max: 127 }), { maxLength: 5 })
    .map((fields) => Uint8Array.of(0x90 + fields.length, ...fields));
  let accepted = 0;
  await fc.assert(
    fc.property(fc.oneof(fc.uint8Array({ maxLength: 64 }), shaped), (input) => {
      if (checkDecoders(input)) accepted += 1;
    }),
    { numRuns: 20_000 },
  );
  assert.ok(accepted > 0);
});

test('corrupted encodings are rejected or decode to a value of proportional size', async () => {
  const valid = fc.oneof(
    arbitrary.operation.map(encodeOperation),
    arbitrary.result.map(encodeResult),
    fc.array(arbitrary.clientMessage, { maxLength: 4 }).map(encodeClientFrame),
  );
  const damage = fc.array(fc.tuple(fc.nat(), fc.nat({ max: 255 })), { minLength: 1, maxLength: 4 });
  let accepted = 0;
  await fc.assert(
    fc.property(valid, damage, fc.nat({ max: 3 }), (input, changes, cut) => {
      const damaged = new Uint8Array(input.subarray(0, input.length - cut));
      for (const [at, byte] of changes) if (damaged.length > 0) damaged[at % damaged.length] = byte;
      if (checkDecoders(damaged)) accepted += 1;
    }),
    { numRuns: 5_000 },
  );
  assert.ok(accepted > 0);
});

test('a truncated encoding is rejected', async () => {
  await fc.assert(
    fc.property(arbitrary.operation.map(encodeOperation), (input) => {
      for (let end = 0; end < Math.min(input.length, 64); end++) {
        assert.throws(() => decodeOperation(input.subarray(0, end)), ProtocolError);
      }
    }),
    { numRuns: 100 },
  );
});

test('the reader accepts what msgpackr writes', async () => {
  const unpackr = new Unpackr({ useRecords: false, int64AsType: 'bigint', copyBuffers: true });
  const packr = new Packr({ useRecords: false });
  /** msgpackr writes int 64 only for a BigInt, so numbers above 32 bits must be BigInts. */
  const reencode = (input: Uint8Array): Uint8Array => new Uint8Array(packr.pack(unpackr.unpack(input)));
  await fc.assert(
    fc.property(
      arbitrary.operation,
      arbitrary.result,
      fc.array(arbitrary.clientMessage, { maxLength: 4 }),
      (operation, result, messages) => {
        assert.deepEqual(
          decodeOperation(reencode(encodeOperation(operation))),
          decodeOperation(encodeOperation(operation)),
        );
        assert.deepEqual(decodeResult(reencode(encodeResult(result))), decodeResult(encodeResult(result)));
        assert.deepEqual(decodeClientFrame(reencode(encodeClientFrame(messages))), messages);
      },
    ),
    { numRuns: 500 },
  );
});

test('integers and lengths are accepted in every width', () => {
  for (const digits of ['07', 'cc 07', 'cd 00 07', 'ce 00 00 00 07', 'cf 00 00 00 00 00 00 00 07']) {
    assert.equal(decodeExact(number, hex(digits)), 7);
  }
  for (const digits of ['d0 07', 'd1 00 07', 'd2 00 00 00 07', 'd3 00 00 00 00 00 00 00 07']) {
    assert.equal(decodeExact(number, hex(digits)), 7);
  }
  assert.equal(decodeExact(number, hex('cf 00 1f ff ff ff ff ff ff')), Number.MAX_SAFE_INTEGER);
  assert.equal(decodeExact(number, hex('ce ff ff ff ff')), 0xffff_ffff);
  for (const digits of ['a2 c3 a9', 'd9 02 c3 a9', 'da 00 02 c3 a9', 'db 00 00 00 02 c3 a9']) {
    assert.equal(decodeExact(short, hex(digits)), 'é');
  }
  for (const digits of ['c4 01 09', 'c5 00 01 09', 'c6 00 00 00 01 09']) {
    assert.deepEqual(decodeExact(blob, hex(digits)), Uint8Array.of(9));
  }
  for (const digits of ['91 09', 'dc 00 01 09', 'dd 00 00 00 01 09']) {
    assert.deepEqual(decodeExact(numbers, hex(digits)), [9]);
  }
});

test('negative and unsafe integers are rejected', () => {
  assertRejected(number, 'ff', /^must be at least 0, got -1$/);
  assertRejected(number, 'd0 80', /^must be at least 0, got -128$/);
  assertRejected(number, 'd1 ff fe', /^must be at least 0, got -2$/);
  assertRejected(number, 'd2 80 00 00 00', /^must be at least 0, got -2147483648$/);
  assertRejected(number, 'cf 00 20 00 00 00 00 00 00', /integer is outside 0\.\.9007199254740991/);
  assertRejected(number, 'd3 ff ff ff ff ff ff ff ff', /integer is outside/);
});

test('decodePrefix reads one value and ignores the rest', () => {
  assert.deepEqual(decodePrefix(list(short, 2), hex('92 a1 61 a0 ff c1')), ['a', '']);
  assert.throws(() => decodePrefix(list(short, 2), hex('92 a1 61')), SchemaViolation);
});

test('trailing bytes and empty input are rejected', () => {
  assertRejected(number, '01 02 03', /^2 trailing bytes after the value$/);
  assertRejected(number, '', /^unexpected end of input$/);
});

test('attack: arrays nested a million deep are read only as deep as the schema', () => {
  assertRejected(numbers, new Uint8Array(1_000_000).fill(0x91), /^\[0\]: expected an integer, got an array$/);
  assert.throws(() => decodeClientFrame(new Uint8Array(1_000_000).fill(0x91)), /expected a tag, got an array/);
});

test('attack: an array header that declares four billion elements', () => {
  assertRejected(numbers, 'dd ff ff ff ff 00', /^4294967295 elements declared, 1 bytes left$/);
  assertRejected(names, 'dd ff ff ff fe 00', /^4294967294 elements declared, 1 bytes left$/);
  assertRejected(struct({ number }), 'dd ff ff ff ff 00', /^4294967295 elements declared/);
});

test('attack: an oversized list is rejected before its elements are read', () => {
  const input = new Uint8Array(5_003).fill(0xc1);
  input.set([0xdc, 0x13, 0x88]);
  assertRejected(numbers, input, /^5000 elements, the limit is 1000$/);
});

test('attack: bin 32 and str 32 headers of four gigabytes', () => {
  assertRejected(blob, 'c6 ff ff ff ff 00', /^4294967295 bytes declared, 1 left$/);
  assertRejected(short, 'db 80 00 00 00', /^2147483648 bytes declared, 0 left$/);
});

test('attack: a header that is truncated in its length field', () => {
  for (const header of ['c4', 'c5 00', 'c6 00 00 00']) assertRejected(blob, header, /^unexpected end of input$/);
  for (const header of ['d9', 'da 00', 'db 00 00']) assertRejected(short, header, /^unexpected end of input$/);
  for (const header of ['dc 00', 'dd 00 00 00']) assertRejected(numbers, header, /^unexpected end of input$/);
  for (const header of ['cc', 'cd 00', 'ce 00', 'cf 00', 'd0', 'd1 00', 'd2 00', 'd3 00']) {
    assertRejected(number, header, /^unexpected end of input$/);
  }
  assertRejected(short, 'a5 61', /^5 bytes declared, 1 left$/);
});

test('attack: extension types, including records and pointers (CVE-2023-52079)', () => {
  for (const digits of [
    'd4 72 40',
    'd5 72 40 01',
    'd6 69 00 00 00 01',
    'd6 70 00 00 00 01',
    'd6 ff 00 00 00 00',
    'd7 ff 00 00 00 00 00 00 00 00',
    'd4 73 00',
    'c7 02 74 01 00',
    'c8 00 02 74 01 00',
    'c9 00 00 00 02 74 01 00',
    'd8 42 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00',
    'd4 00 00',
  ]) {
    for (const type of [number, boolean, short, blob, numbers, names, nullable(number), struct({ number })]) {
      assertRejected(type, digits, /, got an extension$/);
    }
  }
});

test('attack: maps, floats and the unused byte 0xc1', () => {
  assertRejected(number, '81 a9 5f 5f 70 72 6f 74 6f 5f 5f 01', /^expected an integer, got a map$/);
  assertRejected(numbers, 'de 00 01 a1 61 01', /^expected an array, got a map$/);
  assertRejected(names, 'df 00 00 00 00', /^expected an array, got a map$/);
  assertRejected(number, 'ca 7f c0 00 00', /^expected an integer, got a floating-point number$/);
  assertRejected(number, 'cb 7f f8 00 00 00 00 00 00', /, got a floating-point number$/);
  assertRejected(number, 'c1', /, got the unused byte 0xc1$/);
});

test('a string must be valid UTF-8, within its limit and without a byte order mark', () => {
  for (const length of [1, 23, 24, 25, 60]) {
    const ascii = 'x'.repeat(length);
    const input = new Uint8Array([0xd9, length, ...Buffer.from(ascii)]);
    assert.equal(decodeExact(short, input), ascii);
    input[2] = 0xff;
    assertRejected(short, input, /^invalid UTF-8$/);
    input[2] = 0x78;
    input[length + 1] = 0xc3;
    assertRejected(short, input, /^invalid UTF-8$/);
  }
  assertRejected(short, 'a3 ed a0 80', /^invalid UTF-8$/);
  assertRejected(short, 'a3 ef bb bf', /^must not start with a byte order mark/);
  assertRejected(short, new Uint8Array([0xd9, 101, ...new Uint8Array(101)]), /^101 bytes of UTF-8, the limit is 100$/);
});

test('a record must have unique names, valid values and a bounded size', () => {
  assert.deepEqual(decodeExact(names, hex('92 a1 61 a1 62')), { a: 'b' });
  assert.deepEqual(decodeExact(mixed, hex('94 a1 61 07 a1 62 a1 63')), { a: 7, b: 'c' });
  const own = decodeExact(names, hex('92 a9 5f 5f 70 72 6f 74 6f 5f 5f a1 62'));
  assert.deepEqual(Object.entries(own), [['__proto__', 'b']]);
  assertRejected(names, '91 a1 61', /^the last name has no value$/);
  assertRejected(names, '92 a1 61 07', /^expected a string, got number$/);
  assertRejected(mixed, '92 07 07', /^expected a string, got number$/);
  assertRejected(mixed, '92 a1 61 ff', /^must be at least 0, got -1$/);
  assertRejected(names, '94 a1 61 a0 a1 61 a0', /^duplicate name "a"$/);
  assertRejected(
    names,
    new Uint8Array([0x92, 0xa1, 0x61, 0xd9, 40, ...new Uint8Array(40)]),
    /^41 bytes of UTF-8, the limit is 40$/,
  );
  assertRejected(mixed, `9c ${'a1 61 07 '.repeat(6)}`, /duplicate name/);
  assertRejected(mixed, '9a a1 61 07 a1 62 07 a1 63 07 a1 64 07 a1 65 07', /^45 bytes of UTF-8, the limit is 40$/);
});
