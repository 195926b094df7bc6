import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { type FailedTerms, isFailing, parseFailedTerms, seriesGapMs } from '@conclave/formats';
import { Harness, until } from '../../testing/harness.ts';
import { startSecured } from '../../testing/secured.ts';
import { listAuditEntries, listLocks, setRole } from '../admin.ts';
import type { Client } from '../client.ts';
import { type LeaderContext, runAsLeader } from '../jobs.ts';

const key = 'jobs/terms/outbox';

async function readRecord(client: Client): Promise<FailedTerms> {
  const entry = await client.get(key);
  const record = entry && parseFailedTerms(entry);
  assert.ok(record !== null, 'there is no valid record');
  return record;
}

/** Starts candidates whose function throws after `delayMs`, until `isBroken` is cleared. */
async function startRelays(harness: Harness, count: number, delayMs = 0) {
  const relay = { isBroken: true, failures: 0, isWorking: false };
  const run = async ({ signal }: LeaderContext): Promise<void> => {
    if (relay.isBroken) {
      await harness.sleep(delayMs);
      relay.failures++;
      throw new Error('connect failed', { cause: new Error('wrong password') });
    }
    relay.isWorking = true;
    await once(signal, 'abort');
  };
  for (let i = 0; i < count; i++) void runAsLeader((await harness.client()).client, 'outbox', run);
  return relay;
}

for (const count of [1, 3]) {
  test(`with ${count} failing candidates, the election stays listed, and work resumes in five seconds`, async (context) => {
    const harness = await Harness.start(context, 1);
    const { client, network } = await harness.client();
    await client.put(key, 'not a record');
    const relay = await startRelays(harness, count);
    await until(() => relay.failures > count);
    const { since } = await readRecord(client);
    for (let i = 0; i < 200; i++) {
      await harness.sleep(317);
      assert.equal((await Array.fromAsync(listLocks(client, { kind: 'election' }))).length, 1);
    }
    const failing = await readRecord(client);
    assert.deepEqual([failing.error, failing.since], ['connect failed: wrong password', since]);
    assert.ok(isFailing(failing, network.environment.clock.wallMs()), 'the election is not failing');
    assert.ok(failing.attempt < 10, `${failing.attempt} of ${relay.failures} failures were written`);

    relay.isBroken = false;
    await harness.sleep(5_000);
    assert.equal(relay.isWorking, true);
    await harness.sleep(5_500);
    assert.equal(isFailing(await readRecord(client), network.environment.clock.wallMs()), false);
  });
}

test('a function that fails only after a long timeout does not seem to recover in between', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const relay = await startRelays(harness, 2, 30_000);
  await until(() => relay.failures === 2);
  for (let i = 0; i < 30; i++) {
    await harness.sleep(4_000);
    assert.equal((await readRecord(client)).recoveredAt, null);
  }
  relay.isBroken = false;
  await harness.sleep(100_000);
  assert.notEqual((await readRecord(client)).recoveredAt, null);
});

test('a return ends the failures, a series ends by its age, and a shutdown records nothing', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const lead = async (...terms: ('throw' | 'return')[]): Promise<FailedTerms> => {
    const shutdown = new AbortController();
    const run = async (): Promise<void> => {
      const term = terms.shift();
      if (term === undefined) shutdown.abort();
      if (term !== 'return') throw new Error(term ?? 'failed during the shutdown');
    };
    await runAsLeader(client, 'outbox', run, { signal: shutdown.signal });
    return readRecord(client);
  };
  assert.notEqual((await lead('throw', 'return')).recoveredAt, null);
  const abandoned = await lead('throw');
  assert.deepEqual([abandoned.attempt, abandoned.error, abandoned.recoveredAt], [2, 'throw', null]);
  await harness.sleep(seriesGapMs);
  assert.equal(isFailing(abandoned, network.environment.clock.wallMs()), false);
  assert.equal((await lead('throw')).attempt, 1);
});

test('a role that may not write the record gets one warning, and no refusal is audited', async (context) => {
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  await setRole(admin, 'app', ['elections hold outbox']);
  const { client, network } = await harness.client({ credentials: (await issue()).token });
  void runAsLeader(client, 'outbox', async () => Promise.reject(new Error('no database')));
  await until(() => network.errors.length === 4);
  assert.deepEqual(network.warnings, [
    `election outbox: operators cannot see that the leader fails: that needs keys read and keys write on ${key} (PERMISSION_DENIED)`,
  ]);
  const audited = await listAuditEntries(admin);
  assert.equal(audited.filter(({ principal }) => principal === 'app').length, 0);
});
