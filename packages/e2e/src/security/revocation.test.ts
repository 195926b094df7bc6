// Attacks by a principal whose permissions or credentials have just been taken away.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import {
  grant,
  grantLease,
  handshakeOf,
  outcomeOf,
  SecureMembers,
  scope,
  watch,
} from '@conclave/member/testing/secure-members.ts';
import { until } from '@conclave/member/testing/until.ts';
import { encodeOperation, type RuleChange } from '@conclave/protocol';
import { acquire, assertDenied, count, named, read, write } from './access-requests.ts';

// The members are open, so that only the replicated state makes them enforce the rules.
const cluster = await SecureMembers.start(3, {
  access: 'open',
  electionMs: 1_000,
  tuning: { raft: { keptLogEntries: 4, keptLogBytes: 65_536 } },
});
after(async () => cluster.members.stop());
await cluster.change({ type: 'modeSet', mode: 'enforce' });
const { ids } = cluster.members;

/** Gets a request authorized by the old rules, but logged after `change`. Stalled disks keep both from committing. */
async function overtake<T>(change: RuleChange, request: () => Promise<T>): Promise<T> {
  const { stats } = cluster.member();
  const resumes = ids.map((id) => cluster.members.stallDisk(id));
  const changed = cluster.change(change);
  await until(() => stats.counts.pending >= 1);
  const results = Promise.all([request(), changed]);
  await until(() => stats.counts.pending >= 2);
  for (const resume of resumes) resume();
  return (await results)[0];
}

test('event-after-revocation: a revoked watch sends no further event or key name, on any member', async () => {
  const user = await cluster.user('admin', grant('keys read', 'kept/'));
  const clients = ids.map((id) => cluster.connect({ credentials: user.token }, id));
  for (const client of clients) {
    assert.equal(await handshakeOf(client), 'welcome');
    // The second watch would see the audit record of the revocation itself.
    for (const keys of ['lost/', '\0arules', 'kept/']) await client.request(watch(scope(keys)));
  }
  await cluster.change({ type: 'principalSet', principal: { name: user.name, roles: [user.name] } });
  for (const key of ['lost/a', 'kept/a']) await cluster.admin().call(write(key));
  for (const client of clients) {
    assert.deepEqual((await client.wait('watchEvents')).watches, [3]);
    const ended = client.received.filter((message) => message.type === 'watchEnded').map(({ error }) => error?.code);
    assert.deepEqual(ended, ['PERMISSION_DENIED', 'PERMISSION_DENIED']);
  }
});

test('write-after-revocation: a write authorized before a revocation but logged after it does nothing', async () => {
  const { client, name } = await cluster.user(grant('keys write'));
  await assertDenied(overtake({ type: 'roleSet', role: { name, grants: [] } }, async () => client.call(write('late'))));
  for (const id of ids) assert.equal(await count(cluster.admin(id), 'late'), 0);
});

test('write-after-revocation: a write in flight does nothing after its token is revoked', async () => {
  const { client, name } = await cluster.user(grant('keys write'));
  await overtake({ type: 'tokenRevoke', id: name }, async () => void client.call(write('later')));
  assert.equal((await client.wait('goodbye')).error.code, 'UNAUTHENTICATED');
  await cluster.admin().call(write('marker'));
  assert.equal(await count(cluster.admin(), 'later'), 0);
});

test("another principal's revocation does not fail or repeat the requests that it overtakes", async () => {
  const [{ client }, other] = [await cluster.user(grant('keys write')), await cluster.user()];
  const session = await client.openSession(60_000);
  await overtake({ type: 'principalDelete', name: other.name }, async () =>
    Promise.all([client.call(write('once'), { session, sequence: 1 }), client.openSession(60_000)]),
  );
  const result = await cluster.admin().call(read('once'));
  assert.equal(result.type === 'range' && result.entries[0]?.version, 1);
});

test('a read that waits across a revocation is refused', async () => {
  const user = await cluster.user(grant('keys read'));
  const minRevision = cluster.member().status.revision + 1;
  const request = {
    consistency: 'local',
    minRevision,
    deadlineMs: null,
    operation: encodeOperation(read('a')),
  } as const;
  const outcome = outcomeOf(user.client, (id) => ({ type: 'query', id, ...request }));
  await cluster.setGrants(user);
  assert.equal(await outcome, 'PERMISSION_DENIED');
});

test('a holder that loses its permission keeps the lock and can release it, but cannot upgrade it', async () => {
  const user = await cluster.user(grant('locks hold'));
  const { client } = user;
  const [session, name] = [await client.openSession(60_000), named('lock', 'held')];
  await client.call({ ...acquire('lock'), claims: [{ mode: 'shared', name }] }, { session, sequence: 1 });
  await cluster.setGrants(user);
  const state = await cluster.admin().call({ type: 'lock', name });
  assert.equal(state.type === 'lock' && state.lock.holders[0]?.owner, user.name);
  const upgrade = { type: 'lockConvert', sequence: 1, mode: 'exclusive', wait: false, heldLocks: [] } as const;
  await assertDenied(client.call(upgrade, { session, sequence: 2 }));
  const released = await client.call({ type: 'lockCancel', sequence: 1, loss: null }, { session, sequence: 3 });
  assert.equal(released.type === 'lockCancel' && released.was, 'held');
});

test('a blocked principal is disconnected from every member, and its session still expires', async () => {
  const { client, name, token } = await cluster.user(grant('keys write'));
  await client.call(write('presence', { lease: await client.openSession(2_000) }));
  const clients = ids.map((id) => cluster.connect({ credentials: token }, id));
  await Promise.all(clients.map(handshakeOf));
  await cluster.change({ type: 'blockSet', principal: name, blocked: true });
  for (const blocked of clients) assert.equal((await blocked.wait('goodbye')).error.message, `${name} is blocked`);
  const admin = cluster.admin();
  await until(async () => (await count(admin, 'presence')) === 0);
  await cluster.change({ type: 'blockSet', principal: name, blocked: false });
  assert.equal(await handshakeOf(cluster.connect({ credentials: token })), 'welcome');
});

test('a new token, grant or lease works at once on a member that has not applied it yet', async () => {
  for (const id of ids) {
    const user = await cluster.user();
    const client = cluster.connect({ credentials: user.token }, id);
    assert.equal(await handshakeOf(client), 'welcome');
    await cluster.setGrants(user, grant('keys write'));
    await client.call(write('a'));
    await client.call(write('a', { lease: await grantLease(user.client) }));
  }
});

test('rules-after-restart: access rules and owners survive a snapshot and a restart', async () => {
  const [kept, revoked] = [await cluster.user(grant('keys write')), await cluster.user('admin')];
  const [own, foreign] = [await grantLease(kept.client), await grantLease(cluster.admin())];
  const lagging = cluster.members.leader === 3 ? 2 : 3;
  const connected = cluster.connect({ credentials: revoked.token }, lagging);
  assert.equal(await handshakeOf(connected), 'welcome');
  cluster.members.isolate(lagging);
  await cluster.change({ type: 'tokenRevoke', id: revoked.name });
  await cluster.setGrants(kept, grant('keys read', 'kept/'));
  assert.equal(await handshakeOf(cluster.connect({ credentials: 'unknown' }, lagging)), 'UNAVAILABLE');
  for (let i = 0; i < 16; i++) await cluster.admin().call(write('filler', { value: new Uint8Array(300_000) }));
  const { applied } = cluster.member();

  const assertRules = async (id: number): Promise<void> => {
    await until(() => cluster.member(id).applied >= applied && cluster.member(id).unready === null);
    await count(cluster.admin(id), 'a');
    assert.equal(await handshakeOf(cluster.connect({}, id)), 'UNAUTHENTICATED');
    assert.equal(await handshakeOf(cluster.connect({ credentials: revoked.token }, id)), 'UNAUTHENTICATED');
    const client = cluster.connect({ credentials: kept.token }, id);
    await client.call(read('kept/'));
    await assertDenied(client.call(read('filler')));
    await client.call({ type: 'lease', lease: own });
    await assertDenied(client.call({ type: 'lease', lease: foreign }));
  };
  cluster.members.rejoin(lagging);
  assert.match((await connected.wait('goodbye')).error.message, /snapshot/);
  await assertRules(lagging);
  await cluster.members.stop();
  await cluster.members.start();
  for (const id of ids) await assertRules(id);
});
