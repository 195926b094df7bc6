// Scheduled jobs cost the cluster little, and spread over the instances.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import { listLocks } from '../admin.ts';
import { cron, inspectCron } from '../jobs.ts';
import { now } from './turn.ts';

async function connectAll(harness: Harness, count: number): Promise<Awaited<ReturnType<Harness['client']>>[]> {
  return Promise.all(Array.from({ length: count }, async () => harness.client()));
}

test('idle jobs hold no lock and send no request, and share one watch', async (context) => {
  const harness = await Harness.start(context, 1);
  const instances = await connectAll(harness, 2);
  for (const { client } of instances) for (let i = 0; i < 20; i++) cron(client, `job-${i}`, '0 0 29 2 *', () => {});
  await harness.sleep(5_000);
  for await (const { name } of listLocks((await harness.client()).client)) assert.fail(`${name} is in use`);
  for (const { network } of instances)
    assert.equal(
      network.framesSent
        .splice(0)
        .flat()
        .filter(({ type }) => type === 'watchCreate').length,
      1,
    );
  await harness.sleep(120_000);
  const sent = instances.flatMap(({ network }) => network.framesSent.flat());
  assert.deepEqual(
    sent.filter(({ type }) => type === 'query' || type === 'mutate'),
    [],
  );
});

test('jobs that are due together spread over the instances', async (context) => {
  const harness = await Harness.start(context, 1);
  const runs = [0, 0, 0];
  for (const [index, { client }] of (await connectAll(harness, 3)).entries()) {
    const work = async (): Promise<void> => harness.sleep(5_000).then(() => void runs[index]!++);
    for (let i = 0; i < 12; i++) cron(client, `job-${i}`, '* * * * *', work);
  }
  await until(() => runs.reduce((sum, count) => sum + count) === 12);
  assert.ok(
    runs.every((count) => count >= 2),
    `the instances ran ${runs.join()}`,
  );
});

test('the writes for a firing hardly grow with the instances', async (context) => {
  const harness = await Harness.start(context, 1);
  const applied = (): number => harness.cluster.member(1)?.applied ?? 0;
  const firings = 5;
  const writes: number[] = [];
  let runs = 0;
  for (const added of [1, 9, 90]) {
    const instances = await connectAll(harness, added);
    for (const { client } of instances) cron(client, 'job', '*/4 * * * * *', () => void runs++);
    // This is halfway between two firings.
    await harness.sleep(6_000 - (now(instances[0]!.client).getTime() % 4_000));
    const before = { entries: applied(), runs };
    await harness.sleep(firings * 4_000);
    assert.equal(runs - before.runs, firings);
    writes.push((applied() - before.entries) / firings);
  }
  context.diagnostic(`log entries for each firing with 1, 10 and 100 instances: ${writes.join(', ')}`);
  assert.ok(writes[2]! <= 3 * writes[0]!, writes.join());
});

test('an interrupted run is taken over within about its TTL, long before the next firing', async (context) => {
  const harness = await Harness.start(context, 1);
  const instances = await connectAll(harness, 2);
  const { client: observer } = await harness.client();
  const startedMs: number[] = [];
  const minute = now(observer).getUTCMinutes() + 1;
  for (const { client, network } of instances) {
    const work = async (): Promise<void> => {
      if (startedMs.push(now(observer).getTime()) === 1) network.cutOff();
    };
    cron(client, 'job', `${minute} * * * *`, work, { ttlMs: 6_000, onError: () => {} });
  }
  await until(async () => startedMs.length === 2 && (await inspectCron(observer, 'job'))?.running === null);
  assert.ok(startedMs[1]! - startedMs[0]! < 10_000, startedMs.join());
});

test('no firing is skipped if the instance that won the lock shuts down before it starts the run', async (context) => {
  const harness = await Harness.start(context, 1);
  const [{ client, network }, { client: leaving }] = [await harness.client(), await harness.client()];
  await using _job = cron(client, 'job', '*/4 * * * * *', () => {});
  await harness.sleep(6_000 - (now(client).getTime() % 4_000));
  await leaving.withLock('jobs/cron/job', async () => harness.sleep(2_500));
  await harness.sleep(10_000);
  assert.deepEqual(network.warnings, []);
});
