import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits } from '@conclave/protocol';
import * as fc from 'fast-check';
import type { ResponseRecord } from './cached-response.ts';
import { ResponseRing, type RingEntry } from './response-ring.ts';

test('the ring matches a map while it wraps, grows and skips ahead', async () => {
  const offset = fc.oneof(fc.nat(9), fc.nat(limits.maxSessionWindow - 1));
  const steps = fc.array(fc.tuple(fc.constantFrom('put', 'record', 'advance'), offset), { maxLength: 60, size: 'max' });
  await fc.assert(
    fc.property(fc.constantFrom(1, 2 ** 32 - 5, 2 ** 52), steps, (first, plan) => {
      const ring = new ResponseRing(1);
      ring.advance(first, () => {});
      const model = new Map<number, RingEntry>();
      const evicted = new Set<RingEntry>();
      for (const [step, distance] of plan) {
        const sequence = ring.start + distance;
        assert.equal(ring.get(sequence), model.get(sequence));
        if (step === 'advance') {
          ring.advance(sequence, (record) => evicted.add(record));
        } else {
          model.set(sequence, step === 'put' ? sequence : ({ sequence } as ResponseRecord));
          ring.set(sequence, model.get(sequence)!);
        }
        for (const [cached, entry] of model) {
          assert.equal(ring.get(cached), cached < ring.start ? undefined : entry);
          assert.equal(evicted.has(entry), cached < ring.start && typeof entry === 'object');
        }
      }
    }),
  );
});
