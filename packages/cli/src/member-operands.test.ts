import assert from 'node:assert/strict';
import { test } from 'node:test';
import { resolveMember, resolveUrls } from './member-operands.ts';

const at = (id: number, host: string, role: 'voter' | 'removed' = 'voter') =>
  ({ id, role, clientUrl: `wss://${host}:443`, peerUrl: `ws://${host}:7500` }) as const;
const members = [at(1, 'db-1.shop.svc', 'removed'), at(2, '10.0.0.12'), at(3, '[fd00::3]'), at(4, 'db-1.shop.svc')];

test('a host or its first label selects the current member there, and never a mere prefix', () => {
  const operands = ['db-1', 'DB-1.shop.svc', '10.0.0.12', 'fd00::3', '1', '10'];
  assert.deepEqual(
    operands.map((operand) => resolveMember(operand, members)),
    [4, 4, 2, 3, 1, 10],
  );
  for (const prefix of ['db', '10.0.0.1', '']) assert.throws(() => resolveMember(prefix, members), /no member has/);
  assert.throws(() => resolveMember('db-1', [...members, at(5, 'db-1.bank.svc')]), /members 4, 5 all have the host/);
});

test('a new host gets the schemes and ports of the members, if they agree', () => {
  assert.deepEqual(resolveUrls('db-5', members), { clientUrl: 'wss://db-5:443', peerUrl: 'ws://db-5:7500' });
  assert.equal(resolveUrls('10.0.0.5', members).clientUrl, 'wss://10.0.0.5:443');
  assert.equal(resolveUrls('fd00::5', members).peerUrl, 'ws://[fd00::5]:7500');
  assert.throws(() => resolveUrls('db-5:7400', members), /ADDRESS must be CLIENT_URL,PEER_URL/);
  const mixed = [...members, { ...at(5, 'db-5'), peerUrl: 'ws://db-5:7501' }];
  assert.throws(() => resolveUrls('db-6', mixed), /differ in their schemes or ports/);
});
