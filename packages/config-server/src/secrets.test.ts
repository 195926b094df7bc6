// R7, and the check that keeps plaintext out of the log.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import type { Client, StandardSchema, TxnRequest, TxnStep } from '@conclave/client';
import { instance, type Policy, rollbackConfig, type Schema, setConfigs, updatePolicy } from '@conclave/config';
import { configLimits, encryptSecret, policyKey, releaseKey } from '@conclave/config/internal';
import { secretConfig } from '@conclave/config/secrets';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { ConfigCluster } from '../testing/cluster.ts';
import { manage, refused } from '../testing/documents.ts';
import { validate } from './validate.ts';

const [identity, newIdentity] = [await generateIdentity(), await generateIdentity()];
const [recipients, newRecipients] = [[await identityToRecipient(identity)], [await identityToRecipient(newIdentity)]];
const marked = { type: 'string', writeOnly: true };
const schema = { properties: { password: { ...marked, maxLength: 20 }, tls: { properties: { key: marked } } } };
const key = 'config/db';

async function encrypted(password: string, others: object = {}, to: readonly string[] = recipients): Promise<string> {
  return JSON.stringify({ ...others, password: await encryptSecret({ key, path: '/password' }, password, to) });
}

// Encryption takes real time, during which a cluster's virtual time would run on.
const [first, second, rekeyed] = [
  await encrypted('one'),
  await encrypted('two'),
  await encrypted('one', {}, newRecipients),
];
const plain = '{"password":"hunter2"}';

async function setUp(): Promise<AsyncDisposable & { cluster: ConfigCluster; client: Client }> {
  const cluster = await ConfigCluster.start();
  const client = await cluster.connect();
  await manage(client, 'db', { schema, recipients }, first);
  return { cluster, client, [Symbol.asyncDispose]: async () => cluster[Symbol.asyncDispose]() };
}

test('no form of a write carries plaintext into the log', async () => {
  await using fixture = await setUp();
  const { client, cluster } = fixture;
  const appliedIndex = (): number => cluster.hosts.member(1)?.applied ?? 0;
  const before = appliedIndex();
  const { password } = JSON.parse(first) as { password: string };
  const values = [
    plain,
    `\ufeff${plain}`,
    '{"pass\\u0077ord":"hunter2"}',
    '{"password":20240101}',
    '{"password":{"value":"hunter2"}}',
    '{"password":""}',
    '{"tls":{"key":"hunter2"}}',
    '{"tls":[{"key":"hunter2"}]}',
    '{"password":"hunter2",}',
    'password: hunter2',
    JSON.stringify(plain),
    `{"password":"hunter2","password":"${password}"}`,
    `{"password":"${password} hunter2"}`,
    `{"password":"${password.slice(0, 24)}${btoa('hunter2')}"}`,
    `{"list":[${'0,'.repeat(1_000)}0],"password":"hunter2"}`,
  ];
  for (const value of values) await refused(client.put(key, value), 'plaintext', /^(?!.*hunter2).*Nothing was stored/);
  const put = { put: key, value: plain };
  const release = { state: 'proposed', documents: [key], text: plain, author: null, reason: null };
  const newPolicy = { put: policyKey('config/new'), value: JSON.stringify({ schema, recipients }) };
  const transactions: TxnRequest<readonly TxnStep[], readonly TxnStep[]>[] = [
    { then: [{ put: 'other', value: '' }, put] },
    { then: [], else: [put] },
    { if: [{ key, target: 'value', op: '=', value: plain } as const], then: [{ delete: 'other' }] },
    { then: [{ put: releaseKey(key), value: JSON.stringify(release) }] },
    { then: [{ put: releaseKey(key), value: JSON.stringify({ ...release, text: JSON.parse(plain) }) }] },
    { then: [{ put: 'config/new', value: plain }, newPolicy] },
    { then: [put, { put: policyKey(key), value: '{' }] },
    { then: [put, { put: policyKey(key), value: '{}'.padEnd(configLimits.maxPolicyBytes + 1) }] },
    {
      then: [
        { put: 'config/new', value: plain },
        { ...newPolicy, value: newPolicy.value.padEnd(configLimits.maxPolicyBytes) },
      ],
    },
    { then: [put], else: [{ put: policyKey(key), value: '{}' }] },
  ];
  for (const transaction of transactions) await refused(client.txn(transaction), 'plaintext');
  await refused(setConfigs(client, [{ name: 'db', text: plain }], { force: true }), 'plaintext');
  await assert.rejects(client.namespace(Buffer.from('con')).put('fig/db', plain), {
    outcome: 'not-applied',
    details: { rule: 'plaintext', key, path: '/password' },
  });
  assert.equal(appliedIndex(), before);
  await client.put(key, second);
  assert.ok(appliedIndex() > before, 'an accepted write must move the index');
});

test('a command is refused before it makes a member parse many large policies with secret fields', async () => {
  await using fixture = await setUp();
  const withPolicies = (policy: Policy): TxnStep[] =>
    Array.from({ length: 9 }, (_, i) => [
      { put: `config/${i}`, value: '{}' },
      { put: policyKey(`config/${i}`), value: JSON.stringify(policy).padEnd(configLimits.maxPolicyBytes) },
    ]).flat();
  await assert.rejects(fixture.client.txn({ then: withPolicies({ schema, recipients }) }), {
    code: 'TOO_LARGE',
    message: /has 589824 bytes of policies with secret fields; the limit is 524288/,
  });
  assert.equal((await fixture.client.txn({ then: withPolicies({ schema: true }) })).ok, true);
});

test('plaintext that overtakes its policy is refused, and the error says that it has reached the disks', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect();
  const policy = { schema, recipients, rollout: { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 } };
  await manage(client, 'db', { recipients }, '{}');
  const marking = client.put(policyKey(key), JSON.stringify(policy));
  await Promise.all([
    marking,
    refused(client.put(key, plain), 'plaintext', /has reached the disks: change the secret/),
  ]);
});

test('a resent write that an older policy allowed is not reported as not applied', async () => {
  await using cluster = await ConfigCluster.start();
  const process = cluster.process();
  const [owner, writer] = [await cluster.connect(), await process.connect()];
  await writer.put('warm-up', '');
  const put = writer.put(key, plain, { timeoutMs: 60_000 });
  const outcome = assert.rejects(put, { code: 'POLICY_VIOLATION', outcome: 'unknown' });
  const before = cluster.hosts.member(1)?.applied;
  await cluster.until(() => cluster.hosts.member(1)?.applied !== before);
  cluster.partition([process]);
  const policy = { put: policyKey(key), value: JSON.stringify({ schema, recipients }) };
  await owner.txn({ then: [policy, { put: key, value: first }] });
  await cluster.kill(1);
  await cluster.restart(1);
  cluster.heal();
  await outcome;
});

test('ciphertext is refused outside secret fields, so that it cannot hide a value from the approver', async () => {
  await using fixture = await setUp();
  const { client } = fixture;
  await manage(client, 'plain', {});
  await refused(client.put(key, first.replace('password', 'host')), 'secret', /ciphertext at \/host/);
  await refused(client.put('config/plain', `[${first.replace('age', '\\u0061ge')}]`), 'secret', /at \/0\/password/);
});

test('a secret that was copied from another field or document is refused, even with force', async () => {
  await using fixture = await setUp();
  const { client } = fixture;
  const copied = /encrypted for another field, document or namespace/;
  await refused(client.put(key, first.replace(/"password":(".*")/, '"tls":{"key":$1}')), 'secret', copied);
  await refused(manage(client.namespace('eu/'), 'db', { schema, recipients }, first), 'secret', copied);
  await manage(client, 'copy', { schema, recipients }, '{}');
  await refused(client.put('config/copy', first, { emergency: 'forced' }), 'secret', copied);
  await refused(setConfigs(client, [{ name: 'unmanaged', text: first }]), 'secret', copied);
});

test('after a change of recipients, only changed secrets need the new ones, and a rollback still works', async () => {
  await using fixture = await setUp();
  const { client } = fixture;
  await updatePolicy(client, 'db', (policy) => ({ ...policy, recipients: newRecipients }));
  const edited = first.replace('{', '{"host":"db2",');
  await client.put(key, edited);
  await refused(client.put(key, second), 'secret', /for other recipients/);
  await client.put(key, rekeyed);
  await rollbackConfig(client, 'db');
  assert.equal((await client.get(key))?.text(), edited);
});

test('a policy cannot leave a secret unprotected', async () => {
  await using fixture = await setUp();
  const { client } = fixture;
  const change = async (name: string, policy: Policy): Promise<unknown> => updatePolicy(client, name, () => policy);
  await refused(change('db', { schema }), 'record', /needs recipients/);
  await refused(change('db', { schema, recipients: [] }), 'record', /needs recipients/);
  await refused(change('db', { schema, recipients: ['ssh-ed25519 AAAA'] }), 'record', /must be an age public key/);
  const mistyped = recipients.map((one) => one.slice(0, -1) + (one.endsWith('q') ? 'p' : 'q'));
  await refused(change('db', { schema, recipients: mistyped }), 'record', /must be an age public key/);
  await refused(change('db', { schema, recipients: Array(17).fill(recipients[0]) }), 'record', /at most 16/);
  await refused(change('db', { recipients }), 'secret', /not a secret field/);
  await client.put('config/old', plain);
  await refused(change('old', { schema, recipients }), 'plaintext', /the stored value .* --encrypt/);
  await client.txn({
    then: [
      { put: policyKey(key), value: '{}' },
      { put: key, value: plain },
    ],
  });
});

test('members refuse secrets with more recipients than an application accepts', async () => {
  const file = `age-encryption.org/v1\n${'-> X25519 a\nb\n'.repeat(513)}--- mac\n`;
  const value = Buffer.from(first.replace(/YWdl[^"]+/, btoa(file)));
  assert.match((await validate({ schema, recipients, value }))?.message ?? '', /add up to 513, the limit is 512/);
});

test('a mark that members could not find without running the schema is refused', async () => {
  const problemOf = async (one: Schema): Promise<string> =>
    (await validate({ schema: one, recipients, value: null }))?.message ?? 'none';
  const hidden = [
    { items: marked },
    { additionalProperties: marked },
    { properties: { a: { anyOf: [marked, { type: 'null' }] } } },
    { allOf: [{ properties: { a: marked } }] },
    { $defs: { a: marked } },
    { $defs: { properties: { properties: { a: marked } } } },
  ];
  for (const one of hidden) assert.match(await problemOf(one), /reachable through properties alone/);
  for (const $ref of ['#', '#/properties/a'])
    assert.match(await problemOf({ properties: { a: marked, b: { $ref } } }), /must not lead to a secret field/);
  assert.match(await problemOf({ type: 'object', writeOnly: true }), /must be "string"/);
  assert.match(await problemOf({ type: 'string', writeOnly: 'true' }), /must be true or false/);
  // Pydantic generates the first.
  for (const one of [
    { ...marked, format: 'password' },
    { properties: { properties: marked, a: { writeOnly: false } } },
  ])
    assert.equal(await problemOf(one), 'none');
});

test('a write makes a member parse a bounded number of policies, and a long path fits into the error', async () => {
  await using fixture = await setUp();
  const { client } = fixture;
  const compare = { key, target: 'value', op: '=', value: first } as const;
  await assert.rejects(client.txn({ if: Array.from({ length: 65 }, () => compare), then: [{ delete: 'other' }] }), {
    code: 'TOO_LARGE',
  });
  const name = 'n'.repeat(60_000);
  await manage(client, 'long', { schema: { properties: { [name]: marked } }, recipients }, '{}');
  await refused(client.put('config/long', JSON.stringify({ [name]: 'hunter2' })), 'plaintext');
});

test('an application gets plaintext, and neither its cache nor its reports have any', async () => {
  await using cluster = await ConfigCluster.start({ time: 'real' });
  const errors: unknown[] = [];
  const [owner, client] = [await cluster.connect(), await cluster.connect({ onError: (error) => errors.push(error) })];
  const rollout = { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 };
  await manage(owner, 'db', { schema, recipients, rollout }, first);
  const fail = (kind: string, password: string): void => {
    if (password === `bad for ${kind}`) throw new Error(`cannot log in with ${password}`);
  };
  const quoting: StandardSchema<unknown, { password: string }> = {
    '~standard': {
      version: 1,
      vendor: 'test',
      validate: (input) => {
        const value = input as { password: string };
        fail('throwing', value.password);
        return value.password === 'bad for schema'
          ? { issues: [{ message: value.password, path: ['password'] }] }
          : { value };
      },
    },
  };
  const saved: string[] = [];
  const db = await secretConfig(client, 'db', quoting, {
    identity,
    cache: { load: async () => null, save: async (text) => void saved.push(text) },
    rollout: instance({ id: 'app', health: (): void => fail('health', db.value.password) }),
  });
  db.on('change', ({ value }) => fail('listener', value.password));
  assert.deepEqual(db.value, { password: 'one' });
  const release = async (text: string): Promise<string> => {
    await setConfigs(owner, [{ name: 'db', text }]);
    const { outcome, state } = (await cluster.ended(owner, 'db')).release;
    return outcome ?? state;
  };
  assert.match(await release(await encrypted('bad for schema')), /password: does not match the schema$/);
  assert.match(await release(await encrypted('bad for throwing')), /the schema threw an error$/);
  assert.match(await release(await encrypted('bad for health')), /the health check failed$/);
  assert.match(await release(await encrypted('bad for listener')), /a listener failed$/);
  assert.match(await release(first.replace(/.{8}(?=.{8}"}$)/, 'AAAAAAAA')), /is damaged/);
  assert.equal(await release(await encrypted('good for all')), 'completed');
  await cluster.until(() => saved.length > 1);
  assert.deepEqual(db.value, { password: 'good for all' });
  assert.doesNotMatch(saved.join(), /good for all/);
  const [ofSchema, ...others] = errors;
  assert.match(inspect(ofSchema), /^(?![^]*bad for)Error: the schema threw an error\n +at .*secrets\.test/);
  const messages = others.map((error) => (error as Error).message);
  assert.deepEqual(messages, ['cannot log in with bad for health', 'cannot log in with bad for listener']);
});
