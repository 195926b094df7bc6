// The fields of a configuration document that its schema marks with `writeOnly: true`. They hold only ciphertext.
// Every member checks this before a write enters the log, so this file needs neither a validator nor cryptography.
import { scanJson } from './json-scan.ts';
import { findRepeatedField } from './repeated-field.ts';

// A global of both Node.js and browsers, declared here so that this package needs the typings of neither.
declare const TextDecoder: new (label: 'utf-8', options: { fatal: true }) => { decode(bytes: Uint8Array): string };

/** A member parses a document with secret fields on its event loop, so the document must be simple. */
const maxDocumentItems = 1_000;
const maxDepth = 100;

/** `age:v1:RECIPIENTS_HASH:BASE64`. The Base64 of every age file starts with that of `age-encryption.org/v1`. */
const envelope = /^age:v1:[0-9a-f]{16}:YWdlLWVuY3J5cHRpb24ub3JnL3Yx[A-Za-z0-9+/]+={0,2}$/;

/** Returns whether a value has the form of an encrypted secret. */
export function isEncrypted(value: unknown): value is string {
  return typeof value === 'string' && envelope.test(value);
}

/** Returns the JSON Pointers of a schema's secret fields. The pointer of the whole document is `''`. */
export function secretPaths(schema: unknown, path = ''): string[] {
  if (fieldOf(schema, 'writeOnly') === true) return [path];
  return fieldsOf(fieldOf(schema, 'properties')).flatMap(([name, property]) =>
    secretPaths(property, pointerTo(path, name)),
  );
}

/** Unlike `secretPaths`, this builds no pointers. Escaping a long name takes far longer than parsing it. */
export function hasSecrets(schema: unknown): boolean {
  if (fieldOf(schema, 'writeOnly') === true) return true;
  const properties = fieldOf(schema, 'properties');
  return typeof properties === 'object' && properties !== null && Object.values(properties).some(hasSecrets);
}

/** A place where a value may reveal a secret. */
export interface Plaintext {
  readonly path: string;
  /** Completes a sentence whose subject is the value. It never quotes the value. */
  readonly message: string;
}

/** Returns `null` if `json` has ciphertext in each secret field that it has, or if the schema has no such fields. */
export function findPlaintext(schema: unknown, json: Uint8Array): Plaintext | null {
  if (json.length === 0 || !hasSecrets(schema)) return null;
  const value = parseUnambiguous(json, maxDocumentItems);
  if (value !== undefined) return findIn(schema, value, []);
  const expected = `valid JSON with at most ${maxDocumentItems} items and fields, and no field twice`;
  return { path: '', message: `cannot be checked for plaintext secrets: it must be ${expected}` };
}

function findIn(schema: unknown, value: unknown, names: readonly string[]): Plaintext | null {
  if (fieldOf(schema, 'writeOnly') === true) {
    if (isEncrypted(value)) return null;
    const path = names.reduce(pointerTo, '');
    return { path, message: `has plaintext in the secret field ${path || '(all)'}` };
  }
  // JSON that was encoded twice, or wrapped in an array, would hide the secret fields from this check.
  if (typeof value === 'string' || Array.isArray(value)) {
    if (!hasSecrets(schema)) return null;
    const path = names.reduce(pointerTo, '');
    const message = `must have an object${path && ` at ${path}`}, because that is where its secret fields are`;
    return { path, message };
  }
  for (const [name, field] of fieldsOf(value)) {
    const found = findIn(fieldOf(fieldOf(schema, 'properties'), name), field, [...names, name]);
    if (found !== null) return found;
  }
  return null;
}

/** Returns `undefined` if the JSON is invalid or too complex, or if `JSON.parse` would skip a repeated field. */
export function parseUnambiguous(json: Uint8Array, maxItems: number): unknown {
  if (typeof scanJson(json, maxItems, maxDepth) === 'string') return undefined;
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(json);
    const value: unknown = JSON.parse(text);
    return findRepeatedField(text) === null ? value : undefined;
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
