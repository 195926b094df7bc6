// The types of the fields in stored records and in messages between members. msgpackr does not check what it decodes,
// so each field checks its own value. The same checks stop a member from writing what it could not load.
//
// A record's bytes enter the digest, so they must be equal on all members. Its fields therefore give msgpackr only
// arrays, integers, well-formed strings, bytes, booleans and null, each of which it encodes in exactly one way.
import { fromLatin1, toLatin1 } from './bytes.ts';
import { isObject } from './json/exact.ts';
import { utf8Length } from './text.ts';

/** Converts a value to and from the form that msgpackr handles. Both methods throw on a value of another type. */
export interface Field<T> {
  write(value: T): unknown;
  /** `name` is for the error. */
  read(stored: unknown, name?: string): T;
}

function checked<T>(expected: string, isValid: (value: unknown) => boolean): Field<T> {
  const check = (value: unknown, name = 'a field'): T => {
    if (isValid(value)) return value as T;
    // A string can be a key or a secret, so only its type is shown.
    throw new TypeError(`${name} must be ${expected}, got ${typeof value === 'number' ? value : typeof value}`);
  };
  return { write: check, read: check };
}

/** Stores a `T` as a `Stored`. */
export function converted<T, Stored>(
  inner: Field<Stored>,
  to: (value: T) => Stored,
  from: (stored: Stored) => T,
): Field<T> {
  return { write: (value) => inner.write(to(value)), read: (stored, name) => from(inner.read(stored, name)) };
}

export const uint: Field<number> = checked('an unsigned integer', (n) => Number.isSafeInteger(n) && Number(n) >= 0);

export function uintBelow(limit: number): Field<number> {
  return checked(`less than ${limit}`, (n) => Number.isSafeInteger(n) && Number(n) >= 0 && Number(n) < limit);
}

export const int32: Field<number> = checked('a 32-bit integer', (n) => typeof n === 'number' && n === (n | 0));

export const boolean: Field<boolean> = checked('a boolean', (value) => typeof value === 'boolean');

/** msgpackr loses lone surrogates (msgpackr#195) and a leading byte order mark. The protocol forbids both. */
export const text: Field<string> = checked(
  'well-formed text',
  (value) => typeof value === 'string' && utf8Length(value) >= 0 && !value.startsWith('\ufeff'),
);

export const string: Field<string> = checked('a string', (value) => typeof value === 'string');

/** A string of exactly this many lowercase hexadecimal digits. */
export function hex(digits: number): Field<string> {
  const pattern = new RegExp(`^[0-9a-f]{${digits}}$`);
  return checked(`${digits} hexadecimal digits`, (value) => typeof value === 'string' && pattern.test(value));
}

/** They stay a view of what was decoded. */
export const bytes: Field<Uint8Array> = checked('bytes', (value) => value instanceof Uint8Array);

/** Bytes that are a Latin-1 string in memory. */
export const latin1: Field<string> = converted(bytes, fromLatin1, toLatin1);

const array = checked<readonly unknown[]>('an array', Array.isArray);
const anyObject = checked<Readonly<Record<string, unknown>>>('an object', isObject);

/** The names are stored, so renaming one changes the format. */
export function oneOf<Name extends string>(...names: Name[]): Field<Name> {
  return checked(`one of ${names.join(', ')}`, (value) => names.includes(value as Name));
}

export function nullable<T>(inner: Field<T>): Field<T | null> {
  return {
    write: (value) => (value === null ? null : inner.write(value)),
    read: (stored, name) => (stored === null ? null : inner.read(stored, name)),
  };
}

/** Like `nullable`, for a field that older senders omit. */
export function optional<T>(inner: Field<T>): Field<T | null> {
  const field = nullable(inner);
  return { ...field, read: (stored, name) => field.read(stored ?? null, name) };
}

export function list<T>(inner: Field<T>, max: number = Number.POSITIVE_INFINITY): Field<readonly T[]> {
  return {
    write: (values) => values.map((value) => inner.write(value)),
    read: (stored, name = 'a field') => {
      const elements = array.read(stored, name);
      if (elements.length > max) throw new TypeError(`${name} has ${elements.length} items, the limit is ${max}`);
      return elements.map((element) => inner.read(element, name));
    },
  };
}

export function pair<A, B>(first: Field<A>, second: Field<B>): Field<readonly [A, B]> {
  return {
    write: ([a, b]) => [first.write(a), second.write(b)],
    read: (stored, name) => {
      const [a, b] = array.read(stored, name);
      return [first.read(a, name), second.read(b, name)];
    },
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
      for (const [name, field] of columns) value[name] = field.read(elements[position++] ?? null, name as string);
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

export type Fields = Readonly<Record<string, Field<unknown>>>;

type Values<F extends Fields> = { readonly [Name in keyof F]: ReturnType<F[Name]['read']> };

/** An object that is sent as it is, with its names. A reader drops other fields, so a newer release can add some. */
export function object<F extends Fields>(fields: F): Field<Values<F>> {
  const columns = Object.entries(fields);
  return {
    write: (value) => value,
    read: (stored, objectName) => {
      const decoded = anyObject.read(stored, objectName);
      const value: Record<string, unknown> = {};
      for (const [name, field] of columns) value[name] = field.read(decoded[name], name);
      return value as Values<F>;
    },
  };
}

/** One of the objects that `variants` accepts. */
export type Variant<V extends Readonly<Record<string, Fields>>, Type extends keyof V = keyof V> = {
  [T in Type]: { readonly type: T } & Values<V[T]>;
}[Type];

/** An `object` whose `type` names its other fields. */
export function variants<V extends Readonly<Record<string, Fields>>>(types: V): Field<Variant<V>> {
  const type = oneOf(...Object.keys(types));
  const objects = new Map(Object.entries(types).map(([name, fields]) => [name, object({ type: string, ...fields })]));
  return {
    write: (value) => value,
    read: (stored, name) =>
      objects.get(type.read(anyObject.read(stored, name)['type'], 'type'))!.read(stored, name) as Variant<V>,
  };
}
