import { ConclaveError } from '@conclave/client';
import { isEncrypted, sizeLimits } from '@conclave/formats';
import { childrenOf, type JsonNode, locateJson, pointer, stepsOf, textOf, withJson } from '../json-text.ts';
import { belongsTo, countRecipients, type Decrypt } from './encryption.ts';

/** The recipients of all secrets of a document together. Each can cost an application one key exchange. */
const maxTotalRecipients = 512;

interface StringField {
  readonly path: string;
  readonly value: string;
  readonly node: JsonNode;
}

function stringsIn(text: string): StringField[] {
  const fields: StringField[] = [];
  const visit = (node: JsonNode, path: string, depth: number): void => {
    if (node.kind === 'scalar') {
      if (text[node.start] === '"') fields.push({ path, value: JSON.parse(textOf(node)) as string, node });
    } else if (depth < sizeLimits.maxJsonDepth) {
      for (const [step, child] of childrenOf(node)) visit(child, pointer(path, step), depth + 1);
    }
  };
  visit(locateJson(text), '', 0);
  return fields;
}

/** Returns the ciphertexts of a document by their JSON Pointers. A text that is not JSON has none. */
export function secretsIn(text: string): Map<string, string> {
  const secrets = new Map<string, string>();
  // Skips the parse for most documents. A ciphertext contains this prefix, unless a Unicode escape hides it.
  if (!text.includes('age:v1:') && !text.includes('\\u')) return secrets;
  try {
    for (const { path, value } of stringsIn(text)) if (isEncrypted(value)) secrets.set(path, value);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  return secrets;
}

/** Finds a secret that was copied into the document `key`, where it cannot be decrypted. */
export function findCopiedSecret(
  key: string,
  secrets: ReadonlyMap<string, string>,
): { readonly path: string; readonly message: string } | null {
  const [path] = [...secrets].find(([at, encrypted]) => !belongsTo(encrypted, { key, path: at })) ?? [];
  if (path === undefined) return null;
  const message = `has a secret at ${path || '(all)'} that was encrypted for another field, document or namespace`;
  return { path, message: `${message}: set it again` };
}

/** Returns why the secrets of a document are too costly to decrypt, or `null`. The text completes a sentence. */
export function findSecretsProblem(ciphertexts: readonly string[]): string | null {
  const total = ciphertexts.reduce((sum, encrypted) => sum + countRecipients(encrypted), 0);
  if (total <= maxTotalRecipients) return null;
  return `has secrets whose recipients add up to ${total}, the limit is ${maxTotalRecipients}`;
}

/** Replaces the strings of a document, by default all of them, with the results of `replace`. */
export async function replaceStrings(
  text: string,
  replace: (value: string, path: string) => Promise<string>,
  fields: readonly StringField[] = stringsIn(text),
): Promise<string> {
  let [result, end] = ['', 0];
  for (const { node, path, value } of fields.toSorted((a, b) => a.node.start - b.node.start)) {
    const replacement = await replace(value, path);
    if (replacement === value) continue;
    result += text.slice(end, node.start) + JSON.stringify(replacement);
    end = node.end;
  }
  return result + text.slice(end);
}

/** Returns the document with plaintext in place of each ciphertext. `key` is the document's whole key. */
export async function decryptSecrets(key: string, text: string, decrypt: Decrypt): Promise<string> {
  const secrets = stringsIn(text).filter(({ value }) => isEncrypted(value));
  const problem = findSecretsProblem(secrets.map(({ value }) => value));
  if (problem !== null) throw new ConclaveError('INVALID_ARGUMENT', `${key} ${problem}`);
  return replaceStrings(text, async (value, path) => decrypt({ key, path }, value), secrets);
}

/** Returns the document with a string at a JSON Pointer. Creates the objects that lead to it. */
export function withString(text: string, path: string, value: string): string {
  return withJson(text, stepsOf(path), JSON.stringify(value));
}

/** Drops the line end and blank lines after a password. A longer text, such as a PEM file, keeps its own. */
export function withoutLineEnd(input: string): string {
  return /^(.*)[\r\n]\s*$/.exec(input)?.[1] ?? input;
}

/** Replaces each ciphertext in JSON text with `(secret)`, or with `(new secret)` if `isNew` says so. */
export function abbreviateSecrets(text: string, isNew = (_encrypted: string): boolean => false): string {
  // The name of a field, or the end of a longer string, is not a secret and must stay visible.
  return text.replaceAll(/(?<!\\)"(age:v1:[\w:+/=]+)"(?!\s*:)/g, (quoted, value) => {
    if (!isEncrypted(value)) return quoted;
    return isNew(value) ? '(new secret)' : '(secret)';
  });
}
