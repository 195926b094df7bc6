import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assessJob } from '@conclave/formats';
import { startWallMs } from '@conclave/member/testing/cluster.ts';
import { Harness, until } from '../../testing/harness.ts';
import type { Client } from '../client.ts';
import {
  type CronContext,
  type CronOptions,
  type CronRun,
  cron,
  deleteCron,
  inspectCron,
  listCronRuns,
} from '../jobs.ts';
import { readJob } from './many-jobs.ts';
import { parseSchedule } from './schedule.ts';
import { now } from './turn.ts';

const everySecond = '* * * * * *';
const ttlMs = 1_000;
const hourMs = 3_600_000;

/** Returns an hourly schedule whose next firing is half an hour away, so that none occurs during the test. */
function hourly(): { readonly schedule: string; readonly last: Date } {
  const at = new Date(startWallMs);
  const minute = (at.getUTCMinutes() + 30) % 60;
  const schedule = `${minute} * * * *`;
  const latest = parseSchedule(schedule, 'UTC').latest(at);
  assert.ok(latest !== null);
  return { schedule, last: latest };
}

/** Writes the state of a job that has missed the given number of firings. */
async function recordMissed(
  client: Client,
  name: string,
  schedule: string,
  last: Date,
  firings: number,
): Promise<void> {
  const state = {
    schedule,
    timezone: 'UTC',
    last: new Date(last.getTime() - firings * hourMs),
    running: null,
  };
  await client.put(`jobs/cron/${name}`, JSON.stringify(state));
}

test('instances whose clocks differ run each firing once', async (context) => {
  const harness = await Harness.start(context);
  const ran: { readonly by: string; readonly firing: number; readonly fence: number }[] = [];
  const handles = await Promise.all(
    [-400, 0, 500].map(async (skewMs) => {
      const { client, network } = await harness.client();
      network.wallSkippedMs = skewMs;
      const by = `${skewMs}`;
      const work = ({ fence, firing }: CronContext): void => void ran.push({ by, firing: firing.getTime(), fence });
      return cron(client, 'tick', everySecond, work, { by, catchUp: 'all' });
    }),
  );
  await until(() => ran.length >= 7);
  await Promise.all(handles.map(async (handle) => handle.close()));
  const [first] = ran;
  assert.deepEqual(
    ran.map(({ firing }) => firing),
    ran.map((_, n) => (first?.firing ?? 0) + n * 1_000),
    'every second runs exactly once',
  );
  assert.deepEqual(
    ran.map(({ fence }) => fence),
    ran.map(({ fence }) => fence).toSorted((a, b) => a - b),
  );
  const runs = await listCronRuns((await harness.client()).client, 'tick');
  assert.deepEqual(
    runs.map(({ by, firing, state }) => [state, by, firing.getTime()]),
    ran.map(({ by, firing }) => ['done', by, firing]).toReversed(),
  );
});

async function runCatchUp(
  context: Parameters<typeof Harness.start>[0],
  catchUp: NonNullable<CronOptions['catchUp']>,
  options: Partial<CronOptions> = {},
): Promise<{ readonly firings: number[]; readonly last: Date; readonly runs: CronRun[]; readonly state: string }> {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const { last, schedule } = hourly();
  await recordMissed(client, 'hourly', schedule, last, 5);
  const firings: number[] = [];
  const handle = cron(client, 'hourly', schedule, ({ firing }) => void firings.push(firing.getTime()), {
    catchUp,
    ...options,
  });
  const lastOf = async (): Promise<string> =>
    String((JSON.parse((await client.get('jobs/cron/hourly'))?.text() ?? '{}') as { last?: string }).last);
  await until(async () => (await lastOf()) === last.toISOString());
  await handle.close();
  return { firings, last, runs: await listCronRuns(client, 'hourly'), state: await lastOf() };
}

test('catchUp all runs every missed firing in order', async (context) => {
  const { firings, last, runs } = await runCatchUp(context, 'all', { keep: 3 });
  assert.deepEqual(
    firings,
    [4, 3, 2, 1, 0].map((n) => last.getTime() - n * hourMs),
  );
  assert.deepEqual(
    runs.map(({ firing }) => firing.getTime()),
    [0, 1, 2].map((n) => last.getTime() - n * hourMs),
    'the last three runs are kept, newest first',
  );
});

test('catchUp latest runs only the most recent missed firing', async (context) => {
  const { firings, last } = await runCatchUp(context, 'latest');
  assert.deepEqual(firings, [last.getTime()]);
});

test('catchUp none skips missed firings, except within the grace period', async (context) => {
  const { firings, runs } = await runCatchUp(context, 'none');
  assert.deepEqual([firings, runs.map(({ state }) => state)], [[], ['skipped']]);
  const late = await runCatchUp(context, 'none', { graceMs: hourMs });
  assert.deepEqual(late.firings, [late.last.getTime()]);
});

test('graceMs also limits how far catchUp latest and all go back', async (context) => {
  const { firings, last } = await runCatchUp(context, 'all', { graceMs: 2 * hourMs });
  assert.deepEqual(firings, [last.getTime() - hourMs, last.getTime()]);
  for (const catchUp of ['latest', 'all'] as const) {
    assert.deepEqual((await runCatchUp(context, catchUp, { graceMs: 60_000 })).firings, []);
  }
});

test('another instance retries a run whose instance was partitioned', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: other } = await harness.client();
  const { last, schedule } = hourly();
  await recordMissed(client, 'job', schedule, last, 1);
  let started: CronContext | null = null;
  let resume = (): void => {};
  const errors: unknown[] = [];
  const options = { catchUp: 'latest', ttlMs } as const;
  const first = cron(
    client,
    'job',
    schedule,
    async (run) => {
      started = run;
      await new Promise<void>((resolve) => {
        resume = resolve;
      });
    },
    { ...options, by: 'first', onError: (error) => errors.push(error) },
  );
  await until(() => started !== null);
  const again: CronContext[] = [];
  // An interrupted run is retried even with catchUp none.
  const second = cron(other, 'job', schedule, (run) => void again.push(run), { ttlMs, catchUp: 'none', by: 'second' });
  network.cutOff();
  await until(() => again.length === 1);
  const [lost, retried] = [started as CronContext | null, again[0]];
  assert.ok(
    lost !== null && retried !== undefined && lost.signal.aborted,
    'the first run must abort before the retry starts',
  );
  assert.deepEqual([retried.firing, retried.attempt, retried.fence > lost.fence], [last, 2, true]);
  resume();
  await until(() => errors.length > 0);
  await until(async () => (await listCronRuns(other, 'job')).length === 1);
  await Promise.all([first.close(), second.close()]);
  assert.deepEqual(
    (await listCronRuns(other, 'job')).map(({ attempt, by, state }) => [attempt, by, state]),
    [[2, 'second', 'done']],
  );
});

test('a run that throws or exceeds maxAttempts is recorded as failed, and the schedule continues', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const { last, schedule } = hourly();
  const dead = {
    by: 'crashed',
    fence: 1,
    attempt: 2,
    startedAt: new Date(0),
    firing: new Date(last.getTime() - hourMs),
  };
  const state = { schedule, timezone: 'UTC', last: new Date(last.getTime() - 2 * hourMs), running: dead };
  await client.put('jobs/cron/job', JSON.stringify(state));
  const reported: string[] = [];
  const handle = cron(
    client,
    'job',
    schedule,
    () => {
      throw new Error('no space');
    },
    { catchUp: 'all', maxAttempts: 2, onRun: (run, cause) => reported.push(`${run.state} ${String(cause)}`) },
  );
  await until(() => reported.length === 2);
  await handle.close();
  const errors = (await listCronRuns(client, 'job')).map((run) => (run.state === 'failed' ? run.error : run.state));
  assert.deepEqual(errors, ['no space', 'the job was interrupted 2 times']);
  assert.deepEqual(reported, ['failed null', 'failed Error: no space']);
});

test('close waits for the current run, and another instance takes over', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const { last, schedule } = hourly();
  await recordMissed(client, 'job', schedule, last, 2);
  const order: string[] = [];
  const handle = cron(
    client,
    'job',
    schedule,
    async () => {
      void handle.close().then(() => order.push('stopped'));
      await client.put('half', 'way');
      order.push('ran');
    },
    { catchUp: 'all' },
  );
  await until(() => order.length === 2);
  assert.deepEqual(order, ['ran', 'stopped']);
  await using _next = cron(other, 'job', schedule, () => void order.push('next'), { catchUp: 'all' });
  await until(() => order.length === 3);
  assert.equal(order[2], 'next');
});

test('cron throws on invalid options', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const wrong: readonly CronOptions[] = [
    { ttlMs: 5 },
    { catchUp: 'sometimes' as 'all' },
    { graceMs: Number.NaN },
    { graceMs: -1 },
    { maxAttempts: 0 },
    { maxAttempts: -1 },
    { keep: 0 },
  ];
  for (const options of wrong) {
    assert.throws(() => cron(client, 'job', everySecond, () => {}, options), { code: 'INVALID_ARGUMENT' });
  }
  // The name of the job's lock would be too long.
  assert.throws(() => cron(client, 'ü'.repeat(200), everySecond, () => {}), { code: 'TOO_LARGE' });
});

test('an exception in a listener fails neither the job nor close', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const { last, schedule } = hourly();
  await recordMissed(client, 'job', schedule, last, 1);
  const errors: unknown[] = [];
  const handle = cron(client, 'job', schedule, () => {}, {
    catchUp: 'latest',
    onError: (error) => errors.push(error),
    onRun: () => {
      throw new Error('onRun threw');
    },
  });
  await until(() => network.errors.length === 1);
  await handle.close();
  assert.deepEqual([(await listCronRuns(client, 'job')).map(({ state }) => state), errors], [['done'], []]);
  await client.put('jobs/cron/damaged', 'no state');
  const damaged = cron(client, 'damaged', schedule, () => {}, {
    onError: () => {
      throw new Error('onError threw');
    },
  });
  await until(() => network.errors.length === 3);
  await damaged.close();
});

test('a firing recorded far in the future is reported, and deleteCron starts over', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const ahead = new Date(startWallMs + 365 * 24 * hourMs);
  const started = { by: 'one ahead', fence: 1, attempt: 1, startedAt: ahead, firing: ahead };
  await client.put(
    'jobs/cron/job',
    JSON.stringify({ schedule: everySecond, timezone: 'UTC', last: ahead, running: started }),
  );
  const errors: string[] = [];
  const firings: Date[] = [];
  const handle = cron(client, 'job', everySecond, ({ firing }) => void firings.push(firing), {
    catchUp: 'latest',
    onError: (error) => errors.push(String(error)),
  });
  await harness.sleep(10_000);
  assert.match(errors.join(), new RegExp(`waiting until ${ahead.toISOString()}.*conclave jobs delete`));
  assert.deepEqual([await deleteCron(client, 'job'), await deleteCron(client, 'unknown')], [true, false]);
  await until(() => firings.length > 0);
  await handle.close();
  assert.equal(errors.length, 1);
  assert.ok((firings[0]?.getTime() ?? 0) < startWallMs + hourMs);
});

test('inspectCron and listCronRuns show a job without registering it, and follow a new schedule', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  assert.equal(await inspectCron(client, 'job'), null);
  const { last, schedule } = hourly();
  const next = new Date(last.getTime() + hourMs);
  await recordMissed(client, 'job', schedule, last, 1);
  const seen: unknown[] = [];
  const inspectSelf = async (): Promise<void> => {
    const job = await inspectCron(client, 'job');
    seen.push(job?.running?.by, job?.next);
  };
  const handle = cron(client, 'job', schedule, inspectSelf, { by: 'web-1', catchUp: 'all' });
  await until(async () => (await listCronRuns(client, 'job')).length > 0);
  await handle.close();
  assert.deepEqual(seen, ['web-1', next]);
  const idle = { running: null, isPaused: false, pausedAt: null, resumedAt: null, requestedAt: null };
  const expected = { schedule, timezone: 'UTC', last, utcOffsetMs: 0, next, ...idle, troubledAt: null };
  assert.deepEqual(await inspectCron(client, 'job'), expected);

  const moved = cron(client, 'job', schedule, () => {}, { timezone: 'Asia/Tokyo' });
  await until(async () => (await inspectCron(client, 'job'))?.timezone === 'Asia/Tokyo');
  await moved.close();
});

test('closing the client stops a waiting instance without reporting a lost lock', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const errors: unknown[] = [];
  const handle = cron(client, 'job', hourly().schedule, () => {}, { onError: (error) => errors.push(error) });
  await until(async () => (await inspectCron(client, 'job')) !== null);
  await client.close();
  await handle.close();
  assert.deepEqual(errors, []);
});

/** Connects a client whose wall clock shows the given time. */
async function clientAt(harness: Harness, time: string): ReturnType<Harness['client']> {
  const connected = await harness.client();
  connected.network.wallSkippedMs = Date.parse(time) - connected.network.environment.clock.wallMs();
  return connected;
}

test('a changed schedule catches up only on the firings that the old one also named', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await clientAt(harness, '2027-01-04T12:00:00Z');
  const cases = [
    ['0 0 1 * *', '0 3 * * *', { catchUp: 'all' }, []],
    ['0 0 1 * *', '0 3 * * *', { catchUp: 'latest' }, []],
    ['0 3 * * *', '0 3 * * *', { catchUp: 'all', timezone: 'Asia/Tokyo' }, []],
    ['0 3 * * *', '0 * * * *', { catchUp: 'all' }, ['03T03', '04T03']],
    ['0 * * * *', '0 3 * * *', { catchUp: 'latest' }, ['04T03']],
    ['no schedule', '0 3 * * *', { catchUp: 'all' }, []],
  ] as const;
  for (const [before, schedule, options, expected] of cases) {
    await recordMissed(client, 'job', before, new Date('2027-01-02T12:00:00Z'), 0);
    const firings: string[] = [];
    const handle = cron(
      client,
      'job',
      schedule,
      ({ firing }) => firings.push(firing.toISOString().slice(8, 13)),
      options,
    );
    await until(async () => {
      const { last } = ((await client.get('jobs/cron/job'))?.json() ?? {}) as { last?: string };
      return firings.length > expected.length || last?.startsWith('2027-01-04T12') === true;
    });
    await handle.close();
    assert.deepEqual(firings, expected, `from ${before} to ${schedule}`);
  }
});

test('while two schedules run side by side, each firing that they share runs once', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await clientAt(harness, '2027-01-04T12:00:01Z');
  const seconds: number[] = [];
  // A run lasts until the next firing has passed.
  const work = async ({ firing }: CronContext): Promise<void> => {
    seconds.push(firing.getUTCSeconds());
    await until(() => now(client).getTime() > firing.getTime() + 2_500);
  };
  const handles = ['*/4 * * * * *', '*/2 * * * * *'].map((schedule) =>
    cron(client, 'job', schedule, work, { catchUp: 'all' }),
  );
  await until(() => seconds.some((second) => second >= 20));
  await Promise.all(handles.map(async (handle) => handle.close()));
  assert.deepEqual(
    seconds.filter((second) => second % 4 === 0),
    [4, 8, 12, 16, 20],
  );
});

test('by default, a firing still runs if the waiting instance crashed just before it', async (context) => {
  const harness = await Harness.start(context, 1);
  const first = await clientAt(harness, '2027-01-04T11:59:58Z');
  const second = await clientAt(harness, '2027-01-04T11:59:58Z');
  cron(first.client, 'job', '0 12 * * *', () => {}, { onError: () => {} });
  await until(async () => (await inspectCron(second.client, 'job')) !== null);
  first.network.cutOff();
  await using handle = cron(second.client, 'job', '0 12 * * *', () => {});
  await until(async () => (await inspectCron(second.client, 'job'))?.next?.getUTCDate() === 5);
  await handle.close();
  assert.equal((await listCronRuns(second.client, 'job')).length, 1);
});

test('an instance whose clock is far behind does not keep the job from the others', async (context) => {
  const harness = await Harness.start(context, 1);
  const slow = await clientAt(harness, '2001-01-01T00:00:00Z');
  const { client } = await clientAt(harness, '2027-01-04T12:00:00Z');
  await recordMissed(client, 'job', everySecond, now(client), 0);
  const errors: unknown[] = [];
  await using _slow = cron(slow.client, 'job', everySecond, () => {}, { onError: (error) => errors.push(error) });
  await until(() => errors.length > 0);
  let runs = 0;
  await using _healthy = cron(client, 'job', everySecond, () => runs++);
  await until(() => runs >= 3 || now(client).getUTCMinutes() > 0);
  assert.equal(runs, 3);
});

test('a firing months away still runs if the wall clock jumps to just before it', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await clientAt(harness, '2027-01-04T12:00:00Z');
  const firings: string[] = [];
  await using _job = cron(client, 'job', '0 0 1 6 *', ({ firing }) => firings.push(firing.toISOString()), {
    onError: () => {},
  });
  await until(() => now(client).getUTCSeconds() >= 1);
  network.wallSkippedMs += Date.parse('2027-05-31T23:59:59Z') - now(client).getTime();
  await until(() => firings.length > 0 || now(client) > new Date('2027-06-01T00:00:30Z'));
  assert.deepEqual(firings, ['2027-06-01T00:00:00.000Z']);
});

test('graceMs 0 does not skip a firing because its timer was a moment late', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await clientAt(harness, '2027-01-04T12:00:00.050Z');
  await recordMissed(client, 'job', '0 12 * * *', now(client), 1);
  await using handle = cron(client, 'job', '0 12 * * *', () => {}, { graceMs: 0 });
  await until(async () => (await client.get('jobs/cron/job'))?.version !== 1);
  await handle.close();
  assert.equal((await listCronRuns(client, 'job')).length, 1);
});

test('the return value neither fails a run nor is stored', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  const response: Record<string, unknown> = { token: 'secret', id: 7n };
  response['request'] = { response };
  await using _circular = cron(client, 'circular', everySecond, () => response);
  await using _token = cron(client, 'token', everySecond, () => ({ token: 'secret' }));
  for (const name of ['circular', 'token'])
    await until(async () => (await listCronRuns(client, name))[0]?.state === 'done');
  assert.doesNotMatch((await client.list('jobs/')).entries.map((entry) => entry.text()).join(), /secret/);
  assert.deepEqual(network.errors, []);
});

test('a run that hangs makes the job overdue, and is the cause of the firings that it skips', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const status = async (): Promise<string> => {
    const job = await readJob(client, { kind: 'cron', name: 'job' }, { maxRuns: 3, mayReadLock: true });
    return assessJob(job ?? assert.fail('no record'), now(client).getTime()).text;
  };
  let runs = 0;
  await using _job = cron(client, 'job', '* * * * *', async () => harness.sleep(++runs === 1 ? 200_000 : 0));
  await until(() => runs === 1);
  await harness.sleep(55_000);
  assert.equal(await status(), 'Running');
  await harness.sleep(10_000);
  assert.equal(await status(), 'Overdue');
  await until(async () => (await listCronRuns(client, 'job')).length === 3);
  const [, skipped, hung] = await listCronRuns(client, 'job');
  assert.ok(skipped?.state === 'skipped' && hung?.state === 'done');
  assert.deepEqual([skipped.cause, hung.heldUp], ['previous-run', skipped.firstFiring]);
  assert.match(network.warnings.join(), /because the previous run was still in progress or being stopped$/);
  assert.equal(await status(), 'Succeeded');
});

test('whatever is stored in its keys, a job runs again after deleteCron', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await clientAt(harness, '2027-01-04T12:00:00Z');
  const running = { by: 'a', fence: 1, attempt: 1, startedAt: new Date(0), firing: '2027-01-04T11:00:00.000Z' };
  const valid = { schedule: everySecond, timezone: 'UTC', last: '2027-01-04T10:00:00.000Z', running };
  const records = [
    'not a record',
    { ...valid, last: new Date(-8e15) },
    { ...valid, last: new Date(8e15) },
    { ...valid, last: '9999-12-31T23:59:59.999Z', timezone: 'Nowhere/Else' },
    { ...valid, schedule: 'no schedule' },
    { ...valid, schedule: '1,'.repeat(5_000) },
    { ...valid, running: { ...running, attempt: -1e300 } },
    { ...valid, running: { ...running, firing: '9999-01-01T00:00:00.000Z' } },
    { ...valid, running: { ...running, firing: new Date(0), attempt: 99 } },
  ];
  await client.put('jobs/runs/job/not a time', 'not a record');
  for (const record of records) {
    const label = JSON.stringify(record).slice(0, 200);
    await client.put('jobs/cron/job', JSON.stringify(record));
    const seen: unknown[] = [];
    const handle = cron(client, 'job', everySecond, () => {}, {
      onRun: ({ firing, state }) => seen.push(`${state} ${firing.toISOString().slice(0, 10)}`),
      onError: (error) => seen.push(error),
    });
    await harness.sleep(3_000);
    await deleteCron(client, 'job');
    await harness.sleep(3_000);
    await handle.close();
    assert.equal(seen.at(-1), 'done 2027-01-04', label);
    assert.equal((await listCronRuns(client, 'job'))[0]?.state, 'done', label);
  }
});

test("a job's exception reaches onError, or else that of the client", async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const exception = new Error('the invoices were not sent');
  const fail = (): never => assert.fail(exception);
  const errors: unknown[] = [];
  await using _own = cron(client, 'own', everySecond, fail, { onError: (error) => errors.push(error) });
  await using _default = cron(client, 'default', everySecond, fail);
  await until(() => errors.length > 0 && network.errors.length > 0);
  assert.deepEqual(new Set([...errors, ...network.errors]), new Set([exception]));
});

test('by default the latest missed firing runs, and the others are recorded and reported as skipped', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const { last, schedule } = hourly();
  const before = (hours: number): Date => new Date(last.getTime() - hours * hourMs);
  await recordMissed(client, 'job', schedule, last, 5);
  await using _job = cron(client, 'job', schedule, () => {});
  await until(async () => (await listCronRuns(client, 'job')).length === 2);
  const [ran, skipped] = await listCronRuns(client, 'job');
  assert.deepEqual([ran?.state, ran?.firing], ['done', last]);
  assert.deepEqual(skipped?.state === 'skipped' && [skipped.firstFiring, skipped.firing], [before(4), before(1)]);
  assert.match(
    network.warnings.join(),
    /^cron job: skipped the firings from \S+ to \S+, because no instance could start in time$/,
  );
});

test('a missed firing that a new schedule does not name is recorded, and fails a check', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const { last, schedule } = hourly();
  await recordMissed(client, 'job', schedule, last, 1);
  await using _job = cron(client, 'job', '0 12 * * *', () => assert.fail('no firing is due'));
  await until(() => network.warnings.length > 0);
  const job = await readJob(client, { kind: 'cron', name: 'job' }, { maxRuns: 1, mayReadLock: true });
  const { advice } = assessJob(job ?? assert.fail('no record'), now(client).getTime());
  assert.equal(advice, `The job skipped the firing of ${last.toISOString()}, because no instance could start in time.`);
});

test('a rolling deployment of a rarer schedule ends with that schedule, and needs no attention', async (context) => {
  const harness = await Harness.start(context, 1);
  const [{ client: old }, { client, network }] = [await harness.client(), await harness.client()];
  const before = cron(old, 'job', '* * * * *', () => {});
  await harness.sleep(5_000);
  await using _after = cron(client, 'job', '0 12 * * *', () => {});
  await until(async () => (await listCronRuns(client, 'job')).length === 2);
  await before.close();
  await harness.sleep(300_000);
  const job = await readJob(client, { kind: 'cron', name: 'job' }, { maxRuns: 9, mayReadLock: true });
  assert.ok(job !== null);
  assert.deepEqual(
    [
      job.cron?.schedule,
      job.runs.map(({ state }) => state),
      assessJob(job, now(client).getTime()).text,
      network.warnings,
    ],
    ['0 12 * * *', ['skipped', 'done', 'done'], 'Succeeded', []],
  );
});
