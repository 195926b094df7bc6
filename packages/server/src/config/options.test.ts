import assert from 'node:assert/strict';
import { test } from 'node:test';
import { foundingIdentity } from './identity.ts';
import { parseEndpoint } from './options.ts';

function found(count: number, host: string): unknown {
  const urls = { clientUrl: `ws://${host}:1`, peerUrl: `ws://${host}:2` };
  const members = Array.from({ length: count }, (_, index) => ({ id: index + 1, ...urls }));
  return foundingIdentity({ directory: 'unused', id: 1, cluster: 'test', members });
}

test('founding members that the member table could not hold are refused', () => {
  found(9, 'db');
  assert.throws(() => found(10, 'db'), /at most 9 founding members, got 10/);
  assert.throws(() => found(1, `${'a.'.repeat(300)}db`), /no valid IP address or ASCII host name/);
});

test("an endpoint keeps its scheme's default port", () => {
  assert.deepEqual(parseEndpoint('wss://[::1]:443/'), { host: '::1', port: 443 });
});
