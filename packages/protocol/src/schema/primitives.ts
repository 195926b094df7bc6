// Schemas that contain no other schema.

import { isBytes, utf8Length } from '@conclave/formats';
import type { Reader } from './reader.ts';
import type { Schema } from './schema.ts';
import { SchemaViolation, tooLarge, wrongType } from './violation.ts';

export const boolean: Schema<boolean> = {
  shape: { kind: 'boolean' },
  write: (value, writer) => {
    if (typeof value !== 'boolean') throw wrongType('a boolean', value);
    writer.boolean(value);
  },
  read: (reader) => reader.boolean(),
};

/** An integer from `min` to `max`, inclusive. */
// @__NO_SIDE_EFFECTS__
export function integer(min: number, max: number = Number.MAX_SAFE_INTEGER): Schema<number> {
  const check = (value: number): number => {
    if (value < min) throw new SchemaViolation(`must be at least ${min}, got ${value}`);
    if (value > max) throw new SchemaViolation(`must be at most ${max}, got ${value}`);
    return value;
  };
  return {
    shape: { kind: 'integer', min, max },
    write: (value, writer) => {
      if (!Number.isSafeInteger(value)) throw wrongType('an integer', value);
      writer.integer(check(value));
    },
    read: (reader) => check(reader.integer()),
  };
}

/** Binary data of `min` to `max` bytes. A decoded value is a view of the input. */
// @__NO_SIDE_EFFECTS__
export function bytes(min: number, max: number): Schema<Uint8Array> {
  const check = (value: Uint8Array): Uint8Array => {
    if (value.length < min) throw new SchemaViolation(`${value.length} bytes, the minimum is ${min}`);
    if (value.length > max) throw tooLarge(value.length, 'bytes', max);
    return value;
  };
  return {
    shape: { kind: 'bytes', min, max },
    write: (value, writer) => {
      if (!isBytes(value)) throw wrongType('bytes', value);
      writer.bytes(check(value));
    },
    read: (reader) => check(reader.bytes()),
  };
}

/** A string of at most `maxBytes` of UTF-8. */
// @__NO_SIDE_EFFECTS__
export function string(maxBytes: number): Schema<string> {
  const checkLength = (length: number): void => {
    if (length > maxBytes) throw tooLarge(length, 'bytes of UTF-8', maxBytes);
  };
  return {
    shape: { kind: 'string', maxBytes },
    write: (value, writer) => {
      checkLength(measureString(value));
      writer.text(value);
    },
    read: (reader) => readString(reader, checkLength),
  };
}

/** An enumeration: a name in memory, a number on the wire. A lenient reader reads any other number as `fallback`. */
// @__NO_SIDE_EFFECTS__
export function choice<Name extends string>(
  numbers: Readonly<Record<Name, number>>,
  fallback: NoInfer<Name> | 'unknown' = 'unknown',
): Schema<Name> {
  const names = Object.keys(numbers) as Name[];
  const byNumber = new Map(names.map((name): [number, Name] => [numbers[name], name]));
  return {
    shape: { kind: 'choice', numbers },
    write: (name, writer) => {
      if (!Object.hasOwn(numbers, name)) throw notOneOf(names, `"${name}"`);
      writer.integer(numbers[name]);
    },
    read: (reader) => {
      const number = reader.integer();
      const name = byNumber.get(number);
      if (name === undefined && !reader.isLenient) throw notOneOf([...byNumber.keys()], number);
      return (name ?? fallback) as Name;
    },
  };
}

function notOneOf(allowed: readonly (string | number)[], actual: string | number): SchemaViolation {
  return new SchemaViolation(`must be one of ${allowed.join(', ')}, got ${actual}`);
}

/** Bytes that an integer counts toward the size of a record. */
export const recordIntegerBytes = 8;

export interface RecordSchema<V> extends Schema<Readonly<Record<string, V>>> {
  /** Like `read`, but builds no object. With numeric names, V8 can allocate 40 KB for one of three fields. */
  readEntries(reader: Reader): ReadonlyMap<string, V>;
}

/** A dictionary, encoded as `[name, value, name, value, …]`. Names and values together take at most `maxBytes`. */
// @__NO_SIDE_EFFECTS__
export function record<V extends string | number = string>(
  maxBytes: number,
  { allowsIntegers = false } = {},
): RecordSchema<V> {
  const measureValue = (value: V): number => {
    const isInteger = allowsIntegers && typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
    return isInteger ? recordIntegerBytes : measureString(value);
  };
  const nonNegative = integer(0);
  const readValue = (reader: Reader, charge: (length: number) => void): string | number => {
    if (!allowsIntegers || !reader.isInteger) return readString(reader, charge);
    charge(recordIntegerBytes);
    return nonNegative.read(reader);
  };
  const readEntries = (reader: Reader): Map<string, V> => {
    const elements = reader.array();
    if (elements % 2 !== 0) throw new SchemaViolation('the last name has no value');
    const entries = new Map<string, V>();
    let total = 0;
    const charge = (length: number): void => {
      total += length;
      if (total > maxBytes) throw tooLarge(total, 'bytes of UTF-8', maxBytes);
    };
    for (let left = elements; left > 0; left -= 2) {
      const name = readString(reader, charge);
      if (entries.has(name)) throw new SchemaViolation(`duplicate name "${name}"`);
      entries.set(name, readValue(reader, charge) as V);
    }
    return entries;
  };
  return {
    shape: { kind: 'record', maxBytes, allowsIntegers },
    write: (values, writer) => {
      const entries = Object.entries(values);
      const total = entries.reduce((sum, [name, value]) => sum + measureString(name) + measureValue(value), 0);
      if (total > maxBytes) throw tooLarge(total, 'bytes of UTF-8', maxBytes);
      writer.array(2 * entries.length);
      for (const [name, value] of entries) {
        writer.text(name);
        if (typeof value === 'number') writer.integer(value);
        else writer.text(value);
      }
    },
    // `fromEntries` defines own properties, so the name `__proto__` cannot change the prototype.
    read: (reader) => Object.fromEntries(readEntries(reader)),
    readEntries,
  };
}

function readString(reader: Reader, checkLength: (length: number) => void): string {
  const value = reader.text(checkLength);
  rejectByteOrderMark(value);
  return value;
}

/** Returns the UTF-8 length of `value`. Throws if it would not survive a round trip. */
function measureString(value: unknown): number {
  if (typeof value !== 'string') throw wrongType('a string', value);
  const length = utf8Length(value);
  if (length === -1) throw new SchemaViolation('must not contain a lone surrogate');
  rejectByteOrderMark(value);
  return length;
}

/** Many UTF-8 decoders silently drop a leading U+FEFF, so implementations would disagree about the string. */
function rejectByteOrderMark(value: string): void {
  if (value.startsWith('\ufeff')) throw new SchemaViolation('must not start with a byte order mark (U+FEFF)');
}
