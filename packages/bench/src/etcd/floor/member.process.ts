// One member of the floor. Prints its ports for the followers and for gRPC.
// Arguments: ID DIRECTORY VALUE_BYTES [LEADER_PORT]
import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import { createGrpcServer } from './grpc.ts';
import { Follower, Leader } from './replica.ts';

const [id, directory = '', valueBytes, leaderPort] = process.argv.slice(2);

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

const replica = new (leaderPort === undefined ? Leader : Follower)(Number(id), directory);
if (replica instanceof Follower) await replica.follow(Number(leaderPort));
const ports = [
  replica instanceof Leader ? await replica.listen() : 0,
  await listen(createGrpcServer(replica, Number(valueBytes))),
];
console.log(ports.join(':'));
