import { messageOf } from '@conclave/formats';
import type { Account, Task } from '@conclave/member';
import { ProtocolError } from '@conclave/protocol';
import { type Encoded, type Requests, type Responses, sizeOfEncoded, type UnaryHandler } from './call.ts';
import { CallContext, type CallOwner, responseHeader } from './call-context.ts';
import type { ConnectionCall, EtcdConnection } from './connection.ts';
import { etcdLimits } from './limits.ts';
import type { Login, Turn } from './login.ts';
import type { Method } from './methods.ts';
import { codes, errors, StatusError, toStatus } from './status.ts';

export interface Metadata {
  /** The credentials, with or without `Bearer`, or `null` if there are none. */
  readonly authorization: string | null;
  /** `null` if the client waits indefinitely. */
  readonly timeoutMs: number | null;
  readonly requiresLeader: boolean;
  /** The size of all headers. */
  readonly bytes: number;
}

/** The transport's side of one call. */
export interface Wire {
  /** The call is accepted. The transport now reads its requests, and calls `Rpc.wake` as they arrive. */
  start(): void;
  /** Bytes of requests that have arrived, in whole or in part, and that `read` has not returned. */
  readonly backlogBytes: number;
  /** Decodes the next request. Returns `null` if it has not arrived yet, and `'end'` once after the last one. */
  read(): object | 'end' | null;
  /** Returns the bytes to send for one response. */
  frame(response: Encoded): Encoded;
  /** Only one write is in progress at a time. `done` need not be called if the client is gone. */
  write(pieces: Encoded, done: () => void): void;
  /** Ends the response after the write in progress. The transport then calls `Rpc.closed`, or has already. */
  end(status: StatusError | null): void;
  /** Drops everything that is unsent, because the client does not read it. */
  reset(): void;
}

const deadlineExceeded = new StatusError(codes.deadlineExceeded, 'context deadline exceeded');
const canceled = new StatusError(codes.canceled, 'context canceled');
const missingRequest = new StatusError(codes.internal, 'the call ended without a request');
const internalError = new StatusError(codes.internal, "internal error: see the member's log");

function countObjects(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  return value instanceof Uint8Array ? 1 : Object.values(value).reduce((sum, part) => sum + countObjects(part), 1);
}

/** Copies a small response that has to wait. Each of its pieces could keep a whole slab of Node's buffer pool. */
function withoutSlabs(pieces: Encoded): Encoded {
  return sizeOfEncoded(pieces) < Buffer.poolSize ? [new Uint8Array(Buffer.concat(pieces))] : pieces;
}

/** Runs one call from its metadata to its status, for any transport. */
export class Rpc implements ConnectionCall, CallOwner, Turn {
  readonly deadlineMs: number;
  login: Login | null = null;
  readonly #connection: EtcdConnection;
  readonly #method: Method;
  readonly #metadata: Metadata;
  readonly #wire: Wire;
  #call: CallContext | null = null;
  /** Reads the request of `Authenticate`, which has no login to schedule it. */
  #signInTask: Task | null = null;
  /** The handler of a stream, once it runs. */
  #requests: Requests<object> | null = null;
  /** `idle` means that the next request can be handled, but has not arrived or has no room for its response. */
  #input: 'idle' | 'queued' | 'busy' | 'done' = 'busy';
  /** The status to end with, or `undefined` while the handler runs. */
  #status: StatusError | null | undefined;
  #isClosed = false;
  #memory: Account;
  #reservedBytes = 0;
  /** The responses that wait for the write in progress, and their callbacks. */
  #unsent: Uint8Array[] = [];
  #onWritten: (() => void)[] = [];
  #isWriting = false;
  /** Bytes of the login's `output` that the unsent responses and the write in progress hold. */
  #outputBytes = 0;
  #inputWaitMs = 0;
  #outputWaitMs = 0;

  constructor(connection: EtcdConnection, method: Method, metadata: Metadata, wire: Wire) {
    this.deadlineMs = connection.host.member.clock.nowMs() + (metadata.timeoutMs ?? Number.POSITIVE_INFINITY);
    this.#connection = connection;
    this.#method = method;
    this.#metadata = metadata;
    this.#wire = wire;
    this.#memory = connection.memory;
  }

  get isLasting(): boolean {
    return this.#method.isLasting;
  }

  /** Authenticates the call. It may call `Wire.start` or `Wire.end` at once. */
  start(): void {
    const { authorization, bytes, requiresLeader } = this.#metadata;
    const connection = this.#connection;
    const isSignIn = this.#method.kind === 'authenticate';
    const token = authorization?.replace(/^Bearer +/i, '') || null;
    this.#memory = connection.memoryFor(token);
    if (!connection.admit(this, !isSignIn) || !this.#memory.take(bytes + etcdLimits.callOverheadBytes))
      return this.abort(errors.tooManyRequests);
    this.#reservedBytes = bytes + etcdLimits.callOverheadBytes;
    if (requiresLeader && connection.host.member.service.cluster.leaderId === null) return this.abort(errors.noLeader);
    if (!isSignIn) return connection.attach(this, token);
    this.#signInTask = connection.host.member.admission.scheduler.task(connection.peer.flow, 'requests', () => {
      this.step();
      return false;
    });
    this.#input = 'idle';
    this.#wire.start();
  }

  opened(): void {
    const method = this.#method;
    const login = this.login as Login;
    const { host } = this.#connection;
    if (this.#status !== undefined) return;
    if (method.kind === 'authenticate') return this.#respond({ header: responseHeader(host), token: login.token });
    if (this.#memory !== login.memory) {
      if (!login.memory.take(this.#reservedBytes)) return this.abort(errors.tooManyRequests);
      this.#memory.add(-this.#reservedBytes);
      this.#memory = login.memory;
    }
    this.#call = new CallContext(host, login, this);
    this.#input = 'idle';
    this.#wire.start();
    if (method.kind === 'unary') return;
    const responses: Responses<object> = {
      send: (response, onWritten) => this.#send(response, onWritten),
      end: (error) => this.#finish(error === undefined ? null : this.#toStatus(error)),
    };
    this.#requests = method.handler(this.#call, responses);
  }

  /** Takes memory until the call is over. A negative amount releases. Throws `StatusError` if there is no room. */
  reserve(bytes: number): void {
    if (bytes <= 0) this.#memory.add(bytes);
    else if (!this.#memory.take(bytes)) throw errors.tooManyRequests;
    this.#reservedBytes += bytes;
  }

  get backlogBytes(): number {
    return this.#wire.backlogBytes;
  }

  /** Whether the transport can discard further requests. */
  get isInputDone(): boolean {
    return this.#input === 'done';
  }

  /** Call this when a request or the end of the requests has arrived. */
  wake(): void {
    if (this.#input !== 'idle') return;
    // A client that does not read its responses must not cause more of them.
    if (this.#outputBytes > 0 && this.login?.client.output.hasRoom(0) === false) return;
    this.#input = 'queued';
    this.login?.schedule(this);
    this.#signInTask?.wake(this.backlogBytes);
  }

  step(): void {
    if (this.#input !== 'queued') return;
    this.#input = 'idle';
    try {
      const request = this.#wire.read();
      if (request === null) return;
      this.#inputWaitMs = 0;
      if (this.#requests !== null && (request !== 'end' || this.#method.streamsRequests))
        return this.#receive(this.#requests, request);
      if (request === 'end') throw missingRequest;
      this.#input = 'done';
      if (this.#method.kind === 'unary') this.#runUnary(this.#method.handler, request);
      else this.#signIn(request as { readonly password: string });
    } catch (error) {
      this.abort(error);
    }
  }

  #runUnary(handler: UnaryHandler<object, object>, request: object): void {
    const call = this.#call as CallContext;
    // A transaction can take a hundred times its size once it is decoded.
    this.reserve(countObjects(request) * etcdLimits.objectBytes);
    call
      .collect(() => handler(call, request))
      .then(
        (response) => this.#respond(response),
        (error: unknown) => this.#finish(this.#toStatus(error)),
      );
  }

  /** The password is the token, so the adapter keeps no state. `opened` responds. */
  #signIn({ password }: { readonly password: string }): void {
    if (this.#connection.host.member.service.cluster.accessMode !== 'enforce') throw errors.authenticationNotEnabled;
    this.#connection.attach(this, password);
  }

  #receive(requests: Requests<object>, request: object | 'end'): void {
    if (request === 'end') {
      this.#input = 'done';
      return requests.end();
    }
    const busy = requests.receive(request);
    if (busy === undefined || this.#input === 'done') return this.wake();
    this.#input = 'busy';
    void busy.then(() => {
      if (this.#input === 'busy') this.#input = 'idle';
      this.wake();
    });
  }

  /** Sends the only response. */
  #respond(response: object | Encoded): void {
    if (this.#status !== undefined) return;
    try {
      const pieces = this.#wire.frame(this.#encode(response));
      this.#call?.close('finished');
      this.#sendInParts(pieces);
    } catch (error) {
      this.abort(error);
    }
  }

  /** The handler has reserved memory for a long response. Only the part in progress counts as output. */
  #sendInParts(pieces: Encoded): void {
    let count = 0;
    for (let bytes = 0; count < pieces.length && bytes < etcdLimits.maxWriteBytes; count++)
      bytes += (pieces[count] as Uint8Array).length;
    const isLast = count === pieces.length;
    if (isLast) this.#enqueue(pieces, undefined);
    else this.#enqueue(pieces.slice(0, count), () => this.#sendInParts(pieces.slice(count)));
    this.#flush();
    if (isLast) this.#finish(null);
  }

  /** Sends a response of a stream. The responses of one turn share a write. */
  #send(response: object | Encoded, onWritten: (() => void) | undefined): void {
    if (this.#status !== undefined) return;
    if (this.#unsent.length === 0 && !this.#isWriting) queueMicrotask(() => this.#flush());
    const pieces = this.#encode(response);
    this.#enqueue(this.#wire.frame(this.#isWriting ? withoutSlabs(pieces) : pieces), onWritten);
  }

  #encode(response: object | Encoded): Encoded {
    return Array.isArray(response) ? response : [this.#method.response.encode(response)];
  }

  #enqueue(pieces: Encoded, onWritten: (() => void) | undefined): void {
    let bytes: number = etcdLimits.responseOverheadBytes;
    for (const piece of pieces) {
      bytes += piece.length;
      this.#unsent.push(piece);
    }
    if (onWritten !== undefined) this.#onWritten.push(onWritten);
    const copiedBytes = Math.max(0, Math.min(bytes, etcdLimits.maxPieceBytes - this.#outputBytes));
    this.#addOutput(bytes + copiedBytes * etcdLimits.copiesOfPiece);
  }

  #addOutput(bytes: number): void {
    this.#outputBytes += bytes;
    this.login?.client.output.add(bytes);
  }

  #flush(): void {
    if (this.#isWriting || this.#unsent.length === 0) return;
    const [bytes, callbacks] = [this.#outputBytes, this.#onWritten];
    const batch = this.#unsent;
    this.#unsent = [];
    this.#onWritten = [];
    this.#isWriting = true;
    this.#wire.write(batch, () => {
      if (this.#isClosed) return;
      this.#isWriting = false;
      this.#outputWaitMs = 0;
      this.#addOutput(-bytes);
      if (this.#status === undefined) for (const callback of callbacks) callback();
      this.#flush();
      this.wake();
    });
    if (this.#status !== undefined) this.#wire.end(this.#status);
  }

  /** Ends the call before its handler has. */
  abort(error: unknown): void {
    const status = this.#toStatus(error);
    // Clients repeat a call after most other statuses, and the write would then be applied twice.
    const isUnknown = this.#call?.mayHaveWritten === true && status !== deadlineExceeded;
    const isRefusal = this.#method.kind === 'authenticate' && status === errors.invalidToken;
    this.#call?.close('aborted');
    this.#finish(isUnknown ? errors.timedOut : isRefusal ? errors.authenticationFailed : status);
    // An eviction makes room in the pool at once, so the memory must not wait for the client to read.
    const isEvicted = status === errors.tooManyRequests && this.login?.client.isClosed === true;
    if (isEvicted && this.#outputBytes > etcdLimits.maxPieceBytes) this.#wire.reset();
    this.settled();
  }

  #finish(status: StatusError | null): void {
    if (this.#status !== undefined) return;
    this.#status = status;
    if (this.#input === 'queued') this.login?.unschedule(this);
    this.#signInTask?.cancel();
    this.#input = 'done';
    this.#call?.close('finished');
    if (this.#unsent.length === 0 && !this.#isClosed) this.#wire.end(status);
  }

  #toStatus(error: unknown): StatusError {
    const status = toStatus(error);
    if (error instanceof ProtocolError && status === errors.requestTooLarge)
      this.#connection.host.log.warn({ method: this.#method.path, reason: error.message }, 'rejected an etcd call');
    if (status !== null) return status;
    const fields = { method: this.#method.path, error: messageOf(error) };
    this.#connection.host.log.error(fields, 'a call of the etcd API failed');
    return internalError;
  }

  /** Call this when the transport holds nothing of the call any more, even if the client has canceled it. */
  closed(): void {
    this.#isClosed = true;
    this.#unsent = [];
    if (this.#status === undefined) this.abort(canceled);
    this.#addOutput(-this.#outputBytes);
    this.settled();
  }

  settled(): void {
    if (!this.#isClosed || this.#call?.isPending === true) return;
    this.reserve(-this.#reservedBytes);
    this.#call?.release();
    this.#connection.release(this);
  }

  sweep(nowMs: number, isLeaderless: boolean): void {
    const { closeTimeoutMs, messageTimeoutMs, sweepMs, writeTimeoutMs } = etcdLimits;
    if (this.#isClosed) return this.settled();
    if (this.#isWriting || this.#status !== undefined) {
      this.#outputWaitMs += sweepMs;
      const isUncounted = this.login === null || this.login.client.isClosed;
      if (this.#outputWaitMs > (isUncounted ? closeTimeoutMs : writeTimeoutMs)) return this.#wire.reset();
    }
    if (this.#status !== undefined) return;
    if (nowMs >= this.deadlineMs) return this.abort(deadlineExceeded);
    if (isLeaderless && this.#metadata.requiresLeader) return this.abort(errors.noLeader);
    if (this.#call?.sweep() === true) return this.abort(errors.tooManyRequests);
    if (this.#input === 'done' || (this.#requests !== null && this.backlogBytes === 0)) return;
    if ((this.#inputWaitMs += sweepMs) > messageTimeoutMs) this.abort(errors.timedOut);
    else this.wake();
  }
}
