import { randomBytes } from 'node:crypto';
import type { Client } from '@conclave/client';

/** Below the limit of 1,024 operations per transaction. */
const keysPerTransaction = 500;
const concurrentTransactions = 8;
const timeoutMs = 60_000;
const valueBytes = 256;
export const filledPrefix = 'filled/';

/** Writes `keys` keys with incompressible values, and pads their names to `nameBytes`. */
export async function fill(client: Client, keys: number, nameBytes = 0): Promise<void> {
  let next = 0;
  const writer = async (): Promise<void> => {
    while (next < keys) {
      const first = next;
      next = Math.min(keys, next + keysPerTransaction);
      const values = randomBytes((next - first) * valueBytes);
      const puts = Array.from({ length: next - first }, (_, i) => ({
        put: `${filledPrefix}${first + i}`.padEnd(nameBytes, '-'),
        value: values.subarray(i * valueBytes, (i + 1) * valueBytes),
      }));
      await client.txn({ then: puts }, { timeoutMs });
    }
  };
  await Promise.all(Array.from({ length: concurrentTransactions }, writer));
}
