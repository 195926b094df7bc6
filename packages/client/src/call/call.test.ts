import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import { inspectLock } from '../admin.ts';
import { realEnvironment } from '../platform/real-environment.ts';
import { Condition, onAbort } from './call.ts';

test('many calls that share a signal or session cause no listener leak warning', async (context) => {
  const warnings: Error[] = [];
  const note = (warning: Error): void => void warnings.push(warning);
  process.on('warning', note);
  context.after(() => process.off('warning', note));
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const names = Array.from({ length: 15 }, (_, n) => `lock ${n}`);
  const held = await Promise.all(names.map(async (name) => other.lock(name)));
  const session = await client.session();
  const { signal } = new AbortController();
  const waiting = names.map(async (name) => client.lock(name, { session, signal }));
  for (const name of names) await until(async () => (await inspectLock(other, name)).waiting === 1);
  await Promise.all(names.map(async (name) => client.get(name, { signal })));
  await Promise.all(held.map(async (lock) => lock.release()));
  await Promise.all(waiting);
  // Node.js emits warnings asynchronously.
  await new Promise((resolve) => setImmediate(resolve));
  assert.deepEqual(warnings, []);
});

test('onAbort runs callbacks once and in order, and skips canceled ones', () => {
  const controller = new AbortController();
  const calls: string[] = [];
  onAbort(controller.signal, () => {
    calls.push('first');
    cancelThird();
  });
  const cancelSecond = onAbort(controller.signal, () => calls.push('second'));
  const cancelThird = onAbort(controller.signal, () => calls.push('third'));
  onAbort(controller.signal, () => calls.push('fourth'));
  cancelSecond();
  controller.abort();
  controller.abort();
  assert.deepEqual(calls, ['first', 'fourth']);
});

test('a wait times out even if notifications arrive in every turn', async () => {
  const condition = new Condition(realEnvironment, 'mirror');
  let hasEnded = false;
  const waiting = condition.until(() => false, { atMs: realEnvironment.clock.nowMs() + 5 });
  const notifying = until(() => {
    condition.notify();
    return hasEnded;
  });
  await assert.rejects(waiting, { code: 'DEADLINE_EXCEEDED' }).finally(() => (hasEnded = true));
  await notifying;
});

test('a finished call and a failed watch leave no listener on their signal', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const controller = new AbortController();
  const { signal } = controller;
  await client.withLock('l', async () => client.get('k', { signal }), { signal });
  assert.equal(getEventListeners(signal, 'abort').length, 0);
  const { client: closed } = await harness.client();
  await closed.watch('k', { signal });
  await closed.close();
  assert.equal(getEventListeners(signal, 'abort').length, 0);

  const next = (await client.watch('k', { signal })).next();
  controller.abort();
  await assert.rejects(next, { code: 'CANCELLED' });
});
