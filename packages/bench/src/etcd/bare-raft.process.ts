// One member of the least that a lock on Raft can cost: a WebSocket message and a synced write, and no other work.
// The arguments are a directory and, for the leader, the port of its follower. It prints its own port.
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { ClassicLevel } from 'classic-level';
import { WebSocketServer } from 'ws';
import { connectBare } from './bare-raft.ts';

const [directory = '', followerPort] = process.argv.slice(2);
const log = new ClassicLevel(directory);
await log.open();
const follower = followerPort === undefined ? null : await connectBare(followerPort);

const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
server.on('connection', (socket) => {
  socket.on('message', (data: Buffer) => {
    const entry = data.toString();
    void Promise.all([follower?.commit(entry), log.put(entry, '', { sync: true })]).then(() => socket.send(entry));
  });
});
await once(server, 'listening');
console.log((server.address() as AddressInfo).port);
