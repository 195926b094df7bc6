// The KV service where etcd is no reference: Conclave's own rules, and concurrent requests.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { type Client, connect } from '@conclave/client';
import { createToken, setAccessMode, setQuota, setRole } from '@conclave/client/admin';
import { updatePolicy } from '@conclave/config';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { atomically, everything, get, grant, put, remove, times, txn } from './differential/requests.ts';
import { type Message, Server } from './differential/server.ts';
import { messagesIn, type Outcome, perform, type Step } from './differential/steps.ts';

let cluster: ProcessCluster;
let client: Client;
let server: Server;

const url = (): string => cluster.endpoint(1).replace('ws:', 'http:');
const send = async (step: Step): Promise<Outcome> => perform(server, step);
const errorOf = async (step: Step, to = server): Promise<string> => (await perform(to, step)).error ?? 'no error';
const entriesOf = async (step: Step): Promise<Message[]> => (await send(step))['kvs'] as Message[];

before(async () => {
  cluster = await ProcessCluster.start({ members: 1, etcd: true });
  client = await cluster.connect();
  server = new Server(url());
});

after(async () => {
  server[Symbol.dispose]();
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

test('a compare of a range notices a key that a concurrent transaction adds', async () => {
  for (let round = 0; round < 10; round++) {
    const isEmpty = { key: `seat/${round}/`, range_end: `seat/${round}0`, target: 'Create', create_revision: 0 };
    const outcomes = await Promise.all(times(12, async (i) => send(txn([isEmpty], [put(`seat/${round}/${i}`)]))));
    assert.deepEqual(
      [true, false].map((won) => outcomes.filter(({ succeeded }) => succeeded === won).length),
      [1, 11],
    );
  }
});

test('only one of several concurrent nested transactions passes the same compare', async () => {
  await send(put('turn', '0'));
  for (let round = 0; round < 10; round++) {
    const advance = atomically(
      txn([{ key: 'turn', target: 'Value', value: `${round}` }], [put('turn', `${round + 1}`)]),
    );
    const outcomes = await Promise.all(times(12, async () => send(advance)));
    assert.equal(messagesIn(outcomes).filter(({ response_put }) => response_put).length, 1);
  }
});

test('ignore_value never brings back a value that a concurrent put replaced', async () => {
  await send(put('touched'));
  for (let round = 0; round < 20; round++) {
    await Promise.all([send(put('touched', '', { ignore_value: true })), send(put('touched', `${round}`))]);
    assert.equal((await entriesOf(get('touched')))[0]?.['value'], `${round}`);
  }
});

test('concurrent puts with ignore_lease do not conflict', async () => {
  await send(grant);
  await send(put('leased', '', { lease: 1 }));
  await Promise.all(times(100, async () => send(put('leased', 'v', { ignore_lease: true }))));
  const [entry] = await entriesOf(get('leased'));
  assert.deepEqual([entry?.['version'], entry?.['lease']], [101, 1]);
});

test('an invalid sort option is an error, as in etcd 3.6', async () => {
  for (const option of [{ sort_order: 3 }, { sort_order: -1 }, { sort_target: 5 }]) {
    for (const step of [get('a', option), txn([], [], [get('a', option)])])
      assert.equal(await errorOf(step), '3 INVALID_ARGUMENT: etcdserver: invalid sort option');
  }
});

test('a configuration policy applies to every way of writing its document', async () => {
  await updatePolicy(client, 'limit', () => ({ schema: { type: 'number' } }));
  assert.equal(await errorOf(put('config/limit', '5')), 'no error');
  const invalid = put('config/limit', '"many"');
  const ways = [invalid, atomically(invalid), atomically(atomically(invalid))];
  for (const step of [...ways, put('config/limit', '"many"', { ignore_lease: true })])
    assert.match(await errorOf(step), /^3 INVALID_ARGUMENT: .*config\/limit.*number/);
  assert.match(await errorOf(remove('config/', { range_end: 'config0' })), /^3 INVALID_ARGUMENT: .*key by key/);
  assert.equal((await entriesOf(get('config/limit')))[0]?.['value'], '5');
});

test('a quota applies to puts and transactions', async () => {
  await setQuota(client, { prefix: 'small/', keys: 1 });
  assert.equal(await errorOf(put('small/a')), 'no error');
  for (const step of [put('small/b'), atomically(put('small/b')), atomically(atomically(put('small/b')))])
    assert.match(await errorOf(step), /^8 RESOURCE_EXHAUSTED: etcdserver: too many requests: .*quota of 1 keys/);
  assert.equal(await errorOf(atomically(remove('small/a'), put('small/b'))), 'no error');
});

test('reserved keys stay invisible', async () => {
  // A change of the access rules writes an audit record, which is a reserved key.
  await setRole(client, 'unused', ['keys read x']);
  const keys = (await entriesOf(['range', { ...everything, keys_only: true }])).map(({ key }) => key as string);
  assert.deepEqual(
    keys.filter((key) => key.startsWith('\0')),
    [],
  );
  for (const step of [get('\0arules'), get('\0a', { range_end: '\0b' })]) assert.deepEqual(await entriesOf(step), []);
  assert.equal((await send(txn([{ key: '\0arules', target: 'Version', version: 0 }], [])))['succeeded'], true);
});

// This test comes last, because it turns access control on.
test('each part of a request needs its permission', async () => {
  await setRole(client, 'app', ['keys read,write app/', 'keys write inbox/']);
  await setRole(client, 'compactor', ['cluster operate']);
  const tokenFor = async (role: string): Promise<string> => (await createToken(client, role, { roles: [role] })).token;
  const [appToken, compactorToken, adminToken] = await Promise.all(['app', 'compactor', 'admin'].map(tokenFor));
  await using admin = await connect({ endpoints: cluster.endpoints, credentials: adminToken! });
  await setAccessMode(admin, 'enforce');
  using app = new Server(url(), appToken);
  using compactor = new Server(url(), compactorToken);

  const compact: Step = ['compact', { revision: 2 }];
  const denied = [
    get('secret'),
    get('app/', { range_end: 'b', count_only: true }),
    put('secret'),
    remove('secret'),
    compact,
    put('inbox/a', 'v', { prev_kv: true }),
    put('inbox/a', '', { ignore_value: true }),
    txn([{ key: 'secret' }], [put('app/a')]),
    txn([{ key: 'app/', range_end: 'b' }], [put('app/a')]),
    txn([], [put('app/a')], [get('secret')]),
    atomically(put('app/a'), get('secret', { sort_target: 'Mod' })),
    atomically(put('app/a'), get('secret', { revision: 2 })),
    atomically(put('app/a'), atomically(remove('secret'))),
    atomically(put('app/a'), txn([{ key: 'secret' }], [])),
  ];
  for (const step of denied) {
    assert.equal(await errorOf(step, app), '7 PERMISSION_DENIED: etcdserver: permission denied', JSON.stringify(step));
  }
  const isUntouched = { key: 'app/', range_end: 'app0', target: 'Version', version: 0 };
  assert.equal((await perform(app, txn([isUntouched], [atomically(put('app/a'), put('inbox/a'))])))['succeeded'], true);
  assert.match(await errorOf(put('app/a', 'v', { lease: 123_456 }), app), /requested lease not found/);
  assert.equal(await errorOf(compact, compactor), 'no error');
});
