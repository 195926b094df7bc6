import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseKey } from '../pages/keys/key-name.ts';
import { type Abilities, type KeyRange, toAbilities } from './abilities.ts';

function range(from: string, to?: string): KeyRange {
  return { from: parseKey(from), ...(to !== undefined && { to: parseKey(to) }) };
}

function granting(ranges: Readonly<Record<string, KeyRange[]>>): Abilities {
  return toAbilities({ ranges: (permission) => ranges[permission] ?? [] });
}

test('a prefix is narrowed to the ranges that the user may read', () => {
  const readable = [range('config/shop', 'config/shop\0'), range('shop/', 'shop0'), range('team/jobs/', 'team/jobs0')];
  const may = granting({ 'keys read': readable, 'keys write': [range('shop/flags/', 'shop/flags0')] });
  assert.deepEqual(may.readableRanges(''), readable);
  assert.deepEqual(may.readableRanges('config/'), [readable[0]]);
  assert.deepEqual(may.readableRanges('shop/a/'), [range('shop/a/', 'shop/a0')]);
  assert.deepEqual(may.readableRanges('shop0'), []);
  assert.deepEqual([may.readPrefix('shop/'), may.readPrefix('shop')], [true, false]);
  assert.deepEqual([may.readKey('config/shop'), may.readKey('config/shop2')], [true, false]);
  assert.deepEqual([may.writeUnder(''), may.writeUnder('config/'), may.writeKey('shop/a')], [true, false, false]);
  assert.deepEqual(may.jobNamespaces, ['shop/', 'team/']);
});

test('documents can be created where a grant covers more than one name', () => {
  const namespacesFor = (...ranges: KeyRange[]): readonly string[] =>
    granting({ 'keys write': ranges }).documentNamespaces;
  assert.deepEqual(namespacesFor(range('')), ['']);
  assert.deepEqual(namespacesFor(range('conclave/policy/shop/', 'conclave/policy/shop0'), range('shop/', 'shop0')), [
    'shop/',
  ]);
  assert.deepEqual(namespacesFor(range('shop/config/eu/', 'shop/config/eu0')), ['shop/']);
  assert.deepEqual(namespacesFor(range('shop/config/limits', 'shop/config/limits\0'), range('a', 'a\0')), []);
});

test('a grant for all keys covers binary prefixes but not reserved keys', () => {
  const may = granting({ 'keys read': [range('')], 'keys write': [range('')] });
  assert.deepEqual(may.readableRanges('0x61ff'), [range('0x61ff', 'b')]);
  assert.deepEqual(may.readableRanges('0xff'), [range('0xff')]);
  assert.deepEqual([may.readKey('0x0061'), may.writeKey('0x0061')], [false, false]);
});

test('locks are listed under the prefixes that the user may read', () => {
  const may = granting({ 'locks read': [range('shop/', 'shop0')], 'elections read': [range('')] });
  assert.deepEqual([may.listedLockKinds, may.unlistedLockKinds], [['election'], []]);
  assert.deepEqual([may.lockPrefixes('lock'), may.lockPrefixes('election')], [[parseKey('shop/')], [parseKey('')]]);
  const one = granting({ 'locks read': [range('deploy', 'deploy\0')] });
  assert.deepEqual([one.lockPrefixes('lock'), one.unlistedLockKinds], [[], ['lock']]);
  assert.deepEqual([may.readLock('lock', 'shop/1'), may.revokeLock('lock', 'shop/1')], [true, false]);
});
