// Fencing in PostgreSQL: the transaction that writes also checks and stores the fence.
// It protects the data in this database that is written only through `withFence` with the same lock.
import type { Pool, PoolClient } from 'pg';
import { type FencedBy, StaleFence } from './stale-fence.ts';

/** Add this table to your schema. Never delete its rows, or stale writers will be accepted again. */
export const createFences = 'CREATE TABLE IF NOT EXISTS fences (lock text PRIMARY KEY, fence bigint NOT NULL)';

/**
 * A holder that pauses inside its transaction blocks the next holder, so the server aborts transactions that are idle
 * this long. It must exceed the longest gap between two statements in `work`.
 */
const maxIdleMs = 5_000;

/** Locks the row and raises the fence, or changes no row if the fence is stale. A plain SELECT is not enough. */
export const claim = `
  INSERT INTO fences (lock, fence) VALUES ($1, $2)
  ON CONFLICT (lock) DO UPDATE SET fence = excluded.fence WHERE fences.fence <= excluded.fence`;

/**
 * Runs `work` in a transaction, or throws `StaleFence`. The fence is claimed first, so no earlier holder can change
 * what `work` reads. If the connection fails during COMMIT, the outcome is unknown.
 */
export async function withFence<T>(pool: Pool, lock: FencedBy, work: (client: PoolClient) => Promise<T>): Promise<T> {
  const client = await pool.connect();
  // Without a listener, a connection error between statements would crash the process. The next query reports it.
  const ignore = (): void => {};
  client.on('error', ignore);
  let isDone = false;
  try {
    await client.query('BEGIN ISOLATION LEVEL READ COMMITTED');
    await client.query(`SET LOCAL idle_in_transaction_session_timeout = ${maxIdleMs}`);
    const { rowCount } = await client.query(claim, [lock.name, lock.fence]);
    if (rowCount === 0) throw new StaleFence(lock);
    const result = await work(client);
    await client.query('COMMIT');
    isDone = true;
    return result;
  } finally {
    if (isDone) client.off('error', ignore);
    // After a failure, close the connection to roll back. The listener stays, because closing can still emit errors.
    client.release(!isDone);
  }
}
