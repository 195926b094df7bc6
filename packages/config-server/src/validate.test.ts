import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import type { Schema } from '@conclave/config';
import * as z from 'zod';
import type { Problem } from './review.ts';
import { validate } from './validate.ts';

const draft7 = 'http://json-schema.org/draft-07/schema#';
const draft2020 = 'https://json-schema.org/draft/2020-12/schema';

/** A schema as text can have a field named `__proto__`. */
async function check(
  schema: object | boolean | string | null,
  value: string | Uint8Array | null,
): Promise<Problem | null> {
  return validate({
    schema: (typeof schema === 'string' ? JSON.parse(schema) : schema) as Schema | null,
    value: typeof value === 'string' ? new TextEncoder().encode(value) : value,
  });
}

const messageOf = async (...input: Parameters<typeof check>): Promise<string> => (await check(...input))?.message ?? '';

test('a value must be JSON that every program reads alike, and the error never quotes it', async () => {
  const cases: readonly (readonly [string | Uint8Array, RegExp])[] = [
    ['', /^is not valid JSON$/],
    ['SECRET', /^is not valid JSON/],
    ['{\r\n"a": "SECRET",\r\n}', /^is not valid JSON in line 3$/],
    ['1 2', /^is not valid JSON/],
    ['\ufeff\ufeff1', /^is not valid JSON/],
    [Uint8Array.of(0x22, 0xff, 0x22), /^is not valid UTF-8$/],
    ['{"a":"SECRET","\\u0061":2}', /^has the field "a" twice$/],
    [`${'['.repeat(101)}${']'.repeat(101)}`, /^has more than 100 levels of nesting$/],
    ['['.repeat(1_000_000), /^has more than 100 levels of nesting$/],
  ];
  for (const [value, expected] of cases) {
    const problem = await check(null, value);
    assert.equal(problem?.rule, 'json');
    assert.match(problem.message, expected);
    assert.doesNotMatch(problem.message, /SECRET/);
  }
  const deepest = `${'['.repeat(100)}${']'.repeat(100)}`;
  for (const value of ['\ufeff{\r\n}\r\n', deepest, `"\\\\\\"${'['.repeat(200)}"`, '[{"a":1},{"a":1}]', '1e400'])
    assert.equal(await check(null, value), null, value);
});

test('numbers are validated as doubles, and one that overflows does not pass for null', async () => {
  assert.equal(await check({ type: 'integer' }, '123456789012345678901234567890'), null);
  assert.equal(await check({ type: 'integer' }, '1.0'), null);
  assert.equal(await check({ multipleOf: 0.01 }, '19.99'), null);
  for (const value of ['1e400', '-1e400'])
    assert.match(await messageOf({ enum: ['on', null] }, value), /^has a number beyond/);
});

test('the names in Object.prototype are ordinary fields (ajv#2664, ajv#1045)', async () => {
  for (const name of ['__proto__', 'constructor', 'toString']) {
    const typed = `{"properties":{"${name}":{"type":"number"}}}`;
    assert.equal(await check(typed, '{}'), null);
    assert.equal(await check(typed, `{"${name}":1}`), null);
    assert.equal((await check(typed, `{"${name}":{}}`))?.path, `/${name}`);
    assert.equal(await messageOf({ required: [name] }, '{}'), `lacks the required field /${name}`);
    assert.equal(await check({ properties: { a: false } }, `{"${name}":1}`), null);
    assert.equal(await messageOf({ additionalProperties: false }, `{"${name}":1}`), `must not have the field /${name}`);
    assert.notEqual(await check({ const: {} }, `{"${name}":1}`), null);
  }
});

test('an error names the field and the constraint', async () => {
  const cases: readonly (readonly [Schema, string, string])[] = [
    [false, '1', 'does not match its schema'],
    [{ enum: ['a', 'b'] }, '"SECRET"', 'does not match its schema: expected enum ["a","b"]'],
    [{ items: { maximum: 5 } }, '[1,9]', 'does not match its schema at /1: expected maximum 5'],
    [{ items: { required: ['a', 'b/c'] } }, '[{"a":1}]', 'lacks the required field /0/b~1c'],
    [{ properties: { required: false } }, '{"required":1}', 'must not have the field /required'],
    [
      { additionalProperties: { type: 'null' } },
      '{"ä #%":1}',
      'does not match its schema at /ä #%: expected type "null"',
    ],
    [{ additionalProperties: false }, '{"\\ud800":1}', 'does not match its schema'],
    [{ propertyNames: { maxLength: 1 } }, '{"ab":1}', 'does not match its schema at /ab: expected maxLength 1'],
    [{ contains: { const: 1 } }, '[2]', 'does not match its schema: expected contains {"const":1}'],
    [{ not: { type: 'string' } }, '"SECRET"', 'does not match its schema: expected not {"type":"string"}'],
    [{ if: true, then: { required: ['a'] } }, '{}', 'lacks the required field /a'],
    [
      { $id: 'urn:example:a', $ref: '#/$defs/n', $defs: { n: { minimum: 1 } } },
      '0',
      'does not match its schema: expected minimum 1',
    ],
    [{ oneOf: [{}, {}, { minimum: 2 }] }, '1', 'does not match its schema: expected oneOf [{},{},{"minimum":2}]'],
  ];
  for (const [schema, value, expected] of cases) assert.equal(await messageOf(schema, value), expected);
  const long = await messageOf({ enum: Array.from({ length: 1_000 }, (_, i) => i) }, '-1');
  assert.match(long, /^.{200,260}…$/);
});

for (const target of ['draft-2020-12', 'draft-7'] as const) {
  test(`an error in a union from Zod names the field of the intended branch, in ${target}`, async () => {
    const port = z.object({ port: z.int().max(65_535) });
    const store = z.discriminatedUnion('kind', [
      z.object({ kind: z.literal('disk'), path: z.string() }).meta({ id: `disk-${target}` }),
      z.object({ kind: z.literal('s3'), bucket: z.string() }),
    ]);
    const schema = z.toJSONSchema(z.object({ proxy: port.nullable(), store }).partial(), { target }) as Schema;
    assert.match(await messageOf(schema, '{"proxy":{"port":70000}}'), /at \/proxy\/port: expected maximum 65535$/);
    assert.equal(await messageOf(schema, '{"store":{"kind":"s3"}}'), 'lacks the required field /store/bucket');
    assert.equal(await messageOf(schema, '{"store":{"kind":"disk"}}'), 'lacks the required field /store/path');
    assert.match(await messageOf(schema, '{"proxy":1}'), /at \/proxy: expected anyOf \[/);
    assert.match(await messageOf(schema, '{"store":{"kind":"tape"}}'), /at \/store: expected (any|one)Of \[/);
  });

  test(`a schema from Zod agrees with Zod, in ${target} (zod-to-json-schema#93)`, async () => {
    const tree: z.ZodType = z.lazy(() => z.object({ children: z.array(tree) }));
    const cases: readonly (readonly [z.ZodType, good: unknown, bad: unknown])[] = [
      [z.email(), 'a@example.com', 'a'],
      [z.uuid(), '123e4567-e89b-42d3-a456-426614174000', '1'],
      [z.iso.datetime(), '2026-01-01T00:00:00Z', '2026'],
      [z.iso.duration(), 'PT1S', '1s'],
      [z.ipv6(), '::1', '1'],
      [z.cidrv4(), '10.0.0.0/8', '10'],
      [z.hostname(), 'example.com', '-'],
      [z.string().includes('@-.'), 'a@-.', 'a'],
      [z.string().regex(/^\p{L}+$/u), 'Müller', 'p{L}'],
      [z.tuple([z.string(), z.int()]), ['a', 1], [1, 'a']],
      [z.record(z.enum(['a']), z.boolean()), { a: true }, { b: true }],
      [z.strictObject({ a: z.int().default(1) }), {}, { b: 1 }],
      [tree, { children: [{ children: [] }] }, { children: [{}] }],
    ];
    for (const [shape, good, bad] of cases) {
      const schema = JSON.stringify(z.toJSONSchema(shape, { target, io: 'input' }));
      assert.equal(await check(schema, JSON.stringify(good)), null, schema);
      assert.equal((await check(schema, JSON.stringify(bad)))?.in, 'value', schema);
    }
  });
}

test('a schema that cannot be used is refused with the reason, even without a value', async () => {
  const cases: readonly (readonly [Schema, RegExp])[] = [
    [{ properties: { a: { type: 'text' } } }, /^is not a valid JSON Schema at \/properties\/a\/type$/],
    [{ pattern: '^a\\-b$' }, /Invalid regular expression: .*a\\-b/],
    [{ $ref: '#/$defs/missing' }, /^cannot be used: .*\$defs/],
    [{ $ref: 'other.json' }, /must point into the schema itself$/],
    [{ $schema: 'http://json-schema.org/draft-04/schema#' }, /draft-04.*\$schema must be .*2020-12.* or .*draft-07/],
  ];
  for (const [schema, expected] of cases) {
    const problem = await check(schema, null);
    assert.equal(problem?.in, 'schema');
    assert.match(problem.message, expected);
  }
  assert.equal(await messageOf({ $ref: '#' }, '1'), 'refers to itself without end');
});

test('a schema can neither fetch a URL nor read a file', async (context) => {
  const server = createServer(() => assert.fail('the validator has made a request')).listen(0, '127.0.0.1');
  context.after(() => server.close());
  await new Promise((resolve) => void server.once('listening', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/a.schema.json`;
  const file = new URL('../package.json', import.meta.url).href;
  for (const target of [url, file, 'data:application/schema+json,true']) {
    const schemas = [{ $ref: target }, { $dynamicRef: target }, { $schema: target }, { $id: target, $ref: 'b' }];
    for (const schema of [...schemas, { $schema: draft7, allOf: [{ $ref: target }] }])
      assert.equal((await check(schema, '1'))?.in, 'schema', JSON.stringify(schema));
  }
});

test('no schema changes how later ones validate', async () => {
  const core = { 'https://json-schema.org/draft/2020-12/vocab/core': true };
  const ids = [draft2020, draft7, 'https://json-schema.org/draft/2020-12/meta/validation', 'urn:example:shared'];
  for (const $id of ids) {
    for (const schema of [{ $id }, { $id, $vocabulary: core }, { $id, $dynamicAnchor: 'meta' }]) {
      for (const hostile of [schema, { $defs: { schema } }, { $schema: draft7, default: [schema] }]) {
        await check(hostile, '1');
        for (const $schema of [draft2020, draft7]) {
          const label = `${$schema} after ${JSON.stringify(hostile)}`;
          assert.equal((await check({ $schema, $id: 'urn:example:shared', type: 'string' }, '1'))?.in, 'value', label);
          assert.equal((await check({ $schema, type: 1 }, null))?.in, 'schema', label);
        }
      }
    }
  }
});
