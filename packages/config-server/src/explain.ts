// Turns the validator's tree of errors into one sentence that names a field and a constraint, but never a value.
import { value as valueAt } from '@hyperjump/browser';
import type { OutputUnit, Validator } from '@hyperjump/json-schema/draft-2020-12';
import { DETAILED, getSchema } from '@hyperjump/json-schema/experimental';
import type { Problem } from './review.ts';

export type Json = Parameters<Validator>[0];

const maxQuotedCharacters = 200;

/** Names the first constraint that `json` breaks. `uri` is where the schema is registered. */
export async function explain(uri: string, validator: Validator, json: Json): Promise<Problem> {
  const problem = { in: 'value', rule: 'schema', path: '', message: 'does not match its schema' } as const;
  try {
    const output = validator(json, DETAILED);
    const schema = await getSchema(uri);
    let causes = output.valid ? [] : (output.errors ?? []);
    let error: OutputUnit | undefined;
    let constraint: unknown;
    while (causes[0] !== undefined) {
      error = causes[0];
      constraint = valueAt(await getSchema(error.absoluteKeywordLocation, schema));
      causes = causesOf(error, constraint);
    }
    if (error === undefined) return problem;
    const [path, keyword] = [pointerOf(error.instanceLocation), keywordOf(error)];
    if (constraint === false)
      return path === '' ? problem : { ...problem, path, message: `must not have the field ${path}` };
    if (keyword === 'required') {
      const missing = missingField(constraint as string[], json, path);
      return { ...problem, path: missing, message: `lacks the required field ${missing}` };
    }
    const quoted = JSON.stringify(constraint);
    const shown = quoted.length > maxQuotedCharacters ? `${quoted.slice(0, maxQuotedCharacters)}…` : quoted;
    return { ...problem, path, message: `${problem.message}${path && ` at ${path}`}: expected ${keyword} ${shown}` };
  } catch {
    // For example, the library cannot write a lone surrogate into a location.
    return problem;
  }
}

/** Returns the errors that explain `error` better than it does itself. In a union, they are of the intended branch. */
function causesOf(error: OutputUnit, constraint: unknown): OutputUnit[] {
  const { errors = [], instanceLocation } = error;
  if (keywordOf(error) === 'contains') return [];
  if (!['anyOf', 'oneOf'].includes(keywordOf(error))) return errors;
  const branchOf = (unit: OutputUnit): string => parentOf(unit.absoluteKeywordLocation);
  const branches = new Set(errors.map(branchOf));
  // `oneOf` also fails if several branches match.
  if (branches.size < (constraint as unknown[]).length) return [];
  for (const unit of errors) if (rulesOut(unit, instanceLocation)) branches.delete(branchOf(unit));
  return branches.size === 1 ? errors.filter((unit) => branches.has(branchOf(unit))) : [];
}

/** Returns whether the value at `location` has another type than a branch, or another tag in one of its fields. */
function rulesOut(error: OutputUnit, location: string): boolean {
  const { errors = [], instanceLocation } = error;
  if (keywordOf(error) === 'type') return instanceLocation === location;
  if (keywordOf(error) === 'const') return instanceLocation === location || parentOf(instanceLocation) === location;
  return ['$ref', 'properties'].includes(keywordOf(error)) && errors.some((cause) => rulesOut(cause, location));
}

/** Returns the pointer to the first required field that the object at `path` lacks. */
function missingField(required: readonly string[], json: Json, path: string): string {
  const parts = path.split('/').slice(1);
  const unescape = (part: string): string => part.replaceAll('~1', '/').replaceAll('~0', '~');
  const object = parts.reduce<unknown>((parent, part) => (parent as Record<string, unknown>)[unescape(part)], json);
  const name = required.find((field) => !Object.hasOwn(object as object, field)) ?? '';
  return `${path}/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`;
}

function keywordOf({ absoluteKeywordLocation: location }: OutputUnit): string {
  return location.slice(location.lastIndexOf('/') + 1);
}

function parentOf(location: string): string {
  return location.slice(0, location.lastIndexOf('/'));
}

/** A `*` marks a problem with the name of a field instead of its value. */
export function pointerOf(location: string): string {
  return decodeURI(location.slice(location.indexOf('#') + 1)).replace(/^\*/, '');
}
