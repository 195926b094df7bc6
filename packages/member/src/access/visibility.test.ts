import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Grant } from '@conclave/protocol';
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
