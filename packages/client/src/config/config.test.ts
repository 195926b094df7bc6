import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Limits, limitsSchema as schema, slowLimitsSchema } from '../../testing/documents.ts';
import { Harness, until } from '../../testing/harness.ts';
import { rollbackConfig } from '../history/config-history.ts';
import type { SchemaResult, StandardSchema } from './standard-schema.ts';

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
  assert.ok(limits.staleMs >= 0);
});

test('an instance that starts with an invalid document warns that it uses the default', async (context) => {
  const harness = await Harness.start(context);
  const warnings: string[] = [];
  const { client } = await harness.client({ onWarning: (message) => void warnings.push(message) });
  await client.put('config/l', '{"perSceond":5}');
  await using limits = await client.config('l', schema, { default: { perSecond: 1 } });
  await until(() => warnings.length > 0);
  assert.match(warnings.join(), /^config l is invalid, so the default applies/);
  assert.equal(limits.value.perSecond, 1);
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

test('concurrent updates all take effect, and an invalid update is not written', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const initial = { default: { perSecond: 0 } };
  await using one = await client.config('count', schema, initial);
  await using two = await other.config('count', schema, initial);
  const increment = (current: Limits): Limits => ({ perSecond: current.perSecond + 1 });
  await Promise.all([one, two, one, two, one, two].map((config) => config.update(increment)));
  await until(() => one.value.perSecond === 6 && two.value.perSecond === 6);
  const nothing = JSON.parse('{}') as Limits;
  await assert.rejects(
    one.update(() => nothing),
    { code: 'INVALID_ARGUMENT' },
  );
  assert.equal((await client.get('config/count'))?.text(), '{"perSecond":6}');
});

test('an update is visible when it resolves, carries author and reason, and is skipped if nothing changed', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client({ author: 'ann' });
  await using limits = await client.config('l', slowLimitsSchema, { default: { perSecond: 1 } });
  const changes: unknown[] = [];
  limits.on('change', ({ author, previous, reason, value }) =>
    changes.push([previous.perSecond, value.perSecond, author, reason]),
  );
  // Updating a default creates the document, even without a change.
  const first = await limits.update((current) => current, { reason: 'begin' });
  assert.deepEqual([limits.revision, (await client.get('config/l'))?.text()], [first, '{"perSecond":1}']);
  const second = await limits.update(() => ({ perSecond: 2 }), { reason: 'more' });
  assert.deepEqual([limits.value.perSecond, limits.revision], [2, second]);
  assert.equal(await limits.update((current) => current), second);
  assert.equal((await client.get('config/l'))?.version, 2);
  assert.deepEqual(changes, [
    [1, 1, 'ann', 'begin'],
    [1, 2, 'ann', 'more'],
  ]);
  await assert.rejects(
    limits.update(() => null as unknown as Limits),
    { code: 'INVALID_ARGUMENT' },
  );
});

test('a document stays attached to its session after an update and a rollback', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const session = await client.session();
  const { revision } = await client.put('config/l', '{"perSecond":1}', { session });
  await using limits = await client.config('l', schema);
  await limits.update(() => ({ perSecond: 2 }));
  assert.equal((await client.get('config/l'))?.lease, session.id);
  await rollbackConfig(client, 'l', { to: revision });
  const entry = await client.get('config/l');
  assert.deepEqual([entry?.text(), entry?.lease], ['{"perSecond":1}', session.id]);
});

/** Returns a schema that accepts any value unchanged. */
function anySchema<T>(): StandardSchema<T> {
  return { '~standard': { version: 1, vendor: 'test', validate: (value) => ({ value: value as T }) } };
}

test('an update can mutate or replace the document, and preserves the rest of the stored text', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const stored = async (): Promise<string | undefined> => (await client.get('config/l'))?.text();
  await client.put('config/l', '\ufeff{"account": 9007199254740993, "perSecond": 5, "burst": 100}\r\n');
  await using limits = await client.config('l', schema);
  await limits.update((current) => ({ ...current, perSecond: 6 }));
  assert.equal(await stored(), '\ufeff{"account": 9007199254740993, "perSecond": 6, "burst": 100}\r\n');
  assert.equal(limits.value.perSecond, 6);

  await client.put('config/hosts', '{"allowed":["a"]}');
  await using hosts = await client.config('hosts', anySchema<{ allowed: string[] }>());
  const before = hosts.value;
  await hosts.update((current) => {
    current.allowed.push('b');
    return current;
  });
  const revision = await hosts.update(async ({ allowed }) => {
    await Promise.resolve();
    allowed.push('c');
  });
  assert.equal(await hosts.update(() => {}), revision, 'nothing has changed, so nothing is written');
  assert.equal((await client.get('config/hosts'))?.text(), '{"allowed":["a","b","c"]}');
  assert.deepEqual([before, hosts.value], [{ allowed: ['a'] }, { allowed: ['a', 'b', 'c'] }]);
});

test('a rejected update leaves the document, the value and the default unchanged', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const initial = { allowed: ['a'] };
  await using hosts = await client.config('hosts', anySchema<{ allowed: string[] }>(), { default: initial });
  const promised = hosts.update(({ allowed }) => void allowed.push(Promise.resolve('b') as unknown as string));
  await assert.rejects(promised, {
    code: 'INVALID_ARGUMENT',
    message: 'config hosts: /allowed/1 must be a JSON value, got Promise',
  });
  assert.deepEqual([initial, hosts.value, await client.get('config/hosts')], [{ allowed: ['a'] }, initial, null]);
});

test('an update of a document that is invalid or missing starts from the last valid one, with all of its fields', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  await client.put('config/l', '{"perSecond":5,"burst":100}');
  await using limits = await client.config('l', schema);
  const invalidUtf8 = Uint8Array.from([...Buffer.from('{"perSecond":7,"name":"'), 0xff, ...Buffer.from('"}')]);
  for (const broken of ['{"perSecond":"many","burst":1}', invalidUtf8, null]) {
    const { revision } = broken === null ? await client.delete('config/l') : await client.put('config/l', broken);
    assert.ok((await limits.update((current) => current)) > revision, 'the last valid one is written again');
    assert.equal((await client.get('config/l'))?.text(), '{"perSecond":5,"burst":100}');
  }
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

test('an update is visible when it resolves, even if an older restored snapshot arrives first', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: writer } = await harness.client();
  let resume = (): void => {};
  const resumed = new Promise<void>((resolve) => (resume = resolve));
  let isValidating = false;
  const validate = async (value: unknown): Promise<SchemaResult<Limits>> => {
    const result = await schema['~standard'].validate(value);
    isValidating = 'value' in result && result.value.perSecond === 100;
    if (isValidating) await resumed;
    return result;
  };
  const slow: StandardSchema<Limits> = { '~standard': { ...schema['~standard'], validate } };
  await using limits = await client.config('l', slow, { default: { perSecond: 0 } });
  await writer.put('config/l', '{"perSecond":100}');
  await until(() => isValidating);
  await writer.put('config/l', '{"perSecond":2}');
  for (const id of harness.cluster.ids) network.incarnations.set(id, 2);
  network.current?.cut();
  // Let the restored snapshot queue up behind the blocked validation.
  await client.get('config/l');
  await harness.settled();
  const updating = limits.update(() => ({ perSecond: 3 }));
  await until(async () => (await writer.get('config/l'))?.text() === '{"perSecond":3}');
  resume();
  await updating;
  assert.equal(limits.value.perSecond, 3);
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
