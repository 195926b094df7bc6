import { clientIdentity, type Member } from '@conclave/member';
import {
  type ClientMessage,
  type ClientOperation,
  decodeMemberFrame,
  decodeResult,
  encodeClientFrame,
  encodeOperation,
  fromErrorBody,
  type Identity,
  isReadOnly,
  type MemberMessage,
  minProtocolVersion,
  ProtocolError,
  protocolVersion,
  type Result,
} from '@conclave/protocol';
import type { TaskQueue } from '../net/task-queue.ts';

interface LoopbackOptions {
  /** Remote address of the HTTP client. */
  readonly address: string | undefined;
  /** Closes the connection. It aborts when the HTTP response ends or the client disconnects. */
  readonly signal: AbortSignal;
  readonly tasks: TaskQueue;
}

export interface RequestOptions {
  readonly consistency?: 'linearizable' | 'local';
  readonly identity?: Identity;
}

const requestId = 1;

/**
 * An in-memory client connection on behalf of one HTTP request, so that the caller's permissions and the usual limits
 * apply. Call `hello`, then `request`. Both reject with ProtocolError.
 */
export class LoopbackConnection {
  readonly #connection: ReturnType<Member['connectClient']>;
  readonly #tasks: TaskQueue;
  readonly #client: string;
  #isWriting = false;
  #waiter: { resolve(message: MemberMessage): void; reject(error: unknown): void } | null = null;
  #failure: unknown = null;

  constructor(member: Member, { address, signal, tasks }: LoopbackOptions) {
    this.#tasks = tasks;
    this.#client = clientIdentity(address);
    // Decoding a large response takes milliseconds. The close takes the same queue, to stay behind the goodbye.
    const enqueue = (task: () => void): void => {
      tasks.run(this.#client, task).catch((error: unknown) => this.#fail(error));
    };
    this.#connection = member.connectClient({
      send: (frame) => enqueue(() => this.#receive(frame)),
      bufferedBytes: 0,
      address,
      // All requests of one HTTP client count as one connection.
      port: 0,
      pause: () => {},
      resume: () => {},
      close: () =>
        enqueue(() => this.#fail(new ProtocolError('UNAVAILABLE', 'the member closed the connection', 'unknown'))),
    });
    signal.addEventListener('abort', () => this.#fail(new ProtocolError('UNAVAILABLE', 'the client disconnected')));
  }

  /** Authenticates the caller. Resolves to its principal, or to `null` if it may proceed without credentials. */
  async hello(credentials: string | null): Promise<string | null> {
    const welcome = await this.#exchange({
      type: 'hello',
      minVersion: minProtocolVersion,
      maxVersion: protocolVersion,
      author: 'http',
      clusterId: null,
      credentials,
      sessions: [],
    });
    if (welcome.type !== 'welcome') throw new ProtocolError('INTERNAL', `expected a welcome, got ${welcome.type}`);
    return welcome.access.principal;
  }

  async request(
    operation: ClientOperation,
    { consistency = 'linearizable', identity = { by: 'none' } }: RequestOptions,
  ): Promise<Result> {
    const request = { id: requestId, deadlineMs: null, operation: encodeOperation(operation) };
    const response = await this.#exchange(
      isReadOnly(operation)
        ? { type: 'query', consistency, minRevision: 0, ...request }
        : { type: 'mutate', identity, reason: null, ...request },
    );
    if (response.type !== 'result') throw new ProtocolError('INTERNAL', `expected a result, got ${response.type}`);
    return this.inTurn(() => decodeResult(response.result));
  }

  /** Runs an expensive task in this client's turn. */
  async inTurn<T>(task: () => T): Promise<T> {
    return this.#tasks.run(this.#client, task);
  }

  async #exchange(message: ClientMessage): Promise<MemberMessage> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== null) return reject(this.#failure);
      this.#waiter = { resolve, reject };
      this.#isWriting = message.type === 'mutate';
      this.#connection.receive(encodeClientFrame([message]));
    });
  }

  #receive(frame: Uint8Array): void {
    if (this.#failure !== null) return;
    for (const message of decodeMemberFrame(frame)) {
      if (message.type === 'welcome' || message.type === 'result') this.#waiter?.resolve(message);
      else if (message.type === 'error') this.#fail(fromErrorBody(message.error));
      else if (message.type === 'goodbye') {
        const error = fromErrorBody(message.error);
        // A write that is already in the log can still take effect, as when its token expires meanwhile.
        this.#fail(this.#isWriting ? new ProtocolError(error.code, error.message, 'unknown') : error);
      }
    }
  }

  #fail(error: unknown): void {
    if (this.#failure !== null) return;
    this.#failure = error;
    this.#waiter?.reject(error);
    this.#connection.closed();
  }
}
