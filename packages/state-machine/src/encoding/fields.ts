// The types of the fields in a record. msgpackr does not check what it decodes, and a snapshot file may come from
// anywhere, so each field checks its own value. The same checks stop a member from writing what it could not load.
//
// A record's bytes enter the digest, so they must be equal on all members. Fields therefore give msgpackr only arrays,
// integers, well-formed strings, bytes, booleans and null, each of which it encodes in exactly one way.
import { type Flow, utf8Length } from '@conclave/protocol';
import { fromLatin1, toLatin1 } from './key-bytes.ts';

/** Converts a value to and from the form that msgpackr handles. Both methods throw on a value of another type. */
export interface Field<T> {
  write(value: T): unknown;
  read(stored: unknown): T;
}

function checked<T>(expected: string, isValid: (value: unknown) => boolean): Field<T> {
  const check = (value: unknown): T => {
    if (isValid(value)) return value as T;
    throw new TypeError(`expected ${expected}, got ${typeof value === 'number' ? value : typeof value}`);
  };
  return { write: check, read: check };
}

/** Stores a `T` as a `Stored`. */
export function converted<T, Stored>(
  inner: Field<Stored>,
  to: (value: T) => Stored,
  from: (stored: Stored) => T,
): Field<T> {
  return { write: (value) => inner.write(to(value)), read: (stored) => from(inner.read(stored)) };
}

export const uint: Field<number> = checked('an unsigned integer', (n) => Number.isSafeInteger(n) && Number(n) >= 0);

export const int32: Field<number> = checked('a 32-bit integer', (n) => typeof n === 'number' && n === (n | 0));

export const boolean: Field<boolean> = checked('a boolean', (value) => typeof value === 'boolean');

/** msgpackr loses lone surrogates (msgpackr#195) and a leading byte order mark. The protocol forbids both. */
export const text: Field<string> = checked(
  'well-formed text',
  (value) => typeof value === 'string' && utf8Length(value) >= 0 && !value.startsWith('\ufeff'),
);

export const bytes: Field<Uint8Array> = checked('bytes', (value) => value instanceof Uint8Array);

/** Bytes that are a Latin-1 string in memory. */
export const latin1: Field<string> = converted(bytes, fromLatin1, toLatin1);

const array = checked<readonly unknown[]>('an array', Array.isArray);

/** The names are stored, so renaming one changes the format. */
export function oneOf<Name extends string>(...names: Name[]): Field<Name> {
  return checked(`one of ${names.join(', ')}`, (value) => names.includes(value as Name));
}

export function nullable<T>(inner: Field<T>): Field<T | null> {
  return {
    write: (value) => (value === null ? null : inner.write(value)),
    read: (stored) => (stored === null ? null : inner.read(stored)),
  };
}

export function list<T>(inner: Field<T>): Field<readonly T[]> {
  return {
    write: (values) => values.map((value) => inner.write(value)),
    read: (stored) => array.read(stored).map((element) => inner.read(element)),
  };
}

/**
 * Stores the named properties of an object as an array, in the order of `fields`. Other properties are left out.
 *
 * `added` names the last fields, if later levels have added them. The array omits those at its end that are `null`.
 * A record therefore keeps its old bytes until a command sets a new field, whenever a member happens to encode it.
 */
export function struct<T>(
  fields: { readonly [Name in keyof T]: Field<T[Name]> },
  added: readonly NoInfer<keyof T>[] = [],
): Field<T> {
  const columns = Object.entries(fields) as [keyof T, Field<T[keyof T]>][];
  const minLength = columns.length - added.length;
  return {
    write: (value) => {
      const elements = columns.map((column) => column[1].write(value[column[0]]));
      while (elements.length > minLength && elements.at(-1) === null) elements.pop();
      return elements;
    },
    read: (stored) => {
      const elements = array.read(stored);
      if (elements.length < minLength || elements.length > columns.length) {
        throw new TypeError(`expected ${columns.length} fields, got ${elements.length}`);
      }
      const value = {} as T;
      let position = 0;
      for (const [name, field] of columns) value[name] = field.read(elements[position++] ?? null);
      return value;
    },
  };
}

/** Stores an object's `form`, followed by the properties that this form has. */
export function union<T extends { readonly form: string }>(
  forms: { readonly [V in T as V['form']]: { readonly [Name in Exclude<keyof V, 'form'>]: Field<V[Name]> } },
): Field<T> {
  const form = oneOf(...Object.keys(forms));
  const structs = new Map(Object.entries<object>(forms).map(([name, fields]) => [name, struct({ form, ...fields })]));
  return {
    write: (value) => structs.get(value.form)!.write(value),
    read: (stored) => structs.get(form.read(array.read(stored)[0]))!.read(stored) as T,
  };
}

export const flow: Field<Flow> = struct({ client: text, connection: uint });
