import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { WebSocket, WebSocketServer } from 'ws';
import { bounds } from './bounds.ts';
import { answerPings } from './control-frames.ts';

for (const frame of ['ping', 'pong'] as const) {
  test(`a ping is answered, and a flood of ${frame}s closes the connection`, { timeout: 30_000 }, async (context) => {
    const server = new WebSocketServer({ host: '127.0.0.1', port: 0, autoPong: false });
    context.after(() => server.close());
    let exceeded = 0;
    server.on('connection', (socket) => answerPings(socket, () => exceeded++));
    await once(server, 'listening');
    const client = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
    context.after(() => client.terminate());
    await once(client, 'open');
    client.ping('hello');
    assert.deepEqual(await once(client, 'pong'), [Buffer.from('hello')]);
    for (let at = 0; at < 10 * bounds.maxControlFramesPerSecond; at++) client[frame]();
    await once(client, 'close');
    assert.equal(exceeded, 1);
  });
}
