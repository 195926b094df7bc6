// The rules R1 to R6, attacked through the plain key API.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Client, grantLease, type TxnStep } from '@conclave/client';
import { deleteConfig, inspectConfig, type Policy, rollbackConfig, setConfigs, updatePolicy } from '@conclave/config';
import { policyKey, releaseKey } from '@conclave/config/internal';
import { ConfigCluster } from '../testing/cluster.ts';
import { manage, refused } from '../testing/documents.ts';

const schema = { type: 'number' };
/** Without instances, such a release stays open. */
const rollout = { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 };

const putPolicy = (key: string, policy: unknown): TxnStep => ({ put: policyKey(key), value: JSON.stringify(policy) });

function putRelease(key: string, fields: object = {}): TxnStep {
  const record = { state: 'proposed', documents: [key], text: '2', author: null, reason: null, ...fields };
  return { put: releaseKey(key), value: JSON.stringify(record) };
}

/** Returns the write that changes fields of the stored release of `name`. */
async function changeRelease(client: Client, name: string, fields: object): Promise<TxnStep> {
  const { key, release } = await inspectConfig(client, name);
  return putRelease(key, { ...release, ...fields });
}

async function setUp(): Promise<AsyncDisposable & { cluster: ConfigCluster; client: Client; write: Write }> {
  const cluster = await ConfigCluster.start();
  const client = await cluster.connect();
  const write: Write = async (...then) => client.txn({ then });
  return { cluster, client, write, [Symbol.asyncDispose]: async () => cluster[Symbol.asyncDispose]() };
}

type Write = (...steps: readonly TxnStep[]) => Promise<unknown>;

test('R1: no write stores an invalid value, and a refused one changes nothing', async () => {
  await using fixture = await setUp();
  const { client, write } = fixture;
  await manage(client, 'a', { schema: { properties: { n: schema } } }, '{}');
  await manage(client, 'b', {});
  const { revision } = await client.list('other');
  const bad = { put: 'config/a', value: '{"n":"SECRET"}' };
  await assert.rejects(client.put(bad.put, bad.value), {
    code: 'POLICY_VIOLATION',
    outcome: 'not-applied',
    details: { rule: 'schema', key: 'config/a', path: '/n' },
    message: /the new value of config\/a does not match its schema at \/n: expected type "number"$/,
  });
  await refused(client.namespace(Buffer.from('con')).put('fig/a', bad.value), 'schema');
  await refused(client.put('config/b', 'text'), 'json');
  await refused(write({ put: 'other', value: '' }, { put: 'config/b', value: '2' }, bad), 'schema');
  await refused(write(putRelease('config/a', { text: bad.value })), 'schema');
  await refused(write(putPolicy('config/new', { schema }), { put: 'config/new', value: '""' }), 'schema');
  await refused(write(putPolicy('config/a', { schema })), 'schema', /the stored value of config\/a/);
  await refused(
    write(putPolicy('config/a', { schema: { type: 1 } })),
    'record',
    /schema of config\/a is invalid: \/type must/,
  );
  const never = [{ key: 'other', target: 'mod', op: '>', value: 0 }] as const;
  await refused(client.txn({ if: never, then: [], else: [bad] }), 'schema');
  assert.equal((await client.txn({ if: never, then: [bad] })).ok, false);
  assert.equal((await client.list('other')).revision, revision);

  const exact = '\ufeff{\r\n  "n": 12345678901234567890.10\r\n}';
  await client.put('config/a', exact);
  assert.equal((await client.get('config/a'))?.text(), exact);
  await write(putPolicy('config/a', { schema }), { put: 'config/a', value: '1' });
});

test('R2: nothing that is managed expires or is deleted by accident', async () => {
  await using fixture = await setUp();
  const { client, write } = fixture;
  await manage(client.namespace('shop/'), 'a', { schema });
  const key = 'shop/config/a';
  const lease = await grantLease(client, { ttlMs: 60_000 });
  await client.put('config/leased', '1', { lease });
  await refused(write(putPolicy('config/leased', {})), 'lease');
  await refused(client.put(key, '2', { session: await client.session() }), 'lease');
  for (const step of [putPolicy(key, {}), putRelease(key)]) await refused(write({ ...step, lease }), 'lease');

  await refused(client.delete(key), 'delete');
  await refused(client.delete(releaseKey(key)), 'delete');
  const prefixes = ['shop/', key, 'conclave/', policyKey('shop')].map((prefix) => ({ prefix }));
  for (const range of [...prefixes, { all: true }, { from: 'd' }, { from: 'd', to: `${key}\0` }] as const)
    await refused(client.delete(range), 'range-delete');
  await refused(write(putPolicy('config/new', {}), { delete: { prefix: 'config/n' } }), 'range-delete');
  for (const range of [{ from: 'd', to: key }, { from: `${key}\0` }, { prefix: 'conclave/instances/' }])
    await client.delete(range);

  await refused(write({ delete: key }, { delete: policyKey(key) }), 'delete', /policy outlives/);
  await deleteConfig(client.namespace('shop/'), 'a');
  await refused(client.put(key, '"many"'), 'schema');
  await write({ delete: policyKey(key) });
  await client.put(key, 'anything');
  assert.equal((await client.delete({ all: true })).deleted, 2);
});

test('R2: records match their types exactly', async () => {
  await using fixture = await setUp();
  const { client, write } = fixture;
  await manage(client, 'a', {});
  const withSteps = (...steps: unknown[]): object => ({ rollout: { ...rollout, steps } });
  const policies: readonly (readonly [unknown, RegExp])[] = [
    [null, /expected object/],
    [{ aproval: 'x' }, /"aproval"/],
    [JSON.parse('{"__proto__":{"approval":"x"}}'), /__proto__/],
    [{ approval: '' }, /at \/approval/],
    [{ schema: [] }, /at \/schema: must be a JSON Schema/],
    [{ schema: { title: 'x'.repeat(65_536) } }, /the limit is 65536/],
    [withSteps(), /must end with 100%/],
    [withSteps('0%', '100%'), /at \/rollout\/steps\/0: must be a label/],
    [withSteps('101%', '100%'), /increasing/],
    [{ rollout: { ...rollout, steps: Array.from({ length: 9_000 }, () => 1) } }, /at most 10 steps/],
    [{ schema: { enum: Array.from({ length: 10_000 }, () => 1) } }, /more than 10000 items/],
    [{ rollout: { ...rollout, maxFailedPercent: 100 } }, /at \/rollout\/maxFailedPercent: .* 0 to 99/],
  ];
  for (const [policy, message] of policies) await refused(write(putPolicy('config/a', policy)), 'record', message);
  const repeated = '{"schema":{"required":["a"],"required":[]}}';
  await refused(client.put(policyKey('config/a'), repeated), 'record', /has the field "required" twice/);
  const releases: readonly (readonly [object, RegExp])[] = [
    [{ state: 'done' }, /at \/state/],
    [{ text: '"\ud800"' }, /at \/text/],
    [{ text: undefined }, /at \/text/],
    [{ extra: 1 }, /"extra"/],
    [{ documents: Array.from({ length: 200_000 }, () => ({})) }, /more than 128 items/],
  ];
  for (const [fields, message] of releases) await refused(write(putRelease('config/a', fields)), 'record', message);
  await refused(client.put(releaseKey('config/a'), '['.repeat(1_000_000)), 'record', /nesting/);
  await refused(client.put(policyKey('config/a'), Uint8Array.of(0xff)), 'record', /UTF-8/);
});

test('only the key of a document can have a policy, and other keys stay ordinary', async () => {
  await using fixture = await setUp();
  const { client, write } = fixture;
  for (const key of ['', 'plain', 'config/a@b', '\0config/a', policyKey('config/a'), `config/${'x'.repeat(4_000)}`])
    await refused(write(putPolicy(key, {})), 'record', /the key of a managed document must be/);
  const binary = Uint8Array.of(...new TextEncoder().encode('config/'), 0xff);
  await refused(client.namespace(policyKey('')).put(binary, '{}'), 'record', /got "config\/\\xff"/);

  // Decoding must not confuse a key with one that has a replacement character or lacks its byte order mark.
  await write(putPolicy('config/\ufffd', { schema }), putPolicy('\ufeffconfig/a', { schema }));
  await refused(client.put('\ufeffconfig/a', '""'), 'schema');
  const ordinary = [binary, 'config/a', 'config/'.padEnd(4_096, 'x')].map((put) => ({ put, value: 'text' }));
  await write({ put: 'config/\ufffd', value: '1' }, ...ordinary);

  await client.put('config/ana@example.com', '1');
  assert.equal((await deleteConfig(client, 'ana@example.com')).deleted, true);
});

test('one write affects at most 32 managed documents, and the largest release can still end', async () => {
  await using fixture = await setUp();
  const { client, cluster, write } = fixture;
  const names = Array.from({ length: 33 }, (_, i) => `d${i}`);
  await assert.rejects(write(...names.map((name) => putPolicy(`config/${name}`, {}))), { code: 'TOO_LARGE' });
  const steps = [...Array.from({ length: 9 }, (_, i) => `zone=${i}`.padEnd(128, '\x01')), '100%'];
  const changes = names.slice(1).map((name) => ({ name, text: `"${'\\"'.repeat(3_000)}"` }));
  for (const { name } of changes) await manage(client, name, { rollout: { ...rollout, steps } });
  await setConfigs(client, changes, { reason: '\x01'.repeat(512) });
  await cluster.until(async () => (await inspectConfig(client, 'd1')).release?.state === 'rolling');
  assert.equal((await rollbackConfig(client, 'd32', { reason: '\x01'.repeat(512) })).ok, true);

  const half = JSON.stringify('x'.repeat(800_000));
  await setConfigs(client, [{ name: 'd1', text: half }], { force: true });
  await refused(setConfigs(client, [{ name: 'd1', text: half }]), 'transition', /old and new values, the limit is/);
});

test('R4 and R5: a document changes only by a release or with its policy, and not while one is open', async () => {
  await using fixture = await setUp();
  const { client, write } = fixture;
  await refused(write(putPolicy('config/a', { rollout })), 'record', /must exist/);
  for (const name of ['a', 'b']) await manage(client, name, { schema, rollout });
  const put = { put: 'config/a', value: '3' };
  await refused(write(put), 'release-required');
  await refused(write(put, putPolicy('config/b', { rollout })), 'release-required');
  await refused(write(put, putRelease('config/a')), 'open-release');
  await refused(write(putPolicy('config/a', {}), putRelease('config/a')), 'open-release');

  await setConfigs(
    client,
    ['a', 'b'].map((name) => ({ name, text: '2' })),
  );
  const steps = [put, putPolicy('config/a', {}), { delete: policyKey('config/a') }, { delete: releaseKey('config/a') }];
  for (const step of [...steps, putRelease('config/a')]) await refused(write(step), 'open-release');
  await refused(deleteConfig(client, 'a'), 'open-release');
  await refused(setConfigs(client, [{ name: 'a', text: '""' }], { force: true }), 'schema');
  await setConfigs(client, [{ name: 'a', text: '3' }], { force: true });
  const [a, b] = [await inspectConfig(client, 'a'), await inspectConfig(client, 'b')];
  assert.deepEqual([a.text, a.policy, b.text, b.release?.state], ['3', { schema, rollout }, '1', 'rolled-back']);
  assert.equal((await deleteConfig(client, 'a')).deleted, true);
});

test('R6: a proposal cannot be forged', async () => {
  await using fixture = await setUp();
  const { client, write } = fixture;
  const policies: Readonly<Record<string, Policy>> = {
    a: { rollout },
    b: { rollout },
    c: {},
    d: { approval: 'admin' },
  };
  for (const [name, policy] of Object.entries(policies)) await manage(client, name, policy);
  await write({ put: 'config/plain', value: '1' }, putPolicy('config/missing', {}));
  const [a, b, c] = ['config/a', 'config/b', 'config/c'] as const;
  const step = { index: 0, labels: [], cutoff: 0, size: 1, bakeMs: 0, spreadMs: 0 };
  const states = ['rolling', 'completed', 'rolled-back'].map((state) => ({ state }));
  const lists = [[b], [a, a], [a, b], [b, a]].map((documents) => ({ documents }));
  for (const fields of [
    ...states,
    ...lists,
    { approver: 'bo' },
    { id: 1 },
    { step },
    { outcome: '' },
    { author: 'bo' },
  ])
    await refused(write(putRelease(a, fields)), 'transition');
  for (const key of ['config/plain', 'config/missing']) await refused(write(putRelease(key)), 'transition', /exists/);
  await refused(write(putRelease('config/d')), 'approval', /must have credentials/);
  for (const documents of [
    [a, c],
    [c, a],
  ]) {
    await refused(write(putRelease(a, { documents }), putRelease(c, { documents })), 'transition', /differs/);
    await refused(write(putRelease(a, { documents }), putRelease(c)), 'transition', /together/);
  }
  const documents = [a, b];
  await refused(write(putRelease(a, { documents }), putRelease(b, { documents, reason: '' })), 'transition');
  await refused(write(putRelease(a, { documents }), putRelease(b, { documents, step })), 'transition');
});

test('R6: a release stays within one namespace', async () => {
  await using fixture = await setUp();
  const { client } = fixture;
  for (const namespace of ['shop/', 'shop/eu/', 'blog/']) await manage(client.namespace(namespace), 'a', { rollout });
  for (const name of ['a', 'shop/config/a']) await manage(client, name, { rollout });
  const proposal = (documents: string[]): TxnStep[] => documents.map((key) => putRelease(key, { documents }));
  const never = [{ key: 'other', target: 'mod', op: '>', value: 0 }] as const;
  for (const other of ['blog/config/a', 'shop/eu/config/a', 'config/a', 'config/shop/config/a']) {
    const steps = proposal(['shop/config/a', other]);
    await refused(client.txn({ then: steps }, { emergency: 'rollback' }), 'transition', /in another namespace/);
    await refused(client.txn({ if: never, then: [], else: steps }), 'transition', /in another namespace/);
  }
  await client.txn({ then: proposal(['config/a', 'config/shop/config/a']) });
});

test('R6: only the leader advances a release, and a rollback changes nothing else', async () => {
  await using fixture = await setUp();
  const { client, cluster, write } = fixture;
  const names = ['a', 'b'];
  for (const name of names) await manage(client, name, { rollout });
  await setConfigs(
    client,
    names.map((name) => ({ name, text: '2' })),
  );
  await cluster.until(async () => (await inspectConfig(client, 'a')).release?.state === 'rolling');
  const change = async (fields: object): Promise<TxnStep[]> =>
    Promise.all(names.map(async (name) => changeRelease(client, name, fields)));
  const puts = names.map((name) => ({ put: `config/${name}`, value: '2' }));
  const withdrawal = { state: 'rolled-back', outcome: 'no' };
  await refused(
    write(...(await change({ state: 'completed', text: '1' })), ...puts),
    'transition',
    /only by the leader/,
  );
  await refused(write(...(await change({ id: 1 }))), 'transition', /only by the leader/);
  await refused(write(...(await change({ state: 'proposed', approver: 'bo' }))), 'open-release');
  for (const fields of [{ outcome: undefined }, { text: '3' }, { author: 'bo' }, { step: undefined }])
    await refused(write(...(await change({ ...withdrawal, ...fields }))), 'transition');
  for (const one of await change(withdrawal)) await refused(write(one), 'transition', /together/);
  await refused(write(...(await change(withdrawal)), ...puts), 'release-required');
  await write(...(await change(withdrawal)));
  await refused(write(...(await change({ state: 'completed', text: '1' })), ...puts), 'transition', /not open/);
  const discarded = { documents: ['config/a'], text: '' };
  await refused(write(await changeRelease(client, 'a', { ...discarded, outcome: 'yes' })), 'transition');
  await refused(write(await changeRelease(client, 'a', discarded), ...puts.slice(0, 1)), 'release-required');
});

test('R6: undoing a release restores exactly the replaced value, once, and only if it is still valid', async () => {
  await using fixture = await setUp();
  const { client, cluster, write } = fixture;
  await manage(client, 'a', {}, '\ufeff1\r\n');
  const complete = async (): Promise<unknown> =>
    write(putRelease('config/a')).then(async () => cluster.ended(client, 'a'));
  const undo = async (value: string, text = '2'): Promise<unknown> =>
    write(await changeRelease(client, 'a', { state: 'rolled-back', outcome: '', text }), { put: 'config/a', value });
  await complete();
  await refused(undo('1'), 'transition', /swap/);
  await refused(undo('\ufeff1\r\n', '3'), 'transition', /swap/);
  await updatePolicy(client, 'a', () => ({ schema: { minimum: 2 } }));
  await refused(rollbackConfig(client, 'a'), 'schema');
  await updatePolicy(client, 'a', () => ({}));
  await rollbackConfig(client, 'a');
  assert.equal((await client.get('config/a'))?.text(), '\ufeff1\r\n');
  await refused(undo('2', '\ufeff1\r\n'), 'transition', /not open/);

  await complete();
  await client.put('config/a', '2');
  await refused(undo('\ufeff1\r\n'), 'transition', /has changed since/);
});

test('a malformed record that never had a review blocks only its own document, and can be deleted', async () => {
  let isReviewing = false;
  await using cluster = await ConfigCluster.start({ isReviewing: () => isReviewing });
  const client = await cluster.connect();
  for (const key of [policyKey('config/a'), releaseKey('config/a'), policyKey('plain')])
    await client.put(key, 'garbage');
  isReviewing = true;
  await refused(client.put('config/a', '1'), 'record', /the policy of config\/a is not valid JSON/);
  await manage(client, 'b', {});
  await client.txn({ then: [putRelease('config/b')] });
  assert.equal((await cluster.ended(client, 'b')).release.state, 'completed');
  await client.delete(policyKey('plain'));
  await client.txn({ then: [{ delete: policyKey('config/a') }, { delete: releaseKey('config/a') }] });
  await client.put('config/a', 'anything');
});
