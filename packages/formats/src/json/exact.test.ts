import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseJson, stringifyJson } from './exact.ts';

test('a whole number that would get other digits is a bigint, in any notation', () => {
  const exact = {
    '9007199254740993': 9007199254740993n,
    '-9007199254740993': -9007199254740993n,
    // As a number, the first prints with other digits, and the second converts to another bigint.
    '1152921504606846976': 2n ** 60n,
    '1152921504606847000': 1152921504606847000n,
    '9007199254740993.00': 9007199254740993n,
    '-9.007199254740993E+15': -9007199254740993n,
    '90071992547409930e-1': 9007199254740993n,
    '0.9007199254740993e17': 90071992547409930n,
    ['1'.padEnd(401, '0')]: 10n ** 400n,
  };
  for (const [text, value] of Object.entries(exact)) {
    for (let indent = 0; indent < 20; indent++) assert.equal(parseJson(' '.repeat(indent) + text), value, text);
    assert.deepEqual(parseJson(`\ufeff{"a":[1, ${text}]}`), { a: [1, value] }, text);
  }
});

test('every other number is what JSON.parse makes of it', () => {
  const whole = '9007199254740991 9007199254740992 100000000000000000000 -0 1e23 1.7976931348623157e308';
  const others = '0.30000000000000004 9007199254740993.5 1e0000000000000000005 1.00000000000000000001e999999999';
  for (const text of `${whole} ${others}`.split(' '))
    assert.deepEqual(parseJson(`[${text},9007199254740993]`), [JSON.parse(text), 9007199254740993n], text);
});

test('strings, repeated fields, __proto__, deep nesting and many escapes do not confuse the parser', () => {
  const id = '9007199254740993';
  assert.deepEqual(parseJson(`{"${id}":"\\\\","a":"\\"${id}","b":${id},"b":"x","c":1,"c":${id}}`), {
    [id]: '\\',
    a: `"${id}`,
    b: 'x',
    c: BigInt(id),
  });
  assert.deepEqual(Object.entries(parseJson(`{"__proto__":${id}}`) as object), [['__proto__', BigInt(id)]]);
  let deep = parseJson('['.repeat(50_000) + id + ']'.repeat(50_000));
  while (Array.isArray(deep)) [deep] = deep;
  assert.equal(deep, BigInt(id));
  assert.equal((parseJson(`["${'\\n'.repeat(780_000)}",${id}]`) as unknown[])[1], BigInt(id));
});

test('a bigint is written as its digits', () => {
  const text = '{\n "0": [\n  0,\n  9007199254740993,\n  "0",\n  1\n ],\n "b": -10000000000000001\n}';
  assert.equal(stringifyJson(parseJson(text), 1), text);
});

test('a large number stays a number when it is printed and parsed again', () => {
  const value = { cap: 9.223372036854776e18, id: 9223372036854776000n, small: 1 };
  assert.deepEqual(parseJson(stringifyJson(value)), value);
});
