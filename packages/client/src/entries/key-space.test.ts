import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness } from '../../testing/harness.ts';
import { type Key, KeySpace, type Selector } from './key-space.ts';

/** Simulates an unset variable or a missing JSON field. */
const missing = undefined as unknown as Key;
const whole = new KeySpace();

test('a range copies a Node.js Buffer instead of sharing its memory', () => {
  const prefix = Buffer.from('config/');
  const { end, key } = whole.range({ prefix });
  prefix.fill(0x78);
  assert.deepEqual([key, end], [new TextEncoder().encode('config/'), new TextEncoder().encode('config0')]);
});

test('a range can start after a key of the maximum size', () => {
  assert.equal(whole.range({ from: `${'x'.repeat(4_096)}\0` }).key.length, 4_097);
});

test('a selector with a missing value, an unknown property or conflicting properties is rejected', () => {
  const wrong: readonly unknown[] = [
    undefined,
    null,
    5,
    true,
    [],
    ['a'],
    {},
    { key: missing },
    { key: 5 },
    { prefix: missing },
    { prefix: null },
    { prefix: ['a'] },
    { from: missing },
    { from: 'a', to: missing },
    { from: 'a', to: '' },
    { to: 'a' },
    { all: false },
    { all: missing },
    { all: true, prefix: 'a' },
    { key: 'a', prefix: 'a' },
    { prefix: 'a', limit: 1 },
    { prefx: 'a' },
  ];
  for (const space of [whole, whole.within('app/')]) {
    for (const selector of wrong) {
      assert.throws(() => space.range(selector as Selector), { code: 'INVALID_ARGUMENT' }, JSON.stringify(selector));
    }
    assert.throws(() => space.within(missing), { code: 'INVALID_ARGUMENT' });
  }
  assert.throws(() => whole.range({ prefix: missing }), {
    message: 'prefix must be a string or a Uint8Array, got undefined',
  });
  assert.throws(() => whole.range({ key: 'a', prefix: 'a' }), { message: /got \{ key, prefix \}$/ });
});

test('an empty prefix can read all keys, but deleting them requires { all: true }', () => {
  for (const space of [whole, whole.within('app/')]) {
    const all = space.range({ all: true });
    assert.deepEqual(space.range({ prefix: '' }), all);
    assert.deepEqual(space.range({ from: new Uint8Array(0) }), all);
    assert.deepEqual(space.deletedRange({ all: true }), all);
    for (const selector of [{ prefix: '' }, { prefix: new Uint8Array(0) }, { from: '' }]) {
      assert.throws(() => space.deletedRange(selector), { code: 'INVALID_ARGUMENT', message: /\{ all: true \}/ });
    }
    for (const selector of [{ prefix: 'a' }, { from: 'a' }, { from: '', to: 'b' }]) {
      assert.deepEqual(space.deletedRange(selector), space.range(selector));
    }
  }
});

test('a lone surrogate is rejected in keys, values and names', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  const half = '\ud800';
  const message = { code: 'INVALID_ARGUMENT', message: /must be well-formed Unicode, got "\\ud800"$/ };
  await assert.rejects(client.put(half, ''), message);
  await assert.rejects(client.put('k', half), message);
  await assert.rejects(client.lock(half), message);
  assert.throws(() => client.namespace(half), message);
  assert.throws(() => client.election(half), message);
  await client.put('pair', '😀');
  assert.equal((await client.get('pair'))?.text(), '😀');
});

test('a delete with an undefined selector value deletes nothing, even in a transaction', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  const space = client.namespace('app/');
  await client.put('other', '1');
  await space.put('a', '1');
  const wrong = { code: 'INVALID_ARGUMENT' };
  for (const selector of [
    { prefix: missing },
    { from: missing },
    { from: 'a', to: missing },
    { prefix: '' },
    missing,
  ]) {
    await assert.rejects(space.delete(selector), wrong);
    await assert.rejects(client.txn({ then: [{ put: 'b', value: '1' }, { delete: selector }] }), wrong);
  }
  assert.equal((await client.list({ all: true }, { countOnly: true })).count, 2);
  assert.equal((await space.delete({ all: true })).deleted, 1);
  const { results } = await client.txn({ then: [{ delete: { all: true } }] });
  assert.deepEqual(results, [{ deleted: 1, previous: [] }]);
});
