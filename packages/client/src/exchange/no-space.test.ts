import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/formats';
import { Harness, until } from '../../testing/harness.ts';

/** Shorter than `responseMarginMs`, so a rejected write is not retried. */
const onceMs = 400;

function setLow(harness: Harness, low: boolean): void {
  for (const id of harness.cluster.ids) harness.cluster.setDiskLow(id, low);
}

test('a write is retried while disk space is low, and fails with NO_SPACE at its deadline', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  await client.put('k', 'before');
  setLow(harness, true);
  const tryPut = async (): Promise<unknown> =>
    client.put('k', 'during', { timeoutMs: onceMs }).then(
      () => null,
      (reason: unknown) => reason,
    );
  await until(async () => (await tryPut()) !== null);

  const error = await client.put('k', 'again', { timeoutMs: 1_500 }).catch((reason: unknown) => reason);
  assert.ok(ConclaveError.is(error, 'NO_SPACE'), String(error));
  assert.match(error.message, /disk space is low/);
  assert.equal(error.outcome, 'not-applied');
  assert.equal(error.retryable, true);
  assert.equal((await client.delete('k')).ok, true);

  const waiting = client.put('k', 'after');
  setLow(harness, false);
  await waiting;
  assert.equal((await client.get('k'))?.text(), 'after');
});

test('a call that waits for a session reports NO_SPACE if the session cannot be opened', async (context) => {
  const harness = await Harness.start(context);
  const { client: operator } = await harness.client({ identity: 'idempotency-key' });
  setLow(harness, true);
  await until(async () => {
    const put = operator.put('k', 'v', { timeoutMs: onceMs });
    return put.then(
      () => false,
      // A plain timeout does not count.
      (reason: unknown) => ConclaveError.is(reason, 'NO_SPACE'),
    );
  });
  const { client } = await harness.client();
  const timeoutMs = 1_000;
  for (const call of [async () => client.put('k', 'v', { timeoutMs }), async () => client.session({ timeoutMs })]) {
    await assert.rejects(call, { code: 'NO_SPACE', outcome: 'not-applied', message: /disk space is low/ });
  }
});

test('a write whose response was lost and whose retry gets NO_SPACE has an unknown outcome', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client({ identity: 'idempotency-key' });
  let lost = false;
  network.filters.toClient = (message) => {
    if (message.type !== 'result' || lost) return true;
    lost = true;
    setLow(harness, true);
    // Stay disconnected until the cluster rejects writes.
    for (const id of harness.cluster.ids) network.down.add(id);
    return false;
  };
  const { client: other } = await harness.client({ identity: 'idempotency-key' });
  const put = client.put('k', 'v', { timeoutMs: 6_000 }).catch((reason: unknown) => reason);
  await until(() => lost);
  await until(async () => {
    const probe = other.put('probe', 'v', { timeoutMs: onceMs });
    return probe.then(
      () => false,
      (reason: unknown) => ConclaveError.is(reason, 'NO_SPACE'),
    );
  });
  for (const id of harness.cluster.ids) network.down.delete(id);
  const error = await put;
  assert.ok(ConclaveError.is(error, 'NO_SPACE'), String(error));
  assert.equal(error.outcome, 'unknown');
});

test('a client that has used its share of memory can release locks while its acquires are retried', async (context) => {
  const harness = await Harness.start(context, 1, undefined, { stateCapacityBytes: 262_144 });
  const { client } = await harness.client();
  const held = await client.lock('held');
  const canLock = async (name: string): Promise<boolean> =>
    client.lock(name, { timeoutMs: onceMs }).then(
      () => true,
      () => false,
    );
  for (let index = 0; await canLock(`filler/${index}`); index++);

  // These acquires have no deadline, so the session cannot acknowledge any later response.
  const waiting = Array.from({ length: 20 }, async (_, index) => client.lock(`waiting/${index}`));
  void Promise.allSettled(waiting);
  await harness.sleep(1_000);
  const released = held.release().then(() => true);
  assert.equal(await Promise.race([released, harness.sleep(10_000)]), true);
});
