// Two clusters differ only in what the attacker may not read, so they must give the attacker the same answers.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { bytes } from '@conclave/member/testing/raw-client.ts';
import { grant, grantLease, SecureMembers, scope } from '@conclave/member/testing/secure-members.ts';
import { type ClientOperation, type Delete, type KeyRange, limits, type Put } from '@conclave/protocol';
import { acquire, named, read, txn, write } from './access-requests.ts';

const largest = new Uint8Array(limits.maxValueBytes);
const remove = (range: KeyRange): Delete => ({ type: 'delete', range, returnPrevious: false });
/** Lease 1 has ended. This fails a transaction after its other writes were checked, so the probe changes nothing. */
const failing = write('mine/last', { lease: 1 });
/** Large values of the attacker, which would expose any limit that also counts the size of unreadable ones. */
const padding = Array.from({ length: 15 }, (_, i) => `mine/pad/${i}`);

async function startWorld(secret: { readonly name: string; readonly value: Uint8Array }) {
  const cluster = await SecureMembers.start(1);
  after(async () => cluster.members.stop());
  const admin = cluster.admin();
  await admin.call({ type: 'leaseRevoke', lease: await grantLease(admin) });
  const lease = await grantLease(admin);
  const secrets: Put[] = [
    write('drop/password', { value: secret.value, lease }),
    write(`drop/${secret.name}`, { value: secret.value }),
    write('quota/password', { value: secret.value }),
  ];
  for (const put of [...secrets, ...padding.map((key) => write(key, { value: largest }))]) await admin.call(put);
  const prefixes = [{ prefix: bytes('quota/'), resource: 'bytes', limit: 0 }] as const;
  await admin.call({ type: 'quotaSet', prefixes, principals: [], cluster: [] });
  await admin.call({ type: 'namespaceSet', prefix: bytes(`${secret.name}/`), rolePrefix: secret.name });
  const unchanged = { ageMs: null, revisions: null, bytes: null, extendedAgeMs: null, extendedChanges: null };
  await admin.call({ type: 'retentionSet', ...unchanged, extendedPrefixes: [bytes('mine/'), bytes(secret.name)] });
  const { client } = await cluster.user(grant('keys write'), grant('keys read', 'mine/'), grant('sessions revoke'));
  const answer = async (operation: ClientOperation): Promise<unknown> => client.call(operation).catch(String);
  return { answer, lease };
}

const one = await startWorld({ name: 'a', value: bytes('short') });
const other = await startWorld({ name: 'b', value: largest });

const deletions = padding.map((key) => remove(scope(key)));
const probes: Readonly<Record<string, ClientOperation>> = {
  'deleting a key after padding': txn({ then: [...deletions, remove(scope('drop/password')), failing] }),
  'overwriting a key after padding': txn({ then: [...deletions, write('drop/password'), failing] }),
  'guessing a name after padding': txn({ then: [remove(scope('mine/pad/')), remove(scope('drop/b')), failing] }),
  'deleting a range after padding': txn({ then: [...deletions, remove(scope('drop/')), failing] }),
  'a probe in the else branch': txn({
    compares: [{ target: 'version', key: bytes('mine/none'), relation: '>', operand: 0 }],
    else: [...deletions, remove(scope('drop/password')), failing],
  }),
  'the largest transaction that needs no read permission': txn({
    then: [...deletions.slice(0, 6), remove(scope('drop/password')), failing],
  }),
  'a write over a quota': write('quota/new'),
  'the history of a readable key': { type: 'history', key: bytes('mine/none'), before: null, limit: 0 },
  'a count': read('drop/', { countOnly: true }),
  'a compare': txn({ compares: [{ target: 'version', key: bytes('drop/a'), relation: '>', operand: 0 }] }),
  'the keys of a lease': { type: 'leaseKeys', lease: one.lease, after: null, limit: 0 },
  'a lock': { type: 'lock', name: named('lock', 'a') },
  'an acquire': acquire('lock', 'a'),
  'the quotas': { type: 'quotas', principal: null },
  'the namespaces': { type: 'namespaces' },
  'the namespaces with documents': { type: 'namespacesInUse', content: 'documents', after: null },
  'a put': write('drop/a'),
};

for (const [name, probe] of Object.entries(probes)) {
  test(`${name} reveals nothing unreadable`, async () => {
    assert.deepEqual(await one.answer(probe), await other.answer(probe));
  });
}

test("filling another principal's lease does not reveal the size of its values", async () => {
  const fill = async ({ answer, lease }: typeof one): Promise<unknown> => {
    for (let i = 0; i < 15; i++) await answer(write(`mine/leased/${i}`, { value: largest, lease }));
    return answer(write('mine/leased/last', { value: largest, lease }));
  };
  assert.deepEqual(await fill(one), await fill(other));
});
