// A relay on real members and real PostgreSQL, while instances and members are killed, frozen and added.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { createFences } from '@conclave/client/postgres';
import { Child } from '@conclave/harness/processes/child';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { PostgresServer } from '@conclave/harness/processes/postgres-server';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { scriptArguments } from '@conclave/harness/processes/script';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { root } from '@conclave/tooling/workspace';
import { Client } from 'pg';

const shards = 6;
const timeoutMs = 60_000;

test('no stale write is accepted, with pg and with Drizzle', { skip: requires('postgres') }, async () => {
  await using stack = new AsyncDisposableStack();
  const server = stack.use(await PostgresServer.start());
  const cluster = stack.use(await ProcessCluster.start());
  const database = stack.adopt(new Client(server.url), async (each) => each.end());
  await database.connect();
  await database.query(`${createFences};
    CREATE TABLE relayed (shard int, place int, fence bigint, driver text, id serial)`);
  const instances: Child[] = [];
  const start = (driver: 'pg' | 'drizzle'): Child => {
    const args = [...scriptArguments(join(import.meta.dirname, 'relay.process.ts')), driver, server.url, `${shards}`];
    instances.push(stack.use(new Child(args, { cwd: root, env: cluster.environment })));
    return instances.at(-1)!;
  };
  const count = async (sql: string): Promise<number> => Number((await database.query(sql)).rows[0].count);
  const output = (): string => instances.map((each) => each.output()).join('\n');
  /** Waits until every shard has written again, and instances of `drivers` kinds have. */
  const awaitProgress = async (drivers: number): Promise<void> => {
    const since = `FROM relayed WHERE id > ${await count('SELECT coalesce(max(id), 0) AS count FROM relayed')}`;
    const isDone = async (): Promise<boolean> =>
      (await count(`SELECT count(*) FROM (SELECT ${since} GROUP BY shard HAVING count(*) > 2) AS busy`)) === shards &&
      (await count(`SELECT count(DISTINCT driver) ${since}`)) >= drivers;
    await waitFor(isDone, timeoutMs, output, 100);
  };

  const [first, second] = [start('pg'), start('drizzle')];
  await awaitProgress(2);
  for (const frozen of [first, second]) {
    frozen.pause();
    await awaitProgress(1);
    frozen.resume();
    await frozen.line(/the database has seen fence/, timeoutMs);
    await awaitProgress(2);
  }
  start('drizzle');
  await second.kill();
  await awaitProgress(2);

  const killed = await cluster.leader();
  await cluster.kill(killed);
  start('pg');
  await awaitProgress(2);
  cluster.run(killed);
  await cluster.ready(killed);
  const paused = cluster.pause(await cluster.leader());
  await first.kill();
  await awaitProgress(2);
  paused[Symbol.dispose]();
  const address = await cluster.allocateAddress();
  const added = await runConclave(['member', 'add', address.urls, '--json'], { env: cluster.environment });
  const { id, token } = JSON.parse(added.stdout);
  cluster.join(id, token, address);
  await cluster.ready(id);
  await awaitProgress(2);

  const ordered = `SELECT place, fence, lag(fence) OVER shard AS previous, row_number() OVER shard - 1 AS expected
    FROM relayed WINDOW shard AS (PARTITION BY shard ORDER BY id)`;
  const { rows } = await database.query(
    `SELECT * FROM (${ordered}) AS all_rows WHERE place <> expected OR fence < previous`,
  );
  assert.deepEqual(rows, []);
});
