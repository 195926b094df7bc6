import {
  type ClientMessage,
  encodeClientMessage,
  type MemberMessage,
  minProtocolVersion,
  protocolVersion,
  type SessionClaim,
  type Welcome,
} from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import type { Environment } from '../environment.ts';
import { ConclaveError } from '../error.ts';
import { Connection, type ConnectionEnd, leftBecause } from './connection.ts';
import { Dialer } from './dialer.ts';
import { Endpoints } from './endpoints.ts';

export type ClientState = 'connecting' | 'ready' | 'reconnecting' | 'closed';

/** The parts of the client that talk over the link, in the order in which they are told. */
export interface LinkUser {
  /** Another member, or the same again: everything of the old connection is gone. */
  connected?(welcome: Welcome, helloSentMs: number): void;
  disconnected?(): void;
  /** True: it was for this part. */
  message?(message: MemberMessage): boolean;
}

export interface LinkOptions {
  readonly endpoints: readonly string[];
  readonly author: string | null;
  /** How long a member may answer nothing. */
  readonly patienceMs: () => number;
  readonly claims: () => readonly SessionClaim[];
  /** Before anything that arrived is looked at. */
  readonly arriving: () => void;
  readonly stateChanged: (state: ClientState, why: ConclaveError | null) => void;
  /** Every address has refused this client, and will refuse it again. The link goes on trying. */
  readonly refused: (why: ConclaveError) => void;
}

/** The client's connection to the cluster. Replaces it whenever it is lost, until the client is closed. */
export class Link {
  readonly #environment: Environment;
  readonly #options: LinkOptions;
  readonly #endpoints: Endpoints;
  readonly #dialer: Dialer;
  #users: readonly LinkUser[] = [];
  #tracing = false;
  #connection: Connection | null = null;
  #state: ClientState = 'connecting';
  #welcomedMs = 0;
  #clusterId: string | null = null;
  #member: number | null = null;
  #incarnation = 0;
  #lastReceivedMs = 0;

  constructor(environment: Environment, options: LinkOptions) {
    this.#environment = environment;
    this.#options = options;
    this.#endpoints = new Endpoints(options.endpoints, environment.random);
    const { patienceMs } = options;
    this.#dialer = new Dialer(environment, this.#endpoints, { connect: (url) => this.#connect(url), patienceMs });
  }

  get state(): ClientState {
    return this.#state;
  }

  get isReady(): boolean {
    return this.#state === 'ready';
  }

  get lastReceivedMs(): number {
    return this.#lastReceivedMs;
  }

  /** Where else it could go. */
  get hasAlternatives(): boolean {
    return this.#endpoints.count > 1;
  }

  /** Of whom the connection is. Null: there is none. */
  get member(): number | null {
    return this.isReady ? this.#member : null;
  }

  get incarnation(): number {
    return this.#incarnation;
  }

  /** Why no member can be reached, by address. `null` if no attempt has failed. */
  get obstacle(): ConclaveError | null {
    return this.#endpoints.obstacle;
  }

  use(user: LinkUser): void {
    this.#users = [...this.#users, user];
  }

  /** It is told nothing more. */
  leaveOut(user: LinkUser): void {
    this.#users = this.#users.filter((one) => one !== user);
  }

  /** Whether the member records traces. */
  get isTracing(): boolean {
    return this.isReady && this.#tracing;
  }

  start(): void {
    this.#dialer.start();
  }

  /** The message is in the frame of this turn. Without a connection it is dropped: whoever sends, sends again when there is one. */
  send(message: ClientMessage): void {
    this.sendEncoded(encodeClientMessage(message));
  }

  sendEncoded(message: Uint8Array): void {
    if (this.isReady) this.#connection?.send(message);
  }

  /** This member is of no use: on to another one. */
  leave(reason: string): void {
    this.#connection?.end(leftBecause(reason));
  }

  close(): void {
    if (this.#state === 'closed') return;
    this.#dialer.stop();
    this.#connection?.close();
    this.#connection = null;
    this.#setState('closed', null);
  }

  #setState(state: ClientState, why: ConclaveError | null): void {
    if (state === this.#state) return;
    this.#state = state;
    this.#options.stateChanged(state, why);
  }

  #connect(url: string): Connection {
    const connection: Connection = new Connection(this.#environment, url, {
      opened: () => this.#dialer.opened(connection),
      hello: () => ({
        type: 'hello',
        minVersion: minProtocolVersion,
        maxVersion: protocolVersion,
        author: this.#options.author,
        clusterId: this.#clusterId,
        sessions: this.#options.claims(),
      }),
      arriving: () => {
        this.#lastReceivedMs = this.#environment.clock.nowMs();
        this.#options.arriving();
      },
      welcomed: (welcome, helloSentMs) => this.#welcomed(connection, welcome, helloSentMs),
      message: (message) => this.#message(message),
      ended: (end) => this.#ended(connection, end),
    });
    return connection;
  }

  #welcomed(connection: Connection, welcome: Welcome, helloSentMs: number): void {
    if (welcome.incarnation < this.#incarnation) {
      // What is left of the cluster from before a restore: its revisions mean something else.
      const reason = `it is of incarnation ${welcome.incarnation}, not ${this.#incarnation}`;
      return connection.end(leftBecause(reason, bounds.backoffCapMs));
    }
    this.#dialer.welcomed(connection);
    this.#connection = connection;
    this.#clusterId = welcome.clusterId;
    this.#member = welcome.memberId;
    this.#incarnation = welcome.incarnation;
    this.#tracing = welcome.tracing;
    this.#welcomedMs = this.#environment.clock.nowMs();
    this.#endpoints.learn(welcome.members);
    this.#state = 'ready';
    for (const user of this.#users) user.connected?.(welcome, helloSentMs);
    // Told last: a listener may ask for something at once.
    this.#options.stateChanged('ready', null);
  }

  #message(message: MemberMessage): void {
    if (message.type === 'membersChanged') return this.#endpoints.learn(message.members);
    // What nobody wants is the answer to something given up meanwhile.
    for (const user of this.#users) if (user.message?.(message) === true) return;
  }

  #ended(connection: Connection, end: ConnectionEnd): void {
    if (this.#state === 'closed') return;
    if (connection !== this.#connection) {
      this.#dialer.failed(connection, end);
      if (this.#endpoints.areAllRefusing)
        this.#options.refused(this.#endpoints.obstacle ?? endError(connection.url, end));
      return;
    }
    this.#connection = null;
    const nowMs = this.#environment.clock.nowMs();
    this.#endpoints.lost(connection.url, nowMs, end, nowMs - this.#welcomedMs);
    this.#state = 'reconnecting';
    this.#dialer.start();
    for (const user of this.#users) user.disconnected?.();
    this.#options.stateChanged('reconnecting', endError(connection.url, end));
  }
}

function endError(url: string, { error, reason }: ConnectionEnd): ConclaveError {
  return new ConclaveError(error?.code ?? 'UNAVAILABLE', `${url}: ${reason}`, { details: error?.details ?? {} });
}
