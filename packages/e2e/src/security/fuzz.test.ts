import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testSeed } from '@conclave/harness/faults/options';
import { fuzz } from '@conclave/harness/fuzz/fuzzer';
import { requires } from '@conclave/harness/processes/requires';

const [requests, timeout] = process.env['CONCLAVE_TEST_SOAK'] ? [1_000_000, 3_600_000] : [20_000, 300_000];

test('no generated request harms a member or another client', { skip: requires('linux'), timeout }, async () => {
  const { counts } = await fuzz({ requests, seed: testSeed() });
  // A fuzzer whose requests are all refused would pass too.
  for (const protocol of [
    'native put',
    'native packed',
    'native lockAcquire',
    'HTTP PUT',
    'gRPC',
    'JSON',
    'raw HTTP/2',
  ]) {
    const wasAccepted = [...counts].some(([operation, { accepted }]) => operation.startsWith(protocol) && accepted > 0);
    assert.ok(wasAccepted, `no request of the kind ${protocol} was accepted`);
  }
});
