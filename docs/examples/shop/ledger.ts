// The shop's database, which all instances share. Every write carries a fence.
import sqlite from 'node-sqlite3-wasm';
import { createFences, withFence } from '../fencing/sqlite.ts';
import type { FencedBy } from '../fencing/stale-fence.ts';

export interface Payment {
  /** The customer chooses it, so that a retry pays only once. */
  readonly id: string;
  readonly order: number;
  readonly cents: number;
}

export class Ledger implements Disposable {
  readonly #database: sqlite.Database;

  constructor(file: string) {
    this.#database = new sqlite.Database(file);
    this.#database.exec(`
      PRAGMA busy_timeout = 5000;
      CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, paid_cents INTEGER NOT NULL);
      CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY, order_id INTEGER NOT NULL, cents INTEGER NOT NULL);
      CREATE TABLE IF NOT EXISTS shipments (order_id INTEGER PRIMARY KEY)`);
    createFences(this.#database);
  }

  /** Stores the fence before it reads, so that no earlier holder can change the order afterward. */
  readPaidCents(lock: FencedBy, order: number): number {
    const row = withFence(this.#database, lock, () => this.#database.get('SELECT * FROM orders WHERE id = ?', order));
    return Number(row?.['paid_cents'] ?? 0);
  }

  has(paymentId: string): boolean {
    return this.#database.get('SELECT 1 FROM payments WHERE id = ?', paymentId) !== null;
  }

  /** Throws `StaleFence` if a later holder has read the order. */
  record(lock: FencedBy, { cents, id, order }: Payment, paidCents: number): void {
    withFence(this.#database, lock, () => {
      this.#database.run('INSERT INTO payments VALUES (?, ?, ?)', [id, order, cents]);
      this.#database.run('REPLACE INTO orders VALUES (?, ?)', [order, paidCents]);
    });
  }

  shipOrders(leadership: FencedBy): void {
    withFence(this.#database, leadership, () => {
      this.#database.run('INSERT OR IGNORE INTO shipments SELECT id FROM orders');
    });
  }

  totalCents(): number {
    return Number(this.#database.get('SELECT total(paid_cents) AS cents FROM orders')?.['cents']);
  }

  [Symbol.dispose](): void {
    this.#database.close();
  }
}
