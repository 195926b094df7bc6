// Reads a JSON Schema. The standard tells a validator to ignore what it does not understand, so a typo would leave a
// document unprotected. Here a keyword is enforced, is an annotation, or makes the whole schema invalid.
import type { SchemaObject as Schema } from '@cfworker/json-schema';
import { pointer } from '@conclave/config/internal';
import { isObject, parseJson, stringifyJson } from '@conclave/formats';
import { formats } from './formats.ts';

/**
 * Every subschema by its JSON Pointer, without annotations. The root is `''`. The target of a `$ref` is also listed
 * under the value of that `$ref`.
 */
export type Subschemas = Record<string, Schema>;

/** Its message completes a sentence whose subject is the schema. */
export class SchemaError extends Error {
  readonly path: string;

  constructor(path: string, problem: string) {
    super(`is invalid: ${path || 'it'} ${problem}`);
    this.path = path;
  }
}

/** Checks the operand of a keyword, and returns what the validator gets in its place. */
type Read = (operand: unknown, path: string, subschema: (source: unknown, path: string) => Schema) => unknown;

function plain(expected: string, isValid: (operand: unknown) => boolean): Read {
  return (operand, path) => {
    if (!isValid(operand)) throw new SchemaError(path, `must be ${expected}`);
    return operand;
  };
}

function choice(...choices: readonly string[]): Read {
  return plain(`one of ${choices.join(', ')}`, (operand) => choices.includes(operand as string));
}

function listOf(read: Read): Read {
  return (operand, path, subschema) => {
    if (!Array.isArray(operand)) throw new SchemaError(path, 'must be an array');
    return operand.map((item, index) => read(item, `${path}/${index}`, subschema));
  };
}

function mapOf(read: Read): Read {
  return (operand, path, subschema) => {
    if (!isObject(operand)) throw new SchemaError(path, 'must be an object');
    const fields = Object.entries(operand);
    return Object.fromEntries(fields.map(([name, item]) => [name, read(item, pointer(path, name), subschema)]));
  };
}

function listOr(item: Read, other: Read): Read {
  return (operand, ...rest) => (Array.isArray(operand) ? listOf(item) : other)(operand, ...rest);
}

const schema: Read = (operand, path, subschema) => subschema(operand, path);
const anything: Read = (operand) => operand;
const text = plain('a string', (operand) => typeof operand === 'string');
const isNumber = (operand: unknown): operand is number | bigint => ['number', 'bigint'].includes(typeof operand);
const number = plain('a number', isNumber);
const isCount = (operand: unknown): boolean => isNumber(operand) && Number.isInteger(Number(operand)) && operand >= 0;
const count: Read = (...input) => Number(plain('an integer of at least 0', isCount)(...input));
const typeName = choice('null', 'boolean', 'integer', 'number', 'string', 'array', 'object');
const dialects = ['https://json-schema.org/draft/2020-12/schema', 'http://json-schema.org/draft-07/schema'];

/** Patterns run in Unicode mode, which refuses `\:` and `[\w-.]`. Generators and people write them anyway. */
const pattern: Read = (operand, path, subschema) => {
  const toHex = (sequence: string, character: string): string =>
    /[ !"#%&',\-:;<=>@_`~]/.test(character) ? `\\x${character.charCodeAt(0).toString(16)}` : sequence;
  const source = (text(operand, path, subschema) as string)
    .replaceAll(/\\[dsw]-|-(?=\\[dsw])|\\./gi, (part) => (part === '\\-' ? part : part.replace('-', '\\-')))
    .replaceAll(/\\(.)/g, toHex);
  try {
    RegExp(source, 'u');
    return source;
  } catch (error) {
    throw new SchemaError(path, `must be a regular expression: ${(error as Error).message.split(': ').at(-1)}`);
  }
};

const patternMap: Read = (operand, path, subschema) => {
  const fields = Object.entries(mapOf(schema)(operand, path, subschema) as Subschemas);
  return Object.fromEntries(fields.map(([name, item]) => [pattern(name, pointer(path, name), subschema), item]));
};

/** The keywords of drafts 7 and 2020-12, by the type that they constrain. Generators mix both, so all of them count. */
const keywordsByType: Readonly<Record<string, Readonly<Record<string, Read>>>> = {
  any: {
    $schema: (operand, ...rest) => choice(...dialects)(String(operand).replace(/#$/, ''), ...rest),
    $id: text,
    $anchor: text,
    $ref: text,
    $defs: mapOf(schema),
    definitions: mapOf(schema),
    type: listOr(typeName, typeName),
    const: anything,
    enum: listOf(anything),
    format: text,
    allOf: listOf(schema),
    anyOf: listOf(schema),
    oneOf: listOf(schema),
    not: schema,
    if: schema,
    then: schema,
    else: schema,
  },
  number: {
    minimum: number,
    maximum: number,
    exclusiveMinimum: number,
    exclusiveMaximum: number,
    multipleOf: plain('a positive number', (operand) => isNumber(operand) && operand > 0 && operand < Infinity),
  },
  string: {
    minLength: count,
    maxLength: count,
    pattern,
    contentEncoding: choice('base64', 'base64url'),
    contentMediaType: choice('application/json'),
  },
  array: {
    items: listOr(schema, schema),
    prefixItems: listOf(schema),
    additionalItems: schema,
    unevaluatedItems: schema,
    minItems: count,
    maxItems: count,
    uniqueItems: plain('true or false', (operand) => typeof operand === 'boolean'),
    contains: schema,
    minContains: count,
    maxContains: count,
  },
  object: {
    properties: mapOf(schema),
    patternProperties: patternMap,
    additionalProperties: schema,
    unevaluatedProperties: schema,
    propertyNames: schema,
    required: listOf(text),
    minProperties: count,
    maxProperties: count,
    dependencies: mapOf(listOr(text, schema)),
    dependentRequired: mapOf(listOf(text)),
    dependentSchemas: mapOf(schema),
  },
};
const keywords = new Map(
  Object.entries(keywordsByType).flatMap(([type, reads]) =>
    Object.entries(reads).map(([name, read]) => [name, { type, read }] as const),
  ),
);

/** Keywords that constrain nothing. `discriminator` is OpenAPI's hint for a `oneOf`, and `id` is from Zod's `meta`. */
const annotation =
  /^(x-.*|\$comment|title|description|default|examples?|deprecated|(read|write)Only|discriminator|id)$/;

/** Keywords that have an effect only next to one of some others. */
const companions = new Map([
  ['if', ['then', 'else']],
  ['then', ['if']],
  ['else', ['if']],
  ['additionalItems', ['items', 'prefixItems']],
  ['minContains', ['contains']],
  ['maxContains', ['contains']],
]);

/** Throws `SchemaError`. Everything that it creates belongs to this call, so no schema can affect another. */
export function readSchema(root: unknown): Subschemas {
  const subschemas: Subschemas = Object.create(null);
  const rootUri = 'https://schema.invalid/';
  /** Generators repeat a subschema together with its `$id`, so a URI can have several pointers. */
  const pointersByUri = new Map([[rootUri, ['']]]);
  const references: { readonly from: Schema; readonly path: string; readonly url: URL }[] = [];
  const secrets: string[] = [];

  const identify = (url: URL, path: string): string => {
    const uri = url.href.replace(/#$/, '');
    pointersByUri.getOrInsert(uri, []).push(path);
    return uri;
  };
  const visit = (source: unknown, path: string, parentUri: string): Schema => {
    // The validator does not say where a `false` is.
    if (typeof source === 'boolean') return (subschemas[path] = source ? {} : { not: {} });
    if (!isObject(source)) throw new SchemaError(path, 'must be a schema, which is an object or a boolean');
    if ((source['writeOnly'] ?? false) !== false) {
      secrets.push(path);
      return (subschemas[path] = readSecretField(source, path));
    }
    const { $anchor, $id, $ref } = source;
    const uri = typeof $id === 'string' ? identify(urlOf($id, parentUri, `${path}/$id`), path) : parentUri;
    if (typeof $anchor === 'string') identify(urlOf(`#${$anchor}`, uri, `${path}/$anchor`), path);
    const from = readKeywords(source, path, (item, itemPath) => visit(item, itemPath, uri));
    if (typeof $ref === 'string') references.push({ from, path, url: urlOf($ref, uri, `${path}/$ref`) });
    return (subschemas[path] = from);
  };
  visit(root, '', rootUri);

  const resolve = ({ path, url: { hash, href } }: (typeof references)[number]): string => {
    const isPointer = !/^#[^/]/.test(hash);
    const [first, ...others] = pointersByUri.get(isPointer ? href.replace(/#.*/, '') : href) ?? [];
    const target = `${first}${isPointer ? decodePercents(hash.slice(1)) : ''}`;
    if (first === undefined || subschemas[target] === undefined)
      throw new SchemaError(`${path}/$ref`, 'must point to a part of this schema');
    const other = others.find((each) => stringifyJson(subschemas[each]) !== stringifyJson(subschemas[first]));
    if (other !== undefined) throw new SchemaError(`${path}/$ref`, `could mean ${first || 'the root'} or ${other}`);
    if (secrets.some((secret) => `${secret}/`.startsWith(`${target}/`)))
      throw new SchemaError(`${path}/$ref`, 'must not lead to a secret field, which would not be secret there');
    return target;
  };
  const targets = references.map(resolve);
  // The validator would refuse a repeated `$id` and ignore the keywords of another draft, so it gets our own anchors.
  for (const subschema of Object.values(subschemas))
    for (const name of ['$schema', '$id', '$anchor']) delete subschema[name];
  for (const [index, { from }] of references.entries()) {
    const target = subschemas[targets[index] as string] as Schema;
    target.$anchor ??= `target${index}`;
    from.$ref = `#${target.$anchor}`;
    subschemas[from.$ref] = target;
  }
  return subschemas;
}

/** The other keywords of a secret field describe its plaintext, which only the application can check. */
function readSecretField({ type, writeOnly }: Readonly<Record<string, unknown>>, path: string): Schema {
  if (writeOnly !== true) throw new SchemaError(`${path}/writeOnly`, 'must be true or false');
  // Members must find secret fields without running the schema.
  if (!/^(\/properties\/[^/]*)*$/.test(path))
    throw new SchemaError(
      `${path}/writeOnly`,
      'marks a secret field, which must be reachable through properties alone',
    );
  if (type !== 'string') throw new SchemaError(`${path}/type`, 'must be "string" in a secret field');
  return { type };
}

function readKeywords(source: Readonly<Record<string, unknown>>, path: string, subschema: Parameters<Read>[2]): Schema {
  const result: Schema = {};
  const names = Object.keys(source).filter((name) => !annotation.test(name));
  for (const name of names) {
    const at = pointer(path, name);
    const read = keywords.get(name)?.read;
    if (read === undefined) throw new SchemaError(at, 'is not a supported keyword. Begin an annotation with x-');
    result[name] = read(source[name], at, subschema);
  }
  for (const name of names) {
    requireType(result, keywords.get(name)?.type as string, `${path}/${name}`);
    const needed = companions.get(name);
    if (needed?.some((other) => other in result) === false)
      throw new SchemaError(`${path}/${name}`, `has no effect without ${needed.join(' or ')}`);
  }
  if ('additionalItems' in result && isObject(result.items))
    throw new SchemaError(`${path}/additionalItems`, 'has no effect unless items is an array');
  if ('prefixItems' in result && Array.isArray(result.items))
    throw new SchemaError(`${path}/items`, 'must not be an array next to prefixItems');
  const { contentEncoding, contentMediaType, format, ...checked } = withModernTuple(result);
  if (contentEncoding !== undefined && contentMediaType !== undefined)
    throw new SchemaError(`${path}/contentMediaType`, 'cannot be checked together with contentEncoding');
  const implied: Schema[] = format === undefined ? [] : readFormat(format, checked, `${path}/format`);
  if (contentEncoding !== undefined) implied.push({ format: contentEncoding });
  if (contentMediaType !== undefined) implied.push({ format: 'json-string' });
  return implied.length === 0 ? checked : { ...checked, allOf: [...(checked.allOf ?? []), ...implied] };
}

/** The validator runs draft 2020-12, where it would ignore the `additionalItems` of draft 7. */
function withModernTuple({ additionalItems, ...rest }: Schema): Schema {
  if (additionalItems === undefined) return rest;
  return { ...rest, prefixItems: rest.prefixItems ?? (rest.items as Schema[]), items: additionalItems };
}

/** Returns the schemas that enforce a format. */
function readFormat(format: string, parent: Schema, path: string): Schema[] {
  const [isNumeric, unsigned, bits] = /^(?:(u)?int(8|16|32|64)?|float|double)$/.exec(format) ?? [];
  requireType(parent, isNumeric ? 'number' : 'string', path);
  if (isNumeric) {
    if (!format.includes('int')) return [];
    const size = 2n ** BigInt(bits ?? 64);
    const minimum = unsigned ? 0n : -size / 2n;
    return [parseJson(`{"multipleOf":1,"minimum":${minimum},"exclusiveMaximum":${minimum + size}}`) as Schema];
  }
  if (Object.hasOwn(formats, format)) return [{ format }];
  // Zod names formats of its own, such as cidrv4, and defines each one by a pattern.
  if ([parent, ...(parent.allOf ?? [])].some((part) => isObject(part) && 'pattern' in part)) return [];
  throw new SchemaError(
    path,
    `must be one of ${Object.keys(formats).toSorted().join(', ')}, or have a pattern next to it`,
  );
}

function requireType({ type }: Schema, wanted: string, path: string): void {
  if (wanted === 'any' || type === undefined) return;
  if (![type].flat().some((name) => name === wanted || (name === 'integer' && wanted === 'number')))
    throw new SchemaError(path, `is for the type ${wanted}, and has no effect on ${[type].flat().join(' or ')}`);
}

function urlOf(reference: string, base: string, path: string): URL {
  if (!URL.canParse(reference, base)) throw new SchemaError(path, 'must be a URI');
  return new URL(reference, base);
}

/** Like `decodeURIComponent`, but keeps a malformed escape instead of throwing. */
function decodePercents(encoded: string): string {
  return new URLSearchParams(`text=${encoded.replaceAll(/[&+]/g, encodeURIComponent)}`).get('text') ?? encoded;
}
