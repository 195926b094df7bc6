import {
  bindMethods,
  ConclaveError,
  checkArgumentCount,
  checkOptions,
  integer,
  metadataRule,
  needsValue,
  type Rule,
  type Rules,
  sharedWeakMap,
} from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { type CallOptions, callRules, toDeadline, waitBriefly, waitFor } from '../call/call.ts';
import type { Unsubscribe } from '../call/emitter.ts';
import type { Link } from '../link/link.ts';
import type { Environment } from '../platform/environment.ts';
import type { SessionIdentity } from './identity.ts';
import type { SessionEvents, SessionState } from './liveness.ts';
import type { Sessions } from './sessions.ts';

/** Options for `Client.session`. */
export interface SessionOptions extends CallOptions {
  /**
   * Minimum time in milliseconds that the session survives without a keepalive, 1,000 to 300,000.
   * Default: 15,000, or 60,000 in a large fleet.
   */
  readonly ttlMs?: number;
  /**
   * Labels that operators see, merged over the `metadata` of `connect`. Up to 64 fields and 1,024 bytes in total.
   * Default: only those labels.
   */
  readonly metadata?: Readonly<Record<string, string>>;
}

/**
 * A lease that the client renews automatically, across reconnects. When the session ends, the cluster releases its
 * locks and deletes the keys attached to it.
 */
export interface Session extends AsyncDisposable {
  /** The session's ID, which is also its lease ID. */
  readonly id: number;
  /** The TTL in milliseconds. If you have not set one, it grows when the fleet becomes large. */
  readonly ttlMs: number;
  readonly state: SessionState;
  /**
   * Aborts when the session ends, with a `ConclaveError`. Unless the process is paused, this happens before the cluster
   * can expire the session.
   */
  readonly signal: AbortSignal;
  /** Returns the milliseconds until `signal` aborts if no further keepalive succeeds, or 0 if the session has ended. */
  remainingMs(): number;
  /** Adds a listener for `state` changes. Returns a function that removes it. */
  on<E extends keyof SessionEvents>(event: E, listener: (...values: SessionEvents[E]) => void): Unsubscribe;
  /**
   * Lets pending writes finish, then releases the session's locks and deletes its keys in one revision. Waits up to two
   * seconds for that, and then continues in the background. Never rejects.
   */
  close(): Promise<void>;
}

/** The parts of a client that a session uses. */
interface SessionOwner {
  readonly environment: Environment;
  readonly link: Pick<Link, 'lastError'>;
  readonly sessions: Sessions;
  checkDeadlines(): void;
}

const internals = sharedWeakMap<Session, { readonly core: SessionOwner; readonly identity: SessionIdentity }>(
  'sessions',
);

/** Accepts a session of any client. `getIdentity` checks that it belongs to the right one. */
export const sessionRule: Rule = needsValue({
  expected: 'a session of this client',
  accepts: (value) => internals.has(value as Session),
});
export const leaseRule: Rule = needsValue(integer(1));
export const ttlRule: Rule = integer(limits.minTtlMs, limits.maxTtlMs);

const openRules: Rules<SessionOptions> = { ...callRules, ttlMs: ttlRule, metadata: metadataRule };

export async function openSession(core: SessionOwner, options: SessionOptions): Promise<Session> {
  checkOptions(options, openRules);
  core.checkDeadlines();
  const deadline = toDeadline(core.environment, options);
  const identity = core.sessions.create(options);
  try {
    const lastError = (): ConclaveError | null => identity.queue.lastError ?? core.link.lastError;
    await waitFor(core.environment, identity.open(), { label: 'session', deadline, lastError });
  } catch (error) {
    void identity.close();
    throw error;
  }
  return new SessionHandle(core, identity);
}

export function getIdentity(core: SessionOwner, session: Session): SessionIdentity {
  const entry = internals.get(session);
  if (entry?.core === core) return entry.identity;
  throw new ConclaveError('INVALID_ARGUMENT', 'session must belong to this client');
}

/** Returns the ID of the lease or session that a put attaches its key to, or `null` if there is none. */
export function resolveLease(
  core: SessionOwner,
  { lease, session }: { readonly lease?: number; readonly session?: Session },
): number | null {
  if (session === undefined) return lease ?? null;
  if (lease === undefined) return getIdentity(core, session).id;
  throw new ConclaveError('INVALID_ARGUMENT', 'lease must not be combined with session');
}

class SessionHandle implements Session {
  readonly id: number;
  readonly #core: SessionOwner;
  readonly #identity: SessionIdentity;

  constructor(core: SessionOwner, identity: SessionIdentity) {
    bindMethods(this);
    this.id = identity.id;
    this.#core = core;
    this.#identity = identity;
    internals.set(this, { core, identity });
  }

  get ttlMs(): number {
    return this.#identity.ttlMs;
  }

  get state(): SessionState {
    this.#core.checkDeadlines();
    return this.#identity.liveness.state;
  }

  get signal(): AbortSignal {
    return this.#identity.liveness.signal;
  }

  remainingMs(): number {
    checkArgumentCount('remainingMs', arguments, 0);
    this.#core.checkDeadlines();
    return this.#identity.liveness.remainingMs();
  }

  on<E extends keyof SessionEvents>(event: E, listener: (...values: SessionEvents[E]) => void): Unsubscribe {
    checkArgumentCount('on', arguments, 2);
    return this.#identity.liveness.events.on(event, listener);
  }

  async close(): Promise<void> {
    await waitBriefly(this.#core.environment, this.#identity.close());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}
