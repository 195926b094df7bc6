// Limits on a client's WebSocket input before it reaches the member: parsing time, memory and control frames.
import type { Socket } from 'node:net';
import { clientIdentity } from '@conclave/member';
import type { WebSocket } from 'ws';
import { bounds } from '../bounds.ts';
import { eventLoop } from '../net/event-loop.ts';
import { RequestSlots } from '../net/request-slots.ts';
import { TaskQueue } from '../net/task-queue.ts';
import { failWebSocket } from '../net/web-socket.ts';

/** Pauses and resumes reading from one connection. Calls nest. */
export interface FlowControl {
  pause(): void;
  resume(): void;
}

interface Input {
  readonly socket: WebSocket;
  readonly transport: Socket;
  readonly client: string;
  readonly onParsed: (tookMs: number) => void;
  isQueued: boolean;
  /** Bytes that were parsed since the WebSocket began to close. */
  closingBytes: number;
}

/**
 * Feeds the input of clients to ws a piece at a time.
 *
 * Left alone, ws parses everything that has arrived, even after a pause. That can be ten thousand frames for each
 * connection. Here the input stays in the socket as bytes. After `inputSliceMs`, clients are served round-robin.
 */
export class SocketReader {
  readonly #tasks = new TaskQueue(1);
  /** Time spent on input in this turn of the event loop, or null before the first piece. */
  #usedMs: number | null = null;

  /** Takes over the input of `socket`. `onParsed` receives the time for each piece, including `message` listeners. */
  attach(socket: WebSocket, transport: Socket, onParsed: (tookMs: number) => void = () => {}): FlowControl {
    const client = clientIdentity(transport.remoteAddress);
    const input = { socket, transport, client, onParsed, isQueued: false, closingBytes: 0 };
    // With a `readable` listener, a stream emits `data` only when `read` is called.
    transport.on('readable', () => this.#drain(input));
    // When the connection closes, ws would parse all remaining input at once.
    transport.prependListener('close', () => void transport.removeAllListeners('data').read());
    let pauses = 0;
    return {
      pause: () => {
        if (pauses++ === 0) socket.pause();
      },
      resume: () => {
        if (--pauses > 0) return;
        socket.resume();
        // The caller does not expect to receive a message during this call.
        queueMicrotask(() => this.#drain(input));
      },
    };
  }

  #drain(input: Input): void {
    if (input.isQueued) return;
    while ((this.#usedMs ?? 0) < bounds.inputSliceMs || input.transport.readableLength <= bounds.smallInputBytes) {
      if (!this.#parsePiece(input)) return;
    }
    input.isQueued = true;
    this.#tasks.add(input.client, () => {
      input.isQueued = false;
      if (this.#parsePiece(input)) this.#drain(input);
    });
  }

  /** Returns false if there is no input, or if it must not be read now. */
  #parsePiece(input: Input): boolean {
    const { socket, transport } = input;
    if (socket.isPaused || transport.destroyed || input.closingBytes > bounds.maxClosingBytes) return false;
    const startedMs = performance.now();
    const size = transport.readableLength > bounds.inputPieceBytes ? bounds.inputPieceBytes : undefined;
    const piece = transport.read(size) as Buffer | null;
    if (piece === null) return false;
    if (socket.readyState !== socket.OPEN) input.closingBytes += piece.length;
    const tookMs = performance.now() - startedMs;
    if (this.#usedMs === null) eventLoop.soon(() => (this.#usedMs = null));
    this.#usedMs = (this.#usedMs ?? 0) + tookMs;
    input.onParsed(tookMs);
    return true;
  }
}

/** Calls `onExcess` once if more than `maxBytes` are read before the returned function is called. */
export function limitInput(transport: Socket, maxBytes: number, onExcess: () => void): () => void {
  let receivedBytes = 0;
  const lift = (): void => void transport.off('data', count);
  const count = (data: Buffer): void => {
    receivedBytes += data.length;
    if (receivedBytes <= maxBytes) return;
    lift();
    onExcess();
  };
  transport.prependListener('data', count);
  return lift;
}

/** Header and mask of a control frame from a client (RFC 6455 §5.2). */
const controlHeaderBytes = 6;

/**
 * Limits the memory used by large messages that are partly received or not handled yet.
 *
 * A message that is larger than `smallMessageBytes` needs one of `maxLargeMessages` slots. Its connection is paused
 * until a slot is free. It has `messageTimeoutMs` to get the slot, and the same time again to arrive.
 */
export class LargeMessages {
  readonly #slots = new RequestSlots(bounds.maxLargeMessages);

  /**
   * Tracks the messages of `socket` until it closes. Returns the flow control for the member to use. While the member
   * keeps the socket paused, a large message retains its slot. `client` returns the identity that is charged for the
   * slot: the address at first, and the principal after authentication.
   */
  watch(socket: WebSocket, transport: Socket, flow: FlowControl, client: () => string): FlowControl {
    let receivedBytes = 0;
    let isBacklogged = false;
    /** Aborting it frees the slot. */
    let slot: AbortController | null = null;
    let timeout: NodeJS.Timeout | undefined;
    const restartTimeout = (): void => {
      clearTimeout(timeout);
      const reason = `a large message did not arrive within ${bounds.messageTimeoutMs} ms`;
      timeout = setTimeout(() => failWebSocket(socket, reason), bounds.messageTimeoutMs);
    };
    const releaseSlot = (): void => {
      clearTimeout(timeout);
      slot?.abort();
      slot = null;
    };
    const onMessage = (): void => {
      receivedBytes = 0;
      clearTimeout(timeout);
      if (!isBacklogged) releaseSlot();
    };
    const discountControlFrame = (data: Buffer): void => {
      receivedBytes = Math.max(0, receivedBytes - data.length - controlHeaderBytes);
    };
    // Runs before ws reads the data, which can complete the message.
    transport.prependListener('data', (data: Buffer) => {
      receivedBytes += data.length;
      if (receivedBytes <= bounds.smallMessageBytes || slot !== null) return;
      slot = new AbortController();
      const { signal } = slot;
      restartTimeout();
      flow.pause();
      void this.#slots.take(client(), signal).then(() => {
        if (!signal.aborted && !isBacklogged) restartTimeout();
        flow.resume();
      });
    });
    socket
      .on('message', onMessage)
      .on('close', releaseSlot)
      .on('ping', discountControlFrame)
      .on('pong', discountControlFrame);
    return {
      pause: () => {
        isBacklogged = true;
        flow.pause();
      },
      resume: () => {
        isBacklogged = false;
        releaseSlot();
        flow.resume();
      },
    };
  }
}

const secondMs = 1_000;

/**
 * Responds to a client's pings. Control frames bypass the request limits, so a flood of pings or pongs terminates the
 * connection and calls `onFlood`.
 */
export function respondToPings(socket: WebSocket, onFlood: () => void): void {
  let sinceMs = Number.NEGATIVE_INFINITY;
  let frames = 0;
  const sendPong = (data: Buffer): void => socket.pong(data);
  const count = (): void => {
    const nowMs = performance.now();
    if (nowMs - sinceMs >= secondMs) [sinceMs, frames] = [nowMs, 0];
    if (++frames <= bounds.maxControlFramesPerSecond) return;
    socket.off('ping', sendPong).off('ping', count).off('pong', count).terminate();
    onFlood();
  };
  socket.on('ping', sendPong).on('ping', count).on('pong', count);
}
