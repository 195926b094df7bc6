import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadFlags } from './flags.ts';

const flag = { state: 'ENABLED', variants: { true: true, false: false }, defaultVariant: 'false' };
const withRule = (targeting: object, $evaluators?: object): object => ({
  flags: { a: { ...flag, targeting } },
  $evaluators,
});
const numbers = (length: number): number[] => Array.from({ length }, (_, i) => i);
const fields = (count: number, value: (i: number) => unknown): object =>
  Object.fromEntries(numbers(count).map((i) => [`x${i}`, value(i)]));
const nest = (depth: number, wrap: (inner: object) => object, rule: object): object =>
  numbers(depth).reduce(wrap, rule);
const [item, sum] = [{ var: '' }, { var: 'accumulator' }];

function evaluate(document: object): boolean {
  return loadFlags(document).resolve('boolean', 'a', false, { list: [1, 2, 3], name: 'ana' }).value;
}

const twice = (i: number): object => (i === 15 ? item : { or: [{ $ref: `x${i + 1}` }, { $ref: `x${i + 1}` }] });
const costly: Readonly<Record<string, readonly [document: object, message: RegExp]>> = {
  'too many flags': [{ flags: fields(3_001, () => flag) }, /has 3001 flags, the limit is 3000/],
  'references that double': [withRule({ $ref: 'x0' }, fields(16, twice)), /more than 50000 objects and arrays/],
  'a long evaluator in many places': [
    withRule({ or: numbers(100).map(() => ({ $ref: 'x' })) }, { x: { in: [item, 'x'.repeat(100_000)] } }),
    /more than 8388608 bytes/,
  ],
  'a cycle of references': [withRule({ $ref: 'x' }, { x: { '!': [{ $ref: 'x' }] } }), /refer to each other/],
  'metadata that every flag inherits': [
    { flags: fields(1_300, () => flag), metadata: { 3320: 0 } },
    /numbers as field names/,
  ],
  'loops inside loops': [
    withRule(nest(4, (rule) => ({ some: [numbers(50), rule] }), { '!': [item] })),
    /flag a that can take \d+ steps, the limit is 1000000/,
  ],
  'loops over loops': [
    withRule({ some: [nest(30, (list) => ({ filter: [list, true] }), { var: 'list' }), true] }),
    /steps/,
  ],
  'a string that doubles': [
    withRule({ '!': [{ reduce: [numbers(28), { cat: [sum, sum] }, 'x'] }] }),
    /"cat" inside "reduce"/,
  ],
  'a loop that reads its list': [withRule({ some: [[1], { var: '../../list' }] }), /inside a loop/],
  'an operator of the engine': [withRule({ in: ['x', [{ pipe: ['x', { cat: [item, item] }] }]] }), /unknown operator/],
  'a long chain of conditions': [withRule({ if: numbers(10_001) }), /10001 operands, the limit is 10000/],
};

for (const [name, [document, message]] of Object.entries(costly))
  test(`a document is refused for ${name}`, () => assert.throws(() => loadFlags(document), { message }));

test('long lists, shared evaluators and short loops work', () => {
  const isListed = { in: [item, [...numbers(5_000).map((i) => `user ${i}`), 3]] };
  assert.equal(evaluate(withRule({ some: [{ var: 'list' }, { $ref: 'isListed' }] }, { isListed })), true);
  const large = { filter: [{ var: 'list' }, { '>': [item, 1] }] };
  const total = { reduce: [{ map: [large, { '*': [item, 2] }] }, { '+': [sum, { var: 'current' }] }, 0] };
  assert.equal(evaluate(withRule({ '==': [total, 10] })), true);
});

test('`in` searches a string only for a short substring', () => {
  const search = (length: number): boolean => evaluate(withRule({ in: ['a'.repeat(length), 'a'.repeat(1_000)] }));
  assert.deepEqual([search(250), search(251)], [true, false]);
});

test('only an evaluation that needs a long whole number fails, and its error names the field', () => {
  const id = 9007199254740993n;
  const sized = { state: 'ENABLED', variants: { small: 1, large: id } };
  const flags = loadFlags({
    metadata: { id },
    $evaluators: { chosen: { in: [{ var: 'user' }, [id]] } },
    flags: {
      small: { ...sized, defaultVariant: 'small' },
      large: { ...sized, defaultVariant: 'large' },
      ruled: { ...flag, targeting: { if: [{ $ref: 'chosen' }, 'true', 'false'] } },
    },
  });
  const small = flags.resolve('number', 'small', 0);
  assert.deepEqual([small.value, small.flagMetadata], [1, { id: String(id) }]);
  const large = flags.resolve('number', 'large', 0);
  assert.deepEqual([large.value, large.errorCode], [0, 'PARSE_ERROR']);
  assert.match(large.errorMessage ?? '', /at \/flags\/large\/variants\/large:/);
  const ruled = flags.resolve('boolean', 'ruled', false, { user: Number(id) });
  assert.equal(ruled.value, false);
  assert.match(ruled.errorMessage ?? '', /at \/\$evaluators\/chosen\/in\/1\/0:/);
});
