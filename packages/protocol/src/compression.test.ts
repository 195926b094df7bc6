import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { constants, zstdCompressSync } from 'node:zlib';
import * as fc from 'fast-check';
import { pack } from 'msgpackr';
import { decodeOperation, encodeOperation, isPackedOperation, packOperation } from './codec.ts';
import { compress, decompress, isWorthCompressing } from './compression.ts';
import { limits } from './limits.ts';
import type { Put } from './operations/keys.ts';
import type { Operation } from './operations/operation.ts';
import { putsOf, verifyValues } from './packed-values.ts';

function noise(seed: number, length: number): Uint8Array {
  return new Uint8Array(createHash('shake128', { outputLength: length }).update(`${seed}`).digest());
}

/** Text that compresses to about 40%. */
function text(seed: number, length: number): Uint8Array {
  return noise(seed, length).map((byte) => 0x61 + (byte % 8));
}

function put(key: string, value: Uint8Array): Put {
  return { type: 'put', key: new TextEncoder().encode(key), value, lease: null, returnPrevious: false };
}

const texts = fc.tuple(fc.nat(), fc.integer({ min: 16_384, max: 100_000 })).map(([seed, size]) => text(seed, size));
const edits = fc.array(fc.tuple(fc.nat(), fc.nat(200), fc.uint8Array({ maxLength: 200 })), { maxLength: 5 });

function edit(base: Uint8Array, changes: readonly (readonly [number, number, Uint8Array])[]): Uint8Array {
  return changes.reduce((value, [position, removed, added]) => {
    const at = position % value.length;
    return new Uint8Array(Buffer.concat([value.subarray(0, at), added, value.subarray(at + removed)]));
  }, base);
}

/** Returns `null` if the input is refused. */
function tryDecompress(frame: Uint8Array, length: number, base?: Uint8Array): Uint8Array | null {
  try {
    return decompress({ frame, length }, base);
  } catch {
    return null;
  }
}

test('a difference restores the value, and is about as large as the edits', () => {
  fc.assert(
    fc.property(texts, edits, (base, changes) => {
      const value = edit(base, changes);
      const frame = compress(value, base)!;
      assert.deepEqual(decompress({ frame, length: value.length }, base), value);
      assert.ok(frame.length < value.length / 10, `${frame.length} bytes`);
    }),
  );
});

test('a small edit of the largest value stays small', () => {
  const base = noise(1, limits.maxValueBytes).map((byte) => 0x40 + (byte % 64));
  const frame = compress(edit(base, [[700_000, 5, Uint8Array.of(1)]]), base)!;
  assert.ok(frame.length < 1_000, `${frame.length} bytes`);
});

test('a wrong base, a damaged frame or a wrong length never gives another value', () => {
  const faults = fc.tuple(
    fc.constantFrom('base', 'frame', 'end', 'length'),
    fc.nat(),
    fc.integer({ min: 1, max: 255 }),
  );
  fc.assert(
    fc.property(texts, edits, faults, (base, changes, [fault, position, bits]) => {
      const value = edit(base, changes);
      const frame = new Uint8Array(compress(value, base)!);
      if (fault === 'base') base = base.with(position % base.length, base[position % base.length]! ^ bits);
      if (fault === 'frame') frame[position % frame.length]! ^= bits;
      const sent = fault === 'end' ? frame.subarray(0, position % frame.length) : frame;
      const result = tryDecompress(
        sent,
        value.length + (fault === 'length' ? bits * (position % 2 === 0 ? 1 : -1) : 0),
        base,
      );
      if (fault === 'end' || fault === 'length') assert.equal(result, null);
      else assert.deepEqual(result ?? value, value);
    }),
    { numRuns: 300 },
  );
});

test('a frame that expands past its stated length is refused, and so is one that needs a larger window', () => {
  assert.equal(tryDecompress(compress(new Uint8Array(2 ** 26))!, 20_000), null);
  // The frame has one block that repeats a byte. The descriptors ask for 16 KiB and for 128 MiB.
  const checksum = compress(new Uint8Array(16_384).fill(0x61))!.subarray(-4).toHex();
  const withWindow = (descriptor: string): Uint8Array =>
    Uint8Array.fromHex(`28b52ffd04${descriptor}03000261${checksum}`);
  assert.equal(tryDecompress(withWindow('20'), 16_384)?.length, 16_384);
  assert.equal(tryDecompress(withWindow('88'), 16_384), null);
});

test('only one whole frame with a checksum is unpacked, because releases of Node.js differ on the rest', () => {
  const value = text(1, 20_000);
  const frame = compress(value)!;
  const skippable = Uint8Array.fromHex('502a4d1800000000');
  const halves = [value.subarray(0, 10_000), value.subarray(10_000)].map((half) => compress(half)!);
  const withoutChecksum = zstdCompressSync(value, { params: { [constants.ZSTD_c_checksumFlag]: 0 } });
  for (const parts of [
    [frame, Uint8Array.of(1)],
    [skippable, frame],
    [frame, skippable],
    halves,
    [withoutChecksum],
    [frame.subarray(0, -2)],
  ])
    assert.throws(() => decompress({ frame: Buffer.concat(parts), length: value.length }), /not one Zstandard frame/);
});

test('a base that starts like a trained dictionary is not used', () => {
  const base = text(1, 20_000);
  base.set([0x37, 0xa4, 0x30, 0xec]);
  assert.equal(compress(base, base), null);
});

test('small, random and barely compressible values are left as they are', () => {
  const base64 = new TextEncoder().encode(noise(1, 30_000).toBase64());
  assert.deepEqual([text(1, 16_383), noise(1, 50_000), text(1, 16_384)].map(isWorthCompressing), [false, false, true]);
  for (const value of [text(1, 16_383), noise(1, 50_000), base64]) {
    const encoded = encodeOperation(put('k', value));
    assert.equal(packOperation(encoded), encoded);
  }
});

test('a packed operation decodes to the same puts', () => {
  const values = fc.oneof(
    texts,
    fc.uint8Array(),
    fc.nat().map((seed) => noise(seed, 20_000)),
  );
  const branch = fc.array(values, { maxLength: 3 }).map((all) => all.map((value, i) => put(`k${i}`, value)));
  const transactions = fc.tuple(branch, branch).map(([then, otherwise]) => {
    return { type: 'txn', compares: [], then, else: otherwise } as const;
  });
  fc.assert(
    fc.property(
      fc.oneof(
        transactions,
        values.map((value) => put('k', value)),
      ),
      (operation: Operation) => {
        const encoded = encodeOperation(operation);
        const packed = packOperation(encoded);
        assert.equal(
          isPackedOperation(packed),
          putsOf(operation).some(({ value }) => isWorthCompressing(value)),
        );
        assert.deepEqual(encodeOperation(decodeOperation(packed)), encoded);
      },
    ),
  );
});

test('the limits of a packed operation count its real size, before anything is unpacked', () => {
  const decodePacked = (lengths: readonly number[], operation: Operation): Operation =>
    decodeOperation(pack([25, lengths, Buffer.from(encodeOperation(operation))]));
  const garbage = put('a', Uint8Array.of(1, 2, 3));
  const two = { type: 'txn', compares: [], then: [garbage], else: [garbage] } as const;
  const refusals: readonly (readonly [readonly number[], Operation, RegExp])[] = [
    [[limits.maxValueBytes + 1], garbage, /1572864/],
    [[limits.maxValueBytes, limits.maxValueBytes], two, /the limit is 2031616/],
    [[20_000], two, /a length for each put/],
    [[], { type: 'leaseRevoke', lease: 1 }, /needs a put or a txn/],
    [[100], garbage, /100 bytes must not be packed into 3/],
    [[20_000], put('a', new Uint8Array(10_001)), /must not be packed into 10001/],
  ];
  for (const [lengths, operation, message] of refusals) assert.throws(() => decodePacked(lengths, operation), message);
  const unverified = decodePacked([20_000], garbage);
  assert.throws(() => verifyValues(unverified), { code: 'INVALID_ARGUMENT', message: /cannot decompress 20000 bytes/ });
});
