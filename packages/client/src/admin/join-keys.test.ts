import assert from 'node:assert/strict';
import { createECDH } from 'node:crypto';
import { test } from 'node:test';
import { decodeJoinToken } from '@conclave/protocol';
import { joinKeys } from '@conclave/protocol/src/join-keys.ts';
import { sha256 } from '@noble/hashes/sha2.js';
import { Harness } from '../../testing/harness.ts';
import { addMember, listMembers } from './members.ts';

const secret = new Uint8Array(32).fill(4);
const message = Uint8Array.of(1, 2, 3);

// Member tables store the hash of this form, so it must never change.
test('the public half of a join key is its compressed P-256 point', () => {
  const pair = createECDH('prime256v1');
  pair.setPrivateKey(secret);
  assert.deepEqual(Buffer.from(joinKeys.publicKey(secret)), pair.getPublicKey(null, 'compressed'));
});

test('any 32 bytes can sign, and a signature fits only its key and message', () => {
  for (const byte of [0, 5, 255]) {
    const other = new Uint8Array(32).fill(byte);
    const [publicKey, signature] = [joinKeys.publicKey(other), joinKeys.sign(other, message)];
    assert.equal(joinKeys.verify(publicKey, message, signature), true);
    assert.equal(joinKeys.verify(publicKey, Uint8Array.of(1), signature), false);
    assert.equal(joinKeys.verify(joinKeys.publicKey(secret), message, signature), false);
    assert.equal(joinKeys.verify(publicKey, message, signature.subarray(1)), false);
    assert.equal(joinKeys.verify(publicKey.subarray(1), message, signature), false);
    assert.equal(joinKeys.verify(publicKey, message, new Uint8Array(64)), false);
  }
});

for (const [level, bytes] of [
  [1, 16],
  [2, 32],
] as const) {
  test(`a member joins with the secret of ${bytes} bytes that addMember creates at level ${level}`, async (context) => {
    const harness = await Harness.start(context, 3, undefined, { hash: sha256, joinKeys });
    const { client, network } = await harness.client();
    network.filters.replace = (reply) =>
      reply.type === 'status' ? { ...reply, status: { ...reply.status, level } } : reply;
    const { id, token } = await addMember(client, { clientUrl: 'ws://new:1', peerUrl: 'ws://new:2' });
    const decoded = decodeJoinToken(token);
    assert.equal(decoded.secret.length, bytes);
    await harness.cluster.join(id, decoded.secret);
    await harness.sleep(5_000);
    assert.equal((await listMembers(client)).at(-1)?.key, `key-${id}`);
  });
}
