import type { Account } from '@conclave/member';
import type { ProtocolError } from '@conclave/protocol';
import type { Host } from './host.ts';
import { etcdLimits } from './limits.ts';
import { Login, type LoginEvents, type Origin } from './login.ts';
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
  login: Login | null;
  readonly isLasting: boolean;
  /** Its login is authenticated. */
  opened(): void;
  abort(status: StatusError): void;
  /** Checks its timeouts. */
  sweep(nowMs: number, isLeaderless: boolean): void;
}

const { loginBytes, maxCallsPerConnection, maxLastingCalls, maxLoginsPerConnection, maxUnauthenticated } = etcdLimits;
const displaced = new StatusError(codes.unavailable, `a connection can use ${maxLoginsPerConnection} tokens at a time`);

/** The calls of one HTTP/2 connection or one JSON request, and their logins. */
export class EtcdConnection implements LoginEvents {
  readonly host: Host;
  readonly peer: Peer;
  /** The memory of the calls that are not authenticated yet. The address pays for it. */
  readonly memory: Account;
  readonly #onReleased: () => void;
  readonly #calls = new Set<ConnectionCall>();
  /** The login of each token, oldest first. */
  readonly #logins = new Map<string | null, Login>();
  /** The logins whose credentials are being verified. */
  readonly #unverified = new Set<Login>();
  /** The logins that hold `loginBytes` of their memory. */
  readonly #charged = new WeakSet<Login>();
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
    const login = this.#logins.get(token);
    return login?.wasOpened === true ? login.memory : this.memory;
  }

  /** Gives a call the login for `token`. The call is then opened or aborted, possibly within this call. */
  attach(call: ConnectionCall, token: string | null): void {
    call.login = this.#logins.get(token) ?? null;
    if (call.login !== null) return call.login.wasOpened ? call.opened() : undefined;
    if (this.#unverified.size >= maxUnauthenticated) return call.abort(errors.tooManyRequests);
    const login = new Login(this.host, this.peer, token, this);
    call.login = login;
    this.#logins.set(token, login);
    if (this.#unverified.add(login).size === 1) this.peer.verifying?.(true);
    login.authenticate();
  }

  opened(login: Login): void {
    if (!this.#isWelcomed) {
      this.#isWelcomed = true;
      // Parsing belongs to no single login. A principal pays for it only while no other one shares the connection.
      this.peer.flow.client = login.client.flow.client;
      this.peer.welcomed?.();
    } else if (this.peer.flow.client !== login.client.flow.client) {
      this.peer.flow.client = this.#anonymous;
    }
    this.#verified(login);
    const count = this.#logins.size - this.#unverified.size;
    if (count > 1) {
      // Refusing the newcomer keeps a principal without room from displacing the logins of others.
      if (!login.memory.take(loginBytes)) return this.#close(login, errors.tooManyRequests);
      this.#charged.add(login);
    }
    if (count > maxLoginsPerConnection) this.#displaceOneExcept(login);
    if (login.client.isClosed) return;
    for (const call of this.#callsOf(login)) call.opened();
  }

  ended(login: Login, error: ProtocolError): void {
    const lacksToken = error.code === 'UNAUTHENTICATED' && login.token === null;
    // Only a new connection can present a renewed certificate.
    const needsHandshake = lacksToken && this.peer.hasCertificate === true;
    const isUnavailable = error.code === 'UNAVAILABLE' && (login.wasOpened || this.host.member.unready !== null);
    // clientv3 resumes a watch after `server stopped`, but gives it up after `no leader`.
    const isRedirect = isUnavailable || (needsHandshake && login.wasOpened);
    this.#remove(login, isRedirect ? errors.stopped : lacksToken ? errors.userEmpty : (toStatus(error) as StatusError));
    if (isRedirect || needsHandshake) this.peer.redirected?.();
  }

  /** Closes the oldest login without calls, or else the new one. */
  #displaceOneExcept(newest: Login): void {
    const busy = new Set([...this.#calls].map(({ login }) => login));
    this.#close(this.#logins.values().find((login) => login.wasOpened && !busy.has(login)) ?? newest, displaced);
  }

  #close(login: Login, status: StatusError): void {
    this.#remove(login, status);
    login.client.close();
  }

  #remove(login: Login, status: StatusError): void {
    this.#logins.delete(login.token);
    this.#uncharge(login);
    this.#verified(login);
    for (const call of this.#callsOf(login)) call.abort(status);
  }

  #uncharge(login: Login): void {
    if (this.#charged.delete(login)) login.memory.add(-loginBytes);
  }

  #verified(login: Login): void {
    if (this.#unverified.delete(login) && this.#unverified.size === 0) this.peer.verifying?.(false);
  }

  #callsOf(login: Login): ConnectionCall[] {
    return [...this.#calls].filter((call) => call.login === login);
  }

  sweep(nowMs: number, isLeaderless: boolean): void {
    for (const call of this.#calls) call.sweep(nowMs, isLeaderless);
  }

  /** Call this when the client is gone. The transport must also close each of its calls. */
  close(): void {
    this.#isClosed = true;
    this.#closeIfIdle();
  }

  /** The logins outlive the socket until the member has responded, because an aborted `Lock` still deletes its key. */
  #closeIfIdle(): void {
    if (this.#calls.size > 0) return;
    for (const login of this.#logins.values()) {
      this.#uncharge(login);
      login.client.close();
    }
    this.#onReleased();
  }
}
