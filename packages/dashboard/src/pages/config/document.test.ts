import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatKey } from '../keys/key-name.ts';
import { documentAt } from './document.ts';

test('a key splits into a namespace and a name, also if it is shown in hexadecimal', () => {
  const { name, namespace, policy } = documentAt('shop/config/a/config/b') ?? {};
  assert.deepEqual([namespace, name, policy], ['shop/', 'a/config/b', 'conclave/policy/shop/config/a/config/b']);
  const hex = (key: string): string => formatKey(new TextEncoder().encode(key));
  assert.equal(documentAt(hex('config/a '))?.policy, hex('conclave/policy/config/a '));
});

test('records, plain keys and keys that are not UTF-8 are not documents', () => {
  for (const key of ['conclave/policy/config/a', 'config/', 'shop/banner', '0x636f6e6669672fff'])
    assert.equal(documentAt(key), null, key);
});
