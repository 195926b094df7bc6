import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findRepeatedField } from './strict.ts';

test('a field is repeated only if one object has it twice, however it is spelled', () => {
  assert.equal(findRepeatedField('{"a":{"b":1},"b":[{"a":1},{"a":"a"}]}'), null);
  assert.equal(findRepeatedField(JSON.stringify({ a: '"a":{\\', b: '}' })), null);
  assert.equal(findRepeatedField('{"a":{"b":"}"},\r\n"\\u0061"\n: 2}'), 'a');
});

test('a string with a million escapes does not overflow the stack', () => {
  assert.equal(findRepeatedField(`{"a":"${'\\"'.repeat(1_000_000)}","a":1}`), 'a');
});
