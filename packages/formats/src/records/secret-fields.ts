// The fields of a configuration document that its schema marks with `writeOnly: true`. They hold only ciphertext.
// Every member checks this before a write enters the log, so this file needs neither a validator nor cryptography.
import { freezeValue } from '../json/freeze.ts';
import { parseStrictJson } from '../json/strict.ts';
import type { SchemaIssue } from './standard-schema.ts';

/** A member parses a document with secret fields on its event loop, so the document must be simple. */
const maxDocumentItems = 1_000;

/** `age:v1:HASHES:BASE64`. The Base64 of every age file starts with that of `age-encryption.org/v1`. */
const envelope = /^age:v1:[0-9a-f]{16}:YWdlLWVuY3J5cHRpb24ub3JnL3Yx[A-Za-z0-9+/]+={0,2}$/;

/** Returns whether a value has the form of an encrypted secret. */
export function isEncrypted(value: unknown): value is string {
  return typeof value === 'string' && envelope.test(value);
}

/** The tree of field names that lead to a schema's secret fields. Each leaf is `true`. */
export type Marks = true | ReadonlyMap<string, Marks>;

/** Returns `null` if the schema has no secret fields. */
export function marksOf(schema: unknown): Marks | null {
  if (fieldOf(schema, 'writeOnly') === true) return true;
  const fields = new Map<string, Marks>();
  for (const [name, property] of fieldsOf(fieldOf(schema, 'properties'))) {
    const marks = marksOf(property);
    if (marks !== null) fields.set(name, marks);
  }
  return fields.size > 0 ? fields : null;
}

/** Returns the JSON Pointers of a schema's secret fields. The pointer of the whole document is `''`. */
export function secretPaths(schema: unknown): string[] {
  const pathsOf = (marks: Marks | null, path: string): string[] =>
    marks === true ? [path] : [...(marks ?? [])].flatMap(([name, inner]) => pathsOf(inner, pointerTo(path, name)));
  return pathsOf(marksOf(schema), '');
}

/** A place where a value may reveal a secret. */
export interface Plaintext {
  readonly path: string;
  /** Completes a sentence whose subject is the value. It never quotes the value. */
  readonly message: string;
}

/** Returns `null` if `json` has ciphertext in each secret field that it has. */
export function findPlaintext(marks: Marks | null, json: Uint8Array): Plaintext | null {
  if (json.length === 0 || marks === null) return null;
  const value = parseUnambiguous(json, maxDocumentItems);
  if (value !== undefined) return findIn(marks, value, []);
  const expected = `valid JSON with at most ${maxDocumentItems} items and fields, and no field twice`;
  return { path: '', message: `cannot be checked for plaintext secrets: it must be ${expected}` };
}

function findIn(marks: Marks, value: unknown, names: readonly string[]): Plaintext | null {
  if (marks === true && isEncrypted(value)) return null;
  // JSON that was encoded twice, or wrapped in an array, would hide the secret fields from this check.
  if (marks === true || typeof value === 'string' || Array.isArray(value)) {
    const path = names.reduce(pointerTo, '');
    if (marks === true) return { path, message: `has plaintext in the secret field ${path || '(all)'}` };
    const message = `must have an object${path && ` at ${path}`}, because that is where its secret fields are`;
    return { path, message };
  }
  for (const [name, field] of fieldsOf(value)) {
    const inner = marks.get(name);
    const found = inner === undefined ? null : findIn(inner, field, [...names, name]);
    if (found !== null) return found;
  }
  return null;
}

/** Returns `undefined` if the JSON is invalid or too complex, or if `JSON.parse` would skip a repeated field. */
export function parseUnambiguous(json: Uint8Array, maxItems: number): unknown {
  try {
    return parseStrictJson(json, { maxItems, keepsDigits: false });
  } catch {
    return undefined;
  }
}

/** Returns an own field of parsed JSON, or `undefined`. */
export function fieldOf(parent: unknown, name: string): unknown {
  const hasField = typeof parent === 'object' && parent !== null && Object.hasOwn(parent, name);
  return hasField ? (parent as Record<string, unknown>)[name] : undefined;
}

function fieldsOf(parent: unknown): [string, unknown][] {
  return typeof parent === 'object' && parent !== null ? Object.entries(parent) : [];
}

function pointerTo(path: string, name: string): string {
  return `${path}/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`;
}

/** A reader that does not decrypt must never take ciphertext for a value. It can still use the other fields. */
const encryptedSecret = 'is an encrypted secret: read it with secretConfig() from @conclave/config/secrets';

/**
 * Replaces each ciphertext in `document.value` with a getter, because a schema can transform a field in any way.
 * The returned function takes the schema's output. It returns an issue if the schema has read or kept such a field.
 */
export function hideCiphertext(document: { text: string; value: unknown }): (output: unknown) => SchemaIssue | null {
  // A ciphertext contains this prefix, unless a Unicode escape hides it.
  if (!document.text.includes('age:v1:') && !document.text.includes('\\u')) return () => null;
  let issue: SchemaIssue | null = null;
  let isValidated = false;
  const visit = (parent: object, name: string, path: readonly string[]): void => {
    const value: unknown = Reflect.get(parent, name);
    const get = (): string => {
      // Only an instance of a class can have kept the field unnoticed.
      if (isValidated) throw new Error(`${path.join('.')} ${encryptedSecret}`);
      issue ??= { path, message: encryptedSecret };
      return '';
    };
    if (isEncrypted(value)) Object.defineProperty(parent, name, { get });
    else if (typeof value === 'object' && value !== null)
      for (const child of Object.keys(value)) visit(value, child, [...path, child]);
  };
  visit(document, 'value', []);
  return (output) => {
    // This reads every field of the output.
    freezeValue(output);
    isValidated = true;
    return issue;
  };
}
