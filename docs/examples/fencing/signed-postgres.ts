// The application's side of signed-postgres.sql.
import type { Held } from '@conclave/client';
import type { ClientBase } from 'pg';

/** Call this first in a transaction. It fails with SQLSTATE ZF001 if the fence is stale. */
export async function claimLock(transaction: ClientBase, lock: Held): Promise<void> {
  await transaction.query('SELECT conclave.claim($1, $2)', [`lock:${lock.name}`, await lock.proof('orders-db')]);
}
