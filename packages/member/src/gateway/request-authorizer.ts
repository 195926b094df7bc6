import {
  type ClientMessage,
  type ClientOperation,
  type Grant,
  type Mutate,
  missingForMessage,
  ProtocolError,
  type QueryRequest,
  toErrorBody,
} from '@conclave/protocol';
import { bounds } from '../settings.ts';
import type { ClientConnection } from './connection.ts';
import type { Gateway } from './gateway.ts';

interface Parked {
  readonly message: ClientMessage;
  readonly bytes: number;
  readonly leaveWindow: () => void;
  /** Whether this member has caught up with the leader since the message arrived. `null` while it is still trying. */
  isCurrent: boolean | null;
}

/**
 * Authorizes the messages of one connection.
 *
 * A request may rely on a grant or lease that this member has not applied yet. If its check fails, it is parked until a
 * read barrier completes and is then checked again. Other requests may overtake a parked one. Messages without an ID
 * may not, because `watchCancel` must follow its `watchCreate`.
 */
export class RequestAuthorizer {
  readonly #gateway: Gateway;
  readonly #connection: ClientConnection;
  readonly #handle: (message: ClientMessage, bytes: number) => void;
  #parked: Parked[] = [];
  #replaying: Parked | null = null;
  #isCatchingUp = false;

  /** `handle` processes a parked message as if it had just arrived. It must not throw. */
  constructor(gateway: Gateway, connection: ClientConnection, handle: (message: ClientMessage, bytes: number) => void) {
    this.#gateway = gateway;
    this.#connection = connection;
    this.#handle = handle;
  }

  /** Returns whether the message may be handled now. Otherwise it has been parked or refused. */
  admit(message: ClientMessage, bytes: number): boolean {
    const { type } = message;
    if (this.#parked.length > 0 && !('id' in message)) {
      this.#park(message, bytes);
      return false;
    }
    const missing = this.#connection.access.check(missingForMessage, message, type);
    if (missing !== null) this.#parkOrRefuse(message, bytes, missing, type);
    return missing === null;
  }

  /** Like `admit`, for the operation inside a message that `admit` has accepted. */
  admitOperation(message: Mutate | QueryRequest, bytes: number, operation: ClientOperation): boolean {
    const identity = message.type === 'mutate' ? message.identity : null;
    const missing = this.#connection.access.checkOperation(operation, identity);
    if (missing !== null) this.#parkOrRefuse(message, bytes, missing, operation.type);
    return missing === null;
  }

  #parkOrRefuse(message: ClientMessage, bytes: number, missing: Grant, type: string): void {
    const { access, outbox } = this.#connection;
    const isCurrent = this.#replaying?.isCurrent ?? null;
    if (isCurrent === null) return this.#park(message, bytes);
    const error = toErrorBody(
      !isCurrent && access.sawUnknownLease
        ? new ProtocolError('UNAVAILABLE', 'no leader confirmed the owner of the lease')
        : access.deny(missing, type),
    );
    if (message.type === 'watchCreate') outbox.add({ type: 'watchEnded', watch: message.watch, error });
    else if ('id' in message) outbox.add({ type: 'error', id: message.id, error });
  }

  #park(message: ClientMessage, bytes: number): void {
    const { window } = this.#connection;
    this.#parked.push({ message, bytes, leaveWindow: window.enter(bytes), isCurrent: null });
    if (this.#replaying !== null) return;
    // The window does not hold back messages without an ID, so decide now rather than let the queue grow.
    const isFull = this.#parked.length >= bounds.maxParkedMessages || !('id' in message || window.hasRoom(0));
    if (isFull) this.#replay(this.#parked, false);
    else this.#catchUp();
  }

  #catchUp(): void {
    if (this.#isCatchingUp || this.#parked.length === 0) return;
    this.#isCatchingUp = true;
    const covered = [...this.#parked];
    this.#gateway.access.catchUp((isCurrent) => {
      this.#isCatchingUp = false;
      const { clock } = this.#gateway.context;
      const startedMs = clock.nowMs();
      this.#replay(covered, isCurrent);
      this.#connection.charge(clock.nowMs() - startedMs);
    });
  }

  /** Handles all parked messages. The decision is final for those in `covered`, and the others may be parked again. */
  #replay(covered: readonly Parked[], isCurrent: boolean): void {
    for (const item of covered) item.isCurrent = isCurrent;
    const parked = this.#parked;
    this.#parked = [];
    for (const item of parked) {
      if (this.#connection.isClosed) break;
      item.leaveWindow();
      this.#replaying = item;
      this.#connection.access.sawUnknownLease = false;
      this.#handle(item.message, item.bytes);
    }
    this.#replaying = null;
    this.#catchUp();
  }
}
