// Parses `/v1/keys` requests. Parsing is strict, because a lenient parser could turn a typo into a request for other
// keys. All functions throw ProtocolError.
import type { IncomingMessage } from 'node:http';
import { findRepeatedField, type Identity, limits, ProtocolError } from '@conclave/protocol';

export type Parameters = ReadonlyMap<string, string>;

/** Returns the query parameters of `url`, each of which must be in `known` and may be given once. */
export function parseParameters(url: string, known: readonly string[]): Parameters {
  const parameters = new Map<string, string>();
  const start = url.indexOf('?');
  const pairs = start === -1 ? [] : url.slice(start + 1).split('&');
  for (const pair of pairs.filter((part) => part !== '')) {
    const [, encodedName = '', encodedValue = ''] = /^([^=]*)=?(.*)$/s.exec(pair.replaceAll('+', ' ')) ?? [];
    const name = percentDecode('a parameter name', encodedName);
    if (!known.includes(name)) throw invalid(`unknown parameter ${JSON.stringify(name)}: expected ${known.join(', ')}`);
    if (parameters.has(name)) throw invalid(`${name} must be given once`);
    parameters.set(name, percentDecode(name, encodedValue));
  }
  return parameters;
}

/** Decodes the key in a request path. */
export function parseKey(text: string, parameters: Parameters): Uint8Array {
  return decodeKey('key', percentDecode('key', text), parameters);
}

export function parsePrefix(parameters: Parameters): Uint8Array {
  const prefix = parameters.get('prefix');
  if (prefix === undefined) throw invalid('prefix is missing. Use ?prefix= to list all keys');
  return decodeKey('prefix', prefix, parameters);
}

/** Returns 0 if there is no `limit`, which means as many entries as fit in one response. */
export function parseLimit(parameters: Parameters): number {
  const text = parameters.get('limit');
  if (text === undefined) return 0;
  const limit = /^\d{1,9}$/.test(text) ? Number(text) : 0;
  if (limit >= 1 && limit <= limits.maxRangeEntries) return limit;
  throw invalid(`limit must be an integer from 1 to ${limits.maxRangeEntries}, got ${JSON.stringify(text)}`);
}

export function parseConsistency(parameters: Parameters): 'linearizable' | 'local' {
  const text = parameters.get('consistency') ?? 'linearizable';
  if (text === 'linearizable' || text === 'local') return text;
  throw invalid(`consistency must be linearizable or local, got ${JSON.stringify(text)}`);
}

/** Parses the `Idempotency-Key` header into the identity that deduplicates retries. */
export function parseIdempotencyKey({ headersDistinct }: IncomingMessage): Identity {
  const [key, ...others] = headersDistinct['idempotency-key'] ?? [];
  if (key === undefined) return { by: 'none' };
  if (others.length > 0) throw invalid('Idempotency-Key must be given once');
  if (key === '') throw invalid('Idempotency-Key must not be empty');
  const bytes = Buffer.from(key);
  if (bytes.length > limits.maxIdempotencyKeyBytes) {
    throw invalid(`Idempotency-Key must have 1 to ${limits.maxIdempotencyKeyBytes} bytes, got ${bytes.length}`);
  }
  return { by: 'key', key: bytes };
}

/** Ignoring one of these headers would turn a conditional write into an unconditional one. */
export function rejectConditionHeaders({ headers }: Pick<IncomingMessage, 'headers'>): void {
  const name = ['if-match', 'if-none-match', 'if-unmodified-since'].find((header) => header in headers);
  if (name !== undefined) throw invalid(`the ${name} header is not supported: use ifRevision in the body of a PUT`);
}

export interface PutBody {
  readonly value: Uint8Array;
  /** Write only if the key was last modified at this revision. 0 means that the key must not exist. */
  readonly ifRevision: number | undefined;
}

export function parsePutBody(json: Uint8Array): PutBody {
  const form = 'the body must be a JSON object such as {"value":"hello"}';
  if (hasManyValues(json)) throw invalid(`${form}, got more than ${maxJsonValues} values`);
  const body = parseJson(json);
  if (typeof body !== 'object' || body === null || Array.isArray(body))
    throw invalid(`${form}, got ${formatValue(body)}`);
  const { encoding, ifRevision, value, ...others } = body as Readonly<Record<string, unknown>>;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) {
    throw invalid(`unknown field ${JSON.stringify(unknown)} in the body: expected value, encoding, ifRevision`);
  }
  if (typeof value !== 'string') {
    throw invalid(
      `value must be a string, got ${formatValue(value)}. Write other JSON as text: {"value":"{\\"a\\":1}"}`,
    );
  }
  if (encoding !== undefined && encoding !== 'base64') {
    throw invalid(`encoding must be "base64" or absent, got ${formatValue(encoding)}`);
  }
  if (ifRevision !== undefined && !(Number.isSafeInteger(ifRevision) && Number(ifRevision) >= 0)) {
    throw invalid(`ifRevision must be a revision, or 0 if the key must not exist, got ${formatValue(ifRevision)}`);
  }
  return {
    value: encoding === undefined ? encodeUtf8('value', value) : decodeBase64('value', value),
    ifRevision: ifRevision as number | undefined,
  };
}

/** A valid body has three. Parsing a megabyte of tiny values would block the member for a large part of a second. */
const maxJsonValues = 256;
const [quote, backslash, comma, bracket, brace] = Buffer.from('"\\,[{');

/** Counts the commas and opening brackets outside of strings. */
function hasManyValues(json: Uint8Array): boolean {
  let values = 0;
  let isInString = false;
  for (let i = 0; i < json.length && values <= maxJsonValues; i++) {
    const byte = json[i];
    if (byte === backslash) i++;
    else if (byte === quote) isInString = !isInString;
    else if (!isInString && (byte === comma || byte === bracket || byte === brace)) values++;
  }
  return values > maxJsonValues;
}

/** Parses UTF-8 JSON with an optional byte order mark. Rejects invalid bytes instead of replacing them. */
function parseJson(bytes: Uint8Array): unknown {
  let text: string;
  let value: unknown;
  try {
    text = new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    value = JSON.parse(text);
  } catch (error) {
    throw invalid(`the body is not JSON: ${error instanceof Error ? error.message : String(error)}`);
  }
  const repeated = findRepeatedField(text);
  if (repeated !== null) throw invalid(`the field ${formatValue(repeated)} must be given once`);
  return value;
}

function decodeKey(name: string, text: string, parameters: Parameters): Uint8Array {
  const encoding = parameters.get('keyEncoding');
  if (encoding === undefined) return Buffer.from(text);
  if (encoding === 'base64') return decodeBase64(name, text);
  throw invalid(`keyEncoding must be base64 or absent, got ${JSON.stringify(encoding)}`);
}

function percentDecode(name: string, text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    const hint = 'For other bytes, use keyEncoding=base64';
    throw invalid(`${name} must be percent-encoded UTF-8, got ${JSON.stringify(text)}. ${hint}`);
  }
}

function encodeUtf8(name: string, text: string): Uint8Array {
  if (!/\p{Surrogate}/u.test(text)) return Buffer.from(text);
  throw invalid(`${name} must not contain unpaired surrogates. For other bytes, use "encoding":"base64"`);
}

/** Decodes strictly by checking the round trip, because Node.js skips invalid characters. */
function decodeBase64(name: string, text: string): Uint8Array {
  const bytes = Buffer.from(text, 'base64');
  if (bytes.toString('base64') === text) return bytes;
  throw invalid(`${name} must be base64 with padding, got ${formatValue(text)}`);
}

const maxShownCharacters = 40;

function formatValue(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > maxShownCharacters ? `${text.slice(0, maxShownCharacters)}…` : text;
}

function invalid(message: string): ProtocolError {
  return new ProtocolError('INVALID_ARGUMENT', message);
}
