// Runs schemas, which may be hostile. A member calls this only in a child process (`validator.ts`).
import { validate as evaluate, type Schema } from '@cfworker/json-schema';
import { findShapeProblem } from '@conclave/client/internal';
import { withExactNumbers } from './exact-numbers.ts';
import { explain } from './explain.ts';
import { formats } from './formats.ts';
import { parseStrictJson } from './json.ts';
import type { Problem, Validation } from './review.ts';
import { readSchema, SchemaError } from './schema.ts';
import { checkSecrets } from './secrets.ts';
import { limitUniqueItems } from './unique-items.ts';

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
