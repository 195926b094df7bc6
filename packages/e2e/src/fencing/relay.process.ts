// One instance of a sharded relay. It reads a counter and writes the next value, which only the fence makes safe.
//
//   relay.process.ts pg|drizzle DATABASE_URL SHARDS
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@conclave/client';
import { runShards, type ShardContext } from '@conclave/client/jobs';
import { fenceTransaction, withFence } from '@conclave/client/postgres';
import { drizzle } from 'drizzle-orm/node-postgres';
import { Pool } from 'pg';

const [driver, connectionString, count] = process.argv.slice(2);
const pool = new Pool({ connectionString, max: 6 }).on('error', () => {});
pool.on('connect', (connection) => connection.on('error', () => {}));
const db = drizzle(pool);
const spare = new Pool({ connectionString, max: 1 }).on('error', () => {});

type Query = (sql: string) => Promise<{ readonly rows: readonly Record<string, unknown>[] }>;

async function append(query: Query, { fence, shard }: ShardContext): Promise<void> {
  const { rows } = await query(`SELECT count(*) AS place FROM relayed WHERE shard = ${shard}`);
  await sleep(20);
  await query(`INSERT INTO relayed VALUES (${shard}, ${Number(rows[0]?.['place'])}, ${fence}, '${driver}')`);
}

async function relay(context: ShardContext): Promise<void> {
  // After a loss, the loop goes on with the bare fence, like a process that has not noticed. The database must stop it.
  const isLost = (): boolean => context.remainingMs() === 0;
  while (!context.signal.aborted || isLost()) {
    const held = isLost() ? { name: context.name, fence: context.fence } : context;
    const writing =
      driver === 'pg'
        ? withFence(pool, held, async (connection) => append(async (sql) => connection.query(sql), context))
        : db.transaction(async (tx) => {
            const runners = { inside: (sql: string) => tx.execute(sql), outside: (sql: string) => spare.query(sql) };
            await fenceTransaction(runners, held, async () => append(runners.inside, context));
          });
    await writing.catch((error: unknown) => {
      if (held !== context || !isLost()) throw error;
    });
    await sleep(30);
  }
}

await using client = await connect();
await runShards(client, 'relay', Number(count), relay, {
  ttlMs: 2_000,
  onError: (error) => console.log(String(error)),
});
