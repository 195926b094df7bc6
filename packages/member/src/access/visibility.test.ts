import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeStatsResult, encodeStatsQuery, type Grant } from '@conclave/protocol';
import { bytes } from '../../testing/raw-client.ts';
import { grant, SecureMembers } from '../../testing/secure-members.ts';

test('a caller sees the namespaces that its grants touch, and the usage of those that they cover', async (context) => {
  const cluster = await SecureMembers.start(1);
  context.after(() => cluster.members.stop());
  for (const name of ['bank', 'shop'])
    await cluster.admin().call({ type: 'namespaceSet', prefix: bytes(`${name}/`), rolePrefix: name });
  const cases: readonly (readonly [readonly (Grant | string)[], string])[] = [
    [['admin'], 'bank 0, shop 0'],
    [['viewer'], 'bank 0, shop 0'],
    [[grant('keys read', 'shop/')], 'shop 0'],
    [[grant('keys read', 'shop/config/')], 'shop hidden'],
    [[grant('locks hold', 'bank/')], 'bank hidden'],
    [[grant('locks read', 'bank/'), grant('cluster read')], 'bank 0'],
    [[grant('keys read', 'bank/config/'), grant('cluster read')], 'bank hidden'],
    [[grant('keys write'), grant('keys read', 'bank0'), grant('keys read', 'shop.')], ''],
  ];
  for (const [rights, expected] of cases) {
    const result = await (await cluster.user(...rights)).client.call({ type: 'namespaces' });
    assert.ok(result.type === 'namespaces', result.type);
    assert.equal(
      result.namespaces.map(({ rolePrefix, usage }) => `${rolePrefix} ${usage?.keys ?? 'hidden'}`).join(', '),
      expected,
    );
  }
});

test('on call sees no quota of another namespace or principal, in the list or in the timeline', async (context) => {
  const cluster = await SecureMembers.start(1);
  context.after(() => cluster.members.stop());
  const onCall = await cluster.user(grant('cluster read'), grant('locks read', 'shop/'));
  const monitor = await cluster.user(grant('cluster read'), grant('locks read'));
  const none = { type: 'quotaSet', prefixes: [], principals: [], cluster: [] } as const;
  for (const prefix of ['bank/', 'shop/'])
    await cluster.admin().call({ ...none, prefixes: [{ prefix: bytes(prefix), resource: 'keys', limit: 5 }] });
  await cluster.admin().call({ ...none, principals: [{ principal: monitor.name, resource: 'sessions', limit: 5 }] });
  const names = ['bank/', 'shop/', monitor.name];
  for (const [{ client }, expected] of [
    [onCall, ['shop/']],
    [monitor, names],
  ] as const) {
    const quotas = await client.call({ type: 'quotas', principal: null });
    assert.ok(quotas.type === 'quotas', quotas.type);
    const listed = new Set([
      ...quotas.prefixes.map(({ prefix }) => Buffer.from(prefix).toString()),
      ...quotas.principals.map(({ principal }) => principal),
    ]);
    assert.deepEqual(
      names.filter((name) => listed.has(name)),
      expected,
    );

    const query = encodeStatsQuery({ about: 'incidents', sinceMs: 0 });
    const response = await client.request((id) => ({ type: 'statsRequest', id, query }));
    assert.ok('result' in response, response.type);
    const stats = decodeStatsResult(response.result);
    assert.ok(stats.about === 'incidents', stats.about);
    const changes = stats.incidents.map(({ detail }) => detail).filter((detail) => detail.includes('quota'));
    assert.deepEqual(
      names.filter((name) => changes.join().includes(name)),
      expected,
    );
  }
});
