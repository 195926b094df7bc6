// Parses the parts of an API request. Parsing is strict, because a lenient parser could turn a typo into a request for
// other keys. All functions throw ProtocolError.

import { isObject, type JsonError, parseStrictJson } from '@conclave/formats';
import { ProtocolError } from '@conclave/protocol';
import type * as z from 'zod';
import type { HttpExchange } from './exchange.ts';

export function parseQuery<Schema extends z.ZodObject>(schema: Schema, url: string): z.output<Schema> {
  const parameters = new Map<string, string>();
  const start = url.indexOf('?');
  const pairs = start === -1 ? [] : url.slice(start + 1).split('&');
  for (const pair of pairs.filter((part) => part !== '')) {
    const [, encodedName = '', encodedValue = ''] = /^([^=]*)=?(.*)$/s.exec(pair.replaceAll('+', ' ')) ?? [];
    const name = percentDecode('a parameter name', encodedName);
    if (!Object.hasOwn(schema.shape, name)) throw unknownName('parameter', name, schema);
    if (parameters.has(name)) throw invalid(`${name} must be given once`);
    parameters.set(name, percentDecode(name, encodedValue));
  }
  return parseStrings(schema, parameters);
}

export function parseHeaders<Schema extends z.ZodObject>(
  schema: Schema,
  { headersDistinct }: Pick<HttpExchange, 'headersDistinct'>,
): z.output<Schema> {
  const headers = new Map<string, string>();
  for (const name of Object.keys(schema.shape)) {
    const [value, ...others] = headersDistinct[name.toLowerCase()] ?? [];
    if (others.length > 0) throw invalid(`${name} must be given once`);
    if (value !== undefined) headers.set(name, value);
  }
  return parseStrings(schema, headers);
}

/** Converts a string to a number or boolean if its field does not accept it as text. */
function parseStrings<Schema extends z.ZodObject>(schema: Schema, texts: Map<string, string>): z.output<Schema> {
  const entries = [...texts].map(([name, text]) => {
    const isLiteral = /^(?:0|[1-9]\d{0,15}|true|false)$/.test(text);
    const field = schema.shape[name] as z.ZodType;
    return [name, isLiteral && !field.safeParse(text).success ? (JSON.parse(text) as unknown) : text] as const;
  });
  return validate(schema, Object.fromEntries(entries));
}

export function parseBody<Schema extends z.ZodObject>(schema: Schema, json: Uint8Array): z.output<Schema> {
  let body: unknown;
  try {
    body = parseStrictJson(json, { maxItems: maxJsonValues, keepsDigits: false });
  } catch (error) {
    throw invalid(`the body ${(error as JsonError).detailedMessage}`);
  }
  if (isObject(body)) return validate(schema, body);
  throw invalid(`the body must be a JSON object, got ${formatValue(body)}`);
}

/** The error message of each field is its expected form, such as `a string`. */
export function validate<Schema extends z.ZodObject>(schema: Schema, fields: object): z.output<Schema> {
  const unknown = Object.keys(fields).find((name) => !Object.hasOwn(schema.shape, name));
  if (unknown !== undefined) throw unknownName('field', unknown, schema);
  const result = schema.safeParse(fields);
  if (result.success) return result.data;
  const { message, path } = result.error.issues[0]!;
  const value = path.reduce<unknown>((parent, name) => Reflect.get(parent as object, name), fields);
  throw invalid(`${path.join('.')} must be ${message}, got ${formatValue(value)}`);
}

function unknownName(kind: string, name: string, { shape }: z.ZodObject): ProtocolError {
  return invalid(`unknown ${kind} ${formatValue(name)}: expected ${Object.keys(shape).join(', ') || 'none'}`);
}

/** Parsing a megabyte of tiny values would block the member for a large part of a second. */
const maxJsonValues = 256;

export function percentDecode(name: string, text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    const hint = 'For other bytes, use keyEncoding=base64';
    throw invalid(`${name} must be percent-encoded UTF-8, got ${JSON.stringify(text)}. ${hint}`);
  }
}

/** Decodes base64 strictly by checking the round trip, because Node.js skips invalid characters. */
export function toBytes(name: string, text: string, encoding?: 'base64'): Uint8Array {
  const bytes = Buffer.from(text, encoding);
  if (encoding === undefined || bytes.toString(encoding) === text) return bytes;
  throw invalid(`${name} must be base64 with padding, got ${formatValue(text)}`);
}

const maxShownCharacters = 40;

function formatValue(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > maxShownCharacters ? `${text.slice(0, maxShownCharacters)}…` : text;
}

export function invalid(message: string): ProtocolError {
  return new ProtocolError('INVALID_ARGUMENT', message);
}
