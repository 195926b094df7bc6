import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/formats';
import { Harness, until } from '../../testing/harness.ts';
import { bounds } from '../bounds.ts';
import type { Client } from '../client.ts';
import { perform } from '../internal.ts';

async function describeLock(client: Client): Promise<string> {
  const name = { kind: 'lock', name: new TextEncoder().encode('l') } as const;
  const { lock } = await perform(client, { type: 'lock', name });
  return `${lock.holding} hold, ${lock.waiting} wait`;
}

test('an owner can reacquire its lock, which stays held until the last handle is released', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const owner = {};
  const outer = await client.lock('l', { owner });
  const inner = await client.lock('l', { owner });
  assert.equal(
    (await client.tryLock('l', { owner, mode: 'shared' }))?.mode,
    'exclusive',
    'an exclusive hold satisfies a shared request',
  );
  assert.equal(inner.fence, outer.fence);
  // Calls with another owner or none are excluded.
  assert.equal(await client.tryLock('l', { owner: {} }), null);
  assert.equal(await client.tryLock('l'), null);
  await inner.release();
  await inner.release();
  assert.equal(inner.signal.aborted, true);
  assert.throws(() => inner.guard(), { code: 'LOCK_LOST' });
  outer.assertHeld();
  assert.equal(await describeLock(client), '1 hold, 0 wait');
  await outer.release();
  assert.equal(await describeLock(client), '1 hold, 0 wait', 'the third handle is still there');
});

test('calls with the same owner share one request, and take it over if it is canceled', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const owner = {};
  const held = await other.lock('l');
  const controller = new AbortController();
  const first = client.lock('l', { owner, signal: controller.signal });
  await until(async () => (await describeLock(client)) === '1 hold, 1 wait');
  const second = client.lock('l', { owner });
  const third = client.lock('l', { owner });
  await assert.rejects(client.lock('l', { owner, timeoutMs: 20 }), { code: 'LOCK_BUSY' });
  assert.equal(await client.tryLock('l', { owner }), null);
  controller.abort();
  await assert.rejects(first, { code: 'CANCELLED' });
  await until(async () => (await describeLock(client)) === '1 hold, 1 wait');
  await held.release();
  const both = await Promise.all([second, third]);
  assert.equal(both[0].fence, both[1].fence);
  await Promise.all(both.map((lock) => lock.release()));
  assert.equal(await describeLock(client), '0 hold, 0 wait');
});

test('losing the lock aborts all handles of the owner, who can then acquire it again', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const owner = {};
  const session = await client.session({ ttlMs: 5_000 });
  const handles = [await client.lock('l', { owner, session }), await client.lock('l', { owner, session })];
  await session.close();
  for (const handle of handles) {
    assert.equal(handle.signal.aborted, true);
    assert.throws(
      () => handle.assertHeld(),
      (error) => ConclaveError.is(error, 'LOCK_LOST'),
    );
  }
  const again = await client.lock('l', { owner });
  for (const handle of handles) await handle.release();
  again.assertHeld();
  assert.equal(await describeLock(client), '1 hold, 0 wait');
});

test('an owner can upgrade its lock, and can downgrade it only with a single handle', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const owner = {};
  const outer = await client.lock('l', { owner, mode: 'shared' });
  await assert.rejects(client.lock('l', { owner }), { code: 'INVALID_ARGUMENT' });
  await outer.upgrade();
  const inner = await client.lock('l', { owner });
  assert.deepEqual([inner.mode, inner.fence], ['exclusive', outer.fence]);
  await assert.rejects(outer.downgrade(), { code: 'INVALID_ARGUMENT' });
  await inner.release();
  await outer.downgrade();
  assert.equal(outer.mode, 'shared');
});

test('the number of handles per owner is bounded', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const owner = {};
  for (let entered = 0; entered < bounds.maxReentries; entered++) await client.lock('l', { owner });
  await assert.rejects(client.lock('l', { owner }), { code: 'LIMIT_EXCEEDED' });
});

test('reentrancy distinguishes binary names that decode to the same text', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: rival } = await harness.client();
  const [mine, theirs] = [Uint8Array.of(0xfe), Uint8Array.of(0xff)];
  const owner = {};
  const held = await client.lock(mine, { owner });
  await rival.lock(theirs);
  assert.equal(await client.tryLock(theirs, { owner }), null);
  assert.equal((await client.tryLock(mine, { owner }))?.fence, held.fence);
});

test('an owner reenters its lock with a computed TTL that selects the same session', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const owner = {};
  const outer = await client.lock('l', { owner, ttlMs: 29_990 });
  assert.equal((await client.tryLock('l', { owner, ttlMs: 29_950 }))?.fence, outer.fence);
});
