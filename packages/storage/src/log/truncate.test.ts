import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { index } from '../../testing/conformance/fixtures.ts';
import { RecordIndex } from './truncate.ts';

type Step = { readonly kind: 'append' | 'takeFrom' | 'takeBefore' | 'atOrBefore'; readonly by: number };

const anyStep: fc.Arbitrary<Step> = fc.record({
  kind: fc.constantFrom('append', 'append', 'append', 'takeFrom', 'takeBefore', 'atOrBefore'),
  by: fc.nat(40),
});

test('the record index matches a sorted list under appends and removals at both ends', async () => {
  await fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 60 }), (steps) => {
      const records = new RecordIndex([]);
      let model: number[] = [];
      for (const { kind, by } of steps) {
        if (kind === 'append') {
          const first = (model.at(-1) ?? by) + 1 + (by % 3);
          model.push(first);
          records.append(index(first));
        } else if (kind === 'takeFrom') {
          const from = (model.at(-1) ?? 0) - by;
          assert.deepEqual(
            records.takeFrom(index(from)),
            model.filter((first) => first >= from),
          );
          model = model.filter((first) => first < from);
        } else if (kind === 'takeBefore') {
          const end = (model[0] ?? 0) + by;
          const deleted = model.filter((first) => first < end).slice(0, by % 5);
          assert.deepEqual(records.takeBefore(index(end), by % 5), deleted);
          model = model.slice(deleted.length);
        } else {
          const at = (model[0] ?? 0) + by - 5;
          assert.equal(records.atOrBefore(index(at)), model.findLast((first) => first <= at) ?? null);
        }
        assert.equal(records.size, model.length);
      }
    }),
  );
});

test('the record index stays correct when its array is compacted', () => {
  const firstIndexes = Array.from({ length: 20_000 }, (_, i) => index(i + 1));
  const records = new RecordIndex(firstIndexes);
  for (let left = 20_000; left > 0; left -= 100) {
    assert.equal(records.size, left);
    assert.deepEqual(records.takeBefore(index(20_001), 100), firstIndexes.slice(20_000 - left, 20_000 - left + 100));
  }
  assert.equal(records.atOrBefore(index(20_000)), null);
});
