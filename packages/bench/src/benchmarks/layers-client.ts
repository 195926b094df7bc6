import { randomBytes, randomUUID } from 'node:crypto';
import {
  type ClientMessage,
  decodeMemberFrame,
  decodeResult,
  encodeClientFrame,
  encodeOperation,
  type Operation,
  protocolVersion,
  type Result,
  subprotocol,
  wireLimits,
} from '@conclave/protocol';
import { WebSocket } from 'ws';

/** About the size of a lock request. */
const constantFrame = Buffer.alloc(60);
/** Longer than any run. Each write renews the session. */
const ttlMs = 30_000;

/** Acquires and releases a lock of its own in a loop, with no retries, deadlines or checks. */
export class BareClient {
  readonly #socket: WebSocket;
  readonly #name = { kind: 'lock', name: Buffer.from(randomUUID()) } as const;
  #session = 0;
  #sequence = 0;

  /** Without `speaksProtocol`, it sends constant frames and ignores what the responses contain. */
  constructor(url: string, speaksProtocol: boolean) {
    this.#socket = new WebSocket(url, subprotocol, { generateMask: (mask) => mask.fill(0) });
    if (speaksProtocol) {
      const versions = { minVersion: protocolVersion, maxVersion: protocolVersion };
      const anonymous = { author: null, clusterId: null, credentials: null };
      const secret = randomBytes(wireLimits.sessionSecretBytes);
      this.#socket.on('open', () => {
        this.#send({ type: 'hello', ...versions, ...anonymous, sessions: [] });
        this.#send({ type: 'sessionOpen', id: 1, ttlMs, secret, metadata: {} });
      });
      this.#socket.on('message', (frame: Buffer) => this.#receive(frame));
      return;
    }
    const sendConstant = (): void => {
      this.#sequence++;
      this.#socket.send(constantFrame);
    };
    this.#socket.on('open', sendConstant).on('message', sendConstant);
  }

  get cycles(): number {
    return this.#sequence / 2;
  }

  close(): void {
    this.#socket.removeAllListeners('message').terminate();
  }

  #receive(frame: Buffer): void {
    for (const message of decodeMemberFrame(frame)) {
      if (message.type === 'error') throw new Error(message.error.message);
      if (message.type === 'result') this.#continueAfter(decodeResult(message.result));
    }
  }

  #continueAfter(result: Result): void {
    if (result.type === 'sessionOpen') this.#session = result.session;
    if (result.type === 'lockAcquire' && result.state === 'held') {
      const { fence } = result;
      return this.#mutate({ type: 'lockRelease', sequence: this.#sequence, fence, successor: null });
    }
    const claims = [{ mode: 'exclusive', name: this.#name }] as const;
    this.#mutate({ type: 'lockAcquire', claims, wait: true, value: null, lockDelayMs: 0, heldLocks: [], priority: 0 });
  }

  #mutate(operation: Operation): void {
    const sequence = ++this.#sequence;
    this.#send({
      type: 'mutate',
      id: 1 + sequence,
      identity: { by: 'session', session: this.#session, sequence, acknowledgedBelow: sequence, epoch: 0 },
      reason: null,
      deadlineMs: null,
      operation: encodeOperation(operation),
    });
  }

  #send(message: ClientMessage): void {
    this.#socket.send(encodeClientFrame([message]));
  }
}
