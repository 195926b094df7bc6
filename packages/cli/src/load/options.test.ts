import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type LoadOptions, resolveOptions } from './options.ts';

const invalid: readonly [Partial<LoadOptions>, RegExp][] = [
  [{ outstanding: 0 }, /outstanding must be from 1 to 65536, got 0/],
  [{ outstanding: 1.5 }, /outstanding must be an integer, got 1.5/],
  [{ connections: 3, outstanding: 2 }, /connections must be from 1 to 2, got 3/],
  [{ keys: 7, outstanding: 8 }, /keys must be from 8 to \d+, got 7/],
  [{ valueBytes: 15, verify: true }, /valueBytes must be from 16 to \d+, got 15/],
  [{ seconds: Number.NaN }, /seconds must be .*, got NaN/],
  [{ rate: 0 }, /rate must be .*, got 0/],
  [{ filled: true }, /filled requires prefix/],
  [{ filled: true, prefix: 'p/', verify: true }, /filled cannot be combined with verify/],
];

for (const [options, message] of invalid) {
  test(`${JSON.stringify(options)} is rejected with a descriptive error`, () => {
    assert.throws(() => resolveOptions({ work: 'put', endpoints: [], ...options }), message);
  });
}

test('defaults scale with the number of outstanding operations', () => {
  const { connections, keys, lockNames } = resolveOptions({ work: 'put', endpoints: [], outstanding: 20_000 });
  assert.deepEqual({ connections, keys, lockNames }, { connections: 50, keys: 20_000, lockNames: 20_000 });
});
