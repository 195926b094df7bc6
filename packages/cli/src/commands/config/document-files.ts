// Reads and writes documents, schemas and policies, which may be JSON or YAML. The cluster gets only JSON.

import { differences, isJson, mayBeRounded, rolloutDefaults } from '@conclave/config/internal';
import { InputError, readText, readTextSync } from '@conclave/files/input';
import { stringifyJson } from '@conclave/formats';
import { UsageError } from '../../exit.ts';
import { type JsonInput, parseJson, readInput, readInputSync, valueInput } from '../../input.ts';

export interface DocumentInput extends JsonInput {
  /** True if `text` was converted from YAML. Its formatting is then ours, and not the author's. */
  readonly isYaml: boolean;
}

const maxMessageLength = 1_000;

export function isYamlFile(path: string): boolean {
  return /\.ya?ml$/i.test(path);
}

/** Reads synchronously, which takes a fraction of the time for many small files. */
export async function readDocumentFile(path: string): Promise<DocumentInput> {
  const text = readInputSync(path, () => readTextSync(path, valueInput));
  return parse(path, text, isYamlFile(path) || (!/\.json$/i.test(path) && looksLikeYaml(text)));
}

export async function readDocumentFromStdin(label: string): Promise<DocumentInput> {
  const text = await readInput(label, readText(process.stdin, valueInput));
  return parse(label, text, looksLikeYaml(text));
}

/**
 * Text that begins like JSON is held to its rules, because YAML would find a meaning in many a typo. It would also in
 * the one line of words that a failed program prints, such as `Error: not found`.
 */
function looksLikeYaml(text: string): boolean {
  const isMessage = text.length <= maxMessageLength && /^[^\n#]*: \p{L}[^\s#]* +[^\s#][^\n]*\s*$/u.test(text);
  return /^\s*(?:[#%]|-[-\s]|(?![\s[{"]|\/[*/]).+:)/.test(text) && !isMessage && !isJson(text);
}

async function parse(label: string, text: string, isYaml: boolean): Promise<DocumentInput> {
  if (!isYaml) return { ...parseJson(label, text), isYaml };
  const { yamlToJson } = await import('../../yaml/read.ts');
  const json = readInputSync(label, () => yamlToJson(text));
  return { ...parseJson(label, json), isYaml };
}

/** Returns the content with which the existing YAML file at `path` has the value of `json`. */
export async function updatedYaml(path: string, json: string): Promise<string> {
  const { updateYaml } = await import('../../yaml/update.ts');
  if (!isJson(json)) throw new UsageError(`cannot update ${path}: the stored document is not JSON`);
  const source = readInputSync(path, () => readTextSync(path, valueInput));
  try {
    return updateYaml(source, json);
  } catch (error) {
    throw error instanceof InputError ? new UsageError(`cannot update ${path}: ${error.message}`) : error;
  }
}

/** Returns the value of a schema or a policy. Both are stored as they were parsed, which must not change a number. */
export function exactValue(label: string, { text, value }: JsonInput): unknown {
  const [rounded] = mayBeRounded.test(text) ? differences(text, stringifyJson(value)) : [];
  if (rounded?.op !== 'replace') return value;
  throw new UsageError(
    `cannot read ${label}: the number at ${rounded.path} would be stored as ${rounded.valueText}. Shorten it`,
  );
}

/** Gives the value of a policy file the defaults that the flags of `config policy` have. */
export function withPolicyDefaults(policy: unknown): unknown {
  const { rollout } = Object(policy) as { readonly rollout?: unknown };
  if (typeof rollout !== 'object' || rollout === null || Array.isArray(rollout)) return policy;
  return { ...(policy as object), rollout: { ...rolloutDefaults, ...rollout } };
}
