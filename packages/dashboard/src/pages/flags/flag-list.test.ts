import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addFlag, removeFlag } from './flag-list.ts';

const blank = { name: 'new', description: '', values: '' };

test('adding and removing a flag restores the document byte for byte', () => {
  for (const text of ['{"flags":{}}', '\ufeff{"flags": {\r\n\t"a": {"n": 9007199254740993}\r\n}}'])
    assert.equal(removeFlag(addFlag(text, blank), 'new'), text);
});

test('a flag is removed from any position, also if its name occurs twice', () => {
  const text = '{"flags": {"a": 1, "b": 2, "a": 3, "c": 4}}';
  assert.equal(removeFlag(text, 'a'), '{"flags": {"b": 2, "c": 4}}');
  assert.equal(removeFlag(text, 'c'), '{"flags": {"a": 1, "b": 2, "a": 3}}');
});

test('the variants of a new flag have one type', () => {
  const variants = (values: string): unknown =>
    JSON.parse(addFlag('{"flags":{}}', { ...blank, values })).flags.new.variants;
  assert.deepEqual(variants(' '), { on: true, off: false });
  assert.deepEqual(variants('20, 50'), { 20: 20, 50: 50 });
  assert.deepEqual(variants('20, 007'), { 20: '20', '007': '007' });
});
