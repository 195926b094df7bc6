import type { Socket } from 'node:net';
import { minNetworkBytesPerSecond } from '@conclave/member';
import type { WebSocket } from 'ws';
import { bounds } from '../bounds.ts';
import { failWebSocket } from './web-socket.ts';

export interface LivenessOptions {
  readonly pingIntervalMs: number;
  /** Counted in whole ping intervals. */
  readonly silenceMs: number;
}

interface SocketState {
  readonly transport: Socket;
  bytesRead: number;
  /** Written bytes that a pong has confirmed. */
  bytesConfirmed: number;
  /** Stream offset of each unanswered ping, oldest first. */
  pingOffsets: number[];
  silentChecks: number;
}

/**
 * Terminates connections that died silently, as after a power loss. TCP alone takes about 15 minutes to notice, and
 * never notices on a side that only reads.
 *
 * One timer checks all sockets. A socket with no input since the last check is pinged, and it is terminated after too
 * many silent checks. Counting checks instead of time keeps a pause of this process from dropping every socket.
 *
 * A ping queues behind earlier data, so the timeout grows with the bytes in flight. The socket cannot report that
 * amount, because the kernel buffers megabytes and frees them in large steps. Instead, each ping carries its stream
 * offset, and the pong confirms delivery up to there.
 */
export class LivenessMonitor {
  readonly #maxSilentChecks: number;
  readonly #minBytesPerCheck: number;
  readonly #bytesBetweenPings: number;
  readonly #sockets = new Map<WebSocket, SocketState>();
  readonly #timer: NodeJS.Timeout;

  constructor({ pingIntervalMs, silenceMs }: LivenessOptions) {
    this.#maxSilentChecks = Math.max(1, Math.floor(silenceMs / pingIntervalMs));
    this.#minBytesPerCheck = (minNetworkBytesPerSecond * pingIntervalMs) / 1_000;
    this.#bytesBetweenPings = checksBetweenPings * this.#minBytesPerCheck;
    // After a stall, timers run before I/O. `setImmediate` lets pending input be read first.
    this.#timer = setInterval(() => setImmediate(() => this.#check()), pingIntervalMs);
    this.#timer.unref();
  }

  /** Monitors a WebSocket until it closes. It must have an `error` listener. `transport` is its TCP socket. */
  watch(socket: WebSocket, transport: Socket): void {
    const state = {
      transport,
      bytesRead: -1,
      bytesConfirmed: transport.bytesWritten,
      pingOffsets: [],
      silentChecks: 0,
    };
    this.#sockets.set(socket, state);
    socket.on('pong', (data: Buffer) => onPong(state, data));
    socket.once('close', () => this.#sockets.delete(socket));
  }

  /** Call after sending. Interleaves pings with bulk data, so that a large transfer cannot hide a dead connection. */
  sent(socket: WebSocket): void {
    const state = this.#sockets.get(socket);
    if (state === undefined) return;
    if (bytesSincePing(state) >= this.#bytesBetweenPings) ping(socket, state);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#sockets.clear();
  }

  #check(): void {
    for (const [socket, state] of this.#sockets) {
      if (socket.readyState !== socket.OPEN) {
        // After a FIN, ws waits without a timer until its own output has been read.
        if (++state.silentChecks > this.#allowedSilentChecks(state)) socket.terminate();
        continue;
      }
      state.silentChecks = isAlive(socket, state) ? 0 : state.silentChecks + 1;
      if (state.silentChecks >= this.#allowedSilentChecks(state)) failWebSocket(socket, 'no response to pings');
      else if (state.silentChecks > 0 || bytesSincePing(state) >= this.#minBytesPerCheck) ping(socket, state);
    }
  }

  /** Returns the number of silent checks after which this socket is considered dead. */
  #allowedSilentChecks({ bytesConfirmed, pingOffsets, transport }: SocketState): number {
    const next = pingOffsets[0] ?? transport.bytesWritten;
    const inFlight = Math.min(next - bytesConfirmed, bounds.maxPeerBufferedBytes);
    return this.#maxSilentChecks + Math.floor(inFlight / this.#minBytesPerCheck);
  }
}

/** Bulk data gets a ping after as many bytes as the slowest network transfers in this many checks. */
const checksBetweenPings = 2;

function ping(socket: WebSocket, { pingOffsets, transport }: SocketState): void {
  pingOffsets.push(transport.bytesWritten);
  socket.ping(encodeOffset(transport.bytesWritten));
}

function bytesSincePing({ bytesConfirmed, pingOffsets, transport }: SocketState): number {
  return transport.bytesWritten - (pingOffsets.at(-1) ?? bytesConfirmed);
}

function isAlive(socket: WebSocket, state: SocketState): boolean {
  const { bytesRead } = state.transport;
  const hasRead = bytesRead > state.bytesRead;
  state.bytesRead = bytesRead;
  // A paused socket may have an unread pong.
  return hasRead || socket.isPaused;
}

const offsetBytes = 8;

function encodeOffset(bytesWritten: number): Buffer {
  const data = Buffer.alloc(offsetBytes);
  data.writeDoubleBE(bytesWritten);
  return data;
}

/** Validates the payload, because pongs can be unsolicited and contain anything. */
function onPong(state: SocketState, data: Buffer): void {
  if (data.length !== offsetBytes) return;
  const bytesConfirmed = data.readDoubleBE();
  if (!Number.isSafeInteger(bytesConfirmed)) return;
  if (bytesConfirmed <= state.bytesConfirmed || bytesConfirmed > state.transport.bytesWritten) return;
  state.bytesConfirmed = bytesConfirmed;
  state.pingOffsets = state.pingOffsets.filter((written) => written > bytesConfirmed);
}
