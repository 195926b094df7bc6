// Paces encrypted input. On a plain socket, Node.js decrypts everything that has arrived before it runs other code.
// That can be 70,000 records per connection, and key updates produce no data that a later limit could count.
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { Account, Task } from '@conclave/member';
import { flowOf, openInput, type PortAdmission } from '../net/flow.ts';
import { remainder } from '../net/remainder.ts';
import { type HandshakeScreen, recordEnd } from './handshake-screen.ts';

/** Wraps a TCP connection and passes its input to a TLSSocket one record at a time. */
export class RecordStream extends Duplex {
  /** The TLSSocket. It is destroyed before this stream, and Node.js throws if it gets a record in between. */
  reader: Pick<Socket, 'destroyed'> = this;
  /** Set if the client may send certificates. */
  screen: HandshakeScreen | null = null;
  readonly #socket: Socket;
  readonly #task: Task;
  readonly #input: Account;
  /** Input not yet passed on. The socket is paused while this holds a whole record. */
  #received: Buffer;
  #hasEnded = false;
  #wantsInput = false;
  #isTrusted = false;
  /** The input that the handshake may still take, or `null` once it has finished. */
  #handshakeBytes: number | null;

  /** `received` is the input that the caller has already read. A handshake above `maxHandshakeBytes` fails. */
  constructor(socket: Socket, admission: PortAdmission, received: Buffer, maxHandshakeBytes: number) {
    super({ readableHighWaterMark: 1 });
    this.#socket = socket;
    // Every record of the handshake counts as connecting, because the client decides which one starts the key exchange.
    this.#task = admission.scheduler.task(flowOf(socket), admission.connectKind, () => this.#passOn());
    this.#input = openInput(admission, socket, (reason) => this.destroy(new Error(reason)));
    this.#input.add(received.length);
    this.#received = received;
    this.#handshakeBytes = maxHandshakeBytes;
    socket.on('data', (chunk: Buffer) => {
      this.#received = this.#received.length === 0 ? chunk : Buffer.concat([this.#received, chunk]);
      this.#input.add(chunk.length);
      this.#advance(true);
    });
    socket.on('end', () => {
      this.#hasEnded = true;
      this.#advance(false);
    });
    socket.on('close', () => this.destroy());
  }

  /** Call this when the handshake has finished. */
  secured(): void {
    this.#handshakeBytes = null;
    this.screen = null;
    this.#task.kind = 'input';
  }

  /** Passes all further input on as it arrives, without splitting it into records. Clients cannot get it evicted. */
  trust(): void {
    this.#isTrusted = true;
    this.#input.close();
  }

  override _read(): void {
    this.#wantsInput = true;
    // A record that is pushed from here is decrypted after this call, where the scheduler could not measure it.
    this.#advance(false);
  }

  override _writev(chunks: { chunk: Buffer }[], done: (error?: Error | null) => void): void {
    this.#socket.cork();
    for (const [i, { chunk }] of chunks.entries())
      this.#socket.write(chunk, i === chunks.length - 1 ? done : undefined);
    this.#socket.uncork();
  }

  override _final(done: () => void): void {
    this.#socket.end();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#task.cancel();
    this.#input.close();
    this.#socket.destroy();
    done(error);
  }

  /** The length of the next piece to pass on, or `null` if it is incomplete. */
  get #nextBytes(): number | null {
    return this.#isTrusted && this.#received.length > 0 ? this.#received.length : recordEnd(this.#received, 0);
  }

  #advance(mayRunInline: boolean): void {
    if (this.#wantsInput && this.#nextBytes !== null) {
      if (this.#isTrusted) this.#passOn();
      else if (mayRunInline && this.#handshakeBytes === null) this.#task.run(this.#received.length);
      else this.#task.wake(this.#received.length);
    }
    if (this.#nextBytes === null) this.#readMore();
    else this.#socket.pause();
  }

  #readMore(): void {
    if (this.#hasEnded) this.push(null);
    else this.#socket.resume();
  }

  /** Returns whether another record can follow at once. */
  #passOn(): boolean {
    const end = this.#nextBytes;
    if (end === null || !this.#wantsInput || this.destroyed || this.reader.destroyed) return false;
    const record = this.#received.subarray(0, end);
    try {
      this.#checkHandshake(record);
    } catch (error) {
      this.destroy(error as Error);
      return false;
    }
    this.#received = remainder(this.#received, end);
    this.#input.add(-end);
    this.#wantsInput = this.push(record);
    if (this.#nextBytes !== null) return this.#wantsInput;
    this.#readMore();
    return false;
  }

  #checkHandshake(record: Buffer): void {
    if (this.#handshakeBytes === null) return;
    if ((this.#handshakeBytes -= record.length) < 0) throw new Error('the TLS handshake is too large');
    this.screen?.check(record);
  }
}
