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
    [
      { $defs: { a: {} }, not: { $ref: '#/$defs/a' } },
      '1',
      'does not match its schema: expected not {"$ref":"/$defs/a"}',
    ],
    [{ items: { maximum: 5 } }, '[1,9]', 'does not match its schema at /1: expected maximum 5'],
    [{ items: { required: ['a', 'b/c'] } }, '[{"a":1}]', 'lacks the required field /0/b~1c'],
    [{ properties: { required: false } }, '{"required":1}', 'must not have the field /required'],
    [
      { additionalProperties: { type: 'null' } },
      '{"ä #%":1}',
      'does not match its schema at /ä #%: expected type "null"',
    ],
    [{ additionalProperties: false }, '{"\\ud800":1}', 'has a field whose name is not well-formed Unicode'],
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
      [z.url(), 'postgres://db:5432/shop', 'not a url'],
      [z.url(), 'http://localhost', 'http://localhost:99999'],
      [z.url(), 'https://example.com/Köln/{id}?ids[]=1|2', 'https://example.com/a b'],
      [z.url(), 'https://example.com/100%25', 'https://example.com/100%'],
      [z.base64(), 'aGk=', 'aGk'],
      [z.string().startsWith('a').endsWith('c'), 'abc', 'ab'],
      [z.email(), 'a@example.com', 'a'],
      [z.uuid(), '123e4567-e89b-42d3-a456-426614174000', '1'],
      [z.iso.datetime(), '2026-01-01T00:00:00Z', '2026'],
      [z.iso.duration(), 'PT1H0.5S', '1s'],
      [z.ipv6(), '::1', '1'],
      [z.cidrv4(), '10.0.0.0/8', '10'],
      [z.hostname(), 'example.com.', '-'],
      [z.string().regex(/^[\w-.][.-\d][\\d-f]$/), '--e', '---'],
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

test('the habits of other generators protect as their authors expect', async () => {
  const named = { $id: 'Port', type: 'integer' };
  const cases: Readonly<Record<string, readonly [Schema, good: unknown, bad: unknown]>> = {
    'Effect constrains a $ref in draft 7': [
      { $schema: draft7, $defs: { Int: { type: 'integer' } }, $ref: '#/$defs/Int', exclusiveMinimum: 0 },
      1,
      0,
    ],
    'TypeBox writes a tuple of draft 7 without $schema': [{ items: [named], additionalItems: false }, [1], [1, 2]],
    'a tuple mixes both drafts': [{ prefixItems: [named], additionalItems: false }, [1], [1, 2]],
    'TypeBox repeats an $id': [{ prefixItems: [named, named, { $ref: 'Port' }] }, [1, 2, 3], [1, 2, '3']],
    'TypeBox recurses by $id': [{ items: { $id: 'T0', type: 'array', items: { $ref: 'T0' } } }, [[[]]], [[[1]]]],
    'Zod 3 escapes punctuation': [{ pattern: '^https\\:\\/\\/a\\-b\\\\-' }, 'https://a-b\\-', 'https://ab'],
    'Zod 3 has only a format for an address': [{ format: 'ipv4' }, '10.0.0.1', '010.0.0.1'],
    'Valibot has only a format for an email': [{ format: 'email' }, 'a@example.com', 'a@example'],
    'Pydantic has only a format for a duration': [{ format: 'duration' }, 'P1Y2DT0.5S', 'P1DT'],
    'Zod 3, Valibot and Pydantic have times without an offset': [{ format: 'time' }, '23:00:00', '24:00:00'],
    'a host name has a double hyphen': [{ format: 'hostname' }, 'r3---a.example.com.', 'a-.example.com'],
    'Valibot has only an encoding': [{ contentEncoding: 'base64' }, 'aGk=', 'a Gk'],
    'ArkType has only a media type': [{ contentMediaType: 'application/json' }, '{}', '{'],
    'Pydantic adds a discriminator': [{ oneOf: [named], discriminator: { propertyName: 'kind' } }, 1, ''],
    'TypeScript has generics': [{ $ref: '#/definitions/A%3CB%3E', definitions: { 'A<B>': named } }, 1, ''],
    'a Date has a format': [{ format: 'date-time' }, '2026-02-28T00:00:00Z', '2026-02-30T00:00:00Z'],
    'OpenAPI bounds a number by its format': [{ type: 'integer', format: 'int32', 'x-unit': 's' }, -(2 ** 31), 2 ** 31],
    'draft 7 has a keyword of 2020-12': [{ $schema: draft7, dependentRequired: { a: ['b'] } }, { b: 1 }, { a: 1 }],
    'draft 2020-12 has a keyword of 7': [{ $schema: draft2020, dependencies: { a: false } }, { b: 1 }, { a: 1 }],
  };
  for (const [name, [schema, good, bad]] of Object.entries(cases)) {
    assert.equal(await check(schema, JSON.stringify(good)), null, name);
    assert.equal((await check(schema, JSON.stringify(bad)))?.in, 'value', name);
  }
});

test('a schema is refused if a part of it would be ignored, even without a value', async () => {
  const cases: readonly (readonly [Schema, path: string, RegExp])[] = [
    [{ properties: { a: { type: 'text' } } }, '/properties/a/type', /must be one of null, /],
    [{ $defs: { unused: { maxlength: 1 } } }, '/$defs/unused/maxlength', /is not a supported keyword/],
    [{ perSecond: 10 }, '/perSecond', /is not a supported keyword/],
    [{ type: 'string', nullable: true }, '/nullable', /is not a supported keyword/],
    [{ constructor: {} }, '/constructor', /is not a supported keyword/],
    [{ contentSchema: {} }, '/contentSchema', /is not a supported keyword/],
    [{ properties: { a: { required: true } } }, '/properties/a/required', /must be an array/],
    [{ properties: { required: ['a'] } }, '/properties/required', /must be a schema/],
    [{ exclusiveMinimum: true }, '/exclusiveMinimum', /must be a number/],
    [{ format: 'emial' }, '/format', /must be one of .*email/],
    [{ format: 'toString' }, '/format', /must be one of/],
    [{ type: 'string', format: 'int64' }, '/format', /no effect on string/],
    [{ type: 'array', maxLength: 3 }, '/maxLength', /is for the type string, and has no effect on array/],
    [{ contentEncoding: 'base32' }, '/contentEncoding', /must be one of base64/],
    [{ contentMediaType: 'text/html' }, '/contentMediaType', /must be one of/],
    [{ else: false }, '/else', /no effect without if/],
    [{ items: {}, additionalItems: false }, '/additionalItems', /no effect/],
    [{ patternProperties: { '\\Aa': {} } }, '/patternProperties/\\Aa', /must be a regular expression: Invalid escape/],
    [{ $ref: '#/$defs/missing' }, '/$ref', /must point to a part of this schema/],
    [{ $ref: '#/default', default: {} }, '/$ref', /must point to a part of this schema/],
    [{ $ref: 'a', anyOf: [{ $id: 'a' }, { $id: 'a', const: 1 }] }, '/$ref', /could mean \/anyOf\/0 or \/anyOf\/1/],
    [{ $schema: 'http://json-schema.org/draft-04/schema#' }, '/$schema', /must be one of .*2020-12.*draft-07/],
  ];
  for (const [schema, path, expected] of cases) {
    const problem = await check(schema, null);
    assert.deepEqual([problem?.in, problem?.path], ['schema', path]);
    assert.match(problem?.message ?? '', expected);
  }
  assert.match(await messageOf({ $ref: '#' }, '1'), /^refers to itself without end/);
});

test('uniqueItems works for a long list next to one with duplicates', async () => {
  const schema = { properties: { ids: { uniqueItems: true } } };
  const ids = Array.from({ length: 50_000 }, (_, i) => `id-${i}`);
  assert.equal(await check(schema, JSON.stringify({ ids, other: [1, 1] })), null);
  for (const repeated of [JSON.stringify(['id-1', ...ids]), '[{"a":1,"b":0},{"b":-0,"a":1.0}]'])
    assert.match(await messageOf(schema, `{"ids":${repeated}}`), /at \/ids: expected uniqueItems true$/);
});

test('a URL stays valid however many have been checked before', async () => {
  const urls = JSON.stringify(Array.from({ length: 30_000 }, () => 'https://köln.de'));
  assert.equal(await check({ items: { format: 'uri' } }, urls), null);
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
    for (const schema of [{ $id }, { $id, $vocabulary: core }, { $id, $schema: draft7, undefined: core }]) {
      for (const hostile of [
        schema,
        { $defs: { schema } },
        { $schema: draft7, default: [schema] },
        { const: schema },
      ]) {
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
