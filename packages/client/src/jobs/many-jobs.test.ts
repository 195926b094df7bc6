import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness } from '../../testing/harness.ts';
import { CallGroup } from '../bulk/call-group.ts';
import { readJobs } from './many-jobs.ts';

const options = { maxRuns: 1, mayReadLock: () => true };
const run = { by: 'web', fence: 1, attempt: 1, startedAt: new Date(0), endedAt: new Date(0) };

test('jobs that do not fit into one request or response are all read', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  const ids = Array.from({ length: 1_100 }, (_, i) => ({ kind: 'once', name: 'a', namespace: `${i}/` }) as const);
  const then = ids.map(({ namespace }, i) => ({
    put: `${namespace}jobs/once/a`,
    value: JSON.stringify({ ...run, state: 'done', result: 'x'.repeat(i % 20 === 0 ? 60_000 : 1) }),
  }));
  for (let start = 0; start < then.length; start += 100) await client.txn({ then: then.slice(start, start + 100) });
  const calls = new CallGroup(client);
  const jobs = await readJobs(client, ids, { ...options, signal: calls.signal });
  assert.deepEqual(
    jobs.map(({ job, key }) => [key, job?.runs[0]?.state]),
    then.map(({ put }) => [put, 'done']),
  );
  assert.ok(calls.requests <= 3, `${calls.requests} requests`);
});

test('among many runs, only the one without its lock is interrupted', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  const names = ['a', 'b', 'c', 'd', 'e'];
  for (const name of names) {
    const lock = await client.lock(`jobs/once/${name}`);
    await client.put(`jobs/once/${name}`, JSON.stringify({ ...run, state: 'running', fence: lock.fence }));
    if (name === 'd') await lock.release();
  }
  await client.put('jobs/once/invalid', '{');
  const ids = [...names, 'invalid', 'missing'].map((name) => ({ kind: 'once', name, namespace: '' }) as const);
  assert.deepEqual(
    (await readJobs(client, ids, options)).map(({ job }) => job?.isInterrupted),
    [false, false, false, true, false, undefined],
  );
});
