// Fencing in SQLite: the transaction that writes also checks and stores the fence.
// It protects the data in this database that is written only through `withFence` with the same lock.
import type { DatabaseSync } from 'node:sqlite';
import { type FencedBy, StaleFence } from './stale-fence.ts';

/** Creates the fence table. Never delete its rows, or stale writers will be accepted again. */
export function createFences(database: DatabaseSync): void {
  database.exec('CREATE TABLE IF NOT EXISTS fences (lock TEXT PRIMARY KEY, fence INTEGER NOT NULL) STRICT');
}

const claim = `
  INSERT INTO fences (lock, fence) VALUES (?, ?)
  ON CONFLICT (lock) DO UPDATE SET fence = excluded.fence WHERE fences.fence <= excluded.fence`;

/** Records the fence, or returns false if it is stale. Outside a transaction, this commits immediately. */
export function claimFence(database: DatabaseSync, { fence, name }: FencedBy): boolean {
  return database.prepare(claim).run(name, fence).changes > 0;
}

/**
 * Runs `work` in a transaction, or throws `StaleFence`. The fence is claimed first, so no earlier holder can change
 * what `work` reads. `work` must be synchronous, or unrelated statements could join the transaction.
 */
export function withFence<T>(database: DatabaseSync, lock: FencedBy, work: () => T): T {
  // Take the write lock now. Upgrading a read transaction later can fail with SQLITE_BUSY.
  database.exec('BEGIN IMMEDIATE');
  try {
    if (!claimFence(database, lock)) throw new StaleFence(lock);
    const result = work();
    database.exec('COMMIT');
    return result;
  } catch (error) {
    if (database.isTransaction) database.exec('ROLLBACK');
    throw error;
  }
}
