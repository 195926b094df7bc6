import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withFlagOff } from './switch-off.ts';

const booleans = '"state":"ENABLED","variants":{"yes":true,"no":false}';
const documentOf = (flag: string): string => `{ "n": 9007199254740993,\r\n "flags": {"f": {${flag}}} }`;

test('off gives everyone false and keeps the rules, or else disables the flag, and changes no other byte', () => {
  for (const [before, after] of [
    [`${booleans},"defaultVariant":"yes"`, `${booleans},"defaultVariant":"no"`],
    [`${booleans},"targeting":{ }`, `${booleans},"targeting":{ }, "defaultVariant": "no"`],
    [`${booleans},"targeting":{"$ref":"a"}`, `${booleans},"targeting":{"if": [true, "no", {"$ref":"a"}]}`],
    ['"state":"ENABLED","variants":{"a":1}', '"state":"DISABLED","variants":{"a":1}'],
  ] as const) {
    assert.equal(withFlagOff(documentOf(before), 'f'), documentOf(after));
    assert.equal(withFlagOff(documentOf(after), 'f'), documentOf(after));
  }
  for (const name of ['g', '__proto__']) assert.equal(withFlagOff(documentOf(booleans), name), null);
});
