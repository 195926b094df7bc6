import type { Socket } from 'node:net';
import { clientIdentity } from '@conclave/member';
import type { WebSocket } from 'ws';
import { bounds } from './bounds.ts';
import { TaskQueue } from './port/task-queue.ts';

/** Pauses and resumes reading from one connection. Calls nest. */
export interface Reading {
  pause(): void;
  resume(): void;
}

interface Input {
  readonly socket: WebSocket;
  readonly transport: Socket;
  readonly client: string;
  readonly parsed: (tookMs: number) => void;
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

  /** Takes over the input of `socket`. `parsed` receives the time for each piece, including `message` listeners. */
  attach(socket: WebSocket, transport: Socket, parsed: (tookMs: number) => void = () => {}): Reading {
    const client = clientIdentity(transport.remoteAddress);
    const input = { socket, transport, client, parsed, isQueued: false, closingBytes: 0 };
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
    const beganMs = performance.now();
    const size = transport.readableLength > bounds.inputPieceBytes ? bounds.inputPieceBytes : undefined;
    const piece = transport.read(size) as Buffer | null;
    if (piece === null) return false;
    if (socket.readyState !== socket.OPEN) input.closingBytes += piece.length;
    const tookMs = performance.now() - beganMs;
    if (this.#usedMs === null) setImmediate(() => (this.#usedMs = null));
    this.#usedMs = (this.#usedMs ?? 0) + tookMs;
    input.parsed(tookMs);
    return true;
  }
}
