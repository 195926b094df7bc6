import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { MemoryStorage } from '@openfeature/flagd-core';
import type { Problem } from './review.ts';
import { validate } from './validate.ts';
import { Validator } from './validator.ts';
import { ValidatorMemory } from './validator-memory.ts';

const sale = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off' };
const isStaff = { ends_with: [{ var: 'email' }, '@example.com'] };
const withFlag = (fields: object, rest: object = {}): object => ({ flags: { sale: { ...sale, ...fields } }, ...rest });
const withRule = (targeting: unknown, $evaluators?: object): object => withFlag({ targeting }, { $evaluators });
const bytesOf = (document: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(document));
const check = async (document: unknown): Promise<Problem | null> =>
  validate({ schema: 'flagd', value: bytesOf(document) });
/** Creates a field that an object literal cannot. */
const proto = (value: unknown): object => Object.fromEntries([['__proto__', value]]);

const accepted: Readonly<Record<string, unknown>> = {
  'no flags': { flags: {} },
  annotations: withFlag({ description: 'x', metadata: { team: 'a' } }, { $schema: 'x', metadata: { version: '1' } }),
  'a default that is left to the code': withFlag({ defaultVariant: null }),
  'an empty rule': withRule({}),
  'object variants that look like rules': withFlag({ variants: { off: { a: 1, b: { $ref: 'c' } } } }),
  'a chain of conditions': withRule({ if: [isStaff, 'on', { sem_ver: [{ var: 'v' }, '<', '2.0.0'] }, 'off', null] }),
  'short versions with a prefix': withRule({
    if: [{ sem_ver: ['v1.2.0', '^', 'V1'] }, 'on', { sem_ver: ['1.2', '~', 1.2] }, 'on'],
  }),
  percentages: withRule({ fractional: [{ cat: ['salt', { var: 'email' }] }, ['on', 1], ['off']] }),
  'a variant from the context': withRule({ var: 'wanted' }),
  'a condition as the variant': withFlag({
    variants: { true: 1, false: 0 },
    defaultVariant: 'true',
    targeting: isStaff,
  }),
  'a shared condition': withRule({ if: [{ $ref: 'staff' }, 'on'] }, { staff: isStaff }),
  'a shared rule': withRule({ $ref: 'staff' }, { staff: { if: [isStaff, 'on'] } }),
  '__proto__ as a flag and a variant': { flags: proto({ ...sale, variants: proto(1), defaultVariant: '__proto__' }) },
};

for (const [name, document] of Object.entries(accepted))
  test(`flagd accepts ${name}`, async () => assert.equal(await check(document), null));

const flag = '/flags/sale';
const rule = `${flag}/targeting`;
const refused: Readonly<Record<string, readonly [document: unknown, path: string, message: RegExp]>> = {
  null: [null, '', /it cannot be loaded/],
  'a document of another kind': [{ sale: true }, '', /required property 'flags'/],
  'a bare value as a flag': [{ flags: { 'a/b': 'SECRET' } }, '/flags/a~1b', /must be an object/],
  'a missing state': [withFlag({ state: undefined }), flag, /required property 'state'/],
  'an unknown state': [withFlag({ state: 'SECRET' }), `${flag}/state`, /one of ENABLED, DISABLED$/],
  'a misspelled field': [withFlag({ targetting: {} }), `${flag}/targetting`, /is not a field/],
  'a rule hidden in __proto__': [withFlag(proto({ targeting: 1 })), `${flag}/__proto__`, /is not a field/],
  'no variants': [withFlag({ variants: {} }), `${flag}/variants`, /at least one/],
  'mixed variants': [withFlag({ variants: { off: 0, on: 'SECRET' } }), `${flag}/variants/on`, /same type/],
  'a null variant': [withFlag({ variants: { off: null } }), `${flag}/variants/off`, /must be a boolean/],
  'a missing default (flagd#83)': [withFlag({ defaultVariant: 'SECRET' }), `${flag}/defaultVariant`, /must name/],
  'an inherited default': [withFlag({ defaultVariant: 'toString' }), `${flag}/defaultVariant`, /must name/],
  'an unknown operator': [withRule({ if: [{ endswith: ['SECRET'] }, 'on'] }), `${rule}/if/0/endswith`, /operator/],
  'an operator in a list': [withRule({ var: [[{ constructor: 1 }]] }), `${rule}/var/0/0/constructor`, /operator/],
  'two operators': [withRule({ if: [{ '==': [1, 1], '!=': [1, 2] }, 'on'] }), `${rule}/if/0`, /only one/],
  'a missing operand': [withRule({ if: [{ ends_with: ['SECRET'] }, 'on'] }), `${rule}/if/0/ends_with`, /fewer than 2/],
  'a bad version': [
    withRule({ if: [{ sem_ver: ['1.0.0', '<', 'SECRET'] }, 'on'] }),
    `${rule}/if/0/sem_ver/2`,
    /pattern/,
  ],
  'a weight of a half': [withRule({ fractional: [['on', 0.5], ['off']] }), `${rule}/fractional/0/1`, /integer/],
  'weights beyond 32 bits': [withRule({ fractional: [['on', 2 ** 31], ['off']] }), `${rule}/fractional`, /add up/],
  'a missing variant in a branch': [withRule({ if: [isStaff, 'on', 'SECRET'] }), `${rule}/if/2`, /must name/],
  'a value instead of its variant': [withRule({ if: [isStaff, true] }), `${rule}/if/1`, /must name/],
  'a missing variant in a bucket': [withRule({ fractional: [['on'], ['SECRET']] }), `${rule}/fractional/1/0`, /name/],
  'a condition without "if"': [withRule({ and: [isStaff, isStaff] }), `${rule}/and/1`, /wrap it/],
  'a missing evaluator (flagd#1875)': [withRule({ if: [{ $ref: 'SECRET' }, 'on'] }), `${rule}/if/0/$ref`, /must name/],
  'an evaluator that refers to itself': [
    withRule({}, { a: { '!': { $ref: 'a' } } }),
    '/$evaluators/a/!/$ref',
    /another/,
  ],
  'an evaluator with a missing variant': [
    withRule({ $ref: 'a' }, { a: { if: [isStaff, 'SECRET'] } }),
    '/$evaluators/a/if/1',
    /one of \/flags\/sale\/variants/,
  ],
  'a list of evaluators': [withRule({}, [isStaff]), '/$evaluators', /must be an object/],
  'a broken evaluator': [withRule({ if: [{ $ref: 'a' }, 'on'] }, { a: { in: [] } }), '/$evaluators/a/in', /fewer/],
  'an evaluator that flagd would change': [withRule({}, { a: { in: ['$$', 'SECRET'] } }), '/$evaluators/a', /\$\$/],
  'a name that flagd would misread': [withRule({}, { 'a","b":"c': isStaff }), '/$evaluators/a","b":"c', /quotes/],
};

for (const [name, [document, path, message]] of Object.entries(refused)) {
  test(`flagd refuses ${name}`, async () => {
    const problem = await check(document);
    assert.deepEqual({ ...problem, message: '' }, { in: 'value', rule: 'schema', path, message: '' });
    assert.match(problem?.message ?? '', message);
    assert.doesNotMatch(problem?.message ?? '', /SECRET/);
  });
}

test("flagd's parser never gets evaluators to insert", async (context) => {
  const { mock } = context.mock.method(MemoryStorage.prototype, 'setConfigurations');
  assert.equal(await check(accepted['a shared rule']), null);
  assert.notEqual(mock.callCount(), 0);
  for (const call of mock.calls) assert.doesNotMatch(call.arguments[0], /\$evaluators|\$ref/);
});

test('flagd works in the child process, which cannot generate code', async () => {
  const validator = new Validator(512 * 2 ** 20, new ValidatorMemory(() => 2 ** 30));
  after(() => validator.stop());
  const inChild = async (value: Uint8Array | null): Promise<Problem | null> =>
    validator.validate({ schema: 'flagd', value }, { client: 'test', isWanted: () => true });
  assert.equal(await inChild(null), null);
  assert.equal(await inChild(bytesOf(withRule({ if: [isStaff, 'on'] }))), null);
  assert.equal((await inChild(bytesOf(withFlag({ defaultVariant: 'x' }))))?.path, `${flag}/defaultVariant`);
});

test('a value that applications would refuse for its cost is refused', async () => {
  const doubling = { reduce: [[1], { cat: [{ var: 'accumulator' }, { var: 'accumulator' }] }, 'x'] };
  assert.match((await check(withRule(doubling)))?.message ?? '', /has a flag sale with "cat" inside "reduce"/);
  const problem = await validate({ schema: null, value: bytesOf(Array.from({ length: 50_000 }, () => [])) });
  assert.equal(problem?.message, 'has more than 50000 objects and arrays');
});
