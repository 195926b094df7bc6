// The history gives the real cause of each skipped firing.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import type { Client } from '../client.ts';
import { cron, listCronRuns } from '../jobs.ts';
import { controlCron } from './cron-state.ts';
import { now } from './turn.ts';

const everyMinute = '* * * * *';
const minuteMs = 60_000;

interface Scene {
  readonly harness: Harness;
  readonly client: Client;
  /** Waits until this many minutes after the first firing. */
  readonly at: (minutes: number) => Promise<void>;
  /** Describes the history, oldest first, with times in minutes after the first firing. */
  readonly history: () => Promise<string[]>;
}

async function start(context: TestContext): Promise<Scene> {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const firstMs = (Math.floor(now(client).getTime() / minuteMs) + 1) * minuteMs;
  const minutes = (time: Date): number => (time.getTime() - firstMs) / minuteMs;
  return {
    harness,
    client,
    at: async (minute) => harness.sleep((minute - minutes(now(client))) * minuteMs),
    history: async () =>
      (await listCronRuns(client, 'job'))
        .toReversed()
        .map((run) =>
          run.state === 'skipped'
            ? `${minutes(run.firstFiring)}-${minutes(run.firing)} ${run.cause}`
            : `${minutes(run.firing)} ${run.state}`,
        ),
  };
}

test('a long run is not blamed for the downtime after it', async (context) => {
  const { at, client, history } = await start(context);
  const first = cron(client, 'job', everyMinute, async () => at(2.5));
  await at(0.5);
  await first.close();
  await at(5.5);
  await using _second = cron(client, 'job', everyMinute, () => {});
  await at(5.6);
  assert.deepEqual(await history(), ['0 done', '1-2 previous-run', '3-4 no-instance', '5 done']);
});

for (const [maxAttempts, outcome] of [
  [5, 'done'],
  [1, 'failed'],
] as const) {
  test(`a crashed run that ends as ${outcome} is not blamed for the downtime`, async (context) => {
    const { at, client, harness, history } = await start(context);
    const { client: crashing } = await harness.client();
    cron(crashing, 'job', everyMinute, async () => at(0.6));
    await at(0.5);
    await crashing.close();
    await at(3.5);
    await using _second = cron(client, 'job', everyMinute, () => {}, { maxAttempts });
    await at(3.6);
    assert.deepEqual(await history(), [`0 ${outcome}`, '1-2 no-instance', '3 done']);
  });
}

test('an interrupted attempt is blamed for the time in which it was seen running', async (context) => {
  const { at, client, harness, history } = await start(context);
  const { client: crashing } = await harness.client();
  cron(crashing, 'job', everyMinute, async () => at(3.55));
  await at(0.5);
  await using _second = cron(client, 'job', everyMinute, () => {});
  await at(3.5);
  await crashing.close();
  await at(3.9);
  assert.deepEqual(await history(), ['0 done', '1-2 previous-run', '3 done']);
});

test('a pause is not blamed for the downtime before it', async (context) => {
  const { at, client, history } = await start(context);
  const first = cron(client, 'job', everyMinute, () => {});
  await at(0.5);
  await first.close();
  await at(2.5);
  await controlCron(client, 'job', 'pause');
  await at(4.5);
  await controlCron(client, 'job', 'resume');
  await using _second = cron(client, 'job', everyMinute, () => {});
  await until(async () => (await history()).length > 1);
  assert.deepEqual(await history(), ['0 done', '1-2 no-instance', '3-4 paused']);
});

test('the downtime before a new schedule is not blamed for the firings that it drops', async (context) => {
  const { at, client, history } = await start(context);
  const first = cron(client, 'job', everyMinute, () => {});
  await at(0.5);
  await first.close();
  await at(3.05);
  await using _second = cron(client, 'job', '0 0 29 2 *', () => {});
  await at(3.5);
  assert.deepEqual(await history(), ['0 done', '1-2 no-instance', '3-3 new-schedule']);
});
