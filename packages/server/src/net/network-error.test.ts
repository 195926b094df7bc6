import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, isIP, type LookupFunction } from 'node:net';
import { test } from 'node:test';
import { describeNetworkError } from './network-error.ts';

test('a name with several addresses fails with the reason for each', async () => {
  const addresses = ['127.0.0.1', '::1'].map((address) => ({ address, family: isIP(address) }));
  const lookup: LookupFunction = (_name, _options, done) => setImmediate(done, null, addresses);
  const [error] = await once(connect({ host: 'member.example', port: 1, lookup }), 'error');
  assert.match(describeNetworkError(error), /^connect E\w+ 127.0.0.1:1, connect E\w+ ::1:1/);
});
