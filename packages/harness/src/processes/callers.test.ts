import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { startMember } from '@conclave/server';
import { identifyPeer } from './callers.ts';
import { temporaryDirectory } from './temporary-directory.ts';

test('a proxy identifies the dialing member although the link is encrypted', { timeout: 60_000 }, async () => {
  using directory = temporaryDirectory();
  await using server = createServer((socket) => {
    socket.on('error', () => {}).once('data', (sent) => server.emit('sent', sent));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const firstBytes = once(server, 'sent');
  await using _member = await startMember({
    directory: directory.path,
    id: 12,
    cluster: 'callers',
    members: [1, 12].map((id) => ({ id, clientUrl: url, peerUrl: url })),
    listen: '127.0.0.1:0',
    listenPeer: '127.0.0.1:0',
    logLevel: 'silent',
  });
  assert.equal(identifyPeer((await firstBytes)[0] as Buffer), '12');
});
