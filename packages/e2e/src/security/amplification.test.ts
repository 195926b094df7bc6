import assert from 'node:assert/strict';
import { test } from 'node:test';
import { search } from '@conclave/harness/amplify/search';
import { readCommitSeed } from '@conclave/harness/faults/options';
import { requires } from '@conclave/harness/processes/requires';

const skip = requires('linux');
/** The short search probes each of these operations once. */
const [budget, timeout] = process.env['CONCLAVE_TEST_SOAK']
  ? [{ seed: readCommitSeed(), seconds: 1_200 }, 1_400_000]
  : [{ seed: 1, only: /^native |^HTTP PUT |^gRPC .*Watch$/ }, 600_000];

test('no shape of request takes more memory than its charge, or passes the guard', { skip, timeout }, async () => {
  const { findings, refused } = await search(budget);
  assert.deepEqual([...findings.values()], []);
  // A search whose requests are all refused would pass too.
  for (const name of ['native put', 'native sessionOpen', 'native lockAcquire', 'HTTP PUT /v1/keys/{key}'])
    assert.ok(!refused.has(name), `no shape of ${name} was accepted`);
});

test('the search finds a member that keeps 32 KiB of each HTTP request', { skip, timeout }, async () => {
  const leak = `
    import { subscribe } from 'node:diagnostics_channel';
    const kept = [];
    subscribe('http.server.request.start', () => kept.push(new ArrayBuffer(32_768)));`;
  const nodeFlags = [`--import=data:text/javascript,${encodeURIComponent(leak)}`];
  const { findings } = await search({ seed: 1, only: /^HTTP GET \/v1\/locks/, nodeFlags });
  assert.deepEqual([...findings.keys()], ['memory, HTTP GET /v1/locks/{name}']);
});
