import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/client';
import { type Step, writeInBatches } from './batches.ts';

const steps: Step[] = ['a', 'b', 'c'].map((name) => ({ name, if: [], then: [{ put: name, value: '1' }], bytes: 1 }));

/** Writes the steps to a cluster that reviews only one document in time, and adds their keys to `written`. */
async function writeSlowly(outcome: 'not-applied' | 'unknown', written: string[]): Promise<void> {
  await writeInBatches(steps, async ({ then }) => {
    if (then.length > 1) throw new ConclaveError('DEADLINE_EXCEEDED', 'too slow', { outcome });
    written.push(...then.map(({ put }) => put));
    return { ok: true };
  });
}

test('a batch whose review outlasts the timeout is written one document at a time', async () => {
  const written: string[] = [];
  await writeSlowly('not-applied', written);
  assert.deepEqual(written, ['a', 'b', 'c']);
});

test('a batch that may have been applied is not repeated', async () => {
  const written: string[] = [];
  await assert.rejects(writeSlowly('unknown', written), /too slow/);
  assert.deepEqual(written, []);
});
