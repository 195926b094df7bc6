import {
  type ClientMessage,
  encodeClientMessage,
  type MemberAddress,
  type MemberMessage,
  minProtocolVersion,
  ProtocolError,
  protocolVersion,
  type SessionClaim,
  type Welcome,
} from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { startTimeout } from '../call/call.ts';
import { ConclaveError } from '../call/error.ts';
import type { Cancel, Environment } from '../platform/environment.ts';
import { Acceptance } from './acceptance.ts';
import { Connection, type ConnectionEnd, endByClient } from './connection.ts';
import type { CredentialSource } from './credentials.ts';
import { Dialer } from './dialer.ts';
import { Endpoints } from './endpoints.ts';
import { Move, type MoveListener } from './move.ts';

/**
 * The state of a client's connection. `connecting` occurs only before the first connection, and `closed` is final.
 * `reconnecting` lasts until the client has found a member with a quorum.
 */
export type ClientState = 'connecting' | 'ready' | 'reconnecting' | 'closed';

/** A component that uses the link. Listeners are called in the order they were added. */
export interface LinkListener extends MoveListener {
  /** A new connection is ready. The member has no state from the previous one. */
  connected?(welcome: Welcome, helloSentMs: number): void;
  disconnected?(): void;
  /** The link has a new `state`. That happens without `disconnected` while the client looks for a better member. */
  stateChanged?(): void;
  /** A member has refused the hello, because it has no quorum. */
  refusedWithoutQuorum?(): void;
  /** Follows `disconnected` and `connected` if the client has replaced a working connection. */
  moved?(): void;
  /** Returns true if the message was consumed, which hides it from later listeners. */
  handleMessage?(message: MemberMessage): boolean;
}

export interface LinkOptions {
  readonly endpoints: readonly string[];
  readonly author: string | null;
  readonly preferLeader?: boolean | undefined;
  readonly credentials: CredentialSource;
  /** Called for each refusal of the latest credentials, once every address has been tried. The link keeps trying. */
  readonly unauthenticated: (error: ConclaveError, isRepeat: boolean) => void;
  readonly welcomeTimeoutMs: () => number;
  /** Returns how long the client can wait before it reconnects, so that more urgent clients go first. */
  readonly maxDeferMs: () => number;
  readonly claimSessions: () => readonly SessionClaim[];
  readonly isOverdue: () => boolean;
  readonly beforeFrame: () => void;
  readonly stateChanged: (state: ClientState, error: ConclaveError | null) => void;
  /** Called when every address has rejected this client permanently. The link keeps trying. */
  readonly rejected: (error: ConclaveError) => void;
  /** Called after each failed attempt while every address refuses connections. The link keeps trying. */
  readonly refused: () => void;
  readonly lacksQuorum: () => boolean;
}

const noLeader = 'there is no leader: a majority of the voters must be up and reach each other';

/** The client's connection to the cluster. Replaces it whenever it is lost, until the client is closed. */
export class Link {
  readonly #environment: Environment;
  readonly #options: LinkOptions;
  readonly #endpoints: Endpoints;
  readonly #dialer: Dialer;
  #listeners: readonly LinkListener[] = [];
  #connection: Connection | null = null;
  #members: readonly MemberAddress[] = [];
  #move: Move | null = null;
  /** Closes the connection that the last move replaced. */
  #closePrevious: Cancel | null = null;
  #state: ClientState = 'connecting';
  #welcomedMs = 0;
  /** The welcome of the latest connection, even if that connection has ended. */
  #welcome: Welcome | null = null;
  /** Tells apart clusters with the same ID and incarnation. `null` until a member has reported it. */
  #foundedAtMs: number | null = null;
  #lastReceivedMs = 0;
  #principal: string | null = null;
  readonly #acceptance: Acceptance;
  #isUnauthenticated = false;

  constructor(environment: Environment, options: LinkOptions) {
    this.#environment = environment;
    this.#options = options;
    options.credentials.checkEndpoints(options.endpoints);
    this.#endpoints = new Endpoints(options.endpoints, environment.random);
    this.#acceptance = new Acceptance(environment);
    const { welcomeTimeoutMs } = options;
    this.#dialer = new Dialer(environment, this.#endpoints, { connect: (url) => this.#connect(url), welcomeTimeoutMs });
  }

  get state(): ClientState {
    return this.#state;
  }

  get isReady(): boolean {
    return this.#state === 'ready';
  }

  /** Whether messages can be sent. Unlike `isReady`, this stays true while the client looks for a better member. */
  get isConnected(): boolean {
    return this.#connection !== null;
  }

  /** Whether new requests must wait, because the client is about to replace its connection. */
  get isDraining(): boolean {
    return this.#isLeaving || this.#move?.isDraining === true;
  }

  get #isLeaving(): boolean {
    return this.isConnected && !this.isReady;
  }

  /** Whether the client could reconnect, but lets others go first. */
  get isDeferred(): boolean {
    return this.#dialer.isDeferred;
  }

  get lastReceivedMs(): number {
    return this.#lastReceivedMs;
  }

  /** Whether there is another address to try. */
  get hasAlternatives(): boolean {
    return this.#endpoints.count > 1;
  }

  /** ID of the connected member, or `null` while disconnected. */
  get member(): number | null {
    return this.isReady ? (this.#welcome?.memberId ?? null) : null;
  }

  get incarnation(): number {
    return this.#welcome?.incarnation ?? 0;
  }

  /** True if a reachable member has reported that it has no quorum, even if the client has since disconnected. */
  get lacksQuorum(): boolean {
    return this.#options.lacksQuorum() && (this.isReady || !this.#endpoints.areAllRefusing);
  }

  /** Why no member can serve the client, or `null` if no reason is known. */
  get lastError(): ConclaveError | null {
    // The failures at the addresses of the other members would only distract from this.
    if (this.lacksQuorum) return new ConclaveError('UNAVAILABLE', noLeader);
    return this.isReady ? null : this.#endpoints.lastError;
  }

  addListener(listener: LinkListener): void {
    this.#listeners = [...this.#listeners, listener];
  }

  removeListener(listener: LinkListener): void {
    this.#listeners = this.#listeners.filter((other) => other !== listener);
  }

  /** Whether the member records traces. */
  get isTracing(): boolean {
    return this.isReady && this.#welcome?.tracing === true;
  }

  start(): void {
    this.#options.credentials.start(
      () => this.#dialer.start(),
      (error) => this.#reportUnauthenticated(error),
    );
  }

  /** Adds the message to the next frame. Drops it while disconnected, so senders must resend in `connected`. */
  send(message: ClientMessage): void {
    this.sendEncoded(encodeClientMessage(message));
  }

  sendEncoded(message: Uint8Array): void {
    this.#connection?.send(message);
  }

  /** See `Connection.flush`. */
  flush(): void {
    this.#connection?.flush();
  }

  /** Records that a response has arrived for a request that was sent at `sentMs`. */
  responded(sentMs: number): void {
    const connection = this.#connection;
    if (connection === null) return;
    connection.roundTripMs = Math.min(connection.roundTripMs, this.#environment.clock.nowMs() - sentMs);
  }

  /** Returns how long to wait for a response: `limitMs`, or longer if the network is too slow for that. */
  patienceMs(limitMs: number): number {
    return Math.max(limitMs, 2 * (this.#connection?.roundTripMs ?? 0));
  }

  /** Stops deferring a reconnect, because the application is waiting. */
  hurry(): void {
    this.#dialer.hurry();
  }

  /**
   * Reconnects, preferring another member. The connection still carries renewals until another one has opened, because
   * that can take longer than a TTL if the members are overloaded.
   */
  leave(reason: string): void {
    if (this.#connection === null || this.#isLeaving) return;
    const { url } = this.#connection;
    const end = endByClient(reason);
    this.#reconnect(url, end);
    this.#announce(endError(url, end));
  }

  /** Takes back `leave`, unless another connection has already opened. */
  stay(): void {
    if (this.#connection === null || !this.#isLeaving) return;
    this.#dialer.stop();
    this.#acceptance.reset();
    this.#isUnauthenticated = false;
    this.#endpoints.worked(this.#connection.url);
    this.#state = 'ready';
    for (const listener of this.#listeners) listener.moveCanceled?.();
    this.#announce(null);
  }

  close(): void {
    if (this.#state === 'closed') return;
    this.#dialer.stop();
    this.#acceptance.reset();
    this.#cancelMove();
    this.#closePrevious?.();
    this.#options.credentials.close();
    this.#connection?.close();
    this.#connection = null;
    this.#state = 'closed';
    this.#announce(null);
  }

  #connect(url: string, isMove = false): Connection {
    const { isLatest, token } = this.#options.credentials;
    if (isLatest && !isMove) this.#acceptance.tried(url);
    let wasWelcomed = false;
    const connection: Connection = new Connection(this.#environment, url, {
      opened: () => {
        if (isMove) return;
        // The hello claims the sessions, which fences the connection that the client is leaving.
        this.#disconnect();
        this.#dialer.opened(connection);
      },
      hello: () => ({
        type: 'hello',
        minVersion: minProtocolVersion,
        maxVersion: protocolVersion,
        author: this.#options.author,
        clusterId: this.#welcome?.clusterId ?? null,
        credentials: token,
        sessions: isMove ? [] : this.#options.claimSessions(),
      }),
      isOverdue: this.#options.isOverdue,
      beforeFrame: () => {
        if (connection === this.#connection) this.#lastReceivedMs = this.#environment.clock.nowMs();
        this.#options.beforeFrame();
      },
      welcomed: (welcome, helloSentMs) => {
        if (isMove) this.#moveWelcomed(welcome, helloSentMs, token);
        else this.#welcomed(connection, welcome, helloSentMs);
        wasWelcomed = true;
      },
      message: (message) => {
        // The previous member reports the sessions as fenced. Only `contended` cannot be recovered from the new one.
        if (connection === this.#connection || message.type === 'contended') this.#handleMessage(message);
      },
      ended: (end) => {
        if (connection === this.#move?.connection) return this.#cancelMove();
        if (wasWelcomed && connection !== this.#connection) return;
        if (end.kind !== 'left' || end.error?.code === 'UNAUTHENTICATED') this.#acceptance.settled(url);
        this.#ended(connection, end);
        if (end.error?.code !== 'UNAUTHENTICATED') return;
        this.#options.credentials.replace();
        if (isLatest && !this.#acceptance.isPossible(this.#endpoints.count))
          this.#reportUnauthenticated(endError(url, end));
      },
    });
    return connection;
  }

  #announce(error: ConclaveError | null): void {
    for (const listener of this.#listeners) listener.stateChanged?.();
    this.#options.stateChanged(this.#state, error);
  }

  #reportUnauthenticated(error: ConclaveError): void {
    const isRepeat = this.#isUnauthenticated;
    this.#isUnauthenticated = true;
    this.#options.unauthenticated(error, isRepeat);
  }

  #learn(members: readonly MemberAddress[]): void {
    const { credentials, endpoints } = this.#options;
    this.#members = members;
    this.#endpoints.learn(members.filter(({ clientUrl }) => credentials.maySendTo(clientUrl, endpoints)));
  }

  #welcomed(connection: Connection, welcome: Welcome, helloSentMs: number): void {
    const expected = this.incarnation + (welcome.clusterId === this.#welcome?.clusterId ? 0 : 1);
    if (welcome.incarnation < expected) {
      // The member predates a restore, or a second restore has reused an incarnation. Either way, its revisions and
      // fences belong to a different history.
      const reason = `the member has incarnation ${welcome.incarnation}, expected at least ${expected}`;
      return connection.end(endByClient(reason, bounds.backoffCapMs));
    }
    this.#checkFounding(welcome);
    const { principal } = welcome.access;
    if (this.#options.credentials.isRenewable && principal !== (this.#principal ??= principal)) {
      // The cluster recognizes retries per principal, so a resent write could be applied twice (P4).
      throw new ProtocolError('UNAUTHENTICATED', `the credentials must be for ${this.#principal}, got ${principal}`);
    }
    this.#acceptance.reset();
    this.#isUnauthenticated = false;
    this.#options.credentials.connected(welcome);
    this.#dialer.welcomed(connection);
    this.#adopt(connection, welcome, helloSentMs);
    // Notify the application last, because its listener may send a request immediately.
    this.#announce(null);
  }

  /** Throws unless the member has this client's history. Founders that reuse a secret derive the same cluster ID. */
  #checkFounding({ foundedAtMs, incarnation }: Welcome): void {
    const expected = this.#foundedAtMs;
    if (expected === null || foundedAtMs === expected || incarnation !== this.incarnation) return;
    // The member may be a founder of the right cluster that has yet to catch up.
    if (foundedAtMs === null) throw new ProtocolError('UNAVAILABLE', 'the member has no data yet');
    const times = `founded at ${new Date(foundedAtMs).toJSON()}, not ${new Date(expected).toJSON()}`;
    const message = `this is another cluster with the same ID, ${times}: check the endpoints, or restart the client`;
    throw new ProtocolError('INVALID_ARGUMENT', message);
  }

  #adopt(connection: Connection, welcome: Welcome, helloSentMs: number): void {
    this.#connection = connection;
    this.#welcome = welcome;
    this.#foundedAtMs = welcome.foundedAtMs;
    this.#welcomedMs = this.#environment.clock.nowMs();
    this.#lastReceivedMs = this.#welcomedMs;
    this.#learn(welcome.members);
    this.#state = 'ready';
    for (const listener of this.#listeners) listener.connected?.(welcome, helloSentMs);
  }

  #startMove(member: number): void {
    const url = this.#urlOf(member);
    if (!this.isReady || this.#move !== null || url === undefined || !this.#mayMoveTo(url)) return;
    this.#move = new Move(this.#environment, member, this.#connect(url, true), () => this.#cancelMove());
  }

  #urlOf(member: number | undefined): string | undefined {
    return this.#members.find(({ id }) => id === member)?.clientUrl;
  }

  /** Stricter than failover, because the client has a working connection. */
  #mayMoveTo(url: string): boolean {
    const { credentials, endpoints, preferLeader } = this.#options;
    const current = this.#connection?.url ?? url;
    if (preferLeader === false || url === current) return false;
    if (!this.#endpoints.isStable(url, this.#environment.clock.nowMs())) return false;
    const isPlain = !url.startsWith('wss:');
    if (isPlain && !current.startsWith('ws:')) return false;
    if (endpoints.includes(url)) return true;
    // Behind a tunnel, any local process could be listening on a member's loopback address.
    if (isPlain && credentials.token !== null) return false;
    return preferLeader ?? current === this.#urlOf(this.#welcome?.memberId);
  }

  #moveWelcomed(welcome: Welcome, helloSentMs: number, token: string | null): void {
    const move = this.#move;
    const { access, clusterId, leaderId, memberId } = welcome;
    const isSameCluster =
      clusterId === this.#welcome?.clusterId &&
      welcome.incarnation === this.incarnation &&
      welcome.foundedAtMs === this.#foundedAtMs;
    const isSamePrincipal = this.#principal === null || access.principal === this.#principal;
    if (memberId !== move?.member || leaderId === null || !isSameCluster || !isSamePrincipal) return this.#cancelMove();
    move.welcomed(this.#listeners, () => {
      // The move may have been canceled in this turn. A token that was renewed meanwhile is not on the new connection.
      if (move !== this.#move || token !== this.#options.credentials.token) return this.#cancelMove();
      this.#move = null;
      this.#retire(this.#connection);
      this.#endpoints.worked(move.connection.url);
      for (const listener of this.#listeners) listener.disconnected?.();
      this.#adopt(move.connection, welcome, helloSentMs);
      for (const listener of this.#listeners) listener.moved?.();
    });
  }

  #retire(connection: Connection | null): void {
    this.#closePrevious?.();
    this.#closePrevious = () => {
      cancelTimer();
      connection?.close();
    };
    const cancelTimer = startTimeout(this.#environment, bounds.moveLingerMs, this.#closePrevious);
  }

  #cancelMove(): void {
    if (this.#move === null) return;
    this.#move.close();
    this.#move = null;
    for (const listener of this.#listeners) listener.moveCanceled?.();
  }

  #handleMessage(message: MemberMessage): void {
    if (message.type === 'membersChanged') {
      this.#foundedAtMs ??= message.foundedAtMs;
      return this.#learn(message.members);
    }
    if (message.type === 'moveSuggested') return this.#startMove(message.memberId);
    for (const listener of this.#listeners) if (listener.handleMessage?.(message) === true) return;
  }

  #ended(connection: Connection, end: ConnectionEnd): void {
    if (this.#state === 'closed') return;
    if (connection !== this.#connection) {
      this.#dialer.failed(connection, end);
      if (end.error?.details['cause'] === 'no-quorum')
        for (const listener of this.#listeners) listener.refusedWithoutQuorum?.();
      if (this.#endpoints.areAllRejecting)
        this.#options.rejected(this.#endpoints.lastError ?? endError(connection.url, end));
      else if (this.#endpoints.areAllRefusing) this.#options.refused();
      return;
    }
    if (this.#isLeaving) {
      this.#endpoints.failed(connection.url, this.#environment.clock.nowMs(), end);
      return this.#disconnect();
    }
    this.#reconnect(connection.url, end);
    this.#disconnect();
    this.#announce(endError(connection.url, end));
  }

  #reconnect(url: string, end: ConnectionEnd): void {
    this.#cancelMove();
    const nowMs = this.#environment.clock.nowMs();
    this.#endpoints.lost(url, nowMs, end, nowMs - this.#welcomedMs);
    this.#state = 'reconnecting';
    // A member that sends a goodbye paces its clients itself.
    const maxDeferMs = end.error === null ? this.#options.maxDeferMs() : 0;
    this.#dialer.start(maxDeferMs > 0 ? maxDeferMs * this.#environment.random.fraction() : 0);
  }

  #disconnect(): void {
    if (this.#connection === null) return;
    this.#connection.close();
    this.#connection = null;
    for (const listener of this.#listeners) listener.disconnected?.();
  }
}

function endError(url: string, { error, reason }: ConnectionEnd): ConclaveError {
  return new ConclaveError(error?.code ?? 'UNAVAILABLE', `${url}: ${reason}`, { details: error?.details ?? {} });
}
