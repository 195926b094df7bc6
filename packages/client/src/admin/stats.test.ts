import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberSample } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import { clusterHealth, inspectMember, memberStats, watchStats } from '../internal.ts';

test('the samples and clients of every member are available through any member', async (context) => {
  const harness = await Harness.start(context);
  const [first = '', second = ''] = harness.cluster.endpoints;
  const { client: worker } = await harness.client({ endpoints: [first], author: 'worker' });
  const { client: operator } = await harness.client({ endpoints: [second], identity: 'idempotency-key' });
  const watcher = (await worker.watch({ prefix: 'k' }))[Symbol.asyncIterator]();
  void watcher.next();
  for (let i = 0; i < 10; i++) await worker.put('k', `${i}`);
  await worker.get('k');
  for await (const { members } of watchStats(operator)) {
    const reporting = members.filter(({ minutes }) => minutes.length > 0);
    if (reporting.length === 3) break;
  }
  const sum = async (select: (sample: MemberSample) => number, member: number): Promise<number> =>
    (await memberStats(operator, { member })).reduce((all, sample) => all + select(sample), 0);
  await until(async () => (await sum(({ reads }) => reads.count, 1)) === 1);
  assert.deepEqual([await sum(({ writes }) => writes.count, 1), await sum(({ writes }) => writes.count, 3)], [10, 0]);
  assert.equal((await sum(({ events }) => events, 1)) >= 1, true);
  const { clients, connections, member } = await inspectMember(operator, { member: 1 });
  assert.deepEqual(
    [member, connections, clients.map(({ author, sessions, watches }) => [author, sessions, watches])],
    [1, 1, [['worker', 1, 1]]],
  );
  await assert.rejects(inspectMember(operator, { member: 9 }), { code: 'NOT_FOUND' });
});

test('queries about a member that is down do not block other replies on the connection', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  await client.put('k', 'v');
  const down = harness.cluster.ids.find((id) => id !== harness.cluster.leader) ?? 0;
  await harness.cluster.kill(down);
  // Replies of the largest size to this many queries would exceed the connection's output limit.
  const queries = Array.from({ length: 32 }, async () => assert.rejects(inspectMember(client, { member: down })));
  // The timeout is in virtual time, and shorter than a query waits for the other member.
  assert.equal((await client.get('k', { timeoutMs: 500 }))?.text(), 'v');
  await Promise.all(queries);
});

test('low disk space raises an alarm that clears when space returns', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client({ identity: 'idempotency-key' });
  const low = harness.cluster.ids.find((id) => id !== harness.cluster.leader) ?? 0;
  const listAlarms = async (): Promise<string[]> =>
    (await clusterHealth(client)).alarms.map(({ kind, member }) => `${kind} ${member}`);
  harness.cluster.setDiskLow(low, true);
  await until(async () => (await listAlarms()).includes(`diskLow ${low}`));
  harness.cluster.setDiskLow(low, false);
  await until(async () => (await listAlarms()).length === 0);
});

test('watchStats ends when its signal aborts or the client closes', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const abort = new AbortController();
  const aborted = watchStats(client, { signal: abort.signal });
  await aborted.next();
  const waiting = aborted.next();
  abort.abort(new Error('enough'));
  await assert.rejects(waiting, { code: 'CANCELLED' });
  const closed = watchStats(client);
  await closed.next();
  const last = (async () => {
    for (;;) await closed.next();
  })();
  await client.close();
  await assert.rejects(last, { code: 'CLIENT_CLOSED' });
});
