import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { until } from '@conclave/member/testing/until.ts';
import { WebSocket as NodeWebSocket, WebSocketServer } from 'ws';
import { serveCluster } from '../../testing/serve.ts';
import { createClient } from '../connect.ts';
import { realEnvironment } from './real-environment.ts';
import { openStandardSocket } from './websocket.browser.ts';

test('the client works over a WHATWG WebSocket, and an invalid URL is reported', async (context) => {
  const { cluster, ...served } = await serveCluster();
  context.after(() => served.stop());
  await until(() => cluster.leader !== null);
  // ws implements the WHATWG interface, but its types differ.
  const Standard = NodeWebSocket as never;
  const client = await createClient(
    { ...realEnvironment, openSocket: (url, events) => openStandardSocket(Standard, url, events) },
    { endpoints: cluster.endpoints },
  );
  await client.put('k', 'v');
  assert.equal((await client.get('k'))?.text(), 'v');
  const states: string[] = [];
  client.on('state', (state) => states.push(state));
  for (const id of cluster.ids) if (id !== cluster.leader) await cluster.kill(id);
  await until(() => client.state !== 'ready' || cluster.leader === null);
  await client.close();
  const reasons: string[] = [];
  const closed = { opened: () => {}, received: () => {}, closed: (reason: string) => reasons.push(reason) };
  openStandardSocket(Standard, 'no URL at all', closed);
  await until(() => reasons.length === 1);
});

test('a disallowed origin is reported as a permanent rejection with the reason', async (context) => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  context.after(() => server.close());
  await once(server, 'listening');
  server.on('connection', (socket) => socket.close(1008, 'Origin "http://a" is not allowed'));
  const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const ended = await new Promise<unknown[]>((resolve) => {
    const events = { opened: () => {}, received: () => {}, closed: (...end: unknown[]) => resolve(end) };
    openStandardSocket(NodeWebSocket as never, url, events);
  });
  assert.deepEqual(ended, ['Origin "http://a" is not allowed', true]);
});
