import type { Account } from '@conclave/member';
import type { ProtocolError } from '@conclave/protocol';
import type { Host } from './host.ts';
import { etcdLimits } from './limits.ts';
import { Link, type LinkEvents, type Origin } from './link.ts';
import { codes, errors, StatusError, toStatus } from './status.ts';

/** The transport's side of a connection. */
export interface Peer extends Origin {
  /** Whether the client has presented a certificate, even an invalid one. */
  readonly hasCertificate?: boolean | undefined;
  /** The member has accepted the first credentials. */
  welcomed?(): void;
  /** While the member verifies credentials, the transport should read nothing. */
  verifying?(isVerifying: boolean): void;
  /** The member cannot serve this connection any more, so the client should open another one. */
  redirected?(): void;
}

/** A call as its connection sees it. */
export interface ConnectionCall {
  /** `null` for `Authenticate` until its request has arrived. */
  link: Link | null;
  readonly isLasting: boolean;
  /** Its link is authenticated. */
  opened(): void;
  abort(status: StatusError): void;
  /** Checks its timeouts. */
  sweep(nowMs: number, isLeaderless: boolean): void;
}

const { linkBytes, maxCallsPerConnection, maxLastingCalls, maxLinksPerConnection, maxUnauthenticated } = etcdLimits;
const displaced = new StatusError(codes.unavailable, `a connection can use ${maxLinksPerConnection} tokens at a time`);

/** The calls of one HTTP/2 connection or one JSON request, and their links. */
export class Connection implements LinkEvents {
  readonly host: Host;
  readonly peer: Peer;
  /** The memory of the calls that are not authenticated yet. The address pays for it. */
  readonly memory: Account;
  readonly #onReleased: () => void;
  readonly #calls = new Set<ConnectionCall>();
  /** The link of each token, oldest first. */
  readonly #links = new Map<string | null, Link>();
  /** The links whose credentials are being verified. */
  readonly #unverified = new Set<Link>();
  /** The links that hold `linkBytes` of their memory. */
  readonly #charged = new WeakSet<Link>();
  /** Who pays for the connection while it belongs to no single principal. */
  readonly #anonymous: string;
  #lastingCalls = 0;
  #isWelcomed = false;
  #isClosed = false;

  constructor(host: Host, peer: Peer, onReleased: () => void) {
    this.host = host;
    this.peer = peer;
    this.#anonymous = peer.flow.client;
    this.memory = host.member.admission.pools.calls.open({ ...peer.flow });
    this.#onReleased = onReleased;
  }

  /** Returns whether there is room for a call. If so, it counts until `release`. */
  admit(call: ConnectionCall, hasCredentials: boolean): boolean {
    const limit = this.#isWelcomed || hasCredentials ? maxCallsPerConnection : maxUnauthenticated;
    if (this.#isClosed || this.#calls.size >= limit) return false;
    if (call.isLasting && this.#lastingCalls >= maxLastingCalls) return false;
    if (call.isLasting) this.#lastingCalls++;
    this.#calls.add(call);
    return true;
  }

  release(call: ConnectionCall): void {
    if (!this.#calls.delete(call)) return;
    if (call.isLasting) this.#lastingCalls--;
    if (this.#isClosed) this.#closeIfIdle();
  }

  /** Returns the account that pays for a new call with this token. */
  memoryFor(token: string | null): Account {
    const link = this.#links.get(token);
    return link?.wasOpened === true ? link.memory : this.memory;
  }

  /** Gives a call the link for `token`. The call is then opened or aborted, possibly within this call. */
  attach(call: ConnectionCall, token: string | null): void {
    call.link = this.#links.get(token) ?? null;
    if (call.link !== null) return call.link.wasOpened ? call.opened() : undefined;
    if (this.#unverified.size >= maxUnauthenticated) return call.abort(errors.tooManyRequests);
    const link = new Link(this.host, this.peer, token, this);
    call.link = link;
    this.#links.set(token, link);
    if (this.#unverified.add(link).size === 1) this.peer.verifying?.(true);
    link.authenticate();
  }

  opened(link: Link): void {
    if (!this.#isWelcomed) {
      this.#isWelcomed = true;
      // Parsing belongs to no single link. A principal pays for it only while no other one shares the connection.
      this.peer.flow.client = link.client.flow.client;
      this.peer.welcomed?.();
    } else if (this.peer.flow.client !== link.client.flow.client) {
      this.peer.flow.client = this.#anonymous;
    }
    this.#verified(link);
    const count = this.#links.size - this.#unverified.size;
    if (count > 1) {
      // Refusing the newcomer keeps a principal without room from displacing the links of others.
      if (!link.memory.take(linkBytes)) return this.#close(link, errors.tooManyRequests);
      this.#charged.add(link);
    }
    if (count > maxLinksPerConnection) this.#displaceOneExcept(link);
    if (link.client.isClosed) return;
    for (const call of this.#callsOf(link)) call.opened();
  }

  ended(link: Link, error: ProtocolError): void {
    const lacksToken = error.code === 'UNAUTHENTICATED' && link.token === null;
    // Only a new connection can present a renewed certificate.
    const needsHandshake = lacksToken && this.peer.hasCertificate === true;
    const isUnavailable = error.code === 'UNAVAILABLE' && (link.wasOpened || this.host.member.unready !== null);
    // clientv3 resumes a watch after `server stopped`, but gives it up after `no leader`.
    const isRedirect = isUnavailable || (needsHandshake && link.wasOpened);
    this.#remove(link, isRedirect ? errors.stopped : lacksToken ? errors.userEmpty : (toStatus(error) as StatusError));
    if (isRedirect || needsHandshake) this.peer.redirected?.();
  }

  /** Closes the oldest link without calls, or else the new one. */
  #displaceOneExcept(newest: Link): void {
    const busy = new Set([...this.#calls].map(({ link }) => link));
    this.#close([...this.#links.values()].find((link) => link.wasOpened && !busy.has(link)) ?? newest, displaced);
  }

  #close(link: Link, status: StatusError): void {
    this.#remove(link, status);
    link.client.close();
  }

  #remove(link: Link, status: StatusError): void {
    this.#links.delete(link.token);
    this.#uncharge(link);
    this.#verified(link);
    for (const call of this.#callsOf(link)) call.abort(status);
  }

  #uncharge(link: Link): void {
    if (this.#charged.delete(link)) link.memory.add(-linkBytes);
  }

  #verified(link: Link): void {
    if (this.#unverified.delete(link) && this.#unverified.size === 0) this.peer.verifying?.(false);
  }

  #callsOf(link: Link): ConnectionCall[] {
    return [...this.#calls].filter((call) => call.link === link);
  }

  sweep(nowMs: number, isLeaderless: boolean): void {
    for (const call of this.#calls) call.sweep(nowMs, isLeaderless);
  }

  /** Call this when the client is gone. The transport must also close each of its calls. */
  close(): void {
    this.#isClosed = true;
    this.#closeIfIdle();
  }

  /** The links outlive the socket until the member has responded, because an aborted `Lock` still deletes its key. */
  #closeIfIdle(): void {
    if (this.#calls.size > 0) return;
    for (const link of this.#links.values()) {
      this.#uncharge(link);
      link.client.close();
    }
    this.#onReleased();
  }
}
