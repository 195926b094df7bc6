// Limits on a client's WebSocket input before it reaches the member: parsing time, memory and control frames.
import type { Socket } from 'node:net';
import type { Account, Admission, Task } from '@conclave/member';
import { wireLimits } from '@conclave/protocol';
import type { WebSocket } from 'ws';
import { bounds } from '../bounds.ts';
import { flowOf, openInput } from '../net/flow.ts';
import { failWebSocket } from '../net/web-socket.ts';

/** Header and mask of a control frame from a client (RFC 6455 §5.2). */
const controlHeaderBytes = 6;
/** Memory of a message that waits in the member, apart from its bytes. */
const messageOverheadBytes = 256;
/** Memory of each piece of an unfinished message in ws, which matters if a client sends one byte at a time. */
const pieceOverheadBytes = 384;

/**
 * Feeds the input of one client to ws a piece at a time, and accounts for its memory until the member has handled it.
 *
 * Left alone, ws parses everything that has arrived, even after a pause. That can be ten thousand frames. Here the
 * input stays in the socket as bytes. A large message is read only after room for all of it has been reserved. It has
 * `messageTimeoutMs` to get that room, and the same time again to arrive.
 */
export class SocketReader {
  readonly #socket: WebSocket;
  readonly #transport: Socket;
  readonly #task: Task;
  readonly #input: Account;
  readonly #uploads: Account;
  /** Parsed bytes of the message that is arriving. */
  #partialBytes = 0;
  #partialPieces = 0;
  /** Memory of the messages that wait in the member, or `null` unless it has paused this connection. */
  #backlogBytes: number | null = null;
  /** Bytes that may still be read before the welcome. */
  #unwelcomedBytes: number = bounds.maxUnreservedBytes;
  #closingBytes = 0;
  #uploadTimeout: NodeJS.Timeout | undefined;

  /** Takes over the input of `socket`, until it closes. */
  constructor(admission: Admission, socket: WebSocket, transport: Socket) {
    const flow = flowOf(transport);
    this.#socket = socket;
    this.#transport = transport;
    this.#task = admission.scheduler.task(flow, 'input', () => this.#parsePiece());
    this.#input = openInput(admission, transport, (reason) => failWebSocket(socket, reason));
    this.#uploads = admission.pools.uploads.open(flow, () => failWebSocket(socket, 'no memory for a large message'));
    // With a `readable` listener, a stream emits `data` only when `read` is called.
    transport.on('readable', () => {
      this.#task.run(transport.readableLength);
      this.#updateUsage();
    });
    // This listener runs before ws parses the piece, which can complete the message.
    transport.prependListener('data', (piece: Buffer) => {
      this.#partialBytes += piece.length;
      if (piece.length < bounds.inputPieceBytes) this.#partialPieces++;
    });
    transport.prependListener('close', () => this.#closed());
    const discount = (data: Buffer): void => {
      this.#partialBytes = Math.max(0, this.#partialBytes - data.length - controlHeaderBytes);
      this.#partialPieces = Math.min(this.#partialPieces, this.#partialBytes);
    };
    socket.on('ping', discount).on('pong', discount);
  }

  welcomed(): void {
    this.#unwelcomedBytes = Number.POSITIVE_INFINITY;
  }

  /** Call this after the member has received a message. */
  delivered(): void {
    clearTimeout(this.#uploadTimeout);
    if (this.#backlogBytes === null) this.#uploads.add(-this.#uploads.used);
    else this.#backlogBytes += Math.min(this.#partialBytes, bounds.maxUnreservedBytes) + messageOverheadBytes;
    this.#partialBytes = 0;
    this.#partialPieces = 0;
  }

  pause(): void {
    this.#backlogBytes = 0;
    this.#socket.pause();
  }

  resume(): void {
    this.#backlogBytes = null;
    this.#uploads.add(-this.#uploads.used);
    this.#continue();
  }

  #continue(): void {
    this.#socket.resume();
    this.#updateUsage();
    // Reading from an empty buffer is what makes the stream fetch more, or report its end.
    this.#task.wake(this.#transport.readableLength);
  }

  /** Returns whether there may be more to parse. */
  #parsePiece(): boolean {
    const [socket, transport] = [this.#socket, this.#transport];
    if (socket.isPaused || transport.destroyed || this.#closingBytes > bounds.maxUnreservedBytes) return false;
    const size = transport.readableLength > bounds.inputPieceBytes ? bounds.inputPieceBytes : undefined;
    const piece = transport.read(size) as Buffer | null;
    if (piece === null) return false;
    // After a partial read, the stream would accept more input without emitting `readable`, and it would go uncounted.
    transport.read(0);
    if (socket.readyState !== socket.OPEN) this.#closingBytes += piece.length;
    else if ((this.#unwelcomedBytes -= piece.length) < 0)
      failWebSocket(socket, `the client sent too much before its welcome: over ${bounds.maxUnreservedBytes} bytes`);
    else if (this.#partialBytes > bounds.maxUnreservedBytes && this.#uploads.used === 0) this.#reserveUpload();
    this.#updateUsage();
    return true;
  }

  #reserveUpload(): void {
    this.#restartUploadTimeout();
    if (this.#uploads.take(wireLimits.maxClientFrameBytes)) return;
    this.#socket.pause();
    this.#uploads.wait(wireLimits.maxClientFrameBytes, () => {
      this.#restartUploadTimeout();
      this.#continue();
    });
  }

  #restartUploadTimeout(): void {
    clearTimeout(this.#uploadTimeout);
    const reason = `a large message did not arrive within ${bounds.messageTimeoutMs} ms`;
    this.#uploadTimeout = setTimeout(() => failWebSocket(this.#socket, reason), bounds.messageTimeoutMs);
  }

  #updateUsage(): void {
    const partialBytes = (this.#uploads.used === 0 ? this.#partialBytes : 0) + this.#partialPieces * pieceOverheadBytes;
    this.#input.add(this.#transport.readableLength + partialBytes + (this.#backlogBytes ?? 0) - this.#input.used);
  }

  #closed(): void {
    // ws would parse all remaining input at once. Without a size, `read` returns only one chunk in Node.js 26.
    this.#transport.removeAllListeners('data').read(this.#transport.readableLength);
    clearTimeout(this.#uploadTimeout);
    this.#task.cancel();
    this.#input.close();
    this.#uploads.close();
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
