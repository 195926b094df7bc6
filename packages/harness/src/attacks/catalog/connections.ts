// Attacks that occupy connections and send little or nothing.
import type { Attack, Target } from '../attack.ts';
import { dial, pause, RawConnection, useConnections, waitForClose, webSocketFrame, write } from '../raw-connection.ts';

/** Together with a member's own files and peer links, this exceeds the common limit of 1,024 open files. */
const silentConnections = 1_000;
const retryMs = 100;

/** Keeps TCP connections open on which nothing is sent. */
async function staySilent(target: Target, ports: readonly number[]): Promise<void> {
  const runConnection = async (port: number): Promise<void> => {
    while (!target.signal.aborted) {
      const socket = await dial(target, port);
      if (socket !== null) await waitForClose(socket.resume());
      await pause(target, retryMs);
    }
  };
  await Promise.all(
    ports.flatMap((port) => Array.from({ length: silentConnections }, async () => runConnection(port))),
  );
}

export const silentClients: Attack = {
  name: 'silent-clients',
  summary: 'keeps 1,000 TCP connections to the client port of each member open and sends nothing',
  evidence: [{ gauge: 'process_open_fds', reaches: 400 }],
  run: async (target) =>
    staySilent(
      target,
      target.members.map(({ clientPort }) => clientPort),
    ),
};

export const silentPeers: Attack = {
  name: 'silent-peers',
  summary: 'keeps 1,000 TCP connections to the peer port of each member open and sends nothing',
  evidence: [{ logged: /connection limit reached/ }],
  run: async (target) =>
    staySilent(
      target,
      target.members.map(({ peerPort }) => peerPort),
    ),
};

export const idleClients: Attack = {
  name: 'idle-clients',
  summary: 'keeps 1,000 client connections to each member open and sends nothing after the handshake',
  evidence: [
    { gauge: 'conclave_client_connections', reaches: 500 },
    { received: 'welcomed connections', times: 500 },
  ],
  run: async (target) => useConnections(target, 1_000, () => {}),
};

export const reconnectStorm: Attack = {
  name: 'reconnect-storm',
  summary: 'connects, completes the handshake and disconnects, on 20 connections to each member at a time',
  evidence: [{ received: 'welcomed connections', times: 100 }],
  run: async (target) => useConnections(target, 20, ({ socket }) => void socket.resetAndDestroy()),
};

/** Pass a size just below the port's limit. */
function partialFrame(payloadBytes: number): Buffer {
  return webSocketFrame(Buffer.alloc(payloadBytes)).subarray(0, -1);
}

export const halfSentClientFrames: Attack = {
  name: 'half-sent-client-frames',
  summary: 'sends all but the last byte of a 2 MB frame on each of 300 connections to each member',
  evidence: [{ gauge: 'conclave_pool_used_ratio{pool="uploads"}', reaches: 0.25 }],
  run: async (target) => {
    const frame = partialFrame(2_000_000);
    await useConnections(target, 300, async (connection) => {
      connection.discard();
      if (await write(connection.socket, frame)) target.count('half-sent frames');
    });
  },
};

export const halfSentPeerFrames: Attack = {
  name: 'half-sent-peer-frames',
  summary: 'sends all but the last byte of a 64 MB frame on each of 10 connections to the peer port of each member',
  evidence: [{ logged: /bytes before the hello was accepted/ }],
  run: async (target) => {
    const frame = partialFrame(64_000_000);
    const runConnection = async (port: number): Promise<void> => {
      while (!target.signal.aborted) {
        const connection = await RawConnection.upgrade(target, port, 'conclave-peer.v1');
        if (connection === null) await pause(target, retryMs);
        else {
          connection.discard();
          if (await write(connection.socket, frame)) target.count('half-sent frames');
          await waitForClose(connection.socket);
        }
      }
    };
    await Promise.all(
      target.members.flatMap(({ peerPort }) => Array.from({ length: 10 }, async () => runConnection(peerPort))),
    );
  },
};

export const refusedUpgrades: Attack = {
  name: 'refused-upgrades',
  summary:
    'requests upgrades to an unknown subprotocol, which members refuse and log, on 20 connections to each member',
  evidence: [{ logged: /the WebSocket subprotocol must be/ }],
  run: async (target) => {
    const runConnection = async (port: number): Promise<void> => {
      while (!target.signal.aborted) await RawConnection.upgrade(target, port, 'unknown');
    };
    await Promise.all(
      target.members.flatMap(({ clientPort }) => Array.from({ length: 20 }, async () => runConnection(clientPort))),
    );
  },
};
