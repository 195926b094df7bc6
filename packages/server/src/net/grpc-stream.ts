import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { GrpcSocket } from '@conclave/etcd';
import type { Account, Admission, Task } from '@conclave/member';
import { bounds } from '../bounds.ts';
import { AuthorityRepair } from './authority-repair.ts';
import { flowOf, openInput } from './flow.ts';
import { HeaderBlockMeter } from './header-block-meter.ts';
import { remainder } from './remainder.ts';

/** Memory of each byte of an unfinished header block, once `node:http2` has decompressed it. */
const headerExpansion = 3;
/** The gRPC status `UNIMPLEMENTED`. */
const unimplemented = '12';

/**
 * Wraps a connection to pace its input to `node:http2`.
 *
 * On a plain socket, Node.js parses everything that has arrived before it runs other code. Here each piece is a step of
 * the client's task, so a flood of pings, resets or any other frame takes only that client's time.
 */
export class GrpcStream extends Duplex implements GrpcSocket {
  bytesRead = 0;
  readonly #transport: Socket;
  readonly #scheduler: Admission['scheduler'];
  readonly #task: Task;
  readonly #input: Account;
  readonly #authority = new AuthorityRepair();
  readonly #headerBlock = new HeaderBlockMeter();
  /** Input not yet passed on. The transport is paused while there is any. */
  #received: Buffer;
  #isVerifying = false;

  /** `head` is the input that the port has already read. */
  constructor(transport: Socket, head: Buffer, admission: Admission) {
    super();
    this.#transport = transport;
    this.#scheduler = admission.scheduler;
    this.#task = admission.scheduler.task(flowOf(transport), 'input', () => this.#passOn());
    this.#input = openInput(admission, transport, (reason) => this.destroy(new Error(reason)));
    this.#received = head;
    transport.on('data', (chunk: Buffer) => {
      this.#received = this.#received.length === 0 ? chunk : Buffer.concat([this.#received, chunk]);
      this.#task.run(this.#received.length);
      if (this.#received.length > 0) transport.pause();
      this.#updateUsage();
    });
    // Like Node.js, treat a half-close as a disconnect.
    transport.on('end', () => this.destroy()).on('close', () => this.destroy());
    // `node:http2` pauses this stream during each write, so a client that does not read can send nothing either.
    this.on('resume', () => this.#continue());
  }

  verifying(isVerifying: boolean): void {
    this.#isVerifying = isVerifying;
    this.#continue();
  }

  /** Fails the first call with `message` and closes the connection, for a member that does not serve gRPC. */
  refuse(message: string): void {
    const { performServerHandshake } = process.getBuiltinModule('node:http2');
    const session = performServerHandshake(this, { settings: { maxConcurrentStreams: 1 } }).on('error', ignore);
    // Node.js calls this when the client sends GOAWAY. A stream that follows would then corrupt the heap.
    session.close = ignore;
    const timeout = setTimeout(() => this.destroy(), bounds.headersTimeoutMs);
    const limitInput = (): void => {
      if (this.bytesRead > bounds.maxHeaderBytes) this.destroy();
    };
    session.on('stream', (call, { 'content-type': type = '' }) => {
      this.off('data', limitInput);
      call.on('error', ignore).on('close', () => session.destroy());
      const status = { 'content-type': 'application/grpc', 'grpc-status': unimplemented, 'grpc-message': message };
      // gRPC reports errors with 200, which any other client would take for success.
      const headers = type.startsWith('application/grpc') ? status : { ':status': 505 };
      if (!call.closed && !call.destroyed) call.respond(headers, { endStream: true });
    });
    // Listeners could complete a cycle through native code, which the garbage collector cannot see through.
    session.once('close', () => session.removeAllListeners());
    this.on('data', limitInput).once('closing', () => {
      clearTimeout(timeout);
      session.destroy();
    });
  }

  #continue(): void {
    if (this.#received.length > 0 && !this.#isVerifying) this.#task.wake(this.#received.length);
  }

  /** Returns whether another piece can follow at once. */
  #passOn(): boolean {
    if (this.#received.length === 0 || this.#isVerifying || this.readableFlowing !== true || this.destroyed)
      return false;
    const piece = this.#received.subarray(0, bounds.inputPieceBytes);
    this.#received = remainder(this.#received, piece.length);
    this.bytesRead += piece.length;
    this.#authority.apply(piece);
    this.#headerBlock.read(piece);
    // A stream keeps trailers that are unfinished or invalid. If it closes during a write, the garbage collector may
    // free its session first, and Node.js aborts. gRPC clients send no trailers.
    if (this.#headerBlock.hasTrailers) {
      this.destroy(new Error('a request over HTTP/2 must not have trailers'));
      return false;
    }
    this.push(piece);
    this.#updateUsage();
    if (this.#received.length > 0) return true;
    // An empty view would keep the last chunk in memory.
    this.#received = Buffer.alloc(0);
    this.#transport.resume();
    return false;
  }

  #updateUsage(): void {
    const unparsedBytes = this.#received.length + this.#transport.readableLength;
    this.#input.add(unparsedBytes + this.#headerBlock.bytes * headerExpansion - this.#input.used);
  }

  override _read(): void {}

  /** `node:http2` passes the header and the payload of each frame separately. */
  override _writev(chunks: { chunk: Buffer }[], done: (error?: Error | null) => void): void {
    this.#transport.write(Buffer.concat(chunks.map(({ chunk }) => chunk)), done);
  }

  /**
   * Discards input for a moment: closing with unread input resets the connection, and the last statuses can get lost.
   */
  override _final(): void {
    this.#transport.removeAllListeners('data').resume().end();
    setTimeout(() => this.destroy(), bounds.closeTimeoutMs).unref();
  }

  /** Ending thousands of streams takes long, so the listeners of `closing` do that in the client's turn. */
  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#task.cancel();
    this.#input.close();
    this.#transport.destroy();
    const finish = (): false => {
      this.emit('closing');
      done(error);
      return false;
    };
    this.#scheduler.task(this.#task.flow, 'input', finish).run(0);
  }
}

function ignore(): void {}
