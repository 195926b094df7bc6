import assert from 'node:assert/strict';
import type { Applicant, Member, ServiceClient } from '@conclave/member';
import { Random } from '@conclave/member/in-memory';
import {
  type ClientMessage,
  decodeMemberFrame,
  decodeResult,
  encodeClientFrame,
  encodeMetadata,
  encodeOperation,
  isReadOnly,
  type MemberMessage,
  type Operation,
  type Result,
  type SessionClaim,
} from '@conclave/protocol';

export function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

export function put(key: string, value: string): Operation {
  return { type: 'put', key: bytes(key), value: bytes(value), lease: null, returnPrevious: false };
}

export function get(key: string): Operation {
  return {
    type: 'range',
    range: { key: bytes(key), end: null },
    revision: null,
    limit: 0,
    order: 'ascending',
    keysOnly: false,
    countOnly: false,
    modifiedSince: null,
  };
}

const random = new Random(1).source();

export function someSecret(): Uint8Array {
  return random.bytes(16);
}

/** A client that uses the wire protocol directly, without the SDK. */
export class RawClient {
  readonly received: MemberMessage[] = [];
  readonly #wake: (() => void)[] = [];
  readonly #connection: ReturnType<Member['connectClient']>;
  #nextId = 1;
  /** Frames that wait in the member's socket while this client does not read. */
  #unread: Uint8Array[] | null = null;

  constructor(
    member: Member,
    { credentials = null, ...socket }: Partial<Applicant> = {},
    sessions: readonly SessionClaim[] = [],
  ) {
    const unreadBytes = (): number => this.unreadBytes;
    this.#connection = member.connectClient({
      ...socket,
      send: (frame) => {
        if (this.#unread === null) this.#receive(frame);
        else this.#unread.push(frame);
      },
      get bufferedBytes() {
        return unreadBytes();
      },
      pause: () => {},
      resume: () => {},
      close: () => {},
    });
    this.send({
      type: 'hello',
      minVersion: 1,
      maxVersion: 1,
      author: 'test',
      clusterId: null,
      credentials,
      sessions,
    });
  }

  #receive(frame: Uint8Array): void {
    this.received.push(...decodeMemberFrame(frame));
    for (const wake of this.#wake.splice(0)) wake();
  }

  get client(): ServiceClient {
    return this.#connection.client;
  }

  get unreadBytes(): number {
    return (this.#unread ?? []).reduce((sum, { length }) => sum + length, 0);
  }

  stopReading(): void {
    this.#unread ??= [];
  }

  readAgain(): void {
    const unread = this.#unread ?? [];
    this.#unread = null;
    for (const frame of unread) this.#receive(frame);
    this.#connection.drained();
  }

  send(...messages: ClientMessage[]): void {
    this.sendFrame(encodeClientFrame(messages));
  }

  sendFrame(frame: Uint8Array): void {
    this.#connection.receive(frame);
  }

  close(): void {
    this.#connection.closed();
  }

  async wait<T extends MemberMessage['type']>(
    type: T,
    matches: (message: Extract<MemberMessage, { type: T }>) => boolean = () => true,
  ): Promise<Extract<MemberMessage, { type: T }>> {
    for (;;) {
      const found = this.received.find(
        (message): message is Extract<MemberMessage, { type: T }> =>
          message.type === type && matches(message as Extract<MemberMessage, { type: T }>),
      );
      if (found !== undefined) return found;
      await new Promise<void>((resolve) => this.#wake.push(resolve));
    }
  }

  async call(
    operation: Operation,
    identity: 'none' | { session: number; sequence: number; epoch?: number } = 'none',
  ): Promise<Result> {
    const id = this.#nextId++;
    const encoded = encodeOperation(operation);
    if (isReadOnly(operation)) {
      this.send({
        type: 'query',
        id,
        consistency: 'linearizable',
        minRevision: 0,
        deadlineMs: null,
        operation: encoded,
      });
    } else {
      const by =
        identity === 'none'
          ? ({ by: 'key', key: someSecret() } as const)
          : ({ by: 'session', acknowledgedBelow: 1, epoch: 0, ...identity } as const);
      this.send({
        type: 'mutate',
        id,
        identity: by,
        reason: null,
        emergency: null,
        deadlineMs: null,
        operation: encoded,
      });
    }
    return decodeResult((await this.response('result', id)).result);
  }

  /** Sends a request under a new ID. Returns its response, which may be an `error`, or the connection's `goodbye`. */
  async request(build: (id: number) => ClientMessage): Promise<MemberMessage> {
    const id = this.#nextId++;
    const from = this.received.length;
    this.send(build(id));
    const isResponse = (message: MemberMessage): boolean =>
      message.type === 'goodbye' || ('id' in message ? message.id === id : 'watch' in message && message.watch === id);
    for (;;) {
      const response = this.received.slice(from).find(isResponse);
      if (response !== undefined) return response;
      await new Promise<void>((resolve) => this.#wake.push(resolve));
    }
  }

  /** Waits for the response to request `id`. Rejects if it is an error. */
  async response<T extends 'result' | 'sessionsResumed' | 'keepaliveResponse'>(
    type: T,
    id: number,
  ): Promise<Extract<MemberMessage, { type: T }>> {
    for (;;) {
      const found = this.received.find(
        (message) => (message.type === type || message.type === 'error') && 'id' in message && message.id === id,
      );
      if (found?.type === 'error') throw new Error(`${found.error.code} ${found.error.message}`);
      if (found !== undefined) return found as Extract<MemberMessage, { type: T }>;
      await new Promise<void>((resolve) => this.#wake.push(resolve));
    }
  }

  async openSession(ttlMs: number, secret: Uint8Array = someSecret()): Promise<number> {
    const id = this.#nextId++;
    this.send({ type: 'sessionOpen', id, ttlMs, secret, metadata: encodeMetadata({}) });
    const result = decodeResult((await this.response('result', id)).result);
    assert.equal(result.type, 'sessionOpen');
    return result.type === 'sessionOpen' ? result.session : 0;
  }

  /** Returns the session's TTL, or `null` if the claim was rejected. */
  async resume(claim: SessionClaim): Promise<number | null> {
    const id = this.#nextId++;
    this.send({ type: 'sessionResume', id, sessions: [claim] });
    return (await this.response('sessionsResumed', id)).sessions[0]?.ttlMs ?? null;
  }
}
