import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientIdentity } from './client-identity.ts';

test('an IPv4 client is the same on every kind of socket', () => {
  assert.equal(clientIdentity('10.0.0.7'), '10.0.0.7');
  assert.equal(clientIdentity('::ffff:10.0.0.7'), '10.0.0.7');
});

test('the addresses of an IPv6 /64 are one client, however they are written', () => {
  const network = '2001:db8:0:1::/64';
  for (const address of [
    '2001:db8:0:1::5',
    '2001:db8:0:1:aaaa:bbbb:cccc:dddd',
    '2001:DB8::1:0:0:0:9',
    '2001:db8:0:1::5%eth0',
  ]) {
    assert.equal(clientIdentity(address), network, address);
  }
  assert.notEqual(clientIdentity('2001:db8:0:2::5'), network);
  assert.equal(clientIdentity('::1'), '0:0:0:0::/64');
});

test('a client inside the process has no address', () => {
  assert.equal(clientIdentity(undefined), 'local');
});
