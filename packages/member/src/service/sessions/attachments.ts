import type { Contended, Granted, LeaseId, Revoked, SessionEndCause } from '@conclave/protocol';
import type { Notification } from '@conclave/state-machine';

/** The connection that receives a session's notifications. */
export interface SessionOwner {
  /** Sequence number of the connection. Newer connections have larger numbers. */
  readonly order: number;
  readonly isClosed: boolean;
  notify(message: Granted | Contended | Revoked): void;
  sessionEnded(session: LeaseId, cause: SessionEndCause): void;
  /** Makes the client look up the state of its lock requests. */
  reconnect(): void;
}

interface Attachment {
  readonly owner: SessionOwner;
  readonly epoch: number;
}

/**
 * Maps sessions to this member's connections.
 *
 * Across the cluster, the connection with the largest epoch owns a session. Epochs are in the log, so each member
 * fences its older connection when it applies the entry.
 */
export class Attachments {
  readonly #attachments = new Map<LeaseId, Attachment>();

  get count(): number {
    return this.#attachments.size;
  }

  /** Returns false if the connection is closed or a newer one owns the session. */
  attach(session: LeaseId, epoch: number, owner: SessionOwner): boolean {
    if (owner.isClosed) return false;
    const current = this.#attachments.get(session);
    if (current !== undefined && current.owner !== owner) {
      // A client that retries an open on a new connection has epoch 0 on both. The newer connection wins.
      const isReopened = epoch === 0 && current.epoch === 0 && owner.order > current.owner.order;
      if (current.epoch >= epoch && !isReopened) return false;
      current.owner.sessionEnded(session, 'fenced');
    }
    this.#attachments.set(session, { owner, epoch });
    return true;
  }

  isAttached(session: LeaseId, owner: SessionOwner): boolean {
    return this.#attachments.get(session)?.owner === owner;
  }

  /** Returns `null` if the session is not attached to this connection. */
  epochOf(session: LeaseId, owner: SessionOwner): number | null {
    const attachment = this.#attachments.get(session);
    return attachment?.owner === owner ? attachment.epoch : null;
  }

  detach(session: LeaseId, owner: SessionOwner): void {
    if (this.isAttached(session, owner)) this.#attachments.delete(session);
  }

  notify(notifications: readonly Notification[]): void {
    for (const notification of notifications) {
      const attachment = this.#attachments.get(notification.session);
      if (attachment === undefined) continue;
      switch (notification.type) {
        case 'granted':
        case 'contended':
        case 'revoked':
          attachment.owner.notify(notification);
          break;
        case 'sessionMoved':
          if (attachment.epoch >= notification.epoch) break;
          this.#attachments.delete(notification.session);
          attachment.owner.sessionEnded(notification.session, 'fenced');
          break;
        case 'sessionEnded':
          this.#attachments.delete(notification.session);
          attachment.owner.sessionEnded(notification.session, notification.cause);
          break;
        case 'forbidden':
          attachment.owner.reconnect();
          break;
        case 'released':
        case 'cancelled':
          // The client requested these, and learns of them from the response.
          break;
      }
    }
  }
}
