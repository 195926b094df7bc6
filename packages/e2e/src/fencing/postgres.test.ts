// Tests `@conclave/client/postgres` with concurrent transactions under each isolation level.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ConclaveError } from '@conclave/client';
import { createFences, fenceTransaction, withFence } from '@conclave/client/postgres';
import { PostgresServer } from '@conclave/harness/processes/postgres-server';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { Pool, type PoolClient } from 'pg';

const skip = requires('postgres');
const connections = 8;
const stale = { code: 'LOCK_LOST', message: /the database has seen fence/ };

let server: PostgresServer;
let pool: Pool;
before(async () => {
  if (skip !== false) return;
  server = await PostgresServer.start();
  pool = new Pool({ connectionString: server.url, max: connections });
  // The pool emits an error when the server closes an idle connection, as it does during teardown.
  pool.on('error', () => {});
  await pool.query(createFences);
  await pool.query('CREATE TABLE writes (place bigserial PRIMARY KEY, lock text NOT NULL, fence bigint NOT NULL)');
});
after(async () => {
  if (skip !== false) return;
  await pool.end();
  await server[Symbol.asyncDispose]();
});

const append = 'INSERT INTO writes (lock, fence) VALUES ($1, $2)';

/** Returns the fences of a lock's writes, in write order. pg returns a bigint as a string. */
async function fencesOf(lock: string): Promise<number[]> {
  const { rows } = await pool.query<{ readonly fence: string }>(
    'SELECT fence FROM writes WHERE lock = $1 ORDER BY place',
    [lock],
  );
  return rows.map(({ fence }) => Number(fence));
}

/** Polls on the holder's connection too, because the next holder stops a transaction that has paused. */
async function waitForBlockedQuery(holder: PoolClient): Promise<void> {
  const waiting = `SELECT 1 FROM pg_stat_activity WHERE wait_event IN ('advisory', 'PgSleep')`;
  await waitFor(
    async () => (await holder.query('SELECT').then(async () => pool.query(waiting))).rowCount !== 0,
    waitTimeoutMs,
    () => 'no claim is waiting',
  );
}

/** Runs `work` in a transaction of its own. */
async function transaction<T>(level: string, work: (client: PoolClient) => Promise<T>): Promise<T> {
  const client = await pool.connect();
  try {
    await client.query(`BEGIN ISOLATION LEVEL ${level}`);
    const result = await work(client);
    await client.query('COMMIT');
    return result;
  } catch (error) {
    await client.query('ROLLBACK');
    throw error;
  } finally {
    client.release();
  }
}

for (const isFirst of [false, true]) {
  const when = isFirst ? ' (no fence row yet)' : '';

  test(`a new holder waits for the old holder's transaction and sees its writes${when}`, {
    skip,
  }, async () => {
    const name = `waits ${isFirst}`;
    if (!isFirst) await withFence(pool, { name, fence: 4 }, async () => {});
    let later: Promise<unknown> | undefined;
    await withFence(pool, { name, fence: 5 }, async (client) => {
      later = withFence(pool, { name, fence: 6 }, async (own) =>
        own.query('SELECT fence FROM writes WHERE lock = $1', [name]),
      ).then(({ rows }) => assert.deepEqual(rows, [{ fence: '5' }]));
      await waitForBlockedQuery(client);
      await client.query(append, [name, 5]);
    });
    await later;
  });

  test(`an old holder that waits for the new holder's transaction is rejected${when}`, { skip }, async () => {
    const name = `refused ${isFirst}`;
    if (!isFirst) await withFence(pool, { name, fence: 4 }, async () => {});
    let earlier: Promise<unknown> | undefined;
    await withFence(pool, { name, fence: 6 }, async (client) => {
      earlier = assert.rejects(
        withFence(pool, { name, fence: 5 }, async (own) => own.query(append, [name, 5])),
        stale,
      );
      await waitForBlockedQuery(client);
      await client.query(append, [name, 6]);
    });
    await earlier;
    assert.deepEqual(await fencesOf(name), [6]);
  });
}

for (const level of ['REPEATABLE READ', 'SERIALIZABLE']) {
  test(`under ${level}, a blocked claim fails with 40001 and can be retried`, { skip }, async () => {
    const name = `claim under ${level}`;
    await withFence(pool, { name, fence: 4 }, async () => {});
    const claimUnder = async (fence: number): Promise<unknown> =>
      transaction(level, async (client) => {
        const runners = { inside: async (sql: string) => client.query(sql), outside: async () => {} };
        return fenceTransaction(runners, { name, fence }, async () => {});
      });
    let waiting: Promise<unknown> | undefined;
    await withFence(pool, { name, fence: 5 }, async (client) => {
      waiting = assert.rejects(claimUnder(6), { code: '40001' });
      await waitForBlockedQuery(client);
    });
    await waiting;
    await claimUnder(6);
    await assert.rejects(
      withFence(pool, { name, fence: 5 }, async () => {}),
      stale,
    );
  });
}

for (const [level, isRejected] of [
  ['READ COMMITTED', false],
  ['REPEATABLE READ', false],
  ['SERIALIZABLE', true],
] as const) {
  const outcome = isRejected ? 'fails with 40001' : 'lets the late write through';
  test(`a SELECT of the fence before the write ${outcome} under ${level}`, { skip }, async () => {
    const name = `look under ${level}`;
    const checkFence = async (client: PoolClient, fence: number): Promise<void> => {
      const { rows } = await client.query<{ readonly fence: string }>('SELECT fence FROM fences WHERE lock = $1', [
        name,
      ]);
      assert.ok(Number(rows[0]?.fence) <= fence, 'the fence check should pass');
    };
    await withFence(pool, { name, fence: 5 }, async () => {});
    const late = transaction(level, async (client) => {
      await checkFence(client, 5);
      await transaction(level, async (own) => {
        await checkFence(own, 6);
        await own.query('UPDATE fences SET fence = 6 WHERE lock = $1', [name]);
        const { rows } = await own.query('SELECT fence FROM writes WHERE lock = $1', [name]);
        assert.deepEqual(rows, []);
        await own.query(append, [name, 6]);
      });
      // Each transaction now reads what the other writes, so SERIALIZABLE must abort one.
      await client.query('SELECT fence FROM writes WHERE lock = $1', [name]);
      await client.query(append, [name, 5]);
    });
    if (isRejected) await assert.rejects(late, { code: '40001' });
    else await late;
    assert.deepEqual(await fencesOf(name), isRejected ? [6] : [6, 5]);
  });
}

test('concurrent holders never write in decreasing fence order', {
  skip,
}, async () => {
  const name = 'concurrent';
  // Fences 1 to 200, twice each, in scrambled order.
  const holders = Array.from({ length: 400 }, (_, i) => 1 + ((i * 149) % 200));
  const outcomes = await Promise.all(
    holders.map(async (fence) =>
      withFence(pool, { name, fence }, async (client) => client.query(append, [name, fence])).then(
        () => 'accepted',
        (error: unknown) => {
          // On a busy machine, a later holder can take this one for a transaction that has paused.
          if (ConclaveError.is(error, 'LOCK_LOST') || /cancel|terminat|not queryable/i.test(String(error)))
            return 'rejected';
          throw error;
        },
      ),
    ),
  );
  const written = await fencesOf(name);
  assert.equal(written.length, outcomes.filter((outcome) => outcome === 'accepted').length);
  assert.deepEqual(
    written,
    written.toSorted((a, b) => a - b),
  );
  assert.equal(written.at(-1), 200);
  assert.ok(outcomes.includes('rejected'), 'expected at least one stale write');
});

test('failed work rolls back both its writes and the fence', { skip }, async () => {
  const name = 'fails';
  const failing = withFence(pool, { name, fence: 6 }, async (client) => {
    await client.query(append, [name, 6]);
    throw new Error('no');
  });
  await assert.rejects(failing, { message: 'no' });
  await withFence(pool, { name, fence: 5 }, async (client) => client.query(append, [name, 5]));
  assert.deepEqual(await fencesOf(name), [5]);
});

test('a connection that breaks between statements fails the call without crashing the process', {
  skip,
  timeout: 30_000,
}, async () => {
  const name = 'breaks';
  const broken = withFence(pool, { name, fence: 6 }, async (client) => {
    await client.query(append, [name, 6]);
    const { rows } = await client.query<{ readonly pid: number }>('SELECT pg_backend_pid() AS pid');
    // `events.once` would add its own error listener and hide the crash.
    const ended = new Promise<void>((resolve) => client.once('end', resolve));
    await pool.query('SELECT pg_terminate_backend($1)', [rows[0]?.pid]);
    await ended;
    await client.query(append, [name, 6]);
  });
  await assert.rejects(broken);
  assert.deepEqual(await fencesOf(name), []);
});
