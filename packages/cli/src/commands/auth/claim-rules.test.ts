import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatRule, parseRule } from './claim-rules.ts';

test('a rule can name any claim and value, and is listed in a form that reads back the same', () => {
  for (const [conditions, claims] of [
    ['cognito:groups=Domain Admins  env=prod', { 'cognito:groups': 'Domain Admins', env: 'prod' }],
    ['https://shop.example/roles=a /a.b/c=d*', { 'https://shop.example/roles': 'a', '/a.b/c': 'd*' }],
    ["sub=Cg0tMA== groups=CN=ops,DC=x name=O'Neil", { sub: 'Cg0tMA==', groups: 'CN=ops,DC=x', name: "O'Neil" }],
    [String.raw`groups="CN=On Call,DC=x" "a= b"="\"\n" c=""`, { groups: 'CN=On Call,DC=x', 'a= b': '"\n', c: '' }],
  ] as const) {
    const rule = parseRule(`viewer,deploy ${conditions}`);
    assert.deepEqual(rule, { roles: ['viewer', 'deploy'], claims });
    assert.deepEqual(parseRule(formatRule(rule)), rule);
  }
});

test('a rule that could be misread is refused', () => {
  const conditions = [
    'a=',
    'a= b=c',
    '=a',
    'a!=b',
    'a==b',
    'a = b',
    'a=b, c=d',
    'a=b a=c',
    "a='b c'",
    'a="b',
    'a="b"c',
  ];
  for (const text of [...conditions, 'deploy a=b', 'groups=CN=On Call,DC=x', String.raw`a="\x"`]) {
    assert.throws(() => parseRule(`viewer ${text}`), { message: /^--rule / }, text);
  }
});
