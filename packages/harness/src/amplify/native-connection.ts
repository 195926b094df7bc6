import { once } from 'node:events';
import type { Socket } from 'node:net';
import {
  type ClientMessage,
  decodeMemberFrame,
  decodeResult,
  encodeClientFrame,
  encodeMetadata,
  encodeOperation,
  type Identity,
  isQuery,
  limits,
  type MemberMessage,
  type Operation,
  type Result,
  type SessionMetadata,
  type Welcome,
  wireLimits,
} from '@conclave/protocol';
import { WebSocket } from 'ws';
import { array16 } from '../fuzz/native.ts';
import { distinct, newSession, type Session } from './shape.ts';

/** Larger results are not decoded, which saves time. */
const maxDecodedBytes = 64;

/** Receives the response, or `null` if the connection has closed. */
type Receiver = (response: MemberMessage | null) => void;

/** A connection of the native protocol that, unlike the SDK, sends exactly what it is told to. */
export class NativeConnection {
  /** The living sessions from `openSessions`. */
  sessions: Session[] = [];
  /** The number of sessions that any request has opened. */
  opened = 0;
  readonly welcome: Welcome;
  readonly #socket: WebSocket;
  readonly #receivers = new Map<number, Receiver>();

  private constructor(socket: WebSocket, welcome: Welcome) {
    this.#socket = socket;
    this.welcome = welcome;
    socket.on('message', (frame: Buffer) => {
      for (const message of decodeMemberFrame(frame)) this.#receive(message);
    });
    socket.on('close', () => {
      this.sessions = [];
      for (const receive of this.#receivers.values()) receive(null);
    });
  }

  static async open(createConnection: () => Socket, credentials: string): Promise<NativeConnection> {
    const socket = new WebSocket('ws://127.0.0.1', 'conclave.v1', { createConnection }).on('error', () => {});
    await once(socket, 'open');
    const hello = { type: 'hello', minVersion: 1, maxVersion: 1, author: null, clusterId: null, sessions: [] } as const;
    socket.send(encodeClientFrame([{ ...hello, credentials }]));
    const [first] = decodeMemberFrame(((await once(socket, 'message')) as [Buffer])[0]);
    if (first?.type !== 'welcome') throw new Error(`the member refused a connection: ${JSON.stringify(first)}`);
    return new NativeConnection(socket, first);
  }

  get isOpen(): boolean {
    return this.#socket.readyState === WebSocket.OPEN;
  }

  /** Resolves to the first response with this ID. */
  async responseTo(id: number): Promise<MemberMessage | null> {
    return this.isOpen ? new Promise((resolve) => this.#receivers.set(id, resolve)) : null;
  }

  /** Sends encoded messages in one frame. */
  send(encoded: readonly Buffer[]): void {
    this.#socket.send(Buffer.concat([Buffer.of(array16, encoded.length >> 8, encoded.length), ...encoded]));
  }

  /** Returns the results, with `null` for an error or a large result. */
  async perform(operations: readonly Operation[], identities: readonly Identity[] = []): Promise<(Result | null)[]> {
    return this.#request(
      operations.map((operation, i) => {
        const common = { id: distinct(), deadlineMs: null, operation: encodeOperation(operation) };
        if (isQuery(operation)) return { ...common, type: 'query', consistency: 'local', minRevision: 0 };
        return { ...common, type: 'mutate', identity: identities[i] ?? { by: 'none' }, reason: null, emergency: null };
      }),
    );
  }

  /** Returns the sessions that the member has accepted. */
  async openSessions(count: number, labels: SessionMetadata = {}): Promise<Session[]> {
    const fixed = { type: 'sessionOpen', ttlMs: limits.maxTtlMs, metadata: encodeMetadata(labels) } as const;
    const requests = Array.from({ length: count }, distinct).map((id) => {
      return { ...fixed, id, secret: Buffer.alloc(wireLimits.sessionSecretBytes, `${id} `) };
    });
    const sessions = (await this.#request(requests)).flatMap((result, i) =>
      result?.type === 'sessionOpen' ? [newSession(result.session, requests[i]!.secret)] : [],
    );
    this.sessions.push(...sessions);
    return sessions;
  }

  async #request(requests: readonly (ClientMessage & { readonly id: number })[]): Promise<(Result | null)[]> {
    if (requests.length > 0) this.#socket.send(Buffer.from(encodeClientFrame(requests)));
    return Promise.all(requests.map(async ({ id }) => resultOf(await this.responseTo(id))));
  }

  #receive(message: MemberMessage): void {
    if (resultOf(message)?.type === 'sessionOpen') this.opened++;
    if (message.type === 'sessionEnded') this.sessions = this.sessions.filter(({ id }) => id !== message.session);
    const requestId = 'id' in message ? message.id : 'watch' in message ? message.watch : 0;
    this.#receivers.get(requestId)?.(message);
    this.#receivers.delete(requestId);
  }
}

function resultOf(message: MemberMessage | null): Result | null {
  return message?.type === 'result' && message.result.length <= maxDecodedBytes ? decodeResult(message.result) : null;
}
