import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nonAdminGrants } from '@conclave/protocol';
import { formatGrants, parseGrant } from './grants.ts';
import { compileGrants } from './whoami.ts';

test('a scope is one name, a prefix, a range or everything, and formats as it was written', () => {
  const keys = ['a', 'a b', 'a*', 'a/', 'a/b', 'b', 'é'];
  for (const [scope, covered] of Object.entries({
    a: ['a'],
    'a/': ['a/', 'a/b'],
    'a*': ['a', 'a b', 'a*', 'a/', 'a/b'],
    'a/ .. b': ['a/', 'a/b'],
    'b .. *': ['b', 'é'],
    '*': keys,
    'a\\x20b': ['a b'],
    'a\\x2a': ['a*'],
    'a\\x2cb\\x2e.\\x22': [],
    'a\\x2f': ['a/'],
    '\\xc3\\xa9': ['é'],
  })) {
    const text = `keys read,write ${scope}`;
    assert.deepEqual(
      keys.filter((key) => compileGrants([text])('keys write', key)),
      covered,
      text,
    );
    assert.deepEqual(formatGrants(parseGrant(text)), [text]);
  }
});

test('every permission has a text form', () => {
  const others = (['admin', 'backups read'] as const).map((permission) => ({ permission, range: null }));
  for (const grant of [...nonAdminGrants, ...others]) {
    assert.deepEqual(formatGrants([grant]).flatMap(parseGrant), [grant]);
  }
});

test('a grant that could mean more or less than intended is rejected', () => {
  const scopes = ['', 'a/ b/', 'a/*/b', 'a\\', 'b .. a', 'a ..', 'a/,b/', 'a..m', '"a/"'].map(
    (scope) => `keys read ${scope}`,
  );
  for (const text of [...scopes, '', 'admin a/', 'key read a', 'keys hold a', 'keys read, write', 'sessions read a/']) {
    assert.throws(() => parseGrant(text), { code: 'INVALID_ARGUMENT', message: /^the grant ".*" must/ }, text);
  }
});
