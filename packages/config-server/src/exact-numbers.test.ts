import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '@conclave/member/in-memory';
import { parsePolicy } from './record-shapes.ts';
import { validate } from './validate.ts';

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);

async function problemOf(schemaText: string, value: string): Promise<string | null> {
  const { schema = null } = parsePolicy('config/a', encode(`{"schema":${schemaText}}`));
  return (await validate({ schema, value: encode(value) }))?.message ?? null;
}

/** The test counts in these fractions, so that its own arithmetic is on whole numbers. */
const places = 20;
const one = 10n ** BigInt(places);
const edges = [0n, 10n ** 15n, 2n ** 53n, 1234567890123456789n, 2n ** 63n, 2n ** 64n, 10n ** 21n, 10n ** 23n];

function print(random: Random, scaled: bigint): string {
  const digits = `${scaled < 0n ? -scaled : scaled}`.padStart(places + 1, '0');
  const decimal = `${scaled < 0n ? '-' : ''}${digits.slice(0, -places)}.${digits.slice(-places)}`;
  return random.pick([decimal, decimal.replace(/\.?0*$/, ''), `${scaled}e-${places}`]);
}

test('the verdict on long numbers equals that of exact arithmetic', async () => {
  const random = new Random(126);
  for (let round = 0; round < 3_000; round++) {
    const edge = random.pick(edges) * random.pick([1n, -1n]);
    const whole = (): bigint => (edge + BigInt(random.integer(0, 5) - 2)) * one;
    const near = (): bigint => whole() + random.pick([0n, 0n, 0n, 1n, -1n, one / 2n]);
    const [bound, value, other] = [whole(), near(), near()];
    const [limit, text] = [`${bound / one}`, print(random, value)];
    const divisor = random.pick([one / 2n, one, 2n * one, 3n * one, 1234567890123456789n * one]);
    const isWhole = value % one === 0n;
    const [schema, document, isValid] = random.pick<readonly [string, string, boolean]>([
      [`{"minimum":${limit}}`, text, value >= bound],
      [`{"maximum":${limit}}`, text, value <= bound],
      [`{"exclusiveMinimum":${limit}}`, text, value > bound],
      [`{"not":{"exclusiveMaximum":${limit}}}`, text, value >= bound],
      [`{"enum":["a",${limit}]}`, text, value === bound],
      [`{"const":{"a":[${limit}]}}`, `{"a":[${text}]}`, value === bound],
      ['{"type":"integer"}', text, isWhole],
      [`{"multipleOf":${divisor < one ? 0.5 : divisor / one}}`, text, value % divisor === 0n],
      ['{"uniqueItems":true}', `[${text},${print(random, other)}]`, value !== other],
      ['{"format":"int64"}', text, isWhole && value >= -(2n ** 63n) * one && value < 2n ** 63n * one],
      ['{"format":"uint64"}', text, isWhole && value >= 0n && value < 2n ** 64n * one],
    ]);
    assert.equal((await problemOf(schema, document)) === null, isValid, `${schema} for ${document}`);
  }
});

test('a refusal quotes the numbers of the schema as they are', async () => {
  assert.match(
    `${await problemOf('{"enum":[1234567890123456789]}', '1234567890123456800')}`,
    /enum \[1234567890123456789\]$/,
  );
  assert.match(`${await problemOf('{"multipleOf":2}', '9007199254740993')}`, /multipleOf 2$/);
  assert.equal(await problemOf('{"maxLength":9223372036854775807}', '"1234567890123456789"'), null);
  assert.match(`${await problemOf('{"type":"integer"}', '1e-400')}`, /integer/);
});

test('a schema with too many divisors is refused only for a long number', async () => {
  const schema = JSON.stringify({ anyOf: Array.from({ length: 8 }, (_, i) => ({ multipleOf: i + 2 })) });
  assert.equal(await problemOf(schema, '4'), null);
  assert.equal(await problemOf(schema, '"550e8400-e29b-41d4-a716-446655440000"'), null);
  assert.match(`${await problemOf(schema, '9007199254740994')}`, /more than 7 different multipleOf/);
});
