import assert from 'node:assert/strict';
import { test } from 'node:test';
import { search } from '@conclave/harness/amplify/search';
import { readCommitSeed } from '@conclave/harness/faults/options';
import { requires } from '@conclave/harness/processes/requires';

const skip = requires('linux');
const keepsNothing = [
  'range|lease|leases|leaseKeys|lock|locks|lockRequest|history|members|rules|quotas|leaseTimes|keepalive|proofRequest',
  'ping|authenticate|accessRequest|issuerCheck|watchCredit|watchCancel|statusRequest|statsRequest|backupRead',
].join('|');
/** The short search probes each of these operations once. A new native operation is among them. */
const [budget, timeout] = process.env['CONCLAVE_TEST_SOAK']
  ? [{ seed: readCommitSeed(), seconds: 1_200 }, 1_400_000]
  : [
      { seed: 1, only: new RegExp(`^native (?!(?:${keepsNothing})$)|^HTTP PUT /v1/keys|^gRPC .*Watch$|^connection`) },
      600_000,
    ];

test('no shape of request takes more memory than its charge, or passes the guard', { skip, timeout }, async () => {
  const { findings, refused } = await search(budget);
  assert.deepEqual([...findings.values()], []);
  // A search whose requests are all refused would pass too.
  for (const name of ['native put', 'native sessionOpen', 'native lockAcquire'])
    assert.ok(!refused.has(name), `no shape of ${name} was accepted`);
});
