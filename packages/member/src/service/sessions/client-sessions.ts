import { type Identity, type LeaseId, ProtocolError, type SessionEndCause, wireLimits } from '@conclave/protocol';
import type { Notice } from '../calls.ts';
import type { Attachments, SessionOwner } from './attachments.ts';

/** The sessions that are attached to one client. */
export class ClientSessions implements SessionOwner {
  readonly order: number;
  readonly notify: (notice: Notice) => void;
  readonly reconnect: () => void;
  isClosed = false;
  /** The session that this client uses without owning it. See `JoinedSessions`. */
  joined: LeaseId | null = null;
  readonly #attachments: Attachments;
  readonly #attached = new Set<LeaseId>();
  /** The epoch of each session's latest claim, from before it has passed through the log. */
  readonly #claims = new Map<LeaseId, number>();
  /** Late requests of these sessions fail with `SESSION_EXPIRED` rather than `FENCED`. */
  readonly #recentlyEnded = new Set<LeaseId>();

  constructor(attachments: Attachments, order: number, notify: (notice: Notice) => void, reconnect: () => void) {
    this.#attachments = attachments;
    this.order = order;
    this.notify = notify;
    this.reconnect = reconnect;
  }

  get count(): number {
    return this.#attached.size;
  }

  get ids(): readonly LeaseId[] {
    return [...this.#attached];
  }

  /** Returns false if the client is closed or a newer one owns the session. */
  attach(session: LeaseId, epoch: number): boolean {
    const isAttached = this.#attachments.attach(session, epoch, this);
    if (isAttached) this.#attached.add(session);
    return isAttached;
  }

  /** Records a claim whose secret the caller has checked. */
  claim(session: LeaseId, epoch: number): void {
    if (this.#claims.has(session) || this.#claims.size < wireLimits.maxSessionsPerConnection)
      this.#claims.set(session, epoch);
  }

  /** Whether the session is attached, or will be once a claim has passed through the log. */
  mayRenew({ epoch, session }: { readonly session: LeaseId; readonly epoch: number }): boolean {
    return this.has(session) || (this.#claims.get(session) ?? 0) > epoch;
  }

  detach(session: LeaseId): void {
    this.#attached.delete(session);
    this.#attachments.detach(session, this);
  }

  has(session: LeaseId): boolean {
    return session === this.joined || this.#attachments.isAttached(session, this);
  }

  /** Throws unless the session is attached to this client with the given epoch. */
  assertAttached({ epoch, session }: Extract<Identity, { by: 'session' }>): void {
    const current = session === this.joined ? 0 : this.#attachments.epochOf(session, this);
    if (current === epoch) return;
    if (this.#recentlyEnded.has(session)) throw expiredError(session);
    const problem = current === null ? 'is not attached to this connection' : `has epoch ${current}`;
    throw new ProtocolError('FENCED', `session ${session} ${problem} (the request has epoch ${epoch})`);
  }

  sessionEnded(session: LeaseId, cause: SessionEndCause): void {
    this.#attached.delete(session);
    this.#claims.delete(session);
    if (cause !== 'fenced') this.#recentlyEnded.add(session);
    for (const oldest of this.#recentlyEnded) {
      if (this.#recentlyEnded.size <= wireLimits.maxSessionsPerConnection) break;
      this.#recentlyEnded.delete(oldest);
    }
    this.notify({ type: 'sessionEnded', session, cause });
  }

  close(): void {
    this.isClosed = true;
    for (const session of this.#attached) this.detach(session);
  }
}

/** The outcome is unknown, because an earlier attempt may have been applied before the session ended. */
export function expiredError(session: LeaseId): ProtocolError {
  return new ProtocolError('SESSION_EXPIRED', `session ${session} has ended`, 'unknown');
}
