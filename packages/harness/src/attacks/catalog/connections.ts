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
  run: async (target) =>
    staySilent(
      target,
      target.members.map(({ clientPort }) => clientPort),
    ),
};

export const silentPeers: Attack = {
  name: 'silent-peers',
  summary: 'keeps 1,000 TCP connections to the peer port of each member open and sends nothing',
  run: async (target) =>
    staySilent(
      target,
      target.members.map(({ peerPort }) => peerPort),
    ),
};

export const idleClients: Attack = {
  name: 'idle-clients',
  summary: 'keeps 1,000 client connections to each member open and sends nothing after the handshake',
  run: async (target) => useConnections(target, 1_000, () => {}),
};

export const reconnectStorm: Attack = {
  name: 'reconnect-storm',
  summary: 'connects, completes the handshake and disconnects, on 20 connections to each member at a time',
  run: async (target) => useConnections(target, 20, ({ socket }) => void socket.resetAndDestroy()),
};

interface PartialFrameOptions {
  readonly connections: number;
  /** Just below the port's frame size limit. */
  readonly frameBytes: number;
  readonly subprotocol: string;
}

async function sendPartialFrames(
  target: Target,
  ports: readonly number[],
  { connections, frameBytes, subprotocol }: PartialFrameOptions,
): Promise<void> {
  const partialFrame = webSocketFrame(Buffer.alloc(frameBytes)).subarray(0, -1);
  const runConnection = async (port: number): Promise<void> => {
    while (!target.signal.aborted) {
      const connection = await RawConnection.upgrade(target, port, subprotocol);
      if (connection === null) await pause(target, retryMs);
      else {
        connection.discard();
        if (await write(connection.socket, partialFrame)) target.count('half-sent frames');
        await waitForClose(connection.socket);
      }
    }
  };
  await Promise.all(ports.flatMap((port) => Array.from({ length: connections }, async () => runConnection(port))));
}

export const halfSentClientFrames: Attack = {
  name: 'half-sent-client-frames',
  summary: 'sends all but the last byte of a 2 MB frame on each of 300 connections to each member',
  run: async (target) => {
    const options = { connections: 300, frameBytes: 2_000_000, subprotocol: 'conclave.v1' };
    const ports = target.members.map(({ clientPort }) => clientPort);
    await sendPartialFrames(target, ports, options);
  },
};

export const halfSentPeerFrames: Attack = {
  name: 'half-sent-peer-frames',
  summary: 'sends all but the last byte of a 64 MB frame on each of 10 connections to the peer port of each member',
  run: async (target) => {
    const options = { connections: 10, frameBytes: 64_000_000, subprotocol: 'conclave-peer.v1' };
    const ports = target.members.map(({ peerPort }) => peerPort);
    await sendPartialFrames(target, ports, options);
  },
};

export const refusedUpgrades: Attack = {
  name: 'refused-upgrades',
  summary:
    'requests upgrades to an unknown subprotocol, which members refuse and log, on 20 connections to each member',
  run: async (target) => {
    const runConnection = async (port: number): Promise<void> => {
      while (!target.signal.aborted) await RawConnection.upgrade(target, port, 'unknown');
    };
    await Promise.all(
      target.members.flatMap(({ clientPort }) => Array.from({ length: 20 }, async () => runConnection(clientPort))),
    );
  },
};
