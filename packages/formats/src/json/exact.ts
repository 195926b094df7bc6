// JSON whose whole numbers keep their digits. The reader uses no reviver, because one overflows the stack on deep
// input.

import { ConclaveError } from '../errors.ts';
import { toExactText, withoutByteOrderMark } from '../text.ts';

type Container = Record<string, unknown>;

/** Matches a string, so that its digits are skipped, or a number. */
const token = /"[^"\\]*(?:\\.[^"\\]*)*"|(-?\d[\d.e+-]*)/gi;
/** A `number` keeps any 15 digits. */
const maxSafeLength = 15;

/**
 * Parses JSON. A whole number that a `number` would give other digits, such as 9007199254740993, becomes a `bigint`.
 * Ignores a leading byte order mark, as RFC 8259 allows. Many editors write one.
 */
export function parseJson(text: string): unknown {
  return readJson(text).value;
}

/** Like `parseJson`, but also tells whether the value has a `bigint`. */
export function readJson(text: string): { readonly value: unknown; readonly hasBigInt: boolean } {
  const source = withoutByteOrderMark(text);
  const root = { value: JSON.parse(source) as unknown, hasBigInt: false };
  if (!hasLongNumeral(source) || !hasUnsafeNumber(root.value)) return root;
  // This copy has the same shape, with the text of each long number in its place.
  const quoted: unknown = JSON.parse(
    replaceNumerals(source, (number) => (number.length > maxSafeLength ? `"${number}"` : number)),
  );
  const pairs: [Container, Container][] = [[root, { value: quoted }]];
  for (const [values, texts] of pairs) {
    for (const [name, value] of Object.entries(values)) {
      const twin = texts[name];
      if (isContainer(value)) pairs.push([value, twin as Container]);
      else if (typeof value === 'number' && typeof twin === 'string') values[name] = toExact(value, twin);
      root.hasBigInt ||= typeof values[name] === 'bigint';
    }
  }
  return root;
}

/** Parses the value of a key. Throws INVALID_ARGUMENT. */
export function parseValue(entry: { readonly key: string; readonly value: Uint8Array }): unknown {
  const text = toExactText(entry.value);
  if (text === null) throw new ConclaveError('INVALID_ARGUMENT', `the value of ${entry.key} is not valid UTF-8`);
  try {
    return parseJson(text);
  } catch (error) {
    throw new ConclaveError('INVALID_ARGUMENT', `the value of ${entry.key} is not valid JSON`, { cause: error });
  }
}

/** Replaces the text of each number in valid JSON. */
export function replaceNumerals(json: string, replace: (numeral: string) => string): string {
  return json.replace(token, (all, numeral?: string) => (numeral === undefined ? all : replace(numeral)));
}

function isContainer(value: unknown): value is Container {
  return typeof value === 'object' && value !== null;
}

/** Looks for a long run of digits and points. It skips most characters, and so is far faster than a pattern. */
function hasLongNumeral(text: string): boolean {
  for (let end = maxSafeLength; end < text.length;) {
    let at = end;
    // The range also has the slash, which does no harm.
    while (text.charCodeAt(at) >= 0x2e && text.charCodeAt(at) <= 0x39) if (end - at-- === maxSafeLength) return true;
    end = at + maxSafeLength + 1;
  }
  return false;
}

/** Does not recurse, because `JSON.parse` accepts any depth. */
function hasUnsafeNumber(json: unknown): boolean {
  const pending: object[] = [[json]];
  const isUnsafe = (value: unknown): boolean => {
    if (isContainer(value)) pending.push(value);
    return typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER;
  };
  for (const part of pending) if ((Array.isArray(part) ? part : Object.values(part)).some(isUnsafe)) return true;
  return false;
}

function toExact(rounded: number, text: string): number | bigint {
  if (Math.abs(rounded) <= Number.MAX_SAFE_INTEGER) return rounded;
  // `String` and `BigInt` can give different digits for one number, and an application may use either.
  if (!/[.e]/i.test(text)) return String(rounded) === text && BigInt(rounded) === BigInt(text) ? rounded : BigInt(text);
  // An exponent could stand for any number of digits.
  if (!Number.isFinite(rounded)) return rounded;
  const exact = toWhole(text);
  // Programs write floating-point numbers in this notation, so one that prints the same stays a number.
  return exact === null || exact === toWhole(String(rounded)) ? rounded : exact;
}

/** Returns `null` if the number has a fraction. Its magnitude must be at least 1. */
function toWhole(text: string): bigint | null {
  const [mantissa = '', exponent = 0] = text.split(/e/i);
  const [whole = '', fraction = ''] = mantissa.split('.');
  const [digits, length] = [whole + fraction, whole.length + Number(exponent)];
  return /[1-9]/.test(digits.slice(length)) ? null : BigInt(digits.slice(0, length).padEnd(length, '0'));
}

/** Like `JSON.stringify`, but `parseJson` returns each large `number` and each `bigint` as it was. */
export function stringifyJson(value: unknown, indent?: number | string): string {
  return JSON.stringify(value, keepDigits, indent);
}

function keepDigits(_name: string, part: unknown): unknown {
  if (typeof part === 'bigint') return JSON.rawJSON(String(part));
  const isMisread =
    typeof part === 'number' && Number.isFinite(part) && typeof toExact(part, String(part)) === 'bigint';
  return isMisread ? JSON.rawJSON(part.toExponential()) : part;
}

/** Yields each `bigint` in parsed JSON with its path. The caller must have limited the depth. */
export function* findBigInts(
  value: unknown,
  path: readonly string[] = [],
): Generator<[readonly string[], bigint], void, void> {
  if (typeof value === 'bigint') yield [path, value];
  else if (isContainer(value))
    for (const [name, part] of Object.entries(value)) yield* findBigInts(part, [...path, name]);
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
