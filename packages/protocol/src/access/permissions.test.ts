import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareBytes } from '@conclave/formats';
import * as fc from 'fast-check';
import type { KeyRange } from '../operations/keys.ts';
import { describeGrant, Permissions } from './permissions.ts';

function keysUpTo(length: number): number[][] {
  return length === 0
    ? [[]]
    : [[], ...[0, 1, 2].flatMap((byte) => keysUpTo(length - 1).map((rest) => [byte, ...rest]))];
}

function contains({ end, key: from }: KeyRange, key: Uint8Array): boolean {
  if (end === null) return compareBytes(from, key) === 0;
  return compareBytes(from, key) <= 0 && (end.length === 0 || compareBytes(key, end) < 0);
}

test('a range is allowed exactly if each of its keys is in some grant', async () => {
  const universe = keysUpTo(3).map((key) => Uint8Array.from(key));
  const bound = fc.constantFrom(...universe.filter(({ length }) => length <= 2));
  const ranges = fc.record({ key: bound, end: fc.option(bound) }).filter((range) => contains(range, range.key));
  const property = fc.property(fc.array(ranges, { maxLength: 5 }), ranges, (granted, wanted) => {
    const permissions = new Permissions(granted.map((range) => ({ permission: 'locks hold', range })));
    const expected = universe.every((key) => !contains(wanted, key) || granted.some((range) => contains(range, key)));
    assert.equal(permissions.allows('locks hold', wanted), expected);
    assert.equal(permissions.allows('locks read', wanted), expected);
    assert.equal(permissions.allows('locks revoke', wanted), false);
  });
  await fc.assert(property, { numRuns: 2_000 });
});

test('a described grant cannot inject lines or quotes into a log', () => {
  const range = { key: Uint8Array.of(0x0a, 0x22, 0x2f), end: Uint8Array.of(0x0a, 0x22, 0x30) };
  assert.equal(describeGrant({ permission: 'keys read', range }), String.raw`keys read on the prefix "\x0a\x22/"`);
});

test('only a grant on a whole namespace covers the records of its documents', () => {
  const encode = (text: string): Uint8Array => new TextEncoder().encode(text);
  const reading = (from: string, to: string): Permissions =>
    new Permissions([{ permission: 'keys read', range: { key: encode(from), end: encode(to) } }]);
  const release = { key: encode('conclave/release/shop/config/a'), end: null };
  const [namespace, documents, wider] = [
    reading('shop/', 'shop0'),
    reading('shop/config/', 'shop/config0'),
    reading('r', 'u'),
  ];
  assert.deepEqual(
    [namespace, documents, wider].map((one) => one.allows('keys read', release)),
    [true, false, false],
  );
  // Replacing the grant with the wider range is a revocation.
  assert.deepEqual([wider.includes(namespace.grants), namespace.includes(documents.grants)], [false, true]);
});
