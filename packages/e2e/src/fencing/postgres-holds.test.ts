// `@conclave/client/postgres` with real holds: what it accepts, and how it stops a statement. postgres.test.ts has the
// order of concurrent transactions.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Client } from '@conclave/client';
import { revokeLock } from '@conclave/client/admin';
import { once, runAsLeader, runShards } from '@conclave/client/jobs';
import { createFences, type FencedBy, fenceTransaction, withFence } from '@conclave/client/postgres';
import { PostgresServer } from '@conclave/harness/processes/postgres-server';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { drizzle } from 'drizzle-orm/node-postgres';
import { Pool } from 'pg';

const options = { skip: requires('postgres'), timeout: 60_000 };
const stack = new AsyncDisposableStack();

let url: string;
let pool: Pool;
let spare: Pool;
let client: Client;

function openPool(max: number): Pool {
  const opened = new Pool({ connectionString: url, user: 'app', max }).on('error', () => {});
  opened.on('connect', (connection) => connection.on('error', () => {}));
  return stack.adopt(opened, async () => opened.end());
}

before(async () => {
  if (options.skip !== false) return;
  ({ url } = stack.use(await PostgresServer.start()));
  // An ordinary role, because a superuser may stop any backend.
  await openPool(1).query('CREATE ROLE app LOGIN; GRANT ALL ON SCHEMA public TO app');
  url = url.replace('postgres@', 'app@');
  [pool, spare] = [openPool(4), openPool(1)];
  await pool.query(`${createFences}; CREATE TABLE writes (who text)`);
  client = stack.use(await stack.use(await ProcessCluster.start({ members: 1 })).connect()).namespace('shop/');
});
after(async () => stack.disposeAsync());

type Query = (sql: string) => Promise<unknown>;
type Driver = (own: Pool, held: FencedBy, work: (query: Query) => Promise<unknown>) => Promise<unknown>;

const drivers: Readonly<Record<string, Driver>> = {
  pg: async (own, held, work) => withFence(own, held, async (connection) => work(async (sql) => connection.query(sql))),
  Drizzle: async (own, held, work) => {
    return drizzle(own).transaction(async (tx) => {
      const runners = { inside: (sql: string) => tx.execute(sql), outside: (sql: string) => spare.query(sql) };
      return fenceTransaction(runners, held, async () => work(runners.inside));
    });
  },
};

async function countRows(from: string): Promise<number | null> {
  return (await pool.query(`SELECT FROM ${from}`)).rowCount;
}

async function awaitSleepers(count: number, ageMs = 0): Promise<void> {
  const sleepers = `pg_stat_activity WHERE wait_event = 'PgSleep' AND state_change < now() - interval '${ageMs} ms'`;
  await waitFor(
    async () => (await countRows(sleepers)) === count,
    waitTimeoutMs,
    () => `there are not ${count} sleeping statements`,
  );
}

const hang = async (query: Query): Promise<void> => {
  await query("INSERT INTO writes VALUES ('stale')");
  await query('SELECT pg_sleep(600)');
};

for (const [name, transact] of Object.entries(drivers)) {
  test(`${name}: a revocation stops the running statement, and rolls back`, options, async () => {
    const lock = await client.lock(`revoked ${name}`);
    const rejected = assert.rejects(transact(openPool(1), lock, hang), { code: 'LOCK_LOST', message: /revoked/ });
    await awaitSleepers(1);
    await revokeLock(client, `revoked ${name}`, { fence: lock.fence });
    await rejected;
    await awaitSleepers(0);
    assert.equal(await countRows('writes'), 0);
  });

  test(`${name}: a statement that starts after the abort is stopped too, and nothing commits`, options, async () => {
    for (const work of [hang, async (query: Query) => query("INSERT INTO writes VALUES ('stale')")]) {
      const shutdown = new AbortController();
      const held = { name: `late ${name}`, fence: 1, signal: shutdown.signal };
      const late = transact(pool, held, async (query) => {
        shutdown.abort(new Error('deploy'));
        await pool.query('SELECT');
        await work(query);
      });
      await assert.rejects(late, { message: 'deploy' });
    }
    assert.equal(await countRows('writes'), 0);
  });

  test(`${name}: the next holder stops a statement whose process cannot, and no other`, options, async () => {
    const shutdown = new AbortController();
    const bystander = assert.rejects(transact(pool, { name: 'other', fence: 1, signal: shutdown.signal }, hang));
    const stopped = assert.rejects(transact(pool, { name, fence: 1 }, hang));
    await awaitSleepers(2, 300);
    await transact(pool, { name, fence: 2 }, async () => {});
    await stopped;
    await awaitSleepers(1);
    shutdown.abort();
    await bystander;
    await assert.rejects(transact(pool, { name, fence: 1 }, hang), { code: 'LOCK_LOST', message: /seen fence 2$/ });
    await awaitSleepers(0);
  });
}

test('the next holder stops a frozen one within a savepoint, and under any name of its list', options, async () => {
  const thawed = Promise.withResolvers<void>();
  const lock = await client.lockAll(['frozen/a', 'frozen/b']);
  const frozen = withFence(pool, lock, async (connection) => {
    await connection.query('SET LOCAL idle_in_transaction_session_timeout = 0; SAVEPOINT nested');
    await hang(async (sql) => connection.query(sql)).catch(async () => thawed.promise);
  });
  await awaitSleepers(1);
  await withFence(pool, { name: 'shop/frozen/b', fence: lock.fence + 1 }, async () => {});
  thawed.resolve();
  await assert.rejects(frozen);
  assert.equal(await countRows('writes'), 0);
  await pool.query("DELETE FROM fences WHERE lock = 'shop/frozen/b'");
});

test('an abort ends the wait for a connection, which goes back to the pool', options, async () => {
  const [own, shutdown] = [openPool(1), new AbortController()];
  const busy = await own.connect();
  const waiting = withFence(own, { name: 'waiting', fence: 1, signal: shutdown.signal }, async () => assert.fail());
  shutdown.abort(new Error('deploy'));
  await assert.rejects(waiting, { message: 'deploy' });
  busy.release();
  assert.equal((await own.query('SELECT')).rowCount, 1);
});

test('every kind of hold is fenced under its full name, and a list under each of its names', options, async () => {
  const claim = async (held: FencedBy): Promise<void> => withFence(pool, held, async () => {});
  const odd = `it's $1 ? \\ "é"`;
  await claim(await client.lock(odd));
  await claim(await client.election('term').campaign(''));
  await claim(await client.lockAll(['b', 'a', { name: 'read', mode: 'shared' }]));
  await claim(await client.lockAll([]));
  await once(client, 'job', claim);
  for (const run of [runAsLeader.bind(null, client, 'leader'), runShards.bind(null, client, 'shard', 1)]) {
    const shutdown = new AbortController();
    await run(async (context: FencedBy) => claim(context).finally(() => shutdown.abort()), { signal: shutdown.signal });
  }
  const { rows } = await pool.query("SELECT substr(lock, 6) AS name FROM fences WHERE lock LIKE 'shop/%' ORDER BY 1");
  assert.deepEqual(
    rows.map((row) => row.name),
    ['a', 'b', odd, 'jobs/once/job', 'leader', 'shard/0', 'term'],
  );
});

test('a hold that no fence protects is refused, and so is a commit after an ignored error', options, async () => {
  const never = async (): Promise<void> => assert.fail('it ran');
  const shared = await client.lock('shared', { mode: 'shared' });
  for (const held of [shared, await client.semaphore('permits', { permits: 2 }).acquire()])
    await assert.rejects(withFence(pool, held, never), { code: 'INVALID_ARGUMENT', message: /several holders/ });
  await shared.upgrade();
  const ignoring = withFence(pool, shared, async (connection) => connection.query('SELECT 1/0').catch(() => {}));
  await assert.rejects(ignoring, { message: /has rolled back/ });
  await shared.release();
  await assert.rejects(withFence(pool, shared, never), { code: 'LOCK_LOST' });
  await assert.rejects(withFence(pool, { name: 'a', fence: '1; DROP' as never }, never), { message: /held.fence/ });
  await assert.rejects(withFence(drizzle(pool) as never, shared, never), { message: /use fenceTransaction/ });
});
