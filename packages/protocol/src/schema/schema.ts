import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

/**
 * The definition of a wire value. Its TypeScript type, codec, documentation and test data all derive from it.
 *
 * Both `write` and `read` validate and throw `SchemaViolation`, so a sender finds its own mistake before the receiver
 * has to close the connection.
 */
export interface Schema<T = unknown> {
  readonly shape: Shape;
  write(value: T, writer: Writer): void;
  read(reader: Reader): T;
}

/** The TypeScript type of the values that a schema describes. */
export type Infer<S extends Schema> = ReturnType<S['read']>;

/** The fields of a struct, in wire order. */
export type Fields = Readonly<Record<string, Schema>>;

/** A schema as data. The docs, the version hash and the property tests are generated from it. */
export type Shape =
  | { readonly kind: 'boolean' }
  | { readonly kind: 'integer' | 'bytes'; readonly min: number; readonly max: number }
  | { readonly kind: 'string'; readonly maxBytes: number }
  | { readonly kind: 'record'; readonly maxBytes: number; readonly allowsIntegers: boolean }
  | { readonly kind: 'choice'; readonly numbers: Readonly<Record<string, number>> }
  | { readonly kind: 'nullable'; readonly inner: Schema }
  | { readonly kind: 'refined'; readonly inner: Schema; readonly rule: string }
  | { readonly kind: 'list'; readonly inner: Schema; readonly max: number }
  | { readonly kind: 'union'; readonly variants: readonly (Schema & { readonly shape: StructShape })[] }
  | StructShape;

export interface StructShape {
  readonly kind: 'struct';
  /** Identifies a variant of a union: by `number` on the wire, and by `value[property] === name` in memory. */
  readonly tag: { readonly property: string; readonly name: string; readonly number: number } | null;
  readonly fields: Fields;
  /** Number of trailing elements that must be null. */
  readonly reserved: number;
  /** Number of trailing fields that the sender omits if it speaks an earlier version. */
  readonly optional?: number;
}

// Encoding and decoding are synchronous and not reentrant, so one instance of each is enough.
const sharedWriter = new Writer();
const sharedReader = new Reader();

/** Encodes `value` into a shared buffer. Copy the result before encoding anything else. */
export function encodeToView<T>(schema: Pick<Schema<T>, 'write'>, value: T): Uint8Array {
  sharedWriter.begin();
  schema.write(value, sharedWriter);
  return sharedWriter.view();
}

/** Decodes one value that must span all of `input`. Binary fields are views of `input`. */
export function decodeExact<T>(schema: Pick<Schema<T>, 'read'>, input: Uint8Array, isLenient = false): T {
  const value = schema.read(sharedReader.begin(input, isLenient));
  sharedReader.finish();
  return value;
}

/** Decodes one value from the start of `input`, and ignores the rest. */
export function decodePrefix<T>(schema: Pick<Schema<T>, 'read'>, input: Uint8Array): T {
  return schema.read(sharedReader.begin(input));
}
