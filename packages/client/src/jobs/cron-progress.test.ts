// A job that is due makes progress, however slow the cluster is.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import type { TestNetwork } from '../../testing/network.ts';
import { startSecured } from '../../testing/secured.ts';
import { setRole } from '../admin.ts';
import { cron, inspectCron, listCronRuns, once } from '../jobs.ts';

const behind = JSON.stringify({ schedule: '* * * * * *', timezone: 'UTC', last: new Date(0) });

/** Delays the responses to all writes, as a slow disk would. */
function slowWrites(network: TestNetwork, delayMs: number): void {
  const writes = new Set<number>();
  network.filters = {
    toMember: (message) => message.type !== 'mutate' || writes.add(message.id).size > 0,
    delay: (message) => ('id' in message && writes.has(message.id) ? delayMs : 0),
  };
}

for (const catchUp of ['none', 'latest', 'all'] as const) {
  test(`with catchUp ${catchUp}, a job that is years behind runs although a turn outlasts its period`, async (context) => {
    const harness = await Harness.start(context, 1);
    const { client, network } = await harness.client();
    await client.put('jobs/cron/job', behind);
    network.roundTripMs = 600;
    let runs = 0;
    await using _job = cron(client, 'job', '* * * * * *', () => runs++, { catchUp });
    await harness.sleep(30_000);
    assert.ok(runs >= 3, `the job ran ${runs} times`);
  });
}

for (const instances of [1, 3]) {
  test(`${instances} instances do not miss each firing while they record the previous one as missed`, async (context) => {
    const harness = await Harness.start(context, 1);
    const schedule = '*/3 * * * * *';
    const { client: near, network: nearNetwork } = await harness.client();
    const distant = await Promise.all(Array.from({ length: instances }, async () => harness.client()));
    await near.put('jobs/cron/job', JSON.stringify({ schedule, timezone: 'UTC', last: new Date(0) }));
    await harness.sleep(4_000 - (nearNetwork.environment.clock.wallMs() % 3_000));
    let runs = 0;
    for (const { client, network } of distant) {
      network.roundTripMs = 700;
      cron(client, 'job', schedule, () => runs++, { catchUp: 'none', graceMs: 0 });
    }
    await harness.sleep(30_000);
    assert.ok(runs >= 3, `the job ran ${runs} times`);
  });
}

test('a job that is always too late still records that', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  network.roundTripMs = 1_500;
  await using _job = cron(client, 'job', '*/20 * * * * *', () => {}, { catchUp: 'none', graceMs: 0 });
  await harness.sleep(120_000);
  const states = (await listCronRuns(client, 'job')).map(({ state }) => state);
  assert.deepEqual([...new Set(states)], ['skipped']);
});

test('the time that an instance needs to take the lock does not make a firing late', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  slowWrites(network, 3_000);
  await using _job = cron(client, 'job', '* * * * *', () => {}, { graceMs: 0 });
  await until(async () => (await listCronRuns(client, 'job')).length === 2);
  assert.deepEqual(
    (await listCronRuns(client, 'job')).map(({ state }) => state),
    ['done', 'done'],
  );
});

test('an outage does make a firing late', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  await using _job = cron(client, 'job', '* * * * *', () => {}, { graceMs: 2_000 });
  await harness.sleep(1_000);
  const next = (await inspectCron(client, 'job'))?.next ?? assert.fail('no firing');
  await harness.sleep(next.getTime() - network.environment.clock.wallMs() - 1_000);
  await network.kill(1);
  await harness.sleep(8_000);
  await network.restart(1);
  await until(async () => (await listCronRuns(client, 'job')).length > 0);
  assert.equal((await listCronRuns(client, 'job'))[0]?.state, 'skipped');
});

test('writes that outlast their time limit use up no attempt', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  slowWrites(network, 12_000);
  const options = { ttlMs: 120_000 };
  assert.equal(await once(client, 'job', ({ attempt }) => attempt, options), 1);
  const outcomes: string[] = [];
  await using _job = cron(client, 'job', '* * * * *', () => {}, {
    ...options,
    onRun: ({ attempt, state }) => outcomes.push(`${state} ${attempt}`),
  });
  await until(() => outcomes.length > 0);
  assert.deepEqual(outcomes, ['done 1']);
});

test('a job that is behind runs although it may not read its history', async (context) => {
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  await setRole(admin, 'app', ['keys read,write jobs/cron/', 'locks hold *']);
  await admin.put('jobs/cron/job', behind);
  const { client } = await harness.client({ credentials: (await issue()).token });
  let runs = 0;
  await using _job = cron(client, 'job', '* * * * * *', () => runs++);
  await harness.sleep(10_000);
  assert.ok(runs >= 2, `the job ran ${runs} times`);
});

test('a distant instance does not take a run that has just ended for an interrupted one', async (context) => {
  const harness = await Harness.start(context, 1);
  const [near, far] = [await harness.client(), await harness.client()];
  const controller = new AbortController();
  const options = { maxAttempts: 1 };
  cron(near.client, 'job', '* * * * *', async () => until(() => controller.signal.aborted), options);
  await until(async () => Boolean((await inspectCron(near.client, 'job'))?.running));
  far.network.filters.delay = ({ type }) => (type.startsWith('watch') ? 20_000 : 1_000);
  cron(far.client, 'job', '* * * * *', () => {}, options);
  await harness.sleep(500);
  controller.abort();
  await harness.sleep(10_000);
  assert.deepEqual(far.network.errors, []);
});
