import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import type { MemberCluster } from '@conclave/member/in-memory';
import { startMembersInRealTime } from '@conclave/member/testing/cluster.ts';
import { subprotocol } from '@conclave/protocol';
import { type WebSocket, WebSocketServer } from 'ws';

/** Starts three in-memory members behind minimal WebSocket servers on localhost. */
export async function serveCluster(): Promise<{ readonly cluster: MemberCluster; stop(): Promise<void> }> {
  const servers = Array.from({ length: 3 }, () => {
    return new WebSocketServer({ host: '127.0.0.1', port: 0, handleProtocols: () => subprotocol });
  });
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const urls = servers.map((server) => `ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const cluster = await startMembersInRealTime(3, urls);
  servers.forEach((server, i) => {
    server.on('connection', (socket) => attach(cluster, i + 1, socket));
  });
  return {
    cluster,
    stop: async () => {
      await cluster.stop();
      for (const server of servers) {
        for (const socket of server.clients) socket.terminate();
        server.close();
      }
    },
  };
}

function attach(cluster: MemberCluster, id: number, socket: WebSocket): void {
  const connection = cluster.member(id)?.connectClient({
    send: (frame) => socket.send(frame),
    get bufferedBytes() {
      return socket.bufferedAmount;
    },
    pause: () => socket.pause(),
    resume: () => socket.resume(),
    close: () => socket.close(),
  });
  socket.on('message', (data: Buffer) => connection?.receive(data));
  socket.on('close', () => connection?.closed());
}
