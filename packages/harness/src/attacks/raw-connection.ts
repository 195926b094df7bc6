import { connect, type Socket } from 'node:net';
import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import {
  type ClientMessage,
  decodeMemberFrame,
  encodeClientFrame,
  type Hello,
  type MemberMessage,
} from '@conclave/protocol';
import type { MemberPorts, Target } from './attack.ts';

/** WebSocket opcodes (RFC 6455, section 5.2). */
export const opcodes = { continuation: 0x0, binary: 0x2, close: 0x8, ping: 0x9, pong: 0xa } as const;
const finalBit = 0x80;
const maskBit = 0x80;

/** Delay before reconnecting after a refused connection. */
const retryMs = 100;

export function helloWith(credentials: string | null): Hello {
  return { type: 'hello', minVersion: 1, maxVersion: 1, author: 'hostile', clusterId: null, sessions: [], credentials };
}

/** A client message that gets a response. */
export type Request = Extract<ClientMessage, { readonly id: number }>;

/** Opens a TCP connection. Resolves to `null` if the member refuses or resets it. */
export async function dial({ count, localAddress, signal, sockets }: Target, port: number): Promise<Socket | null> {
  if (signal.aborted) return null;
  const socket = connect({ port, host: '127.0.0.1', localAddress });
  sockets.add(socket);
  const isOpen = await new Promise<boolean>((resolve) => {
    socket.once('connect', () => resolve(true));
    socket.on('error', () => {});
    socket.once('close', () => {
      sockets.delete(socket);
      resolve(false);
    });
  });
  if (signal.aborted) return null;
  count(isOpen ? 'connections' : 'connections refused');
  return isOpen ? socket : null;
}

/** Writes and waits for the socket to drain. Resolves to `false` if the connection is closed. */
export async function write(socket: Socket, bytes: Uint8Array | string): Promise<boolean> {
  if (socket.destroyed) return false;
  // Writes that never wait would keep the event loop from the other connections, and from this one's errors.
  if (socket.write(bytes)) return nextTurn(true);
  await new Promise<void>((resolve) => {
    const settle = (): void => {
      socket.off('drain', settle);
      socket.off('close', settle);
      resolve();
    };
    socket.on('drain', settle);
    socket.on('close', settle);
  });
  return !socket.destroyed;
}

/** Resolves when the connection is closed, by either side or because the attack is over. */
export async function waitForClose(socket: Socket): Promise<void> {
  if (!socket.destroyed) await new Promise((resolve) => socket.once('close', resolve));
}

/** Resolves after `ms`, or when the attack is over. */
export async function pause({ signal }: Target, ms: number): Promise<void> {
  await delay(ms, undefined, { signal }).catch(() => {});
}

/** Encodes a WebSocket frame. The mask is zero, which costs neither side any work. */
export function webSocketFrame(payload: Uint8Array, opcode: number = opcodes.binary, isFinal = true): Buffer {
  const { length } = payload;
  const head = Buffer.alloc(length < 126 ? 6 : length < 65_536 ? 8 : 14);
  head[0] = opcode | (isFinal ? finalBit : 0);
  if (length < 126) head[1] = maskBit | length;
  else if (length < 65_536) {
    head[1] = maskBit | 126;
    head.writeUInt16BE(length, 2);
  } else {
    head[1] = maskBit | 127;
    head.writeUIntBE(length, 4, 6);
  }
  return Buffer.concat([head, payload]);
}

/** Encodes messages as the WebSocket frame that carries them. */
export function encodeFrame(...messages: readonly ClientMessage[]): Buffer {
  return webSocketFrame(encodeClientFrame(messages));
}

/**
 * Keeps `connections` client connections to each member open until the attack is over, and calls `use` with each new
 * one. Connects again when a member closes one.
 */
export async function useConnections(
  target: Target,
  connections: number,
  use: (connection: RawConnection, member: MemberPorts) => Promise<void> | void,
): Promise<void> {
  const keepOpen = async (member: MemberPorts): Promise<void> => {
    while (!target.signal.aborted) {
      const connection = await RawConnection.open(target, member.clientPort);
      if (connection === null) await pause(target, retryMs);
      else {
        await use(connection, member);
        await waitForClose(connection.socket);
      }
    }
  };
  await Promise.all(
    target.members.flatMap((member) => Array.from({ length: connections }, async () => keepOpen(member))),
  );
}

/** A handwritten WebSocket client, because neither the SDK nor a library would send the traffic that attacks need. */
export class RawConnection {
  readonly socket: Socket;
  readonly #target: Target;
  #received: Buffer = Buffer.alloc(0);
  #onMessage: (message: MemberMessage) => void = () => {};

  private constructor(target: Target, socket: Socket) {
    this.#target = target;
    this.socket = socket;
  }

  /** Completes the WebSocket upgrade and the handshake. Resolves to `null` if the member rejects either. */
  static async open(target: Target, port: number): Promise<RawConnection | null> {
    const connection = await RawConnection.upgrade(target, port);
    if (connection === null) return null;
    const welcomed = new Promise<boolean>((resolve) => {
      connection.#onMessage = ({ type }) => resolve(type === 'welcome');
      connection.socket.once('close', () => resolve(false));
    });
    connection.socket.write(encodeFrame(helloWith(target.token)));
    const isWelcome = await welcomed;
    target.count(isWelcome ? 'welcomed connections' : 'handshakes refused');
    if (isWelcome) return connection;
    connection.socket.destroy();
    return null;
  }

  /** Completes only the WebSocket upgrade. On a peer port, it first completes TLS without a certificate. */
  static async upgrade(target: Target, port: number, subprotocol = 'conclave.v1'): Promise<RawConnection | null> {
    const tcp = await dial(target, port);
    if (tcp === null) return null;
    const isPeerPort = target.members.some(({ peerPort }) => peerPort === port);
    const socket = isPeerPort ? connectTls({ socket: tcp, rejectUnauthorized: false }).on('error', () => {}) : tcp;
    const connection = new RawConnection(target, socket);
    const upgraded = connection.#waitForUpgrade();
    socket.write(upgradeRequest(port, subprotocol));
    if (await upgraded) return connection;
    target.count('upgrades refused');
    socket.destroy();
    return null;
  }

  /** Sends requests in one frame. Returns the responses in any order, or only some if the connection closes. */
  async request(requests: readonly Request[]): Promise<readonly MemberMessage[]> {
    const waiting = new Set(requests.map(({ id }) => id));
    const responses: MemberMessage[] = [];
    if (this.socket.destroyed) return responses;
    await new Promise<void>((resolve) => {
      const settle = (): void => {
        this.socket.off('close', settle);
        resolve();
      };
      this.socket.on('close', settle);
      this.#onMessage = (message) => {
        if (!('id' in message) || !waiting.delete(message.id)) return;
        responses.push(message);
        if (waiting.size === 0) settle();
      };
      this.socket.write(encodeFrame(...requests));
    });
    return responses;
  }

  /** Sends the same bytes as fast as the member reads them, until the connection closes. */
  async flood(bytes: Uint8Array, onSent: () => void): Promise<void> {
    while (await write(this.socket, bytes)) onSent();
  }

  /** Reads until a message of this type or any response arrives. Counts that message by its type, and calls `next`. */
  expect(type: MemberMessage['type'], next: 'discard' | 'stopReading'): void {
    this.#onMessage = (message) => {
      if (message.type !== type && !('id' in message)) return;
      this.#target.count(message.type);
      this.#onMessage = () => {};
      this[next]();
    };
  }

  /** Discards incoming data without parsing it. */
  discard(): void {
    this.socket.removeAllListeners('data');
    this.socket.resume();
  }

  stopReading(): void {
    this.socket.removeAllListeners('data');
    this.socket.pause();
  }

  async #waitForUpgrade(): Promise<boolean> {
    return new Promise((resolve) => {
      let isUpgraded = false;
      this.socket.once('close', () => resolve(false));
      this.socket.on('data', (chunk: Buffer) => {
        this.#received = this.#received.length === 0 ? chunk : Buffer.concat([this.#received, chunk]);
        if (!isUpgraded) {
          const end = this.#received.indexOf('\r\n\r\n');
          if (end < 0) return;
          isUpgraded = this.#received.subarray(0, end).includes(' 101 ');
          this.#received = this.#received.subarray(end + 4);
          resolve(isUpgraded);
          if (!isUpgraded) return;
        }
        this.#readFrames();
      });
    });
  }

  #readFrames(): void {
    for (;;) {
      const buffer = this.#received;
      if (buffer.length < 2) return;
      const shortLength = (buffer[1] ?? 0) & ~maskBit;
      const start = shortLength < 126 ? 2 : shortLength === 126 ? 4 : 10;
      if (buffer.length < start) return;
      const length =
        shortLength < 126 ? shortLength : shortLength === 126 ? buffer.readUInt16BE(2) : buffer.readUIntBE(4, 6);
      if (buffer.length < start + length) return;
      const payload = buffer.subarray(start, start + length);
      this.#received = buffer.subarray(start + length);
      const opcode = (buffer[0] ?? 0) & ~finalBit;
      if (opcode === opcodes.ping) this.socket.write(webSocketFrame(payload, opcodes.pong));
      if (opcode === opcodes.binary) for (const message of decodeMemberFrame(payload)) this.#onMessage(message);
    }
  }
}

function upgradeRequest(port: number, subprotocol: string): string {
  return [
    'GET / HTTP/1.1',
    `Host: 127.0.0.1:${port}`,
    'Connection: Upgrade',
    'Upgrade: websocket',
    'Sec-WebSocket-Version: 13',
    'Sec-WebSocket-Key: aG9zdGlsZSBjbGllbnQhIQ==',
    `Sec-WebSocket-Protocol: ${subprotocol}`,
    '\r\n',
  ].join('\r\n');
}
