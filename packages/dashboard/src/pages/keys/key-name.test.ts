import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatKey, parseKey } from './key-name.ts';

test('every key round-trips through its display name', () => {
  const texts = ['config/payments', 'ключ', '0x', '0xAB', '0x6162', '"0x6162"', '"0x61', ' blank ', ''];
  const bytes = [...texts.map((text) => new TextEncoder().encode(text)), Uint8Array.of(0, 101, 255), Uint8Array.of(10)];
  const names = bytes.map(formatKey);
  assert.deepEqual(names.map(parseKey), bytes);
  assert.equal(new Set(names).size, names.length, 'names must be unique');
  assert.deepEqual(names.slice(0, 2), ['config/payments', 'ключ']);
});

test('visually ambiguous keys are shown in hexadecimal', () => {
  for (const text of ['a ', ' a', 'a  b', 'a\u00a0b', 'a\u200bb', 'e\u0301', 'a\ufe0f', '\ue000', '\ufeffa', 'a\tb']) {
    const key = new TextEncoder().encode(text);
    assert.match(formatKey(key), /^0x[\da-f]+$/, JSON.stringify(text));
    assert.deepEqual(parseKey(formatKey(key)), key);
  }
  for (const text of ['a b', 'größe', '键/🔑', '山田\u3000太郎', '0xdead/a'])
    assert.equal(formatKey(new TextEncoder().encode(text)), text);
});
