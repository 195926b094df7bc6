import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Flag, readFlags, type Setting, switchFlag } from './flags.ts';

const text = [
  '\ufeff{ "flags" : {',
  '\t"plain": {"state": "ENABLED", "variants": {"on": true, "off": false}, "defaultVariant":  "on"},',
  '\t"a/\\u0062": {"state": "DISABLED", "variants": {"big": 9007199254740993, "1": 1.50}, "defaultVariant": "1"},',
  '\t"__proto__": {"state": "ENABLED", "variants": {"state": "ENABLED"}, "targeting": {}},',
  '\t"beta": {"targeting": {"if": [true, "on"]}, "state": "ENABLED", "variants": {"on": true, "off": false},',
  '\t\t"defaultVariant": "off"}',
  '}}',
].join('\r\n');

function switched(name: string, setting: Setting): string {
  const result = switchFlag(text, readFlags(text).find((flag) => flag.name === name) as Flag, setting);
  assert.deepEqual(readFlags(result).find((flag) => flag.name === name)?.setting, setting);
  return result;
}

test('a setting says what applications get, and variants keep their digits', () => {
  const flags = readFlags(text);
  assert.deepEqual(
    flags.map(({ name, setting }) => `${name} ${setting.kind}`),
    ['plain variant', 'a/b disabled', '__proto__ unset', 'beta targeted'],
  );
  assert.deepEqual([...(flags[1]?.variants.values() ?? [])], ['9007199254740993', '1.50']);
});

test('a switch changes only the values that it must', () => {
  assert.equal(switched('plain', { kind: 'variant', variant: 'off' }), text.replace(':  "on"', ':  "off"'));
  assert.equal(switched('plain', { kind: 'disabled' }), text.replace('ENABLED', 'DISABLED'));
  assert.equal(switched('a/b', { kind: 'variant', variant: '1' }), text.replace('DISABLED', 'ENABLED'));
  assert.equal(switched('beta', { kind: 'targeted' }), text);
});

test('a variant for everyone removes the targeting, and adds a missing default', () => {
  assert.equal(switched('beta', { kind: 'variant', variant: 'off' }), text.replace('{"if": [true, "on"]}', '{}'));
  assert.equal(
    switched('__proto__', { kind: 'variant', variant: 'state' }),
    text.replace('"__proto__": {', '"__proto__": {"defaultVariant":"state",'),
  );
});
