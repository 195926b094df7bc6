import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ownerOf, startsWith } from './ownership.ts';

const namespaces = ['a/', 'staging/a/'];

test('binary names and the records of documents belong to their namespace', () => {
  for (const name of ['a/lock', 'a/eu/config/x', '0x612fff', 'conclave/policy/a/config/x'])
    assert.deepEqual(ownerOf(name, namespaces), { prefix: 'a/', isNamespace: true }, name);
  assert.deepEqual([startsWith('0x612fff', 'a/'), startsWith('a', 'a/')], [true, false]);
});

test('outside namespaces, a document belongs to its prefix and any other name to the root', () => {
  assert.deepEqual(ownerOf('staging/b/config/x', namespaces), { prefix: 'staging/b/', isNamespace: false });
  for (const name of ['config/a/x', 'ab/lock', 'conclave/policy/config/x'])
    assert.deepEqual(ownerOf(name, namespaces), { prefix: '', isNamespace: false }, name);
});
