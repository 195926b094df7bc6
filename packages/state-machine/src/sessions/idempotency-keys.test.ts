import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits, type Operation } from '@conclave/protocol';
import { commandOf, encodeEntry, type Header, MachineMember } from '../../testing/member.ts';
import { one, put, remove } from '../../testing/operations.ts';
import { bytes } from '../../testing/plain.ts';
import type { Applied } from '../apply.ts';
import { maxEvictionsPerEntry, reservedIdempotencyKeys } from '../bounds.ts';

const write = put('a', '1');
const flood = { client: '10.0.0.1', connection: 1 };

test('an idempotency key can be reused after its TTL', () => {
  const member = new MachineMember();
  assert.equal(member.do(write, withKey('once', { clusterTimeMs: 1_000 })).repeated, false);
  const expiresAtMs = 1_000 + limits.idempotencyTtlMs;
  assert.equal(member.do(write, withKey('once', { clusterTimeMs: expiresAtMs - 1 })).repeated, true);
  assert.equal(member.do(write, withKey('once', { clusterTimeMs: expiresAtMs })).repeated, false);
  assert.equal(member.machine.revision, 3);
});

test('an expired key can be reused before it is evicted', () => {
  const member = new MachineMember();
  const count = maxEvictionsPerEntry * 3;
  for (let i = 0; i < count; i++) member.do(write, withKey(`${i}`));
  const later = { clusterTimeMs: limits.idempotencyTtlMs };
  assert.equal(member.do(write, withKey(`${count - 1}`, later)).repeated, false);
  assert.equal(member.do(write, withKey(`${count - 1}`, later)).repeated, true);
  for (let i = 0; i < 3; i++) member.do(write, later);
  assert.equal(member.do(write, withKey(`${count - 1}`, later)).repeated, true, 'eviction keeps the new record');
});

test('reusing a key for another command is rejected without revealing the cached response', () => {
  const member = new MachineMember();
  member.do(put('a', 'secret'));
  const first = withKey('deploy', { author: 'ann' });
  const readAndRemove = remove(one('a'), true);
  assert.equal(member.do(readAndRemove, first).response?.type, 'delete');
  const others: readonly (readonly [string, Operation, Header])[] = [
    ['another author', readAndRemove, withKey('deploy', { author: 'bob' })],
    ['no author', readAndRemove, withKey('deploy')],
    ['another operation', remove(one('b'), true), first],
    ['another type of operation', write, first],
  ];
  const assertRejected = (): void => {
    for (const [what, operation, header] of others) {
      const { repeated, response } = member.do(operation, header);
      assert.ok(response?.type === 'error', what);
      assert.deepEqual([response.code, response.outcome, repeated], ['INVALID_ARGUMENT', 'not-applied', false], what);
      assert.doesNotMatch(JSON.stringify(response), /secret|ann|delete/, what);
    }
  };
  assertRejected();
  member.checkpoint();
  member.restart();
  assertRejected();
  assert.equal(member.do(readAndRemove, first).repeated, true, 'the original caller still gets the cached response');
  // A client that reconnects retries from another address.
  assert.equal(member.do(readAndRemove, { ...first, flow: { client: '10.9.9.9', connection: 9 } }).repeated, true);
});

test('a flood of keys leaves room for other connections and clients and evicts no key', () => {
  const member = new MachineMember();
  let taken = 0;
  while (isAccepted(member.do(write, withKey(`${taken}`, { flow: flood })))) taken += 1;
  assert.ok(taken > limits.maxIdempotencyKeys / 3 && taken < limits.maxIdempotencyKeys / 2, `${taken} keys`);
  const others = (name: string): void => {
    assert.equal(isAccepted(member.do(write, withKey(`${name} 1`, { flow: flood }))), false, 'the flood');
    assert.equal(
      isAccepted(member.do(write, withKey(`${name} 2`, { flow: { ...flood, connection: 2 } }))),
      true,
      'its host',
    );
    assert.equal(
      isAccepted(member.do(write, withKey(`${name} 3`, { flow: { client: '10.0.0.2', connection: 1 } }))),
      true,
    );
  };
  others('before');
  assert.equal(member.do(write, withKey('0', { flow: flood })).repeated, true);
  member.checkpoint();
  member.restart();
  others('after a restart');
  // The flooding client recovers as soon as its keys start to expire.
  member.do(write, { clusterTimeMs: limits.idempotencyTtlMs });
  assert.equal(isAccepted(member.do(write, withKey('more', { flow: flood }))), true);
});

test('operator commands use a reserved quota when the client has used up its share', () => {
  const member = new MachineMember();
  const flow = flood;
  for (let i = 0; isAccepted(member.do(write, withKey(`${i}`, { flow }))); i++);
  const commands: readonly Operation[] = [
    { type: 'leaseRevoke', lease: 1 },
    { type: 'sessionClose', session: 1, loss: null },
    { type: 'compact', revision: 1, keepExtended: false },
    { type: 'clusterSet', leaseReads: true },
    { type: 'memberRole', member: 1, role: 'removed' },
  ];
  for (const command of commands) {
    assert.equal(isAccepted(member.do(command, withKey(command.type, { flow }))), true, command.type);
    assert.equal(member.do(command, withKey(command.type, { flow })).repeated, true, command.type);
  }
  assert.equal(isAccepted(member.do(write, withKey('no document', { flow, emergency: 'rollback' }))), false);
  assert.equal(isAccepted(member.do(put('config/a', '1'), withKey('document', { flow, emergency: 'rollback' }))), true);
  // One client cannot use up the reserved quota either.
  let more = 0;
  while (
    isAccepted(member.do({ type: 'compact', revision: 1, keepExtended: false }, withKey(`compact ${more}`, { flow })))
  )
    more += 1;
  assert.ok(more < reservedIdempotencyKeys / 2, `${more} keys`);
  assert.equal(isAccepted(member.do(commands[0]!, withKey('other', { flow: { ...flow, connection: 2 } }))), true);
  // Many clients together can, but that does not stop a host administrator.
  const revoke = (author: string): boolean =>
    isAccepted(
      member.do(
        commands[0]!,
        withKey('last', { author, rulesIndex: 0, flow: { client: `@${author}`, connection: 1 } }),
      ),
    );
  for (let i = 0; revoke(`intruder/${i}`); i++);
  assert.equal(revoke('host/1'), true);
});

test('one entry removes a bounded number of expired keys, however many commands it has', () => {
  const member = new MachineMember();
  for (let i = 0; i < maxEvictionsPerEntry * 2; i++) member.do(write, withKey(`${i}`));
  member.checkpoint();
  const command = encodeEntry([commandOf(write), commandOf(write)], { clusterTimeMs: limits.idempotencyTtlMs });
  member.apply({ term: 1, command });
  const { changes } = member.machine.takeCheckpoint();
  assert.equal(changes.filter(({ value }) => value === null).length, maxEvictionsPerEntry);
});

function withKey(name: string, header: Header = {}): Header {
  return { ...header, identity: { by: 'key', key: bytes(name) } };
}

/** Returns whether the command passed the idempotency key quota. */
function isAccepted({ response }: Applied): boolean {
  return response?.type !== 'error' || response.code !== 'LIMIT_EXCEEDED';
}
