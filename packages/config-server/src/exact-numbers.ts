// The validator knows only floating-point numbers. So if a value or its schema has a longer one, each number in both is
// replaced by a small stand-in that has the same order, and is whole or a multiple exactly if the original is.
import type { SchemaObject as Schema } from '@cfworker/json-schema';
import { exactNumber, mayBeRounded } from '@conclave/config/internal';
import { parseJson, replaceNumerals, stringifyJson } from '@conclave/formats';
import { SchemaError, type Subschemas } from './schema.ts';

const compared = ['const', 'enum', 'minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum'] as const;
/** Each stands for one `multipleOf`. A stand-in counts in tenths, so 10 stands for being whole. */
const primes = [3, 7, 11, 13, 17, 19, 23];

/** A number without rounding: `digits` times ten to the power of `exponent`. The digits do not end in 0. */
interface Decimal {
  readonly sign: number;
  readonly digits: string;
  readonly exponent: bigint;
}

/**
 * Calls `judge` with the parsed `text`, while it and the `subschemas` have stand-ins if they need them. `json` is the
 * result of `parseJson`.
 */
export function withExactNumbers<T>(
  text: string,
  json: unknown,
  subschemas: Subschemas,
  judge: (json: unknown) => T,
): T {
  const schemas = [
    ...new Set(Object.values(subschemas).flatMap((schema) => [schema, ...(schema.allOf ?? [])])),
  ] as Schema[];
  const operands = schemas.map((schema) => stringifyJson(pick(schema, compared)));
  const divisors = schemas.map(({ multipleOf }) => (multipleOf === undefined ? '' : stringifyJson(multipleOf)));
  if (![text, ...operands, ...divisors].some((part) => mayBeRounded.test(part))) return judge(json);

  const factors = assignFactors(divisors);
  const standIns = assignStandIns([text, ...operands], factors);
  const replace = (source: string): unknown => parseJson(replaceNumerals(source, (numeral) => standIns.get(numeral)!));
  const originals = schemas.map((schema) => pick(schema, [...compared, 'multipleOf']));
  for (const [index, schema] of schemas.entries()) {
    Object.assign(schema, replace(operands[index]!));
    if (divisors[index] !== '') schema.multipleOf = factors.get(exactNumber(divisors[index]!))! / 10;
  }
  try {
    return judge(replace(text));
  } finally {
    for (const [index, schema] of schemas.entries()) Object.assign(schema, originals[index]);
  }
}

/** Leaves out a bound that has overflowed, which is beyond all stand-ins as it is. */
function pick(schema: Schema, names: readonly string[]): Schema {
  const isFinite = (name: string): boolean => typeof schema[name] !== 'number' || Number.isFinite(schema[name]);
  return Object.fromEntries(
    names.filter((name) => name in schema && isFinite(name)).map((name) => [name, schema[name]]),
  );
}

/** Returns the factor that marks the multiples of each divisor, by its `exactNumber`. */
function assignFactors(divisors: readonly string[]): Map<string, number> {
  const factors = new Map([[exactNumber('1'), 10]]);
  for (const divisor of divisors) {
    if (divisor === '') continue;
    factors.getOrInsertComputed(exactNumber(divisor), () => {
      const prime = primes[factors.size - 1];
      if (prime !== undefined) return prime;
      throw new SchemaError(
        '',
        `has more than ${primes.length} different multipleOf, too many for numbers of over 15 digits`,
      );
    });
  }
  return factors;
}

/** Returns the stand-in of each numeral in the JSON texts. */
function assignStandIns(texts: readonly string[], factors: ReadonlyMap<string, number>): Map<string, string> {
  const decimals = new Map<string, Decimal>();
  const collect = (numeral: string): string => {
    decimals.getOrInsertComputed(numeral, toDecimal);
    return '';
  };
  for (const text of texts) replaceNumerals(text, collect);
  const divisors = [...factors].map(([numeral, factor]) => [toDecimal(numeral), factor] as const);
  // With all primes, and as many numbers as a document and a schema can have, a stand-in still has only 15 digits.
  const step = divisors.reduce((product, [, factor]) => product * factor, 1);
  const sorted = [...decimals].map(([numeral, decimal]) => ({ numeral, decimal, rounded: Number(numeral) }));
  sorted.sort((a, b) => a.rounded - b.rounded || compare(a.decimal, b.decimal));
  const standIns = new Map<string, string>();
  let rank = 0;
  for (const [index, { decimal, numeral }] of sorted.entries()) {
    if (index > 0 && compare(sorted[index - 1]!.decimal, decimal) !== 0) rank++;
    const marks = divisors.reduce(
      (product, [divisor, factor]) => product * (isMultiple(decimal, divisor) ? factor : 1),
      1,
    );
    standIns.set(numeral, `${rank * step + marks}e-1`);
  }
  return standIns;
}

function toDecimal(numeral: string): Decimal {
  const [mantissa = '', exponent = '0'] = exactNumber(numeral).split('e');
  const sign = mantissa === '0' ? 0 : mantissa.startsWith('-') ? -1 : 1;
  return { sign, digits: mantissa.replace('-', ''), exponent: BigInt(exponent) };
}

function compare(a: Decimal, b: Decimal): number {
  if (a.sign !== b.sign) return a.sign - b.sign;
  const longer = a.exponent - b.exponent + BigInt(a.digits.length - b.digits.length);
  if (longer !== 0n) return longer > 0n ? a.sign : -a.sign;
  return a.digits === b.digits ? 0 : a.digits > b.digits ? a.sign : -a.sign;
}

function isMultiple(value: Decimal, divisor: Decimal): boolean {
  if (value.sign === 0) return true;
  const zeros = value.exponent - divisor.exponent;
  if (zeros < 0n) return false;
  // Zeros add only the factors 2 and 5, of which the divisor has fewer than four for each digit.
  const usefulZeros = BigInt(Math.min(Number(zeros), 4 * divisor.digits.length));
  return divisor.digits === '1' || (BigInt(value.digits) * 10n ** usefulZeros) % BigInt(divisor.digits) === 0n;
}
