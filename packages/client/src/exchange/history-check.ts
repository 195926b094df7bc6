import { ProtocolError, type Revision, type Welcome } from '@conclave/protocol';
import { noDeadline } from '../call/call.ts';
import { type Connection, endByError } from '../link/connection.ts';
import type { LinkListener } from '../link/link.ts';
import type { Exchange } from './exchange.ts';

const emptyRead = { type: 'txn', compares: [], then: [], else: [] } as const;

/**
 * Refuses a cluster that has lost revisions which this client has seen, as after the rollback of a disk. Such a cluster
 * would issue the same fences again, and a watch would skip its changes.
 *
 * A member that greets the client with an older revision may only be lagging. A linearizable read decides that, and
 * writes wait for it, because they would raise the revision. Other reads name the revision that they need.
 */
export class HistoryCheck implements LinkListener {
  readonly #exchange: Exchange;
  /** The latest connection that the client has used. */
  #connection: Connection | null = null;
  /** The connections whose member had all that the client had seen. A member loses nothing while it runs. */
  readonly #verified = new WeakSet<Connection>();
  /** Outlasts the connection, because the cluster's revision catches up with other changes than the lost ones. */
  #refusal: { readonly incarnation: number; readonly error: ProtocolError } | null = null;

  constructor(exchange: Exchange) {
    this.#exchange = exchange;
  }

  /** Throws `INVALID_ARGUMENT` if the member is of a history that the client has refused. A restore starts another. */
  answered(connection: Connection, { incarnation, revision }: Welcome): void {
    if (incarnation === this.#refusal?.incarnation) throw this.#refusal.error;
    if (revision >= this.#exchange.revision) this.#verified.add(connection);
  }

  /** Must follow the exchange's listener, which forgets the revision after a restore. */
  connected({ incarnation, revision }: Welcome, connection: Connection): void {
    this.#connection = connection;
    const seen = this.#exchange.revision;
    if (this.#verified.has(connection) || revision >= seen) return;
    if (!this.#exchange.areWritesPaused) void this.#verify(incarnation, seen);
  }

  /** The exchange repeats the read on each new connection, until a member with a quorum responds. */
  async #verify(incarnation: number, seen: Revision): Promise<void> {
    this.#exchange.areWritesPaused = true;
    const options = { label: 'check of the revision', deadline: noDeadline, urgent: true, minRevision: 0 };
    // It fails only if the client is closed or loses its credentials. The next connection then checks again.
    const reply = await this.#exchange.query(emptyRead, options).catch(() => null);
    if (reply !== null && reply.result.revision < seen && this.#connection?.welcome?.incarnation === incarnation) {
      this.#refusal = { incarnation, error: lostHistoryError(reply.result.revision, seen) };
      this.#connection.end(endByError(this.#refusal.error, 0));
    }
    this.#exchange.areWritesPaused = false;
    this.#exchange.scheduleFlush();
  }
}

function lostHistoryError(revision: Revision, seen: Revision): ProtocolError {
  const message =
    `the cluster has lost data: it was at revision ${revision} after this client had seen revision ${seen}, so its ` +
    'fences can repeat. Its members may run on an old copy of their disks. Restore it with `conclave snapshot restore`';
  return new ProtocolError('INVALID_ARGUMENT', message, 'not-applied', { cause: 'lost-revisions', revision, seen });
}
