// Runs schemas, which may be hostile. A member calls this only in a child process (`validator.ts`).
import { removeUriSchemePlugin } from '@hyperjump/browser';
// Each module registers its dialect. A bare import would stay in our declarations, and the library's do not compile.
import { registerSchema } from '@hyperjump/json-schema/draft-07';
import {
  validate as compile,
  InvalidSchemaError,
  type SchemaObject,
  setMetaSchemaOutputFormat,
  unregisterSchema,
} from '@hyperjump/json-schema/draft-2020-12';
import { BASIC } from '@hyperjump/json-schema/experimental';
import { explain, type Json, pointerOf } from './explain.ts';
import { validateFlags } from './flagd.ts';
import { parseStrictJson } from './json.ts';
import type { Problem, Validation } from './review.ts';

const defaultDialect = 'https://json-schema.org/draft/2020-12/schema';
const dialects = [defaultDialect, 'http://json-schema.org/draft-07/schema'];
const hints = [
  [/Unable to load/, '. A $ref must point into the schema itself'],
  [/unknown dialect/, `. $schema must be ${dialects.join(' or ')}`],
] as const;

// A `$ref` must not make a member fetch a URL or read a file.
for (const scheme of ['http', 'https', 'file']) removeUriSchemePlugin(scheme);
setMetaSchemaOutputFormat(BASIC);

let schemaCount = 0;

// The library keeps the validator of a metaschema forever, so it must not compile one while a hostile schema is loaded.
const metaschemasCompiled = Promise.all(dialects.map(async ($schema) => runSchema({ $schema }, undefined)));

/** Returns the first problem, or `null` if there is none. Never rejects. Its time and memory have no bound. */
export async function validate({ schema, value }: Validation): Promise<Problem | null> {
  let json: Json | undefined;
  try {
    json = value === null ? undefined : (parseStrictJson(value) as Json);
  } catch (error) {
    return { in: 'value', rule: 'json', path: '', message: (error as Error).message };
  }
  if (schema === null) return null;
  // Such a number parses as Infinity, which the library takes for null in `const` and `enum`.
  if (contains(json, (part) => part === Number.POSITIVE_INFINITY || part === Number.NEGATIVE_INFINITY))
    return { in: 'value', rule: 'json', path: '', message: `has a number beyond ±${Number.MAX_VALUE}` };
  if (schema === 'flagd') return json === undefined ? null : validateFlags(json);
  await metaschemasCompiled;
  return runSchema(schema, json);
}

async function runSchema(schema: object | boolean, json: Json | undefined): Promise<Problem | null> {
  const uri = `https://schema.invalid/${++schemaCount}`;
  try {
    // One such schema could redefine a dialect, and thereby turn off validation for all later ones.
    if (contains(schema, (_, name) => name === '$vocabulary')) throw new Error('$vocabulary is not supported');
    registerSchema(schema as SchemaObject, uri, defaultDialect);
    const validator = await compile(uri);
    return json === undefined || validator(json).valid ? null : await explain(uri, validator, json);
  } catch (error) {
    return unusable(error as Error, uri);
  } finally {
    unregisterSchema(uri);
  }
}

function contains(value: unknown, matches: (part: unknown, name?: string) => boolean, name?: string): boolean {
  if (matches(value, name)) return true;
  if (Array.isArray(value)) return value.some((item) => contains(item, matches));
  const fields = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  return fields.some(([field, part]) => contains(part, matches, field));
}

function unusable(error: Error, uri: string): Problem {
  const problem = { in: 'schema', rule: 'schema', path: '' } as const;
  if (error instanceof RangeError) return { ...problem, message: 'refers to itself without end' };
  if (!(error instanceof InvalidSchemaError)) {
    const hint = hints.find(([pattern]) => pattern.test(error.message))?.[1] ?? '';
    const reason = error.message.replaceAll(uri, '').replace(/\.? Referenced from.*|\.$/, '');
    return { ...problem, message: `cannot be used: ${reason}${hint}` };
  }
  const path = pointerOf(error.output.errors?.[0]?.instanceLocation ?? '');
  return { ...problem, path, message: `is not a valid JSON Schema${path && ` at ${path}`}` };
}
