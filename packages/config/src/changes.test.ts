import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeChanges, summarizeChanges } from './changes.ts';

const off = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off' };
const on = { ...off, defaultVariant: 'on' };
const split = (percent: number): object => ({
  fractional: [
    ['on', percent],
    ['off', 100 - percent],
  ],
});
const staff = (email: string, rest: unknown = 'off'): object => ({
  if: [{ '==': [{ var: 'email' }, email] }, 'on', rest],
});
const targeted = (targeting: object): object => ({ ...off, targeting });
const documentOf = (sale: unknown, more = {}): string => JSON.stringify({ flags: { other: on, sale }, ...more });
const summarize = (before: string | null, after: string | null): string | null =>
  summarizeChanges(describeChanges(before, after));

function linesOf(before: unknown, after: unknown): string[] {
  const { flags, others } = describeChanges(documentOf(before), documentOf(after));
  assert.deepEqual(others, []);
  const marks = { added: '+', removed: '-', same: ' ' };
  return flags.flatMap(({ lines }) => lines.map(({ kind, line }) => `${marks[kind]} ${line}`));
}

test('a summary names each changed flag, and quotes no condition or value', () => {
  const cases = [
    [on, off, 'switched off'],
    [off, on, 'switched on (on for everyone)'],
    [on, { ...on, state: 'DISABLED' }, 'disabled'],
    [undefined, off, 'created (off for everyone)'],
    [on, undefined, 'retired'],
    [off, targeted(split(25)), 'switched on (25% on, 75% off)'],
    [targeted(split(25)), targeted(split(50)), 'set to 50% on, 50% off (was 25% on, 75% off)'],
    [off, targeted(staff('SECRET')), 'switched on (1 rule, then off for everyone else)'],
    [targeted(staff('a')), targeted(staff('SECRET')), 'rules changed'],
    [targeted(staff('a')), targeted({ if: [true, 'off', staff('a')] }), 'switched off'],
    [targeted(staff('a')), targeted({ if: [true, 'off', staff('SECRET')] }), 'switched off, rules changed'],
    [off, targeted({ cat: ['SECRET'] }), 'switched on (a custom rule)'],
    [off, { ...off, defaultVariant: 'SECRET' }, 'switched on (the default for everyone)'],
    [on, { ...on, description: 'SECRET' }, 'description changed'],
  ] as const;
  for (const [before, after, action] of cases)
    assert.equal(summarize(documentOf(before), documentOf(after)), `sale ${action}`);
});

test('the lines show who gets what, and hide no change behind another', () => {
  assert.deepEqual(linesOf(targeted(staff('a', split(5))), targeted(staff('a', split(25)))), [
    '  If email is a: on',
    '- Everyone else: 5% get on, 95% get off',
    '+ Everyone else: 25% get on, 75% get off',
    '  Users without an ID: off',
  ]);
  assert.deepEqual(linesOf(on, { ...on, variants: { on: false, off: true } }).slice(-2), [
    '- variants: {"on":true,"off":false}',
    '+ variants: {"on":false,"off":true}',
  ]);
  const hidden = linesOf(targeted(staff('a')), targeted({ if: [true, 'off', staff('b')] }));
  assert.ok(hidden.includes('+ (kept) If email is b: on'), hidden.join('\n'));
  assert.equal(linesOf(on, { ...on, targeting: {} }).at(-1), '+ targeting: {}');
});

const users = Array.from({ length: 300 }, (_, i) => `u${i}`);
const swapped = ['mallory', ...users.toSpliced(17, 1)];
const listed = (ids: readonly string[], variant = 'on', rest: unknown = 'off'): object => ({
  if: [{ in: [{ var: 'id' }, ids] }, variant, rest],
});

test('a long list is shown as what was added and removed', () => {
  const changes = ['- Removed from "id is one of" in rule 1: u17', '+ Added to "id is one of" in rule 1: mallory'];
  assert.deepEqual(linesOf(targeted(listed(users)), targeted(listed(swapped))), [
    '  If id is one of u0, u1, u2, … (299 unchanged): on',
    '  Everyone else: off',
    ...changes,
  ]);
  const kept = (ids: readonly string[]): object => targeted({ if: [true, 'off', listed(ids)] });
  assert.deepEqual(linesOf(kept(users), kept(swapped)).slice(-2), changes);
  // Switching on gives the flag to all of them, so the reviewer sees the whole list too.
  const switchedOn = linesOf(kept(users), targeted(listed(swapped)));
  assert.deepEqual(
    [switchedOn[1], ...switchedOn.slice(-2)],
    [`+ If id is one of ${swapped.join(', ')}: on`, ...changes],
  );
});

test('a shortened list hides no other change', () => {
  assert.deepEqual(linesOf(targeted(listed(users)), targeted(listed(users, 'off', 'on'))).slice(0, 3), [
    '- If id is one of u0, u1, u2, … (300 unchanged): on',
    '- Everyone else: off',
    '+ If id is one of u0, u1, u2, … (300 unchanged): off',
  ]);
  const both = (a: string, b: string): object => targeted(listed([...users, a], 'on', listed([...users, b], 'off')));
  assert.deepEqual(linesOf(both('x', 'y'), both('y', 'x')).slice(-3, -1), [
    '+ Added to "id is one of" in rule 1: y',
    '- Removed from "id is one of" in rule 2: y',
  ]);
});

test('a list in any other place does not change in every item that has moved', () => {
  const text = (allowed: readonly string[]): string => JSON.stringify({ allowed });
  assert.equal(summarize(text(users), text(swapped)), '/allowed/17 removed; /allowed/0 added');
  assert.equal(summarize(text(users), text(users.with(3, 'x'))), '/allowed/3 changed');
  assert.equal(summarize(text(['a', 'b']), text(['b', 'a'])), '/allowed/0 changed; /allowed/1 changed');
});

test('a changed evaluator names the flags that use it', () => {
  const using = (email: string): string =>
    documentOf(targeted({ if: [{ $ref: 'staff' }, 'on'] }), { $evaluators: { staff: { in: [email, 'x'] } } });
  assert.equal(
    summarize(using('a'), using('b')),
    'sale affected by the shared rule staff; /$evaluators/staff/in/0 changed',
  );
});

test('other documents are summarized by path, within bounds', () => {
  assert.equal(summarize('{"a":{"b":1},"c":2}', '{"a":{"b":"SECRET"},"d":2}'), '/a/b changed; /c removed; /d added');
  assert.equal(summarize('{"flags":{"a":true}}', '{"flags":{"a":false}}'), '/flags/a changed');
  assert.match(summarize('[]', JSON.stringify(Array(100).fill(0))) ?? '', /^(\/\d added; ){5}and 95 more$/);
  for (const before of [null, '1', 'not JSON']) assert.equal(summarize(before, '{"a":"SECRET"}'), null);
});
