import { randomBytes } from 'node:crypto';
import type { Client } from '@conclave/client';

/** Below the limit of 1,024 operations per transaction. */
const keysPerTransaction = 500;
const concurrentTransactions = 8;
const valueBytes = 256;
export const filledPrefix = 'filled/';

/** Writes `keys` keys with incompressible values. */
export async function fill(client: Client, keys: number): Promise<void> {
  let next = 0;
  const writer = async (): Promise<void> => {
    while (next < keys) {
      const first = next;
      next = Math.min(keys, next + keysPerTransaction);
      const puts = Array.from({ length: next - first }, (_, i) => ({
        put: `${filledPrefix}${first + i}`,
        value: randomBytes(valueBytes),
      }));
      await client.txn({ then: puts });
    }
  };
  await Promise.all(Array.from({ length: concurrentTransactions }, writer));
}
