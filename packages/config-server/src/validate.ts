// Runs schemas, which may be hostile. A member calls this only in a child process (`validator.ts`).
import { removeUriSchemePlugin, value as valueAt } from '@hyperjump/browser';
// oxlint-disable-next-line import/no-unassigned-import -- registers the dialect
import '@hyperjump/json-schema/draft-07';
import {
  validate as compile,
  InvalidSchemaError,
  registerSchema,
  type SchemaObject,
  setMetaSchemaOutputFormat,
  unregisterSchema,
  type Validator,
} from '@hyperjump/json-schema/draft-2020-12';
import { BASIC, getSchema } from '@hyperjump/json-schema/experimental';
import { validateFlags } from './flagd.ts';
import { parseStrictJson } from './json.ts';
import type { Problem, Validation } from './review.ts';

type Json = Parameters<Validator>[0];

const defaultDialect = 'https://json-schema.org/draft/2020-12/schema';
const dialects = [defaultDialect, 'http://json-schema.org/draft-07/schema'];
const maxQuotedCharacters = 200;

// A `$ref` must not make a member fetch a URL or read a file.
for (const scheme of ['http', 'https', 'file']) removeUriSchemePlugin(scheme);
setMetaSchemaOutputFormat(BASIC);

let schemaCount = 0;

// The library keeps the validator of a metaschema forever, so it must not compile one while a hostile schema is loaded.
for (const $schema of dialects) await validate({ schema: { $schema }, value: null });

/** Returns the first problem, or `null` if there is none. Never rejects. Its time and memory have no bound. */
export async function validate({ schema, value }: Validation): Promise<Problem | null> {
  let json: Json | undefined;
  try {
    json = value === null ? undefined : (parseStrictJson(value) as Json);
  } catch (error) {
    return { in: 'value', rule: 'json', path: '', message: (error as Error).message };
  }
  if (schema === null) return null;
  if (schema === 'flagd') return json === undefined ? null : validateFlags(json);
  const uri = `https://schema.invalid/${++schemaCount}`;
  try {
    // One such schema could redefine a dialect, and thereby turn off validation for all later ones.
    if (hasField(schema, '$vocabulary')) throw new Error('$vocabulary is not supported');
    registerSchema(schema as SchemaObject, uri, defaultDialect);
    const validator = await compile(uri);
    return json === undefined || validator(json).valid ? null : await explain(uri, validator, json);
  } catch (error) {
    return unusable(error as Error, uri);
  } finally {
    unregisterSchema(uri);
  }
}

function hasField(value: unknown, name: string): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return Object.hasOwn(value, name) || Object.values(value).some((field) => hasField(field, name));
}

function unusable(error: Error, uri: string): Problem {
  const problem = { in: 'schema', rule: 'schema', path: '' } as const;
  if (error instanceof RangeError) return { ...problem, message: 'refers to itself without end' };
  if (!(error instanceof InvalidSchemaError)) {
    const hint = /Unable to load/.test(error.message) ? '. A $ref must point into the schema itself' : '';
    const reason = error.message.replaceAll(uri, '').replace(/\.? Referenced from.*|\.$/, '');
    return { ...problem, message: `cannot be used: ${reason}${hint}` };
  }
  const path = pointerOf(error.output.errors?.[0]?.instanceLocation ?? '');
  return { ...problem, path, message: `is not a valid JSON Schema${path && ` at ${path}`}` };
}

/** Names the first constraint that the value breaks. */
async function explain(uri: string, validator: Validator, json: Json): Promise<Problem> {
  const problem = { in: 'value', rule: 'schema', path: '', message: 'does not match its schema' } as const;
  try {
    const output = validator(json, BASIC);
    const [first] = output.valid ? [] : (output.errors ?? []);
    if (first === undefined) return problem;
    const { absoluteKeywordLocation: location, instanceLocation } = first;
    const path = pointerOf(instanceLocation);
    const keyword = pointerOf(location).split('/').at(-1) ?? '';
    const constraint: unknown = valueAt(await getSchema(location, await getSchema(uri)));
    const missing = keyword === 'required' ? missingField(constraint as string[], json, path) : undefined;
    if (missing !== undefined) return { ...problem, path: missing, message: `lacks the required field ${missing}` };
    if (constraint === false && path !== '') return { ...problem, path, message: `must not have the field ${path}` };
    const quoted = JSON.stringify(constraint);
    const shown = quoted.length > maxQuotedCharacters ? `${quoted.slice(0, maxQuotedCharacters)}…` : quoted;
    return { ...problem, path, message: `${problem.message}${path && ` at ${path}`}: expected ${keyword} ${shown}` };
  } catch {
    // For example, the library cannot write a lone surrogate into a location.
    return problem;
  }
}

/** Returns the pointer to the first required field that the object at `path` lacks. */
function missingField(required: readonly string[], json: Json, path: string): string | undefined {
  const parts = path.split('/').slice(1);
  const unescape = (part: string): string => part.replaceAll('~1', '/').replaceAll('~0', '~');
  const object = parts.reduce<unknown>((parent, part) => (parent as Record<string, unknown>)[unescape(part)], json);
  const name = required.find((field) => !Object.hasOwn(object as object, field));
  return name === undefined ? undefined : `${path}/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`;
}

/** A `*` marks a problem with the name of a field instead of its value. */
function pointerOf(location: string): string {
  return decodeURI(location.slice(location.indexOf('#') + 1)).replace(/^\*/, '');
}
