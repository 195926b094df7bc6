import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness } from '../../testing/harness.ts';
import { Hold } from './hold.ts';

const longMs = 300_000;

test('a lock cycle does not visit the other holds of its client', async (context) => {
  const { client } = await (await Harness.start(context)).client();
  const session = await client.session({ ttlMs: longMs });
  await Promise.all(Array.from({ length: 100 }, async (_, i) => client.lock(`${i}`, { session, maxHoldMs: longMs })));
  const { mock } = context.mock.method(Hold.prototype, 'checkDeadline');
  const lock = await client.lock('cycle', { session });
  lock.assertHeld();
  await lock.release();
  // The new hold checks its own deadline when it is granted.
  assert.equal(mock.callCount(), 1);
});

test('a time limit ends its hold before any timer runs, even after it was added or shortened', async (context) => {
  const { client, network } = await (await Harness.start(context)).client();
  const session = await client.session({ ttlMs: longMs });
  const kept = await client.lock('kept', { session });
  const locks = [
    await client.lock('limited', { session, maxHoldMs: 30_000 }),
    (await client.lock('added', { session })).extend(60_000),
    await client.lock('shortened', { session, maxHoldMs: longMs }),
  ];
  for (const [i, lock] of locks.entries()) {
    if (i === 2) lock.extend(30_000);
    lock.assertHeld();
    network.skippedMs += 30_001;
    assert.throws(() => lock.assertHeld(), { code: 'LOCK_LOST' });
  }
  kept.assertHeld();
});
