// The KV service of an in-process member. The differential test in `e2e` compares many more requests with etcd.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytes } from '@conclave/member/testing/raw-client.ts';
import { grant } from '@conclave/member/testing/secure-members.ts';
import { ProtocolError } from '@conclave/protocol';
import { type Message, prefix, startEtcd } from '../testing/etcd-member.ts';
import { sortOrders, sortTargets } from './schema/kv.ts';

const { cluster, dial, etcd } = await startEtcd();
const secure = await startEtcd('enforced');

const targets = { version: 0, create: 1, mod: 2, value: 3 } as const;
const results = { equal: 0, greater: 1, less: 2, notEqual: 3 } as const;

const put = (key: string, value = 'v', options = {}): Message => ({ request_put: { key, value, ...options } });
const get = (key: string, options = {}): Message => ({ request_range: { key, ...options } });
const remove = (key: string): Message => ({ request_delete_range: { key } });
const txn = (compare: Message[], success: Message[], failure: Message[] = []): Message => ({
  request_txn: { compare, success, failure },
});
const atomically = (...operations: Message[]): Message => txn([], operations);

/** Returns the name and request of the call that performs one operation. */
function toCall({ request_delete_range, request_put, request_range, request_txn }: Message): [string, Message] {
  if (request_txn) return ['Txn', request_txn];
  if (request_put) return ['Put', request_put];
  return request_range ? ['Range', request_range] : ['DeleteRange', request_delete_range];
}

const send = async (operation: Message): Promise<Message> => etcd.call(...toCall(operation));
const statusOf = async (operation: Message, client = etcd): Promise<string> => client.statusOf(...toCall(operation));
const concurrently = async (length: number, create: (index: number) => Message): Promise<Message[]> =>
  Promise.all(Array.from({ length }, async (_, index) => send(create(index))));
const keysOf = (kvs: Message[]): string => kvs.map(({ key }) => key).join(' ');

test('a key has its revisions and version, and writes return what they replaced', async () => {
  const created = await etcd.put('one', 'a');
  const { header, prev_kv } = await etcd.call('Put', { key: 'one', value: 'b', prev_kv: true });
  const first = { key: 'one', value: 'a', create_revision: created, mod_revision: created, version: 1 };
  const second = { ...first, value: 'b', mod_revision: created + 1, version: 2 };
  assert.deepEqual([header.revision, prev_kv], [created + 1, first]);
  assert.deepEqual(await etcd.get('one'), [second]);
  const { deleted, prev_kvs } = await etcd.call('DeleteRange', { key: 'one', prev_kv: true });
  assert.deepEqual([deleted, prev_kvs, await etcd.get('one')], [1, [second], []]);
  assert.deepEqual(await etcd.get('one', { revision: created }), [first]);
});

test('a range is filtered, sorted and limited, and counts all its keys', async () => {
  const first = await etcd.put('r/b', '3');
  await etcd.put('r/c', '1');
  await etcd.put('r/a', '2');
  await etcd.put('r0');
  const descend = { sort_order: sortOrders.descend };
  for (const [options, keys, more] of [
    [{}, 'r/a r/b r/c'],
    [{ limit: 2 }, 'r/a r/b', true],
    [{ limit: 2, ...descend }, 'r/c r/b', true],
    [{ sort_target: sortTargets.value, keys_only: true }, 'r/c r/a r/b'],
    [{ sort_target: sortTargets.mod, limit: 2, ...descend }, 'r/a r/c', true],
    [{ sort_target: sortTargets.create, limit: 1 }, 'r/b', true],
    [{ min_mod_revision: first + 1, limit: 2 }, 'r/a r/c'],
    [{ max_create_revision: first + 1 }, 'r/b r/c'],
    [{ count_only: true }, ''],
  ] as const) {
    const response = await etcd.call('Range', { ...prefix('r/'), ...options });
    assert.deepEqual([keysOf(response.kvs), response.more, response.count], [keys, more, 3], JSON.stringify(options));
  }
});

test('a range that is longer than one page has each key once', async () => {
  const keys = ['long/1', 'long/2', 'long/3', 'long/4', 'long/5'];
  for (const key of keys) await etcd.put(key, 'x'.repeat(700_000));
  assert.equal(keysOf((await etcd.call('Range', prefix('long/'))).kvs), keys.join(' '));
});

test('a transaction takes the branch that its compares choose', async () => {
  const revision = await etcd.put('compared', 'b');
  for (const [compare, holds] of [
    [{ target: targets.value, result: results.greater, value: 'a' }, true],
    [{ target: targets.value, result: results.less, value: 'b' }, false],
    [{ target: targets.mod, result: results.less, mod_revision: revision + 1 }, true],
    [{ target: targets.create, result: results.equal, create_revision: 0 }, false],
    [{ target: targets.version, result: results.notEqual, version: 2 }, true],
    [{ key: 'missing', target: targets.value, result: results.notEqual, value: 'a' }, false],
  ] as const) {
    const choice = txn([{ key: 'compared', ...compare }], [put('branch', 'true')], [put('branch', 'false')]);
    // The member evaluates the first form, and the adapter the nested one.
    for (const operation of [choice, atomically(choice)]) {
      await send(operation);
      assert.equal((await etcd.get('branch'))[0].value, `${holds}`, JSON.stringify(operation));
    }
  }
});

test('a read in a transaction sees its earlier writes, but not its later ones', async () => {
  for (const sort_target of [sortTargets.key, sortTargets.mod]) {
    const before = (await etcd.call('DeleteRange', prefix('t/'))).header.revision;
    const read = { request_range: { ...prefix('t/'), sort_target } };
    const { responses } = await send(atomically(read, put('t/a'), read, put('t/b'), read));
    const reads = responses.flatMap(({ response_range }: Message) => response_range ?? []);
    assert.deepEqual(
      reads.map(({ header, kvs }: Message) => `${header.revision - before}: ${keysOf(kvs)}`),
      ['0: ', '1: t/a', '1: t/a t/b'],
    );
  }
});

test('a compare of a range notices a key that a concurrent transaction adds', async () => {
  for (let round = 0; round < 3; round++) {
    const isEmpty = { ...prefix(`seat/${round}/`), target: targets.create, create_revision: 0 };
    const outcomes = await concurrently(12, (i) => txn([isEmpty], [put(`seat/${round}/${i}`)]));
    assert.equal(outcomes.filter(({ succeeded }) => succeeded).length, 1);
  }
  // The adapter evaluates a nested compare itself.
  const isEmpty = { ...prefix('seat/nested/'), target: targets.create, create_revision: 0 };
  await concurrently(12, (i) => atomically(txn([isEmpty], [put(`seat/nested/${i}`)])));
  assert.equal((await etcd.call('Range', prefix('seat/nested/'))).count, 1);
});

test('only one of several concurrent nested transactions passes the same compare', async () => {
  await etcd.put('turn', '0');
  for (let round = 0; round < 3; round++) {
    const advance = txn([{ key: 'turn', target: targets.value, value: `${round}` }], [put('turn', `${round + 1}`)]);
    const outcomes = await concurrently(12, () => atomically(advance));
    assert.equal(outcomes.filter(({ responses }) => responses[0].response_txn.succeeded).length, 1);
  }
});

test('ignore_value never brings back a value that a concurrent put replaced', async () => {
  await etcd.put('touched');
  for (let round = 0; round < 20; round++) {
    await Promise.all([etcd.put('touched', '', { ignore_value: true }), etcd.put('touched', `${round}`)]);
    assert.equal((await etcd.get('touched'))[0].value, `${round}`);
  }
});

test('concurrent puts with ignore_lease do not conflict', async () => {
  const lease = await etcd.grant();
  await etcd.put('leased', '', { lease });
  await concurrently(100, () => put('leased', 'v', { ignore_lease: true }));
  const [entry] = await etcd.get('leased');
  assert.deepEqual([entry.version, entry.lease], [101, lease]);
});

test("an invalid request gets etcd's error", async () => {
  const revision = await etcd.put('old');
  await etcd.call('Compact', { revision: await etcd.put('old') });
  for (const [operation, status] of [
    [put(''), '3 etcdserver: key is not provided'],
    [put('missing', '', { ignore_value: true }), '3 etcdserver: key not found'],
    [put('a', 'v', { lease: 123_456 }), '5 etcdserver: requested lease not found'],
    [atomically(put('a'), remove('a')), '3 etcdserver: duplicate key given in txn request'],
    [get('old', { revision }), '11 etcdserver: mvcc: required revision has been compacted'],
    [get('old', { revision: revision + 2 }), '11 etcdserver: mvcc: required revision is a future revision'],
  ])
    for (const form of [operation, atomically(operation)]) assert.equal(await statusOf(form), status);
});

test('an invalid sort option is an error, as in etcd 3.6', async () => {
  for (const option of [{ sort_order: 3 }, { sort_order: -1 }, { sort_target: 5 }]) {
    for (const operation of [get('a', option), txn([], [], [get('a', option)])])
      assert.equal(await statusOf(operation), '3 etcdserver: invalid sort option');
  }
});

test('a call that is ended after it has sent a write has an unknown outcome, but a read keeps its status', async (t) => {
  const { service } = cluster.member();
  const submit = service.submit.bind(service);
  t.mock.method(service, 'submit', (...[client, call, envelope]: Parameters<typeof submit>) => {
    submit(client, call, envelope);
    client.end(new ProtocolError('PERMISSION_DENIED', 'the principal is blocked'), null);
  });
  assert.equal(await statusOf(put('unknown'), dial()), '14 etcdserver: request timed out');
  assert.equal(await statusOf(get('unknown'), dial()), '7 etcdserver: permission denied');
});

test('a quota applies to puts and transactions', async () => {
  const prefixes = [{ prefix: bytes('small/'), resource: 'keys', limit: 1 }] as const;
  await cluster.admin().call({ type: 'quotaSet', prefixes, principals: [], cluster: [] });
  await etcd.put('small/a');
  for (const operation of [put('small/b'), atomically(put('small/b')), atomically(atomically(put('small/b')))])
    assert.match(await statusOf(operation), /^8 etcdserver: too many requests: .*quota of 1 keys/);
  assert.equal(await statusOf(atomically(remove('small/a'), put('small/b'))), 'OK');
});

test('reserved keys stay invisible', async () => {
  // A change of the access rules writes an audit record, which is a reserved key.
  await cluster.change({ type: 'roleSet', role: { name: 'unused', grants: [] } });
  assert.doesNotMatch(keysOf(await etcd.get('\0', { range_end: '\0', keys_only: true })), /\0/);
  for (const options of [{ key: '\0arules' }, { range_end: '\0b' }])
    assert.deepEqual(await etcd.get('\0a', options), []);
  assert.equal((await send(txn([{ key: '\0arules', version: 0 }], []))).succeeded, true);
});

test('each part of a request needs its permission', async () => {
  const grants = [grant('keys read', 'app/'), grant('keys write', 'app/'), grant('keys write', 'inbox/')];
  const app = secure.dial({ token: (await secure.cluster.user(...grants)).token });
  const compactor = secure.dial({ token: (await secure.cluster.user(grant('cluster operate'))).token });
  const denied = '7 etcdserver: permission denied';
  for (const operation of [
    get('secret'),
    get('app/', { range_end: 'b', count_only: true }),
    put('secret'),
    remove('secret'),
    put('inbox/a', 'v', { prev_kv: true }),
    put('inbox/a', '', { ignore_value: true }),
    txn([{ key: 'secret' }], [put('app/a')]),
    txn([{ key: 'app/', range_end: 'b' }], [put('app/a')]),
    txn([], [put('app/a')], [get('secret')]),
    atomically(put('app/a'), get('secret', { sort_target: sortTargets.mod })),
    atomically(put('app/a'), get('secret', { revision: 2 })),
    atomically(put('app/a'), atomically(remove('secret'))),
    atomically(put('app/a'), txn([{ key: 'secret' }], [])),
  ])
    assert.equal(await statusOf(operation, app), denied, JSON.stringify(operation));
  const ifUntouched = txn([{ ...prefix('app/'), version: 0 }], [atomically(put('app/a'), put('inbox/a'))]);
  assert.equal((await app.call(...toCall(ifUntouched))).succeeded, true);
  assert.match(await statusOf(put('app/a', 'v', { lease: 123_456 }), app), /requested lease not found/);
  assert.equal(await app.statusOf('Compact', { revision: 2 }), denied);
  assert.equal(await compactor.statusOf('Compact', { revision: 2 }), 'OK');
});
