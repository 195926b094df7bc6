// One node of measureBarePath(). Arguments: DIRECTORY [FOLLOWER_PORT…]. It acts as the leader if given follower ports,
// and prints its own port when ready.
import { connect, createServer, type Socket } from 'node:net';
import { ClassicLevel } from 'classic-level';
import { ack, forEachRecord } from './baselines.ts';
import { median } from './statistics.ts';

const [directory, ...followerPorts] = process.argv.slice(2);
if (directory === undefined) throw new Error('missing DIRECTORY argument');
const level = new ClassicLevel<string, Uint8Array>(directory, { valueEncoding: 'view' });
await level.open();
const followers = followerPorts.map((port) => connect({ port: Number(port), host: '127.0.0.1', noDelay: true }));

let next = 0;
/** Number of records synced by each node, starting with this one. */
const durable = [0, ...followers.map(() => 0)];
let acknowledged = 0;
let upstream: Socket | null = null;

function advance(): void {
  const committed = followers.length === 0 ? (durable[0] ?? 0) : median(durable);
  for (; acknowledged < committed; acknowledged++) upstream?.write(ack);
}

for (const [i, follower] of followers.entries()) {
  follower.on('data', (acknowledgements) => {
    durable[i + 1] = (durable[i + 1] ?? 0) + acknowledgements.length;
    advance();
  });
}

const server = createServer({ noDelay: true }, (socket) => {
  upstream = socket;
  // The client disconnects abruptly when it is done.
  socket.on('error', () => socket.destroy());
  forEachRecord(socket, (record) => {
    for (const follower of followers) follower.write(record);
    void level.put(String(next++).padStart(12, '0'), record, { sync: true }).then(() => {
      durable[0] = (durable[0] ?? 0) + 1;
      advance();
    });
  });
});
server.listen(0, '127.0.0.1', () => {
  const address = server.address();
  console.log(typeof address === 'object' && address !== null ? address.port : 0);
});
process.on('SIGTERM', () => process.exit(0));
