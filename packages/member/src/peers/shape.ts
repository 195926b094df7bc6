// A shape declares the type of a value, and checks it after decoding. msgpackr itself accepts any value.
import { PeerProtocolError } from './wire.ts';

/** Returns the decoded value of `field` as a `T`, or throws `PeerProtocolError`. */
export type Shape<T> = (value: unknown, field: string) => T;

export type Fields = Readonly<Record<string, Shape<unknown>>>;

/** The object that `F` describes. */
type Values<F extends Fields> = { readonly [Name in keyof F]: ReturnType<F[Name]> };

/** A non-negative safe integer. Cast it to give it a branded type. */
export const integer = matching<number>('a non-negative safe integer', isInteger);
export const boolean = matching<boolean>('a boolean', (value) => typeof value === 'boolean');
export const string = matching<string>('a string', (value) => typeof value === 'string');
/** Bytes that stay a view of the frame, for bulk data. */
export const view = matching<Uint8Array>('bytes', (value) => value instanceof Uint8Array);
/** Bytes that are copied, so that a handler can keep them without retaining the frame. */
export const bytes: Shape<Uint8Array> = (value, field) => view(value, field).slice();

const anyArray = matching<readonly unknown[]>('an array', Array.isArray);
const anyObject = matching<Record<string, unknown>>(
  'an object',
  (value) => typeof value === 'object' && value !== null,
);

export function integerBelow(limit: number): Shape<number> {
  return matching(`less than ${limit}`, (value) => isInteger(value) && value < limit);
}

/** A string of exactly this many lowercase hexadecimal digits. */
export function hex(digits: number): Shape<string> {
  const pattern = new RegExp(`^[0-9a-f]{${digits}}$`);
  return matching(`${digits} hexadecimal digits`, (value) => typeof value === 'string' && pattern.test(value));
}

/** The name of one of the properties of `table`. */
export function keyOf<Key extends string>(table: Readonly<Record<Key, unknown>>): Shape<Key> {
  const expected = `one of ${Object.keys(table).join(', ')}`;
  return matching(expected, (value) => typeof value === 'string' && Object.hasOwn(table, value));
}

export function nullable<T>(shape: Shape<T>): Shape<T | null> {
  return (value, field) => (value === null ? null : shape(value, field));
}

/** Like `nullable`, for a field that older senders omit. */
export function optional<T>(shape: Shape<T>): Shape<T | null> {
  return (value, field) => nullable(shape)(value ?? null, field);
}

/** An array of at most `max` items. The size of a frame bounds any array. */
export function list<T>(shape: Shape<T>, max = Number.POSITIVE_INFINITY): Shape<readonly T[]> {
  return (value, field) => {
    const items = anyArray(value, field);
    if (items.length > max) throw new PeerProtocolError(`${field} has ${items.length} items, the limit is ${max}`);
    return items.map((item) => shape(item, field));
  };
}

export function pair<A, B>(first: Shape<A>, second: Shape<B>): Shape<readonly [A, B]> {
  return (value, field) => {
    const [a, b] = anyArray(value, field);
    return [first(a, field), second(b, field)];
  };
}

/** An object with these fields. Other fields are dropped, so a newer release can add some. */
export function object<F extends Fields>(fields: F): Shape<Values<F>> {
  const shapes = Object.entries(fields);
  return (value, field) => {
    const decoded = anyObject(value, field);
    const checked: Record<string, unknown> = {};
    for (const [name, shape] of shapes) checked[name] = shape(decoded[name], name);
    return checked as Values<F>;
  };
}

/** One of the objects that `union(variants)` accepts. */
export type Variant<V extends Readonly<Record<string, Fields>>, Type extends keyof V = keyof V> = {
  [T in Type]: { readonly type: T } & Values<V[T]>;
}[Type];

/** An object whose `type` names the variant that describes its other fields. */
export function union<V extends Readonly<Record<string, Fields>>>(variants: V): Shape<Variant<V>> {
  const type = keyOf<string>(variants);
  const shapes = new Map(Object.entries(variants).map(([name, fields]) => [name, object({ type: string, ...fields })]));
  return (value, field) => shapes.get(type(anyObject(value, field)['type'], 'type'))!(value, field) as Variant<V>;
}

function isInteger(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function matching<T>(expected: string, isValid: (value: unknown) => boolean): Shape<T> {
  return (value, field) => {
    if (isValid(value)) return value as T;
    const actual = typeof value === 'number' || typeof value === 'string' ? `${value}`.slice(0, 40) : typeof value;
    throw new PeerProtocolError(`${field} must be ${expected}, got ${actual}`);
  };
}
