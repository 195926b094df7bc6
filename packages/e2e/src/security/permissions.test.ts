// Attacks by a principal that has valid credentials and wants more than its roles grant.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { bytes, type RawClient, someSecret } from '@conclave/member/testing/raw-client.ts';
import {
  grant,
  grantLease,
  handshakeOf,
  outcomeOf,
  SecureMembers,
  scope,
  sha256,
  watch,
} from '@conclave/member/testing/secure-members.ts';
import {
  auditKey,
  decodeResult,
  decodeStatsResult,
  encodeOperation,
  encodeResult,
  encodeStatsQuery,
  type Result,
} from '@conclave/protocol';
import { acquire, assertDenied, between, count, named, read, txn, write } from './access-requests.ts';

const cluster = await SecureMembers.start(1);
after(async () => cluster.members.stop());
const { client: victim } = await cluster.user(grant('keys write'), grant('locks hold'), grant('elections hold'));
const { client: attacker } = await cluster.user(grant('keys read', 'mine/'), grant('keys write', 'mine/'));
await victim.call(write('hidden'));

test('open-ended-watch: permission for one key does not allow watching the keys after it', async () => {
  const { client } = await cluster.user(grant('keys read', 'a'));
  assert.equal(await outcomeOf(client, watch(scope('a'))), 'watchCreated');
  assert.equal(await outcomeOf(client, watch(between('a', ''))), 'PERMISSION_DENIED');
  assert.equal(await outcomeOf(client, watch(between('a', 'z'))), 'PERMISSION_DENIED');
});

test('write-in-else: a write in the else branch is checked', async () => {
  const compares = [{ target: 'version', key: bytes('mine/none'), relation: '>', operand: 0 }] as const;
  await attacker.call(txn({ compares, else: [write('mine/a')] }));
  await assertDenied(attacker.call(txn({ compares, else: [write('planted')] })));
  assert.equal(await count(cluster.admin(), 'planted'), 0);
});

test('previous-value: a transaction returns no previous value without read, and uses no foreign lease', async () => {
  const { client } = await cluster.user(grant('keys write'));
  await assertDenied(client.call(txn({ then: [write('hidden', { returnPrevious: true })] })));
  await assertDenied(client.call(txn({ then: [{ type: 'delete', range: scope('hidden'), returnPrevious: true }] })));
  await assertDenied(client.call(txn({ then: [write('a', { lease: await grantLease(victim) })] })));
});

test('compare-oracle: compares and guards reveal nothing about unreadable keys and locks', async () => {
  const guess = async (value: string): Promise<unknown> => {
    const compares = [{ target: 'value', key: bytes('hidden'), relation: '=', operand: bytes(value) }] as const;
    return attacker.call(txn({ compares, then: [write('mine/a')] })).catch(String);
  };
  assert.equal(await guess('value'), 'Error: PERMISSION_DENIED user-2 lacks the permission keys read on "hidden"');
  assert.equal(await guess('wrong'), await guess('value'));
  const guard = { target: 'lock', name: named('lock', 'hidden'), fence: 1, holder: null } as const;
  await assertDenied(attacker.call(txn({ compares: [guard] })));
});

test('a range that ends before its start does not count the keys in between', async () => {
  assert.equal(await count(attacker, between('mine/', 'a')), 0);
  await attacker.call({ type: 'delete', range: between('mine/', 'a'), returnPrevious: false });
  assert.equal(await count(cluster.admin(), 'hidden'), 1);
});

test("lease-keys: another principal's lease does not reveal its keys", async () => {
  const lease = await grantLease(victim);
  await victim.call(write('leased', { lease }));
  const query = { type: 'leaseKeys', lease, after: null, limit: 0 } as const;
  assert.deepEqual(await victim.call(query), { type: 'leaseKeys', keys: [bytes('leased')], more: false });
  await assertDenied(attacker.call(query));
});

test("foreign-lease: another principal's lease cannot be renewed or revoked", async () => {
  const lease = await grantLease(victim);
  const keepalive = (id: number) => ({ type: 'keepalive', id, leases: [lease], holds: [] }) as const;
  assert.equal(await outcomeOf(attacker, keepalive), 'PERMISSION_DENIED');
  await assertDenied(attacker.call({ type: 'leaseRevoke', lease }));
  await assertDenied(attacker.call({ type: 'sessionClose', session: await victim.openSession(60_000), loss: null }));
  assert.equal(await outcomeOf(victim, keepalive), 'keepaliveResponse');
});

test('foreign-lease: a lease cannot be revoked by guessing its ID while it is being granted', async () => {
  const lease = (await grantLease(attacker)) + 1;
  const granted = grantLease(victim);
  await assertDenied(attacker.call({ type: 'leaseRevoke', lease }));
  assert.equal(await granted, lease);
});

test('reserved-keys: a grant for all keys includes neither elections nor audit records', async () => {
  await victim.call(acquire('election', 'primary'), { session: await victim.openSession(60_000), sequence: 1 });
  const { client } = await cluster.user(grant('keys read'));
  for (const range of [scope('\0eprimary'), scope('\0arules'), between('\0', ''), between('\0e', 'z')]) {
    await assertDenied(client.call(read(range)));
    assert.equal(await outcomeOf(client, watch(range)), 'PERMISSION_DENIED');
  }
  assert.equal(await count(client, between('', '\u0001')), 0);
  assert.equal(await count(client, between('', '\0f')), 0);
});

test("stolen-session: a session's secret is useless to another principal, even to an admin", async () => {
  const secret = someSecret();
  const session = await victim.openSession(60_000, secret);
  for (const thief of [attacker, cluster.admin()]) {
    assert.equal(await thief.resume({ session, secret, epoch: 5 }), null);
    await assertDenied(thief.openSession(60_000, secret));
  }
  await victim.call(write('a'), { session, sequence: 1 });
  await assert.rejects(attacker.call(write('mine/a'), { session, sequence: 1 }), /FENCED/);
  assert.equal(await victim.resume({ session, secret, epoch: 1 }), 60_000);
});

async function grantOnce(client: RawClient): Promise<Result> {
  const operation = encodeOperation({ type: 'leaseGrant', ttlMs: 60_000 });
  const identity = { by: 'key', key: bytes('order-17') } as const;
  const response = await client.request((id) => ({
    type: 'mutate',
    id,
    identity,
    reason: null,
    emergency: null,
    deadlineMs: null,
    operation,
  }));
  return response.type === 'result' ? decodeResult(response.result) : assert.fail(JSON.stringify(response));
}

test("reused-idempotency-key: another principal's key returns no response, and is not even visibly in use", async () => {
  const first = await grantOnce(victim);
  assert.notDeepEqual(await grantOnce(attacker), first);
  assert.deepEqual(await grantOnce(victim), first);
});

test('hash-disclosure: no query, audit record or log line contains a token or its hash', async () => {
  const { client, name, token } = await cluster.user('admin');
  const results = [
    await client.call({ type: 'rules' }),
    await client.call({ type: 'history', key: auditKey('rules'), before: null, limit: 0 }),
    await client.call(read(between('\0', ''))),
  ];
  const reports = JSON.stringify([await client.wait('welcome'), cluster.audit, cluster.members.logs]);
  const hash = Buffer.from(sha256(bytes(token)));
  const forms = [
    token,
    hash,
    hash.join(),
    ...(['hex', 'base64', 'latin1'] as const).map((form) => hash.toString(form)),
  ];
  for (const output of [...results.map((result) => Buffer.from(encodeResult(result))), Buffer.from(reports)]) {
    assert.ok(output.includes(name), 'the output does not describe the token');
    assert.deepEqual(
      forms.filter((form) => output.includes(form)),
      [],
    );
  }
  assert.equal(await handshakeOf(cluster.connect({ credentials: hash.toString('hex') })), 'UNAUTHENTICATED');
});

test("a deadlock error does not name the locks of another principal's requests", async () => {
  const { client } = await cluster.user(grant('locks hold', 'shared/'));
  const [mine, theirs] = [await client.openSession(60_000), await victim.openSession(60_000)];
  await client.call(acquire('lock', 'shared/a'), { session: mine, sequence: 1 });
  const steps = [
    ['shared/b', []],
    ['private', []],
    ['private', [1]],
    ['shared/a', [2]],
  ] as const;
  for (const [i, [name, heldLocks]] of steps.entries()) {
    await victim.call({ ...acquire('lock', name), heldLocks }, { session: theirs, sequence: i + 1 });
  }
  const closing = client.call({ ...acquire('lock', 'shared/b'), heldLocks: [1] }, { session: mine, sequence: 2 });
  await assert.rejects(closing, /^(?!.*private).*DEADLOCK.*shared\/b.*another principal/);
});

test('inspecting a member lists its clients only with sessions read', async () => {
  const query = encodeStatsQuery({ about: 'member', member: null });
  for (const right of [grant('cluster read'), 'viewer']) {
    const { client } = await cluster.user(right);
    const response = await client.request((id) => ({ type: 'statsRequest', id, query }));
    const stats = response.type === 'statsResponse' ? decodeStatsResult(response.result) : assert.fail(response.type);
    assert.equal(stats.about === 'member' && stats.details.clients.length > 0, right === 'viewer');
  }
});

test('shares of a lock queue go by principal, so a flood does not shut out others at the same address', async () => {
  const { client, name } = await cluster.user(grant('locks hold'));
  const flood = async (): Promise<void> => {
    for (let sessions = 0; sessions < 10; sessions++) {
      const session = await client.openSession(60_000);
      for (let sequence = 1; sequence <= 1_000; sequence++) {
        const identity = { by: 'session', session, sequence, acknowledgedBelow: 1, epoch: 0 } as const;
        const operation = encodeOperation(acquire('lock', 'busy'));
        client.send({
          type: 'mutate',
          id: 1e6 + sequence,
          identity,
          reason: null,
          emergency: null,
          deadlineMs: null,
          operation,
        });
      }
      await client.call(acquire('lock', 'busy'), { session, sequence: 1_001 });
    }
  };
  await assert.rejects(flood(), new RegExp(`LIMIT_EXCEEDED client @${name} has used up its share`));
  await victim.call(acquire('lock', 'busy'), { session: await victim.openSession(60_000), sequence: 1 });
});
