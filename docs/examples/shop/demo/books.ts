import { DatabaseSync } from 'node:sqlite';
import type { Payment } from '../ledger.ts';

/** What the customers of one order were told. */
export interface OrderCounts {
  /** Requests that got the lock, and were paid, refused by the bank or interrupted. */
  grants: number;
  /** Requests that found the order busy. */
  busy: number;
  /** Requests that Conclave did not answer in time. */
  unavailable: number;
  confirmedCents: number;
  /** Payments whose response leaves open whether they are in the ledger. */
  uncertainCents: number;
}

/** The responses of the shop by order, kept apart from both the ledger and Conclave's statistics. */
export class Books {
  readonly orders: Map<number, OrderCounts> = new Map();

  /** `status` is `null` if there was no response. */
  note({ cents, order }: Payment, status: number | null): void {
    const counts = this.orders.getOrInsert(order, {
      grants: 0,
      busy: 0,
      unavailable: 0,
      confirmedCents: 0,
      uncertainCents: 0,
    });
    if (status === 200 || status === 402 || status === 500) counts.grants++;
    if (status === 409) counts.busy++;
    if (status === 503) counts.unavailable++;
    if (status === 200) counts.confirmedCents += cents;
    if (status === 500 || status === null) counts.uncertainCents += cents;
  }

  total(figure: keyof OrderCounts): number {
    return [...this.orders.values()].reduce((sum, counts) => sum + counts[figure], 0);
  }

  /** Returns a summary, or throws if the ledger has lost or invented a payment. The instances must have stopped. */
  checkLedger(file: string): string {
    using database = new DatabaseSync(file, { readOnly: true });
    const read = (query: string): number => Number(database.prepare(`SELECT (${query}) AS value`).get()?.['value']);
    for (const [order, { confirmedCents, uncertainCents }] of this.orders) {
      const paid = read(`SELECT paid_cents FROM orders WHERE id = ${order}`);
      const sum = read(`SELECT sum(cents) FROM payments WHERE order_id = ${order}`);
      if (paid === sum && paid >= confirmedCents && paid <= confirmedCents + uncertainCents) continue;
      throw new Error(`order ${order} has ${paid} cents, with ${sum} in payments and ${confirmedCents} confirmed`);
    }
    const count = (table: string): string => `${read(`SELECT count(*) FROM ${table}`)} ${table}`;
    return `The ledger is right: ${['payments', 'orders', 'shipments'].map(count).join(', ')}.`;
  }
}
