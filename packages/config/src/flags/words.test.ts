import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { describeFlagChanges } from './flag-changes.ts';

function documentOf(targeting: unknown): string {
  const flag = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off', targeting };
  return JSON.stringify({ flags: { beta: flag } });
}

/** Returns the lines of a review as a browser shows them, without invisible characters or repeated spaces. */
function review(targeting: unknown, before: unknown = {}): string[] {
  const lines = describeFlagChanges(documentOf(before), documentOf(targeting)).flatMap((change) => change.lines);
  return lines.map(({ line }) => line.replace(/\s+/g, ' ').replace(/\p{C}/gu, ''));
}

const ruleOf = (condition: unknown, outcome: unknown = 'on'): object => ({ if: [condition, outcome, 'off'] });
const wordsOf = (rule: unknown): string => review(rule)[1] ?? '';

const forms: Readonly<Record<string, (attribute: object, text: string) => object>> = {
  is: (a, text) => ({ '==': [a, text] }),
  'is not': (a, text) => ({ '!=': [a, text] }),
  'is one of': (a, text) => ({ in: [a, text.split(', ')] }),
  'is none of': (a, text) => ({ '!': [{ in: [a, text.split(', ')] }] }),
  contains: (a, text) => ({ in: [text, a] }),
  'starts with': (a, text) => ({ starts_with: [a, text] }),
  'ends with': (a, text) => ({ ends_with: [a, text] }),
  'is at least': (a, text) => ({ '>=': [a, Number(text)] }),
  'is less than': (a, text) => ({ '<': [a, Number(text)] }),
  'is at least version': (a, text) => ({ sem_ver: [a, '>=', text] }),
  'is below version': (a, text) => ({ sem_ver: [a, '<', text] }),
};

/** Returns each way to divide a text at one separator. */
function cuts(text: string, separator: string): [string, string][] {
  const parts = text.split(separator);
  return parts.slice(1).map((_, i) => [parts.slice(0, i + 1).join(separator), parts.slice(i + 1).join(separator)]);
}

/** Returns the rules that an attacker would try in order to get these words. Random pairs would hardly ever collide. */
function imitationsOf(words: string): object[] {
  return cuts(words.slice('If '.length), ': ').flatMap(([conditions, variant]) =>
    Object.entries(forms).flatMap(([operator, form]) =>
      cuts(conditions, ` ${operator} `).map(([name, text]) => ruleOf(form({ var: name }, text), variant)),
    ),
  );
}

const fragments = [' and ', ' is ', 'not ', 'one of ', ': ', ', ', '"', '\\', ' ', '\u00a0', '\u200b', '\n', 'a', '1'];
const texts = fc.oneof(
  { weight: 2, arbitrary: fc.constantFrom('a', 'on', '1', 'true') },
  { weight: 1, arbitrary: fc.string({ unit: fc.constantFrom(...fragments), minLength: 1, maxLength: 4 }) },
);
const conditions = fc
  .tuple(fc.constantFrom(...Object.values(forms)), texts, texts)
  .map(([form, name, text]) => form({ var: name }, text));
/** The second weight is fixed, because proportional weights are the same rule. */
const splits = fc.constantFrom(0, 1, 2, 1e9, 1e9 + 1).map((weight) => ({ fractional: [['on', weight], ['off']] }));
const conjunctions = fc.record({ and: fc.array(conditions, { minLength: 2, maxLength: 3 }) });
const rules = fc
  .tuple(fc.oneof(conditions, conjunctions), fc.oneof(texts, splits, conditions))
  .map(([condition, outcome]) => ruleOf(condition, outcome));

test('two rules that differ never have the same words', () => {
  const seen = new Map<string, string>();
  const property = fc.property(rules, (rule) => {
    for (const each of [rule, ...imitationsOf(wordsOf(rule))]) {
      const [words, json] = [wordsOf(each), JSON.stringify(each)];
      assert.equal(seen.get(words) ?? json, json, `two rules read "${words}"`);
      seen.set(words, json);
    }
  });
  fc.assert(property, { numRuns: 400 });
});

test('a rule for everybody cannot pass for one about part of the staff', () => {
  const narrow = { and: [{ ends_with: [{ var: 'email' }, '@example.com'] }, { '!=': [{ var: 'country' }, 'DE'] }] };
  const everybody = { '!=': [{ var: 'email ends with @example.com and country' }, 'DE'] };
  assert.equal(wordsOf(ruleOf(narrow)), 'If email ends with @example.com and country is not DE: on');
  assert.equal(wordsOf(ruleOf(everybody)), `If ${JSON.stringify(everybody)}: on`);
});

test('a review tells which of two long lists in a rule has changed', () => {
  const list = (items: string): object => ({ in: [{ var: 'id' }, `abcdef${items}`.split('')] });
  const both = (first: string, second: string): object => ruleOf({ and: [list(first), list(second)] });
  assert.notDeepEqual(review(both('xz', 'y'), both('x', 'y')), review(both('x', 'yz'), both('x', 'y')));
});
