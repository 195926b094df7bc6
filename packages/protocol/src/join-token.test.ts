import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeJoinToken, encodeJoinToken } from './join-token.ts';

const token = {
  clusterId: 'tëst→0123456789ab',
  member: 4,
  secret: Uint8Array.from({ length: 16 }, (_, i) => 250 - i * 13),
  clientUrl: 'ws://10.0.0.4:7400',
  peerUrl: 'ws://10.0.0.4:7500',
  members: [{ id: 1, clientUrl: 'ws://10.0.0.1:7400', peerUrl: 'ws://10.0.0.1:7500', key: 'key-1' }],
};

test('a join token is URL-safe and survives a round trip', () => {
  const encoded = encodeJoinToken(token);
  assert.match(encoded, /^[\w-]+$/);
  assert.deepEqual(decodeJoinToken(` ${encoded}\n`), token);
  const withKey = { ...token, secret: new Uint8Array(32).fill(255) };
  assert.deepEqual(decodeJoinToken(encodeJoinToken(withKey)), withKey);
});

test('a truncated, malformed or newer join token is rejected', () => {
  const encoded = encodeJoinToken(token);
  const tamper = (change: (fields: unknown[]) => void): string => {
    const fields = JSON.parse(Buffer.from(encoded, 'base64url').toString()) as unknown[];
    change(fields);
    return Buffer.from(JSON.stringify(fields)).toString('base64url');
  };
  const malformed = [
    'nonsense',
    '%',
    encoded.slice(0, -9),
    tamper((fields) => fields.splice(3, 1, 'c2hvcnQ')),
    tamper((fields) => fields.splice(3, 1, '%')),
    tamper((fields) => fields.splice(6, 1, [])),
    tamper((fields) => fields.splice(2, 1, 0)),
    tamper((fields) => fields.splice(0, 1, 2)),
  ];
  for (const text of malformed) assert.throws(() => decodeJoinToken(text), /join token: malformed/, text);
  assert.throws(() => decodeJoinToken(tamper((fields) => fields.splice(0, 1, 3))), /version 3, expected 1 or 2/);
});
