import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readCommitSeed } from '@conclave/harness/faults/options';
import { requires } from '@conclave/harness/processes/requires';
import { search } from '@conclave/harness/sequences/search';

const skip = requires('linux');
const [seed, count, timeout] = process.env['CONCLAVE_TEST_SOAK']
  ? [readCommitSeed(), 40_000, 1_800_000]
  : [2, 400, 300_000];

test('no sequence of records, frames and endings crashes a member or stays in memory', { skip, timeout }, async () => {
  const { findings, served } = await search({ seed, numbers: Array(count).keys() });
  assert.deepEqual(findings, []);
  // A search whose connections are all refused would pass too.
  assert.ok(served > 0, 'no connection got a large response');
});
