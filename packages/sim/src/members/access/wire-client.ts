import type { VirtualProcess } from '@conclave/member/in-memory';
import {
  type ClientMessage,
  type ClientMutation,
  decodeMemberFrame,
  decodeResult,
  encodeClientFrame,
  encodeOperation,
  type Hello,
  type Identity,
  minProtocolVersion,
  protocolVersion,
  type Result,
} from '@conclave/protocol';
import { assertInvariant } from '../../violation.ts';
import { SimulatedSocket, type SocketWorld } from '../client-socket.ts';
import type { MemberHost } from '../host.ts';

export function hello(sender: Pick<Hello, 'author' | 'credentials'>, sessions: Hello['sessions'] = []): Hello {
  const versions = { minVersion: minProtocolVersion, maxVersion: protocolVersion };
  return { type: 'hello', ...versions, ...sender, clusterId: null, sessions };
}

/** One connection that speaks the wire protocol directly. It never retries, and ignores failed requests. */
export class WireClient {
  readonly host: MemberHost;
  readonly isAnonymous: boolean;
  readonly socket: SimulatedSocket;
  readonly #incarnation: number;
  readonly #callbacks = new Map<number, (result: Result) => void>();
  #isWelcomed = false;
  #nextId = 1;

  constructor(
    host: MemberHost,
    process: VirtualProcess,
    sockets: SocketWorld,
    sender: Pick<Hello, 'author' | 'credentials'>,
  ) {
    this.host = host;
    this.#incarnation = host.incarnation;
    this.isAnonymous = sender.credentials === null;
    this.socket = new SimulatedSocket(host, process, sockets, {
      opened: () => this.send(() => hello(sender)),
      received: (frame) => this.#receive(frame),
      closed: () => {},
    });
  }

  /** This client has no timeouts, so it could wait forever for the welcome of a member that has crashed. */
  get isOpen(): boolean {
    return this.socket.isOpen && this.host.incarnation === this.#incarnation;
  }

  get isReady(): boolean {
    return this.#isWelcomed && this.socket.isOpen;
  }

  /** Sends the message that `build` returns for an unused ID. */
  send(build: (id: number) => ClientMessage, onResult?: (result: Result) => void): void {
    const id = this.#nextId++;
    if (onResult !== undefined) this.#callbacks.set(id, onResult);
    this.socket.send(encodeClientFrame([build(id)]));
  }

  mutate(mutation: ClientMutation, identity: Identity = { by: 'none' }): void {
    const operation = encodeOperation(mutation);
    this.send((id) => ({ type: 'mutate', id, identity, reason: null, emergency: null, deadlineMs: 3_000, operation }));
  }

  #receive(frame: Uint8Array): void {
    for (const message of decodeMemberFrame(frame)) {
      if (message.type === 'welcome') this.#isWelcomed = true;
      if (message.type === 'result') this.#callbacks.get(message.id)?.(decodeResult(message.result));
      if (message.type === 'goodbye')
        assertInvariant(
          message.error.code !== 'PROTOCOL' || !this.#isWelcomed,
          'no unexpected errors',
          () => message.error.message,
        );
    }
  }
}
