import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConclaveError } from '@conclave/formats';
import { Harness } from '../../testing/harness.ts';
import type { CallOptions } from '../call/call.ts';
import type { Client } from '../client.ts';
import { once } from '../jobs.ts';

type Wait = (client: Client, name: string, options: CallOptions) => Promise<unknown>;

const waits: Readonly<Record<string, Wait>> = {
  lock: (client, name, options) => client.lock(name, options),
  'a reentrant lock': (client, name, options) => client.lock(name, { ...options, owner: client }),
  lockAll: (client, name, options) => client.lockAll([name, `${name}/other`], options),
  withLock: (client, name, options) => client.withLock(name, async () => {}, options),
  upgrade: async (client, name, options) => (await client.lock(name, { mode: 'shared' })).upgrade(options),
  acquire: (client, name, options) => client.semaphore(name, { permits: 1 }).acquire(options),
  campaign: (client, name, options) => client.election(name).campaign('', options),
  once: (client, name, options) => once(client, name, () => {}, options),
};

async function occupy(client: Client, name: string): Promise<void> {
  await client.lockAll([{ name, mode: 'shared' }, `jobs/once/${name}`]);
  await client.semaphore(name, { permits: 1 }).acquire();
  await client.election(name).campaign('');
}

for (const [call, wait] of Object.entries(waits)) {
  test(`${call} with a wait shorter than a round trip gets a free lock, and finds a held one busy`, async (context) => {
    const harness = await Harness.start(context, 1);
    const [{ client, network }, { client: holder }] = [await harness.client(), await harness.client()];
    network.roundTripMs = 200;
    for (const timeoutMs of [0, 1, 150, 250]) {
      await wait(client, `free-${timeoutMs}`, { timeoutMs });
      await occupy(holder, `held-${timeoutMs}`);
      await assert.rejects(wait(client, `held-${timeoutMs}`, { timeoutMs }), { code: 'LOCK_BUSY' });
    }
  });
}

test('a call that does not wait gets its attempt, however short its timeout', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  network.roundTripMs = 200;
  const lock = await client.tryLock('a', { mode: 'shared', timeoutMs: 1 });
  assert.equal(await lock?.tryUpgrade({ timeoutMs: 1 }), true);
  assert.equal(await client.tryLockAll(['a', 'b'], { timeoutMs: 1 }), null);
});

test('a short wait is busy once its attempt has said so, even if the cluster then falls silent', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  await client.lock('a');
  network.roundTripMs = 200;
  network.filters.toMember = ({ type }) => type !== 'query';
  await assert.rejects(client.lock('a', { timeoutMs: 1 }), { code: 'LOCK_BUSY' });
});

const attempts: Readonly<Record<string, Wait>> = {
  ...waits,
  upgrade: async (client, name, options) => (await client.lock(name, { mode: 'shared', ...options })).upgrade(options),
  tryLock: (client, name, options) => client.tryLock(name, options),
  tryLockAll: (client, name, options) => client.tryLockAll([name], options),
  tryAcquire: (client, name, options) => client.semaphore(name, { permits: 1 }).tryAcquire(options),
};

for (const [call, attempt] of Object.entries(attempts)) {
  test(`${call} keeps its timeoutMs to within a second, wherever an outage begins`, async (context) => {
    const harness = await Harness.start(context, 1);
    const { clock } = harness.cluster.world;
    for (const timeoutMs of [1, 200, 3_000]) {
      for (let responses = 0; ; responses++) {
        const { client, network } = await harness.client();
        network.roundTripMs = 20;
        let left = responses;
        network.filters.toClient = () => left-- > 0;
        const startMs = clock.nowMs();
        const error = await attempt(client, `${timeoutMs}-${responses}`, { timeoutMs }).then(
          () => null,
          (failure: ConclaveError) => failure,
        );
        const tookMs = clock.nowMs() - startMs;
        network.filters = {};
        await client.close();
        // The limit of `once` ends when its job starts.
        if (error?.code === 'LOCK_LOST' || error === null) break;
        assert.equal(error.code, 'DEADLINE_EXCEEDED');
        assert.ok(tookMs >= timeoutMs && tookMs <= timeoutMs + 1_000, `${tookMs} ms after ${responses} responses`);
      }
    }
  });
}

test('once keeps its timeoutMs if its first read uses up the wait', async (context) => {
  const harness = await Harness.start(context, 1);
  const { clock } = harness.cluster.world;
  const { client, network } = await harness.client();
  network.roundTripMs = 800;
  network.filters.toMember = ({ type }) => type !== 'mutate';
  const startMs = clock.nowMs();
  await assert.rejects(
    once(client, 'a', () => {}, { timeoutMs: 200 }),
    { code: 'DEADLINE_EXCEEDED' },
  );
  assert.ok(clock.nowMs() - startMs <= 1_200, `${clock.nowMs() - startMs} ms`);
});

test('the single attempt of a timeoutMs of 0 outlasts a short outage, but not a long one', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  await client.lock('opens the session');
  void harness.sleep(1_500).then(network.holdBack());
  await client.lock('a', { timeoutMs: 0 });
  network.cutOff();
  await assert.rejects(client.lock('b', { timeoutMs: 0 }), { code: 'DEADLINE_EXCEEDED' });
});
