import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limitsSchema as schema } from '../../testing/documents.ts';
import { Harness, until } from '../../testing/harness.ts';

test('a document is typed and live, and an invalid one leaves the last valid value in place', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: writer } = await harness.client();
  await assert.rejects(client.config('payments/limits', schema), { code: 'NOT_FOUND' });
  await writer.put('config/payments/limits', '{"perSecond":5}');
  await using limits = await client.config('payments/limits', schema);
  assert.equal(limits.value.perSecond, 5);
  const invalid: string[] = [];
  limits.on('invalid', (issues) => invalid.push(issues.map(({ message }) => message).join()));
  const change = limits.changes()[Symbol.asyncIterator]().next();
  await writer.put('config/payments/limits', '{"perSecond":"many"}');
  await until(() => invalid.length === 1);
  assert.equal(limits.value.perSecond, 5);
  await writer.put('config/payments/limits', 'not JSON');
  await until(() => invalid.length === 2);
  await writer.delete('config/payments/limits');
  await until(() => invalid.length === 3);
  assert.equal(limits.value.perSecond, 5);
  await writer.put('config/payments/limits', '{"perSecond":7}');
  const { value } = await change;
  assert.deepEqual(value === undefined ? null : [value.previous, value.value], [{ perSecond: 5 }, { perSecond: 7 }]);
  assert.equal(limits.value.perSecond, 7);
  assert.ok(limits.stalenessMs >= 0);
});

test('an instance refuses to start with an invalid document, even if it has a default', async (context) => {
  const harness = await Harness.start(context);
  const { client: writer } = await harness.client();
  await writer.put('config/l', '{"perSceond":5}');
  await harness.settled();
  for (const waitForReady of [true, false]) {
    const { client } = await harness.client({ waitForReady });
    const options = { default: { perSecond: 1 }, cacheAfterMs: 30_000 };
    await assert.rejects(client.config('l', schema, options), { code: 'INVALID_ARGUMENT' });
  }
});

test('running and new instances agree on the default after a deletion', async (context) => {
  const harness = await Harness.start(context);
  const warnings: string[] = [];
  const { client } = await harness.client({ onWarning: (message) => void warnings.push(message) });
  const options = { default: { perSecond: 1 } };
  await client.put('config/l', '{"perSecond":5}');
  await using running = await client.config('l', schema, options);
  const seen: number[][] = [];
  running.on('change', (change) => seen.push([change.value.perSecond, change.revision]));
  const { revision } = await client.delete('config/l');
  await until(() => warnings.length > 0);
  assert.match(warnings.join(), /so the default applies \(there is no document\)/);
  await using started = await client.config('l', schema, options);
  assert.deepEqual([running.value, seen, running.revision], [started.value, [[1, revision]], started.revision]);
});

test('a slow consumer of changes skips to the latest value, across a reconnect', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: writer } = await harness.client();
  await using limits = await client.config('l', schema, { default: { perSecond: 0 } });
  assert.equal(limits.revision, 0);
  const changes = limits.changes()[Symbol.asyncIterator]();
  const first = changes.next();
  await writer.put('config/l', '{"perSecond":1}');
  assert.equal((await first).value?.value.perSecond, 1);
  network.current?.cut();
  for (let n = 2; n <= 9; n++) await writer.put('config/l', `{"perSecond":${n}}`);
  await until(() => limits.value.perSecond === 9);
  assert.equal((await changes.next()).value?.value.perSecond, 9);
});

test('the event loop runs between the validations of a backlog, so keepalives are sent', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const seen: string[] = [];
  const written = Promise.withResolvers<void>();
  const validate: (typeof schema)['~standard']['validate'] = async (value) => {
    await written.promise;
    seen.push('validation');
    network.environment.timers.soon(() => seen.push('turn'));
    return schema['~standard'].validate(value);
  };
  const delayed: typeof schema = { '~standard': { ...schema['~standard'], validate } };
  await using limits = await client.config('l', delayed, { default: { perSecond: 0 } });
  for (let n = 1; n <= 3; n++) await client.put('config/l', `{"perSecond":${n}}`);
  written.resolve();
  await until(() => seen.length === 6);
  assert.deepEqual(seen, ['validation', 'turn', 'validation', 'turn', 'validation', 'turn']);
  assert.equal(limits.value.perSecond, 3);
});

test('config honors its timeout and signal, and ends when the client closes', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const limits = await client.config('l', schema, { default: { perSecond: 1 } });
  network.cutOff();
  await assert.rejects(client.config('l', schema, { timeoutMs: 20 }), { code: 'DEADLINE_EXCEEDED' });
  const signal = AbortSignal.abort('enough');
  await assert.rejects(client.config('l', schema, { signal }), { code: 'CANCELLED' });
  const next = assert.rejects(limits.changes()[Symbol.asyncIterator]().next(), { code: 'CLIENT_CLOSED' });
  await client.close();
  await next;
  assert.ok(limits.signal.aborted);
  assert.equal(limits.value.perSecond, 1);
  assert.equal(network.timersRunning, 0);
});

test('config finds a newly written document even through a lagging member', async (context) => {
  const harness = await Harness.start(context);
  const { client: writer } = await harness.client();
  for (const [i, endpoint] of harness.cluster.endpoints.entries()) {
    const { client } = await harness.client({ endpoints: [endpoint] });
    await client.get('config/new');
    await writer.put(`config/new-${i}`, '{"perSecond":5}');
    await using limits = await client.config(`new-${i}`, schema);
    assert.equal(limits.value.perSecond, 5);
  }
});

test('a listener gets no change that is older than the value with which the config opened', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const { client: writer } = await harness.client();
  // The client first sees no document, and then catches up with all three writes.
  network.filters.delay = () => 100;
  const opening = client.config('l', schema);
  await harness.sleep(50);
  for (const perSecond of [1, 2, 3]) await writer.put('config/l', JSON.stringify({ perSecond }));
  await using limits = await opening;
  const seen = [limits.value.perSecond];
  limits.on('change', ({ value }) => seen.push(value.perSecond));
  await writer.put('config/l', '{"perSecond":4}');
  await until(() => seen.includes(4));
  assert.deepEqual(seen, [3, 4]);
});
