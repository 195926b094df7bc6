// The shop's database, which all instances share. Every write carries a fence.
import { DatabaseSync } from 'node:sqlite';
import { createFences, withFence } from '../fencing/sqlite.ts';
import type { FencedBy } from '../fencing/stale-fence.ts';

export interface Payment {
  /** The customer chooses it, so that a retry pays only once. */
  readonly id: string;
  readonly order: number;
  readonly cents: number;
}

/** How long a statement waits for the transaction of another instance. */
const busyTimeoutMs = 5_000;

export class Ledger implements Disposable {
  readonly #database: DatabaseSync;

  constructor(file: string) {
    this.#database = new DatabaseSync(file, { timeout: busyTimeoutMs });
    this.#database.exec(`
      CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, paid_cents INTEGER NOT NULL);
      CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY, order_id INTEGER NOT NULL, cents INTEGER NOT NULL);
      CREATE TABLE IF NOT EXISTS outbox (payment_id TEXT NOT NULL UNIQUE);
      CREATE TABLE IF NOT EXISTS shipments (order_id INTEGER PRIMARY KEY)`);
    createFences(this.#database);
  }

  /** Stores the fence before it reads, so that no earlier holder can change the order afterward. */
  readPaidCents(lock: FencedBy, order: number): number {
    const select = this.#database.prepare('SELECT * FROM orders WHERE id = ?');
    const row = withFence(this.#database, lock, () => select.get(order));
    return Number(row?.['paid_cents'] ?? 0);
  }

  has(paymentId: string): boolean {
    return this.#database.prepare('SELECT 1 FROM payments WHERE id = ?').get(paymentId) !== undefined;
  }

  /** Throws `StaleFence` if a later holder has read the order. */
  record(lock: FencedBy, { cents, id, order }: Payment, paidCents: number): void {
    withFence(this.#database, lock, () => {
      this.#database.prepare('INSERT INTO payments VALUES (?, ?, ?)').run(id, order, cents);
      this.#database.prepare('REPLACE INTO orders VALUES (?, ?)').run(order, paidCents);
      this.#database.prepare('INSERT INTO outbox VALUES (?)').run(id);
    });
  }

  /** Returns the oldest payments of a shard whose receipts have not been sent. */
  listOutbox(shard: number, shards: number): Payment[] {
    const select = this.#database.prepare(`
      SELECT id, order_id, cents FROM outbox JOIN payments ON id = payment_id
      WHERE order_id % ? = ? ORDER BY outbox.rowid LIMIT 100`);
    return select
      .all(shards, shard)
      .map((row) => ({ id: String(row['id']), order: Number(row['order_id']), cents: Number(row['cents']) }));
  }

  markRelayed(shard: FencedBy, paymentId: string): void {
    withFence(this.#database, shard, () => {
      this.#database.prepare('DELETE FROM outbox WHERE payment_id = ?').run(paymentId);
    });
  }

  shipOrders(leadership: FencedBy): void {
    withFence(this.#database, leadership, () => {
      this.#database.prepare('INSERT OR IGNORE INTO shipments SELECT id FROM orders').run();
    });
  }

  totalCents(): number {
    return Number(this.#database.prepare('SELECT total(paid_cents) AS cents FROM orders').get()?.['cents']);
  }

  [Symbol.dispose](): void {
    this.#database.close();
  }
}
