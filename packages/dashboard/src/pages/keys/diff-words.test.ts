import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { changedFields } from './diff-rows.ts';
import { markWords } from './diff-words.ts';

const rowsOf = (before: unknown, after: unknown) =>
  changedFields(Buffer.from(JSON.stringify(before)), Buffer.from(JSON.stringify(after)));

function show(before: unknown, after: unknown): string[] {
  const brackets = { same: ['', ''], folded: ['(', ')'], words: ['[', ']'], line: ['<', '>'] };
  return markWords(rowsOf(before, after)).map((row) => row.map(({ kind, text }) => brackets[kind].join(text)).join(''));
}

test('the changed words are marked, and a removal is not compared with another field', () => {
  assert.deepEqual(show({ a: 'pay 100 to Ana now', b: 1 }, { a: 'pay 190 to Bo now', c: 1 }), [
    '/a: "pay [100] to [Ana] now"',
    '/a: "pay [190] to [Bo] now"',
    '</b: 1>',
    '</c: 1>',
  ]);
});

test('a line is compared with its successor, although its neighbors were added or removed', () => {
  assert.deepEqual(show({ a: 'Title\nOld\nit takes two days\nEnd' }, { a: 'Title\nit takes ten days\nA\nB\nEnd' }), [
    '/a at line 2',
    '<"Old">',
    '"it takes [two] days"',
    '"it takes [ten] days"',
    '<"A">',
    '<"B">',
  ]);
});

test('each changed part of a text counts as a change', () => {
  assert.equal(rowsOf({ a: '1\n2\n3', b: 1 }, { a: 'x\n2\ny', b: 2 }).at(-1)?.change, 2);
});

test('one character in a long string shows with its path and little else', () => {
  const [name, half, context] = ['n'.repeat(200), 'x'.repeat(9_000), 'x'.repeat(40)];
  const [, added] = show({ [name]: `${half}a${half}` }, { [name]: `${half}b${half}` });
  const folded = String.raw`x+\(8,9\d\d unchanged characters\)`;
  assert.match(added!, new RegExp(String.raw`^/${name}: "${folded}${context}\[b\]${folded}x+"$`));
});

test('whatever is not marked is the same on both sides, and every change has a mark that fits a screen', () => {
  const text = fc.array(fc.constantFrom('a', 'b', ' ', '😀', 'word ', 'y'.repeat(90)), { maxLength: 30 });
  const property = fc.property(text, text, (before, after) => {
    fc.pre(before.join('') !== after.join(''));
    const marked = markWords(rowsOf({ a: before.join('') }, { a: after.join('') }));
    const [old, current] = marked.map((row) => row.filter(({ kind }) => kind === 'same' || kind === 'folded'));
    assert.deepEqual(old, current);
    const changed = marked.flat().filter(({ kind }) => kind === 'words' || kind === 'line');
    assert.ok(changed.length > 0 && changed.every((piece) => piece.text.isWellFormed() && piece.text.length <= 160));
  });
  fc.assert(property, { seed: 1 });
});
