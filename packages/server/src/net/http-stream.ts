import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { Account, Task } from '@conclave/member';
import { type Flow, ProtocolError } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { flowOf, openInput, type PortAdmission } from './flow.ts';
import { remainder } from './remainder.ts';

const emptyBuffer = Buffer.alloc(0);
/** The start of the preface of HTTP/2, which no method of HTTP/1.1 shares (RFC 9113 §3.4). */
const http2Preface = 'PRI';
/** Memory of the name or the value of a parsed header, apart from its text. */
const headerPartBytes = 128;

/**
 * Exempts an authenticated request from the request timeout, so that its response can wait or stream. The connection is
 * still closed if the client stops reading. Throws `ProtocolError` if the port has no room for another such connection.
 */
export function keepOpen({ socket }: IncomingMessage): void {
  (socket as unknown as HttpStream).keepOpen();
}

/**
 * Wraps a TCP connection to pace its input to Node's HTTP server.
 *
 * On a plain socket, Node.js dispatches every pipelined request in 64 KiB of input at once, which can be thousands.
 * This stream feeds the parser small pieces, and none while a response is pending. It emits `http2` instead if the
 * connection starts with that protocol.
 */
export class HttpStream extends Duplex {
  readonly remoteAddress: string | undefined;
  readonly flow: Flow;
  readonly transport: Socket;
  readonly #establish: () => boolean;
  readonly #parsing: Task;
  readonly #input: Account;
  /** Input not yet passed to the HTTP parser. */
  #received: Buffer = emptyBuffer;
  #isProtocolKnown = false;
  #hasEnded = false;
  #isDetached = false;
  #parserWantsInput = false;
  #isQueued = false;
  #pendingResponses = 0;
  /** Resolves when the response to the latest request is done. */
  #lastResponseDone: Promise<void> | null = null;
  #latestRequest: IncomingMessage | null = null;
  /** Memory of its URL and headers, which an event stream keeps for as long as it lasts. */
  #headBytes = 0;
  /** Lower bound for the body bytes of the latest request that have yet to reach the parser. */
  #bodyBytes = 0;
  #timeout: NodeJS.Timeout;
  #isIdle = false;
  /** Whether the pending response may last as long as the client reads it. */
  #isKeptOpen = false;

  /** `establish` protects the connection from eviction by new ones. It returns `false` if there is no room. */
  constructor(transport: Socket, admission: PortAdmission, establish: () => boolean) {
    // At most one piece is on its way to the parser.
    super({ readableHighWaterMark: 1 });
    this.remoteAddress = transport.remoteAddress;
    this.flow = flowOf(transport);
    this.transport = transport;
    this.#establish = establish;
    this.#parsing = admission.scheduler.task(this.flow, admission.connectKind, () => this.#feedParser());
    this.#input = openInput(admission, transport, (reason) => this.destroy(new Error(reason)));
    this.#timeout = this.#closeAfter(bounds.headersTimeoutMs);
    transport.on('data', this.#onData).on('end', this.#onEnd).on('close', this.#onClose);
  }

  /**
   * Must be called for each request. Resolves when all earlier responses are done. Until this response is done, the
   * parser receives nothing beyond the request's body.
   */
  async waitForTurn(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const earlier = this.#lastResponseDone;
    const { rawHeaders, url = '' } = request;
    this.#latestRequest = request;
    this.#headBytes = rawHeaders.reduce((sum, { length }) => sum + length + headerPartBytes, url.length);
    this.#bodyBytes = Number(request.headers['content-length'] ?? 0) - bounds.maxParsedBytes;
    this.#pendingResponses++;
    this.#restartTimeout(bounds.requestTimeoutMs);
    this.#lastResponseDone = new Promise((resolve) => {
      response.once('close', () => {
        this.#isKeptOpen = false;
        if (--this.#pendingResponses === 0 && this.writable) {
          this.#restartTimeout(request.complete ? bounds.idleTimeoutMs : bounds.headersTimeoutMs);
          this.#isIdle = request.complete;
          if (this.#isIdle) [this.#latestRequest, this.#headBytes] = [null, 0];
        }
        this.#advance();
        resolve();
      });
    });
    await earlier;
  }

  keepOpen(): void {
    if (!this.#establish()) throw new ProtocolError('OVERLOADED', 'this member has reached its connection limit');
    this.#isKeptOpen = true;
  }

  /** Ends this stream and returns its connection for an upgrade. `head` is the input that the parser did not use. */
  detach(head: Buffer = emptyBuffer): { readonly transport: Socket; readonly head: Buffer } {
    const transport = this.transport;
    transport.off('data', this.#onData).off('end', this.#onEnd).off('close', this.#onClose);
    clearTimeout(this.#timeout);
    transport.resume();
    const unparsed = Buffer.concat([head, this.#received]);
    this.#isDetached = true;
    this.destroy();
    return { transport, head: unparsed };
  }

  override _read(): void {
    this.#parserWantsInput = true;
    this.#advance();
  }

  /** Writes in pieces, so that a client that reads a large response slowly does not time out. */
  override _write(chunk: Buffer, encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    if (this.#isKeptOpen) this.#timeout.refresh();
    this.transport.write(chunk.subarray(0, bounds.maxOutputPieceBytes), (error) => {
      if (error instanceof Error || chunk.length <= bounds.maxOutputPieceBytes) done(error);
      else this._write(chunk.subarray(bounds.maxOutputPieceBytes), encoding, done);
    });
  }

  /**
   * Discards input for a moment: closing with unread input resets the connection, and the last response can get lost.
   */
  override _final(done: () => void): void {
    this.#isKeptOpen = false;
    this.#restartTimeout(bounds.closeTimeoutMs);
    this.transport.resume();
    this.transport.end(done);
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    clearTimeout(this.#timeout);
    this.#parsing.cancel();
    this.#input.close();
    if (!this.#isDetached) this.transport.destroy();
    done(error);
  }

  readonly #onData = (chunk: Buffer): void => {
    if (this.writableEnded) return;
    this.#received = this.#received.length === 0 ? chunk : Buffer.concat([this.#received, chunk]);
    if (this.#received.length >= bounds.maxUnreservedBytes) {
      // A large body gets backpressure. This much pipelining means that the client is not reading its responses.
      if (this.#isBusy) return void this.destroy(new Error('the client sends requests without reading responses'));
      this.transport.pause();
    }
    this.#advance();
  };

  readonly #onEnd = (): void => {
    this.#hasEnded = true;
    this.#advance();
  };

  readonly #onClose = (): void => {
    this.destroy();
  };

  /** Whether a fully received request is waiting for its response. */
  get #isBusy(): boolean {
    return this.#pendingResponses > 0 && this.#latestRequest?.complete !== false;
  }

  /** A body that waits for room is in three buffers: before the parser, on its way there, and in the request. */
  #updateUsage(): void {
    const bytes = this.#received.length + this.readableLength + (this.#latestRequest?.readableLength ?? 0);
    this.#input.add(bytes + this.#headBytes - this.#input.used);
  }

  #advance(): void {
    this.#updateUsage();
    if (!this.#parserWantsInput || this.#isQueued || this.destroyed) return;
    const hasInput = !this.#isBusy && this.#received.length >= (this.#isProtocolKnown ? 1 : http2Preface.length);
    if (this.#hasEnded && !hasInput) {
      // Like Node.js, treat a half-close as a disconnect.
      this.#parserWantsInput = false;
      this.push(null);
    } else if (hasInput) {
      this.#isQueued = true;
      this.#parsing.wake();
    }
  }

  #feedParser(): false {
    this.#isQueued = false;
    if (this.destroyed) return false;
    if (!this.#isProtocolKnown) {
      this.#isProtocolKnown = true;
      if (this.#received.toString('latin1', 0, http2Preface.length) === http2Preface && this.emit('http2'))
        return false;
    }
    if (this.#isIdle) this.#restartTimeout(bounds.headersTimeoutMs);
    const piece = this.#received.subarray(0, Math.max(this.#bodyBytes, bounds.maxParsedBytes));
    this.#bodyBytes -= piece.length;
    this.#received = remainder(this.#received, piece.length);
    if (this.#received.length < bounds.maxUnreservedBytes) this.transport.resume();
    this.#parserWantsInput = false;
    this.push(piece);
    this.#updateUsage();
    return false;
  }

  #restartTimeout(timeoutMs: number): void {
    this.#isIdle = false;
    clearTimeout(this.#timeout);
    this.#timeout = this.#closeAfter(timeoutMs);
  }

  #closeAfter(timeoutMs: number): NodeJS.Timeout {
    return setTimeout(() => {
      // If input is waiting for the parser, or all output has been sent, the delay is ours and not the client's.
      if (this.#isQueued || (this.#isKeptOpen && this.writableLength === 0)) this.#restartTimeout(timeoutMs);
      else if (this.#pendingResponses === 0) this.destroy();
      else this.destroy(new Error(`the request did not finish within ${timeoutMs} ms`));
    }, timeoutMs).unref();
  }
}
