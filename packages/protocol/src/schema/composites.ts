// Schemas built from other schemas. The annotations let bundlers drop the schemas that an application does not use.

import type { Reader } from './reader.ts';
import type { Fields, Infer, Schema, StructShape } from './schema.ts';
import { prependPath, SchemaViolation, tooLarge, wrongType } from './violation.ts';
import type { Writer } from './writer.ts';

// @__NO_SIDE_EFFECTS__
export function nullable<T>(inner: Schema<T>): Schema<T | null> {
  return {
    shape: { kind: 'nullable', inner },
    write: (value, writer) => (value === null ? writer.null() : inner.write(value, writer)),
    read: (reader) => (reader.skipNull() ? null : inner.read(reader)),
  };
}

/** Restricts a schema. `check` throws `SchemaViolation`, and `rule` describes it for the docs. */
// @__NO_SIDE_EFFECTS__
export function refine<T>(inner: Schema<T>, rule: string, check: (value: T) => void): Schema<T> {
  return {
    shape: { kind: 'refined', inner, rule },
    write: (value, writer) => {
      inner.write(value, writer);
      check(value);
    },
    read: (reader) => {
      const value = inner.read(reader);
      check(value);
      return value;
    },
  };
}

/** An array of at most `max` elements. It leaves out the variants that an open `union` has skipped. */
// @__NO_SIDE_EFFECTS__
export function list<T>(inner: Schema<T>, max: number): Schema<readonly T[]> {
  return {
    shape: { kind: 'list', inner, max },
    write: (values, writer) => {
      if (!Array.isArray(values)) throw wrongType('an array', values);
      if (values.length > max) throw tooLarge(values.length, 'elements', max);
      writer.array(values.length);
      let i = 0;
      try {
        for (; i < values.length; i++) inner.write(values[i] as T, writer);
      } catch (error) {
        throw prependPath(error, `[${i}]`);
      }
    },
    read: (reader) => {
      const length = reader.array();
      if (length > max) throw tooLarge(length, 'elements', max);
      const values: T[] = [];
      let i = 0;
      try {
        for (; i < length; i++) {
          const value = inner.read(reader);
          if (value !== undefined) values.push(value);
        }
      } catch (error) {
        throw prependPath(error, `[${i}]`);
      }
      return values;
    },
  };
}

/**
 * The object that `F` describes. Mapping over `keyof F` carries each field's doc comment into IDE tooltips.
 * Keep this a plain alias: if tsc has to expand it, the comments disappear from the published declarations.
 */
export type Values<F extends Fields> = { readonly [Name in keyof F]: Infer<F[Name]> };

/** An object, encoded as `[field, field, …]` in declaration order. */
// @__NO_SIDE_EFFECTS__
export function struct<F extends Fields>(fields: F): Struct<Values<F>> {
  return new Struct({ kind: 'struct', tag: null, fields, reserved: 0 });
}

/** A variant of a `union`: `{ type: name, …fields }` in memory, `[tag, …fields]` on the wire. */
// @__NO_SIDE_EFFECTS__
export function variant<Name extends string, F extends Fields>(
  name: Name,
  tag: number,
  fields: F,
): Struct<{ readonly type: Name } & Values<F>> {
  return variantBy('type', name, tag, fields);
}

/** Like `variant`, for a union that is discriminated by a property other than `type`. */
// @__NO_SIDE_EFFECTS__
export function variantBy<Property extends string, Name extends string, F extends Fields>(
  property: Property,
  name: Name,
  tag: number,
  fields: F,
): Struct<{ readonly [P in Property]: Name } & Values<F>> {
  return new Struct({ kind: 'struct', tag: { property, name, number: tag }, fields, reserved: 0 });
}

/** The schema that `struct` and `variant` return. */
export class Struct<T = unknown> implements Schema<T> {
  readonly shape: StructShape;
  readonly #names: readonly string[];
  readonly #schemas: readonly Schema[];
  readonly #length: number;
  /** Number of trailing fields that an older sender omits. */
  readonly #optional: number;
  readonly #check: ((value: never) => void) | null;
  readonly #unrolled: ((fields: never, reader: Reader) => T) | null;

  constructor(
    shape: StructShape,
    check: ((value: never) => void) | null = null,
    unrolled: ((fields: never, reader: Reader) => T) | null = null,
  ) {
    const { fields, reserved, tag } = shape;
    this.shape = shape;
    this.#names = Object.keys(fields);
    this.#schemas = Object.values(fields);
    this.#length = (tag === null ? 0 : 1) + this.#names.length + reserved;
    this.#optional = shape.optional ?? 0;
    this.#check = check;
    this.#unrolled = unrolled;
  }

  /** Sets a constraint across fields. `check` throws `SchemaViolation`. Describe it in the type's doc comment. */
  where(check: (value: T) => void): Struct<T> {
    return new Struct(this.shape, check, this.#unrolled);
  }

  /**
   * Declares that a later version has added the last fields, which must be nullable. They are left out while they are
   * `null`, so that a receiver of an earlier version accepts the rest.
   */
  withAdded(count: number): Struct<T> {
    return new Struct({ ...this.shape, optional: count }, this.#check);
  }

  /** Appends elements that must be null. They exist only on the wire. */
  reserve(reserved: number): Struct<T> {
    return new Struct({ ...this.shape, reserved }, this.#check, this.#unrolled);
  }

  /**
   * Spells out the loop that reads the fields, for a struct that every put or get contains. V8 cannot optimize the
   * loop, because it sees the fields of all structs. `read` must read each field once, in the order of declaration.
   */
  unroll(read: (fields: FieldSchemas<T>, reader: Reader) => T): Struct<T> {
    return new Struct(this.shape, this.#check, read);
  }

  write(value: T, writer: Writer): void {
    assertObject(value);
    const names = this.#names;
    const { reserved, tag } = this.shape;
    let absent = 0;
    while (absent < this.#optional && (value[names.at(-1 - absent)!] ?? null) === null) absent++;
    writer.array(this.#length - absent);
    if (tag !== null) writer.integer(tag.number);
    let i = 0;
    try {
      for (; i < names.length - absent; i++) this.#schemas[i]!.write(value[names[i]!], writer);
    } catch (error) {
      throw prependPath(error, names[i]!);
    }
    for (let left = reserved; left > 0; left--) writer.null();
    this.#check?.(value as never);
  }

  /** Reads an untagged struct. A variant is read through its union. */
  read(reader: Reader): T {
    return this.readFields(reader, reader.array());
  }

  /** Reads the rest of an array of `length` elements, after its header and tag. */
  readFields(reader: Reader, length: number): T {
    const added = length - this.#length;
    if (added < -this.#optional || (added > 0 && !reader.isLenient))
      throw new SchemaViolation(`expected ${this.#length} elements, got ${length}`);
    const value = this.#readUnrolled(reader) ?? this.#readEach(reader, Math.max(0, -added));
    for (let left = this.shape.reserved; left > 0; left--) reader.null('null in a reserved position');
    if (added > 0) reader.skipValues(added);
    this.#check?.(value as never);
    return value;
  }

  /** Rewinds and returns `null` if a field is invalid, because only `#readEach` can name it. */
  #readUnrolled(reader: Reader): T | null {
    if (this.#unrolled === null) return null;
    const { offset } = reader;
    try {
      return this.#unrolled(this.shape.fields as never, reader);
    } catch {
      reader.rewind(offset);
      return null;
    }
  }

  #readEach(reader: Reader, absent: number): T {
    const names = this.#names;
    const { tag } = this.shape;
    // Adding the fields one by one is faster than cloning a template, because this code sees every struct.
    const value: Record<string, unknown> = {};
    if (tag !== null) value[tag.property] = tag.name;
    let i = 0;
    try {
      for (; i < names.length - absent; i++) value[names[i]!] = this.#schemas[i]!.read(reader);
      for (; i < names.length; i++) value[names[i]!] = null;
    } catch (error) {
      throw prependPath(error, names[i]!);
    }
    return value as T;
  }
}

type FieldSchemas<T> = { readonly [Name in keyof T]: Schema<T[Name]> };

/**
 * A tagged union of variants that share a discriminating property. `label` names it in error messages. If it `isOpen`,
 * a lenient reader skips unknown variants. Such a union may only be the element of a `list`.
 */
// @__NO_SIDE_EFFECTS__
export function union<V extends Struct>(
  label: string,
  variants: readonly V[],
  { isOpen = false } = {},
): Schema<Infer<V>> {
  const byName = new Map<unknown, V>();
  const byTag: (V | undefined)[] = [];
  const property = variants[0]?.shape.tag?.property ?? 'type';
  for (const schema of variants) {
    const tag = schema.shape.tag!;
    byName.set(tag.name, schema);
    byTag[tag.number] = schema;
  }
  return {
    shape: { kind: 'union', variants },
    write: (value: unknown, writer) => {
      assertObject(value);
      const schema = byName.get(value[property]);
      if (schema === undefined) throw new SchemaViolation(`unknown ${label} "${String(value[property])}"`);
      try {
        schema.write(value, writer);
      } catch (error) {
        throw prependPath(error, schema.shape.tag!.name);
      }
    },
    read: (reader) => {
      const length = reader.array();
      if (length === 0) throw new SchemaViolation(`missing ${label} tag`);
      const tag = reader.integer('a tag');
      const schema = byTag[tag];
      if (schema === undefined) {
        if (isOpen && reader.isLenient) return reader.skipValues(length - 1) as never;
        throw new SchemaViolation(`unknown ${label} tag ${tag}`);
      }
      try {
        return schema.readFields(reader, length) as Infer<V>;
      } catch (error) {
        throw prependPath(error, schema.shape.tag!.name);
      }
    },
  };
}

function assertObject(value: unknown): asserts value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) throw wrongType('an object', value);
}
