import { ConclaveError } from '@conclave/formats';
import {
  type ClientMessage,
  encodeClientMessage,
  type MemberMessage,
  minProtocolVersion,
  namingClaim,
  ProtocolError,
  protocolVersion,
  type Welcome,
} from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { startTimeout } from '../call/call.ts';
import type { Cancel, Environment } from '../platform/environment.ts';
import { checkCluster, mixedError } from './cluster-check.ts';
import { Connection, type ConnectionEnd, endByClient, endError } from './connection.ts';
import { Acceptance } from './credentials.ts';
import { Dialer } from './dialer.ts';
import { Endpoints } from './endpoints.ts';
import type { LinkOptions } from './link-options.ts';
import { Move, type MoveListener } from './move.ts';
import { Standby } from './standby.ts';
import type { ClientState } from './status.ts';

/** What the client looks for: any member that answers, or only one with a quorum, because its own still answers. */
export type Need = 'member' | 'quorum';

/** A component that uses the link. Listeners are called in the order they were added. */
export interface LinkListener extends MoveListener {
  /** The link has switched to a new connection. The member has no state from the previous one. */
  connected?(welcome: Welcome, connection: Connection): void;
  disconnected?(): void;
  /** An open connection has ended, whether or not it was in use, or the client has begun to look for a better one. */
  lostMember?(): void;
  /** The connection stays, and requests that were held back may be sent on it. */
  stayed?(): void;
  /** Another member has answered. The link switches to it at a call of `leave` at which it is the better one. */
  foundCandidate?(): void;
  /** Returns true if the message was consumed, which hides it from later listeners. */
  handleMessage?(message: MemberMessage): boolean;
}

export const noQuorum = 'the member has no quorum';
const noLeader = 'there is no leader: a majority of the voters must be up and reach each other';

/**
 * The client's connection to the cluster. It changes members in one way, whatever the reason: the dialer asks another
 * member, and once that has answered, the link switches to its connection (docs/decisions/changing-members.md).
 */
export class Link {
  lastReceivedMs = 0;
  readonly #environment: Environment;
  readonly #options: LinkOptions;
  readonly #endpoints: Endpoints;
  readonly #dialer: Dialer;
  readonly #standby: Standby;
  readonly #acceptance: Acceptance;
  #listeners: readonly LinkListener[] = [];
  #state: ClientState = 'connecting';
  #connection: Connection | null = null;
  /** `null` while the current connection is good. */
  #need: Need | null = 'member';
  /** A connection that has answered, and waits for the link to switch to it. */
  #candidate: Connection | null = null;
  #move: Move | null = null;
  /** Ends the wait for the other endpoints before the first switch. */
  #cancelCheck: Cancel | null = null;
  /** Closes the connection that the last move replaced. */
  #closePrevious: Cancel | null = null;
  #cluster: Welcome | null = null;
  /** The cluster of a removed member that sent this client on before its first welcome. */
  #referredClusterId: string | null = null;
  #principal: string | null = null;
  #checkMs = 0;

  constructor(environment: Environment, options: LinkOptions) {
    this.#environment = environment;
    this.#options = options;
    options.credentials.checkEndpoints(options.endpoints);
    this.#endpoints = new Endpoints(options.endpoints, environment.random);
    this.#acceptance = new Acceptance(environment);
    this.#dialer = new Dialer(environment, this.#endpoints, (url) => this.#connect(url));
    this.#standby = new Standby(environment, this.#endpoints, this.#dialer);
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

  /** Whether the client has a member that answers, even if that has no quorum. */
  get isAnswering(): boolean {
    return this.isConnected && this.#need !== 'member';
  }

  /** Whether new requests must wait, because the client is about to replace its connection. */
  get isDraining(): boolean {
    return !this.isAnswering || this.#move?.isDraining === true;
  }

  /** Whether there is another address to try. */
  get hasAlternatives(): boolean {
    return this.#endpoints.count > 1;
  }

  /** The welcome of the current connection, or `null` unless its member answers. */
  get welcome(): Welcome | null {
    return this.isAnswering ? (this.#connection?.welcome ?? null) : null;
  }

  get cluster(): Welcome | null {
    return this.#cluster;
  }

  /** The connection in use, and the others. */
  get connections(): readonly Connection[] {
    return [this.#connection ?? [], this.#dialer.connections].flat();
  }

  /** True if a reachable member has reported that it has no quorum, even if the client has since disconnected. */
  get lacksQuorum(): boolean {
    return this.#options.lacksQuorum() && (this.isAnswering || !this.#endpoints.areAllRefusing);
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

  /** Takes the time that the caller will wait for the first connection. */
  start(timeoutMs: number = bounds.connectTimeoutMs): void {
    this.#checkMs = Math.min(bounds.endpointCheckMs, timeoutMs / 2);
    this.#options.credentials.start(() => this.#dialer.search(0), this.#options.unauthenticated);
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

  /**
   * Switches to a member that has what the current one lacks: a quorum, or an answer in far less than `unansweredMs`.
   * Until there is one, the connection stays in use.
   */
  leave(reason: string, need: Need, unansweredMs = 0): void {
    const [own, other, patienceMs] = [this.#connection, this.#candidate, this.#options.patienceMs()];
    const fasterMs = Math.max(unansweredMs / bounds.fasterMemberFactor, unansweredMs - patienceMs);
    const { hasQuorum = false, tookMs = Number.POSITIVE_INFINITY } = other?.answer ?? {};
    if (other !== null && (need === 'quorum' ? hasQuorum : tookMs <= fasterMs)) return this.#switchTo(other);
    // A second handshake with a member that is only busy would make it busier.
    const delayMs = own !== null && this.#endpoints.balancerDelayMs(own.url) === null ? patienceMs : 0;
    if (own !== null) this.#search(own, endByClient(reason, delayMs), need);
  }

  /** Takes back `leave`. */
  stay(): void {
    if (this.#connection === null || this.#need === null) return;
    this.#settle(this.#connection);
    for (const listener of this.#listeners) listener.stayed?.();
    this.#setState('ready', null);
  }

  /** Keeps a connection to a second member. Call it after a prompt renewal, while the client has a lock. */
  keepStandby(ttlMs: number): void {
    const current = this.#connection;
    if (current === null || this.#need !== null || this.#move !== null) return;
    this.#trim();
    // One that was down at first may belong to another cluster.
    for (const url of this.#endpoints.unchecked) this.#dialer.ask(url);
    if (current.welcome?.members.length === 1) return;
    const { credentials, endpoints } = this.#options;
    const isSame = (url: string): boolean => url === current.url && this.#endpoints.balancerDelayMs(url) === null;
    this.#standby.renew(ttlMs, (url) => isSame(url) || !credentials.isTrusted(url, current.url, endpoints));
  }

  close(): void {
    if (this.#state === 'closed') return;
    this.#dialer.stop();
    this.#dialer.close();
    this.#acceptance.reset();
    this.#move?.close();
    this.#cancelCheck?.();
    this.#closePrevious?.();
    this.#options.credentials.close();
    this.#connection?.close();
    this.#connection = null;
    this.#setState('closed', null);
  }

  #connect(url: string): Connection {
    const { isLatest, token } = this.#options.credentials;
    if (isLatest && this.#need === 'member') this.#acceptance.tried(url);
    const connection: Connection = new Connection(this.#environment, url, token, {
      hello: () => {
        const session = this.#options.liveSession();
        return {
          type: 'hello',
          minVersion: minProtocolVersion,
          maxVersion: protocolVersion,
          author: this.#options.author,
          clusterId: this.#cluster?.clusterId ?? this.#referredClusterId,
          credentials: token,
          // A real claim would fence the connection that is in use.
          sessions: session === null ? [] : [namingClaim(session)],
        };
      },
      isOverdue: this.#options.isOverdue,
      beforeFrame: () => {
        if (connection === this.#connection) this.lastReceivedMs = this.#environment.clock.nowMs();
        this.#options.beforeFrame();
      },
      answered: (welcome) => this.#answered(connection, welcome),
      message: (message) => {
        // The previous member reports the sessions as fenced. Only `contended` cannot be recovered from the new one.
        if (connection === this.#connection || message.type === 'contended') this.#handleMessage(message);
      },
      ended: (end) => this.#ended(connection, end, isLatest),
    });
    return connection;
  }

  /** Decides what becomes of a connection that is not in use. Throws `ProtocolError` to end it. */
  #answered(connection: Connection, welcome: Welcome): void {
    if (!this.#dialer.connections.includes(connection)) return;
    if (this.#cluster !== null) checkCluster(this.#cluster, welcome);
    this.#options.answered(connection, welcome);
    const { principal } = welcome.access;
    if (this.#options.credentials.isRenewable && principal !== (this.#principal ??= principal)) {
      // The cluster recognizes retries per principal, so a resent write could be applied twice (P4).
      throw new ProtocolError('UNAUTHENTICATED', `the credentials must be for ${this.#principal}, got ${principal}`);
    }
    this.#endpoints.worked(connection.url);
    if (this.#state === 'connecting') return this.#checkEndpoints(connection, welcome);
    if (this.#connection === null) return this.#switchTo(connection);
    if (this.#need === null) return this.#offerToMove(connection, welcome);
    if (this.#need === 'quorum' && !connection.answer.hasQuorum)
      return this.#dialer.failed(connection.url, endByClient(noQuorum));
    // If all members are busy, further attempts would only add to their work.
    this.#dialer.pause(this.#options.patienceMs());
    this.#candidate = connection;
    for (const listener of this.#listeners) listener.foundCandidate?.();
  }

  /**
   * Clients that pick their cluster by chance would hold the same lock. So before its first switch, the client asks the
   * endpoints that the cluster does not name as its own.
   */
  #checkEndpoints(connection: Connection, welcome: Welcome): void {
    const isFirst = this.#candidate === null;
    // Only a restored cluster gets here with another ID.
    if (isFirst || welcome.clusterId !== this.#cluster?.clusterId)
      [this.#candidate, this.#cluster] = [connection, welcome];
    if (isFirst) {
      this.#dialer.stop();
      for (const url of this.#options.endpoints)
        if (url !== connection.url && this.#isUnlisted(url)) this.#dialer.ask(url);
      this.#cancelCheck = startTimeout(this.#environment, this.#checkMs, () => this.#finishCheck(true));
    }
    this.#finishCheck(false);
  }

  #isUnlisted(url: string): boolean {
    return this.#candidate?.welcome?.members.every(({ clientUrl }) => clientUrl !== url) === true;
  }

  #finishCheck(isLate: boolean): void {
    const isWaiting = this.#dialer.connections.some(({ url, welcome }) => welcome === null && this.#isUnlisted(url));
    const first = this.#candidate;
    if (first !== null && (isLate || !isWaiting)) this.#switchTo(first);
  }

  #switchTo(connection: Connection): void {
    const welcome = connection.welcome as Welcome;
    this.#dialer.take(connection);
    this.#disconnect();
    this.#connection = connection;
    this.#cluster = welcome;
    this.lastReceivedMs = this.#environment.clock.nowMs();
    this.#learn();
    if (connection.answer.hasQuorum || this.#state === 'connecting') this.#settle(connection);
    else {
      [this.#need, this.#candidate] = ['quorum', null];
      // The usual cause is an election, which no handshake would shorten.
      this.#dialer.pause(this.#options.patienceMs());
    }
    this.#acceptance.reset();
    this.#options.credentials.connected(welcome, connection.token);
    for (const listener of this.#listeners) listener.connected?.(welcome, connection);
    // Notify the application last, because its listener may send a request immediately.
    if (this.#need === null) this.#setState('ready', null);
  }

  /** Ends the search. */
  #settle({ url }: Connection): void {
    [this.#need, this.#candidate] = [null, null];
    this.#cancelCheck?.();
    this.#dialer.stop();
    this.#acceptance.reset();
    this.#endpoints.worked(url);
    this.#trim();
  }

  #trim(): void {
    const [member, { token }] = [this.#connection?.welcome?.memberId, this.#options.credentials];
    this.#standby.trim((other) => other.welcome?.memberId !== member && other.token === token);
  }

  /** Takes the connection that the client has lost, or wants to replace. */
  #search({ answeredMs, url }: Connection, end: ConnectionEnd, need: Need): void {
    const previous = this.#need;
    if (need === previous) return;
    this.#need = need;
    this.#endMove();
    if (previous === null) {
      const nowMs = this.#environment.clock.nowMs();
      this.#endpoints.lost(url, nowMs, end, nowMs - answeredMs);
      this.#standby.memberLost();
      for (const listener of this.#listeners) listener.lostMember?.();
    }
    if (previous === 'member') for (const listener of this.#listeners) listener.stayed?.();
    else this.#dialer.search(this.#options.patienceMs());
    this.#setState('reconnecting', endError(url, end));
  }

  #startMove(member: number): void {
    const url = this.#cluster?.members.find(({ id }) => id === member)?.clientUrl;
    if (this.#need !== null || this.#move !== null || url === undefined || !this.#mayMoveTo(url)) return;
    this.#move = new Move(this.#environment, member, url);
    this.#dialer.ask(url);
  }

  #mayMoveTo(url: string): boolean {
    const { credentials, endpoints, preferLeader } = this.#options;
    const current = this.#connection?.url ?? url;
    if (preferLeader === false || url === current || !credentials.isTrusted(url, current, endpoints)) return false;
    if (!this.#endpoints.isStable(url, this.#environment.clock.nowMs())) return false;
    const own = this.#cluster?.members.find(({ id }) => id === this.welcome?.memberId);
    return endpoints.includes(url) || (preferLeader ?? current === own?.clientUrl);
  }

  #offerToMove(connection: Connection, { incarnation, memberId }: Welcome): void {
    const move = this.#move;
    if (move === null) return this.#trim();
    if (connection.url !== move.url) return;
    const isExpected = memberId === move.member && incarnation === this.#cluster?.incarnation;
    if (!isExpected || !connection.answer.hasQuorum) return this.#endMove();
    move.drain(this.#listeners, (isDrained) => {
      if (!isDrained) return this.#endMove();
      move.close();
      this.#move = null;
      const previous = this.#connection;
      this.#closePrevious?.();
      // It stays open for notifications that are still on their way.
      const cancelTimer = startTimeout(this.#environment, bounds.moveLingerMs, () => previous?.close());
      this.#closePrevious = () => [cancelTimer(), previous?.close()];
      this.#disconnect(false);
      this.#switchTo(connection);
    });
  }

  #endMove(): void {
    if (this.#move === null) return;
    this.#move.close();
    this.#move = null;
    if (this.#need !== null) return;
    this.#trim();
    for (const listener of this.#listeners) listener.stayed?.();
  }

  #learn(urls: readonly string[] = this.#cluster?.members.map(({ clientUrl }) => clientUrl) ?? []): void {
    const { credentials, endpoints } = this.#options;
    this.#endpoints.learn(urls.filter((url) => credentials.maySendTo(url, endpoints)));
  }

  #handleMessage(message: MemberMessage): void {
    if (message.type === 'membersChanged') {
      this.#cluster = this.#connection?.welcome ?? this.#cluster;
      return this.#learn();
    }
    if (message.type === 'moveSuggested') return this.#startMove(message.memberId);
    for (const listener of this.#listeners) if (listener.handleMessage?.(message) === true) return;
  }

  #ended(connection: Connection, end: ConnectionEnd, hadLatestToken: boolean): void {
    const { url } = connection;
    if (connection.welcome !== null) for (const listener of this.#listeners) listener.lostMember?.();
    const isUnauthenticated = end.error?.code === 'UNAUTHENTICATED';
    if (connection === this.#connection) {
      if (this.#need !== null) this.#endpoints.failed(url, this.#environment.clock.nowMs(), end);
      this.#disconnect();
      if (this.#candidate !== null) return this.#switchTo(this.#candidate);
      this.#search(connection, end, 'member');
    } else if (this.#dialer.connections.includes(connection)) {
      this.#dialer.take(connection);
      if (end.kind !== 'left' || isUnauthenticated) this.#acceptance.settled(url);
      this.#failed(connection, end);
    }
    if (!isUnauthenticated || this.#need !== 'member' || this.#state === 'closed') return;
    this.#options.credentials.replace();
    if (hadLatestToken && !this.#acceptance.isPossible(this.#endpoints.count))
      this.#options.unauthenticated(endError(url, end));
  }

  /** Handles the end of a connection that was not in use. */
  #failed(connection: Connection, end: ConnectionEnd): void {
    const { url } = connection;
    const { clusterId, members } = end.error?.details ?? {};
    if (members && this.#need === 'member') {
      this.#referredClusterId ??= `${clusterId}`;
      // Its list may be outdated. And an address that is dropped and named again would get a second turn in the round.
      this.#learn([...this.#endpoints.advertised, ...`${members}`.split(' ')]);
    }
    const retryAfterMs = Math.max(end.retryAfterMs, this.isConnected ? this.#options.patienceMs() : 0);
    this.#dialer.failed(url, { ...end, retryAfterMs });
    if (url === this.#move?.url) this.#endMove();
    const known = (this.#connection ?? this.#candidate)?.url;
    const isMixed =
      end.error?.code === 'INVALID_ARGUMENT' && known !== undefined && this.#options.endpoints.includes(url);
    if (isMixed) this.#options.rejected(mixedError(known, url, end.error));
    const isChecking = this.#state === 'connecting' && this.#candidate !== null;
    if (isChecking && (isMixed || connection === this.#candidate)) return this.#startOver(isMixed);
    if (connection === this.#candidate) this.#candidate = null;
    if (isChecking) this.#finishCheck(false);
    else if (this.#need !== 'member') return;
    else if (this.#endpoints.areAllRejecting) this.#options.rejected(this.#endpoints.lastError ?? endError(url, end));
    else if (this.#endpoints.areAllRefusing) this.#options.refused();
  }

  /** Forgets the member that answered first. */
  #startOver(shouldWait: boolean): void {
    [this.#candidate, this.#cluster] = [null, null];
    this.#cancelCheck?.();
    this.#dialer.close();
    this.#dialer.search(0);
    if (shouldWait) this.#dialer.pause(bounds.backoffCapMs);
  }

  #disconnect(shouldClose = true): void {
    if (this.#connection === null) return;
    if (shouldClose) this.#connection.close();
    this.#connection = null;
    for (const listener of this.#listeners) listener.disconnected?.();
  }

  #setState(state: ClientState, error: ConclaveError | null): void {
    if (state === this.#state || this.#state === 'closed') return;
    this.#state = state;
    this.#options.stateChanged(state, error);
  }
}
