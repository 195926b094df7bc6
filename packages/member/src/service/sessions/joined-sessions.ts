import { type LeaseId, type LockName, ProtocolError } from '@conclave/protocol';
import type { Notification, StateMachine } from '@conclave/state-machine';
import type { AccessControl } from '../../access/access-control.ts';
import type { Cancel } from '../../environment.ts';
import type { ServiceClient } from '../service-client.ts';

/** A session and its lock requests, as far as this member has applied the log. */
export interface JoinedSession {
  readonly id: LeaseId;
  /** Returns `null` if the session has ended. */
  ttlMs(): number | null;
  /** Returns `null` unless the request is waiting or granted. */
  lockOf(sequence: number): LockName | null;
  /** Returns `null` unless the request is granted. */
  holdOf(sequence: number): ReturnType<StateMachine['describeHold']>;
  /** Returns the sequence numbers of the latest holds that were revoked, and that the client has not released. */
  revokedHolds(): readonly number[];
  /** Calls `listener` whenever the request or the session may have changed. */
  onChange(sequence: number, listener: () => void): Cancel;
}

/**
 * Sessions that are used by clients that last for one request, such as HTTP requests.
 *
 * Resuming a session would cost a log entry per request, and a keepalive would fence the request that waits for a lock.
 * Such a client joins the session: it proves that it knows the secret, and sends its commands with epoch 0. Any number
 * of clients on any member can do that at once. The client orders its commands by their sequence numbers.
 */
export class JoinedSessions {
  readonly #access: AccessControl;
  /** The keys are `SESSION` and `SESSION/SEQUENCE`. */
  readonly #listeners = new Map<string, Set<() => void>>();

  constructor(access: AccessControl) {
    this.#access = access;
  }

  async join(client: ServiceClient, secret: Uint8Array): Promise<JoinedSession> {
    const { machine } = this.#access.context;
    const session = await this.#find(secret);
    const owner = machine.ownerOf(session) ?? null;
    if (owner !== null && owner !== client.caller.principal) {
      throw new ProtocolError('PERMISSION_DENIED', 'the session belongs to another principal');
    }
    if ((machine.session(session)?.epoch ?? 0) > 0) {
      throw new ProtocolError('FENCED', `session ${session} was resumed on a WebSocket connection`);
    }
    client.sessions.joined = session;
    return {
      id: session,
      ttlMs: () => machine.sessionTtlMs(session),
      lockOf: (sequence) => machine.lockOf({ session, sequence }),
      holdOf: (sequence) => machine.describeHold({ session, sequence }),
      revokedHolds: () => machine.revokedHolds(session),
      onChange: (sequence, listener) => this.#listen([`${session}`, `${session}/${sequence}`], listener),
    };
  }

  async #find(secret: Uint8Array): Promise<LeaseId> {
    const { hash, machine } = this.#access.context;
    const secretHash = hash(secret);
    const known = machine.sessionWithSecret(secretHash);
    if (known !== null) return known;
    // The session may be newer than this member's state.
    const isCurrent = await new Promise<boolean>((resolve) => this.#access.catchUp(resolve));
    const session = machine.sessionWithSecret(secretHash);
    if (session !== null) return session;
    if (!isCurrent) throw new ProtocolError('UNAVAILABLE', 'no leader confirmed the session');
    throw new ProtocolError('SESSION_EXPIRED', 'the session has ended or does not exist', 'unknown');
  }

  #listen(keys: readonly string[], listener: () => void): Cancel {
    const listeners = this.#listeners;
    for (const key of keys) listeners.getOrInsertComputed(key, () => new Set()).add(listener);
    return () => {
      for (const key of keys) {
        listeners.get(key)?.delete(listener);
        if (listeners.get(key)?.size === 0) listeners.delete(key);
      }
    };
  }

  notify(notifications: readonly Notification[]): void {
    if (this.#listeners.size === 0) return;
    for (const notification of notifications) {
      const { session } = notification;
      const key = 'sequence' in notification ? `${session}/${notification.sequence}` : `${session}`;
      for (const listener of this.#listeners.get(key) ?? []) listener();
    }
  }
}
