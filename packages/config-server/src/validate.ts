// Runs schemas, which may be hostile. A member calls this only in a child process (`validator.ts`).
import { validate as evaluate, type Schema } from '@cfworker/json-schema';
import { findCopiedSecret, findSecretsProblem, isEncryptedFor, secretsIn } from '@conclave/config/internal';
import { findPlaintext, findShapeProblem, isObject, marksOf, parseStrictJson, secretPaths } from '@conclave/formats';
import { withExactNumbers } from './exact-numbers.ts';
import { explain } from './explain.ts';
import { formats } from './formats.ts';
import type { Problem, Validation } from './review.ts';
import { readSchema, SchemaError, type Subschemas } from './schema.ts';

/**
 * Returns the first problem, or `null` if there is none. Its time and memory have no bound. It keeps nothing between
 * calls, and the library has no registry or cache, so the result depends only on the argument.
 */
export async function validate(validation: Validation): Promise<Problem | null> {
  const { schema, value } = validation;
  let json: unknown;
  try {
    json = value === null ? undefined : parseStrictJson(value);
  } catch (error) {
    return notJson((error as Error).message);
  }
  const shapeProblem = findShapeProblem(json);
  if (shapeProblem !== null) return notJson(shapeProblem);
  const secretProblem = checkSecrets(validation);
  if (schema === null) return secretProblem;
  if (hasInfinity(json)) return notJson(`has a number beyond ±${Number.MAX_VALUE}`);
  try {
    const subschemas = readSchema(schema);
    if (secretProblem !== null || value === null) return secretProblem;
    const { errors, valid } = withExactNumbers(new TextDecoder().decode(value), json, subschemas, (judged) => {
      limitUniqueItems(subschemas, judged);
      return evaluate(judged, subschemas[''] as Schema, { formats });
    });
    return valid ? null : explain(errors, subschemas, json);
  } catch (error) {
    if (error instanceof SchemaError) return { in: 'schema', rule: 'schema', path: error.path, message: error.message };
    // The library puts the name of each field into a URI.
    if (error instanceof URIError) return notJson('has a field whose name is not well-formed Unicode');
    if (!(error instanceof RangeError)) throw error;
    return {
      in: 'schema',
      rule: 'schema',
      path: '',
      message: 'refers to itself without end, or finds too many errors',
    };
  }
}

function notJson(message: string): Problem {
  return { in: 'value', rule: 'json', path: '', message };
}

/** A number that overflows parses as Infinity, which would pass for an integer. */
function hasInfinity(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.values(value).some(hasInfinity);
  return typeof value === 'number' && !Number.isFinite(value);
}

/** Members have no key, so they can check only the form of a secret. The value must be valid JSON. */
export function checkSecrets({ key, previous = null, recipients = [], schema, value }: Validation): Problem | null {
  const marked = new Set(secretPaths(schema));
  if (marked.size > 0 && recipients.length === 0) {
    const message = 'has secret fields, so the policy needs recipients: run `conclave config policy --recipient` first';
    return { in: 'schema', rule: 'schema', path: '', message };
  }
  if (value === null) return null;
  const plaintext = findPlaintext(marksOf(schema), value);
  if (plaintext !== null) return { in: 'value', rule: 'plaintext', ...plaintext };
  const [kept, secrets] = [secretsOf(previous), secretsOf(value)];
  for (const [path, encrypted] of secrets) {
    const problem = (message: string): Problem => ({ in: 'value', rule: 'secret', path, message });
    // Otherwise an editor could hide any value from the approver.
    if (!marked.has(path)) return problem(`has ciphertext at ${path || '(all)'}, which is not a secret field`);
    if (kept.get(path) !== encrypted && !isEncryptedFor(encrypted, recipients))
      return problem(`has a secret at ${path || '(all)'} for other recipients than those of the policy: set it again`);
  }
  const copied = key === undefined ? null : findCopiedSecret(key, secrets);
  if (copied !== null) return { in: 'value', rule: 'secret', ...copied };
  const tooCostly = findSecretsProblem([...secrets.values()]);
  return tooCostly === null ? null : { in: 'value', rule: 'secret', path: '', message: tooCostly };
}

function secretsOf(json: Uint8Array | null): ReadonlyMap<string, string> {
  return secretsIn(json === null ? '' : new TextDecoder().decode(json));
}

/**
 * Spares the library from comparing all pairs of items, which takes seconds for a list of 10,000. An array of `json`
 * that is longer than every array with duplicates needs no such check.
 */
export function limitUniqueItems(subschemas: Subschemas, json: unknown): void {
  const affected = new Set(Object.values(subschemas).filter(({ uniqueItems }) => uniqueItems));
  if (affected.size === 0) return;
  let maxItems = 0;
  const canonical = (value: unknown): string => {
    if (isObject(value)) {
      const fields = Object.entries(value).map(([name, part]) => `${JSON.stringify(name)}:${canonical(part)}`);
      return `{${fields.toSorted().join()}}`;
    }
    if (!Array.isArray(value)) return JSON.stringify(value);
    const items = value.map(canonical);
    if (new Set(items).size < items.length) maxItems = Math.max(maxItems, items.length);
    return `[${items.join()}]`;
  };
  canonical(json);
  for (const schema of affected) {
    schema.uniqueItems = false;
    schema.allOf = [...(schema.allOf ?? []), { if: { maxItems }, then: { uniqueItems: true } }];
  }
}
