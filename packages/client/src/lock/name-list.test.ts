import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits } from '@conclave/protocol';
import { Harness } from '../../testing/harness.ts';
import type { Client } from '../client.ts';
import type { Lock } from './handle.ts';
import type { LockChoice } from './name-list.ts';

type Use = (client: Client, names: readonly LockChoice[], work: (lock: Lock) => Promise<void>) => Promise<void>;

const calls: Readonly<Record<string, Use>> = {
  lockAll: async (client, names, work) => {
    await using lock = await client.lockAll(names);
    await work(lock);
  },
  tryLockAll: async (client, names, work) => {
    await using lock = await client.tryLockAll(names);
    assert.ok(lock !== null, 'the locks are free');
    await work(lock);
  },
  withLock: (client, names, work) => client.withLock(names, work),
};

const items = (length: number): string[] => Array.from({ length }, (_, index) => `items/${index}`);
const shared = { mode: 'shared' } as const;

for (const [call, use] of Object.entries(calls)) {
  test(`${call} takes a repeated name once, in its stronger mode`, async (context) => {
    const { client } = await (await Harness.start(context, 1)).client();
    const [a, b, c] = [
      { name: 'a', ...shared },
      { name: 'b', ...shared },
      { name: 'c', ...shared },
    ];
    await use(client, [a, 'a', new TextEncoder().encode('b'), b, c, c], async (lock) => {
      assert.equal(lock.name, 'a, b, c');
      assert.equal(await client.tryLock('a', shared), null);
      assert.equal(await client.tryLock('b', shared), null);
      assert.notEqual(await client.tryLock('c', shared), null);
    });
    assert.notEqual(await client.tryLockAll(['a', 'b']), null);
  });

  test(`${call} takes as many different names as the limit, and names its argument beyond that`, async (context) => {
    const { client } = await (await Harness.start(context, 1)).client();
    const names = items(limits.maxLockClaims);
    await use(client, [...names, ...names], async () => {
      await assert.rejects(client.lockAll(names.toReversed(), { timeoutMs: 0 }), {
        code: 'LOCK_BUSY',
        message: /^lock items\/511, items\/510, items\/509, items\/508, items\/507 and 507 more is busy/,
      });
    });
    await assert.rejects(
      use(client, items(limits.maxLockClaims + 1), async () => {}),
      {
        code: 'TOO_LARGE',
        message: 'names must list at most 512 different locks, got 513',
      },
    );
  });

  test(`${call} takes an empty list, whose guard is true and whose fence is below all others`, async (context) => {
    const { client } = await (await Harness.start(context, 1)).client();
    const used: Lock[] = [];
    await use(client, [], async (lock) => {
      used.push(lock);
      assert.equal(lock.fence, 0);
      assert.equal((await client.txn({ if: [lock.guard()], then: [{ put: 'k', value: 'v' }] })).ok, true);
      await client.lock('a', { heldLocks: [lock] });
      await assert.rejects(lock.proof('shop'), { code: 'INVALID_ARGUMENT', message: /list of names was empty/ });
    });
    assert.throws(() => used[0]?.guard(), { code: 'LOCK_LOST', message: /released/ });
  });
}

test('the guard of an empty list does not weaken other conditions, and a copy of it is refused', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  const [empty, real] = [await client.lockAll([]), await client.lock('a')];
  const stale = real.guard();
  await real.release();
  assert.equal((await client.txn({ if: [empty.guard(), stale], then: [] })).ok, false);
  await assert.rejects(client.txn({ if: [{ ...empty.guard() }], then: [] }), { code: 'INVALID_ARGUMENT' });
});

test('an empty list obeys maxHoldMs, signal and a closed client like any other', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  const hang = (): Promise<never> => new Promise(() => {});
  await assert.rejects(client.withLock([], hang, { maxHoldMs: 100 }), { code: 'LOCK_LOST', message: /maxHoldMs/ });
  await assert.rejects(client.lockAll([], { signal: AbortSignal.abort() }), { code: 'CANCELLED' });
  const forgotten = await client.lockAll([], { maxHoldMs: 60_000 });
  await client.close();
  assert.deepEqual([forgotten.signal.reason.details.cause, network.timersRunning], ['closed', 0]);
  await assert.rejects(client.lockAll([]), { code: 'CLIENT_CLOSED' });
});
