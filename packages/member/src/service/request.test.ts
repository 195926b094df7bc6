import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Member } from '@conclave/member';
import { encodeOperation } from '@conclave/protocol';
import { startMembers } from '../../testing/cluster.ts';
import { bytes, get, put, RawClient } from '../../testing/raw-client.ts';
import { grant, outcomeOf, SecureMembers, scope, watch } from '../../testing/secure-members.ts';
import { bounds } from '../settings.ts';

test('slow and rejected requests are logged with their IDs, but without keys or values', async (context) => {
  const cluster = await startMembers(1);
  context.after(() => cluster.stop());
  const client = new RawClient(cluster.member(1) as Member);
  const { revision } = await client.wait('welcome');
  const session = await client.openSession(60_000);
  await assert.rejects(client.call(put('secret', 'secret'), { session: session + 1, sequence: 7 }), /FENCED/);
  const resume = cluster.stallDisk(1);
  const write = client.call(put('secret', 'secret'), { session, sequence: 1 });
  const operation = encodeOperation(get('secret'));
  const read = { type: 'query', id: 99, consistency: 'local', minRevision: revision + 1, deadlineMs: null } as const;
  client.send({ ...read, operation });
  await cluster.sleep(bounds.slowRequestMs + 10);
  resume();
  await write;
  await client.response('result', 99);
  const logs = cluster.logs.filter(({ fields }) => 'request' in fields);
  assert.deepEqual(
    logs.map(({ fields: { author, code, operation: type, request, sequence, session: by }, message }) => {
      return [message, author, request, by, sequence, type ?? code];
    }),
    [
      ['rejected a request', 'test', 2, session + 1, 7, 'FENCED'],
      ['slow request', 'test', 3, session, 1, 'put'],
      ['slow request', 'test', 99, undefined, undefined, 'range'],
    ],
  );
  assert.equal(Number(logs[1]?.fields['tookMs']) >= bounds.slowRequestMs, true);
  assert.doesNotMatch(JSON.stringify(logs), /secret/);
});

test('a write, a watch and a connection over a quota are logged with the reason', async (context) => {
  const cluster = await SecureMembers.start(1);
  context.after(() => cluster.members.stop());
  const { client, name: principal, token } = await cluster.user(grant('keys read'), grant('keys write'));
  await client.wait('welcome');
  await cluster.admin().call({
    type: 'quotaSet',
    cluster: [],
    prefixes: [{ prefix: bytes('a'), resource: 'keys', limit: 0 }],
    principals: [
      { principal, resource: 'watches', limit: 0 },
      { principal, resource: 'connections', limit: 1 },
    ],
  });
  await assert.rejects(client.call(put('a', '')), /LIMIT_EXCEEDED/);
  await outcomeOf(client, watch(scope('a')));
  await cluster.connect({ credentials: token }).wait('goodbye');
  assert.deepEqual(
    cluster.members.logs.flatMap(({ fields }) => (fields['code'] === 'LIMIT_EXCEEDED' ? fields['reason'] : [])),
    [
      'the prefix "a" would exceed its quota of 0 keys',
      'user-1 would have 1 watches on this member; the quota is 0',
      'user-1 would have 2 connections to this member; the quota is 1',
    ],
  );
});
