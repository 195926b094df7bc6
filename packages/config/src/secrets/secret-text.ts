import { isEncrypted } from '@conclave/protocol';
import { withJson } from '../json-edit.ts';
import { childrenOf, type JsonNode, locateJson, pointer, textOf } from '../json-text.ts';
import { configLimits } from '../records.ts';
import type { Decrypt } from './encryption.ts';

interface StringField {
  readonly path: string;
  readonly value: string;
  readonly node: JsonNode;
}

function* stringsIn(node: JsonNode, path = '', depth = 0): Generator<StringField, void, void> {
  if (node.kind === 'scalar') {
    if (node.source[node.start] === '"') yield { path, value: JSON.parse(textOf(node)) as string, node };
  } else if (depth < configLimits.maxJsonDepth) {
    for (const [step, child] of childrenOf(node)) yield* stringsIn(child, pointer(path, step), depth + 1);
  }
}

/** Returns the ciphertexts of a document by their JSON Pointers. A text that is not JSON has none. */
export function secretsIn(text: string): Map<string, string> {
  const secrets = new Map<string, string>();
  try {
    for (const { path, value } of stringsIn(locateJson(text))) if (isEncrypted(value)) secrets.set(path, value);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  return secrets;
}

/** Replaces each string of a document with the result of `replace`. */
export async function replaceStrings(
  text: string,
  replace: (value: string, path: string) => Promise<string>,
): Promise<string> {
  let [result, end] = ['', 0];
  for (const { node, path, value } of [...stringsIn(locateJson(text))].toSorted(
    (a, b) => a.node.start - b.node.start,
  )) {
    const replacement = await replace(value, path);
    if (replacement === value) continue;
    result += text.slice(end, node.start) + JSON.stringify(replacement);
    end = node.end;
  }
  return result + text.slice(end);
}

/** Returns the document with plaintext in place of each ciphertext. `key` is the document's whole key. */
export async function decryptSecrets(key: string, text: string, decrypt: Decrypt): Promise<string> {
  return replaceStrings(text, async (value, path) => (isEncrypted(value) ? decrypt({ key, path }, value) : value));
}

/** Returns the document with a string at a JSON Pointer. Creates the objects that lead to it. */
export function withString(text: string, path: string, value: string): string {
  const names = path
    .split('/')
    .slice(1)
    .map((name) => name.replaceAll('~1', '/').replaceAll('~0', '~'));
  return withJson(text, names, JSON.stringify(value));
}

/** Drops the line end that `echo` or an editor adds to a password. A longer text, such as a PEM file, keeps its own. */
export function withoutLineEnd(input: string): string {
  return /^(.*)\r?\n$/.exec(input)?.[1] ?? input;
}

/** Replaces each ciphertext in JSON text with `(secret)`, or with `(new secret)` if `isNew` says so. */
export function abbreviateSecrets(text: string, isNew = (_encrypted: string): boolean => false): string {
  // The name of a field, or the end of a longer string, is not a secret and must stay visible.
  return text.replaceAll(/(?<!\\)"(age:v1:[\w:+/=]+)"(?!\s*:)/g, (quoted, value) => {
    if (!isEncrypted(value)) return quoted;
    return isNew(value) ? '(new secret)' : '(secret)';
  });
}
