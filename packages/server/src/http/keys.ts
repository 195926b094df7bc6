import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { type KeyValue, limits, ProtocolError, type Put, type Range, type Result } from '@conclave/protocol';
import {
  parseConsistency,
  parseIdempotencyKey,
  parseKey,
  parseLimit,
  parseParameters,
  parsePrefix,
  parsePutBody,
  rejectConditionHeaders,
} from './key-request.ts';
import type { LoopbackConnection, RequestOptions } from './loopback.ts';

export interface JsonResponse {
  readonly status: number;
  /** Returns the value to send as JSON. Building it can take milliseconds. */
  readonly body: () => unknown;
}

/** The largest value in base64, plus the surrounding JSON. */
const maxBodyBytes = Math.ceil((limits.maxValueBytes * 4) / 3) + 4_096;

export const keysPath = '/v1/keys';

/** Handles `/v1/keys/KEY` and `/v1/keys?prefix=P`, for scripts without the SDK. Rejects with ProtocolError. */
export async function handleKeys(connection: LoopbackConnection, request: IncomingMessage): Promise<JsonResponse> {
  const { method = '', url = '' } = request;
  const key = url.replace(/\?.*$/s, '').slice(keysPath.length + 1);
  switch (method) {
    case 'GET':
      return key === '' ? list(connection, url) : get(connection, key, url);
    case 'PUT':
    case 'DELETE': {
      if (key === '') throw new ProtocolError('INVALID_ARGUMENT', `the key is missing in the path ${keysPath}/KEY`);
      const bytes = parseKey(key, parseParameters(url, ['keyEncoding']));
      rejectConditionHeaders(request);
      const write = { identity: parseIdempotencyKey(request) };
      return method === 'PUT' ? put(connection, bytes, request, write) : remove(connection, bytes, request, write);
    }
    default:
      throw new ProtocolError('INVALID_ARGUMENT', `the method must be GET, PUT or DELETE, got ${method}`);
  }
}

async function list(connection: LoopbackConnection, url: string): Promise<JsonResponse> {
  const parameters = parseParameters(url, ['prefix', 'limit', 'consistency', 'keyEncoding']);
  const prefix = parsePrefix(parameters);
  const query = { ...range(prefix, prefixEnd(prefix)), limit: parseLimit(parameters) };
  const result = await connection.request(query, { consistency: parseConsistency(parameters) });
  if (result.type !== 'range') throw unexpected(result);
  const { entries, more, revision } = result;
  return { status: 200, body: () => ({ revision, entries: entries.map(jsonEntry), more }) };
}

async function get(connection: LoopbackConnection, key: string, url: string): Promise<JsonResponse> {
  const parameters = parseParameters(url, ['consistency', 'keyEncoding']);
  const query = range(parseKey(key, parameters), null);
  const result = await connection.request(query, { consistency: parseConsistency(parameters) });
  const [entry] = result.type === 'range' ? result.entries : [];
  if (entry === undefined) return { status: 404, body: () => ({ error: 'NOT_FOUND' }) };
  return { status: 200, body: () => jsonEntry(entry) };
}

async function put(
  connection: LoopbackConnection,
  key: Uint8Array,
  request: IncomingMessage,
  options: RequestOptions,
): Promise<JsonResponse> {
  // A page of another origin can send this content type only after a preflight request, which is never allowed.
  if (!/^application\/json\b/i.test(request.headers['content-type'] ?? '')) {
    const got = JSON.stringify(request.headers['content-type'] ?? '');
    throw new ProtocolError('INVALID_ARGUMENT', `content-type must be application/json, got ${got}`);
  }
  const json = await readBody(request);
  const { ifRevision, value } = await connection.inTurn(() => parsePutBody(json));
  const operation: Put = { type: 'put', key, value, lease: null, returnPrevious: false };
  if (ifRevision === undefined) {
    const result = await connection.request(operation, options);
    if (result.type !== 'put') throw unexpected(result);
    return { status: 200, body: () => ({ revision: result.revision }) };
  }
  const compare = { target: 'mod', key, relation: '=', operand: ifRevision } as const;
  const txn = { type: 'txn', compares: [compare], then: [operation], else: [range(key, null)] } as const;
  const result = await connection.request(txn, options);
  if (result.type !== 'txn') throw unexpected(result);
  if (result.succeeded) return { status: 200, body: () => ({ revision: result.revision }) };
  const [read] = result.results;
  const current = read?.type === 'range' ? read.entries[0] : undefined;
  return {
    status: 412,
    body: () => ({ error: 'CHANGED', current: current === undefined ? null : jsonEntry(current) }),
  };
}

async function remove(
  connection: LoopbackConnection,
  key: Uint8Array,
  { headers }: IncomingMessage,
  options: RequestOptions,
): Promise<JsonResponse> {
  // Silently ignoring a body could turn an intended conditional delete into an unconditional one.
  if (headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0) {
    throw new ProtocolError('INVALID_ARGUMENT', 'DELETE must not have a body');
  }
  const operation = { type: 'delete', range: { key, end: null }, returnPrevious: false } as const;
  const result = await connection.request(operation, options);
  if (result.type !== 'delete') throw unexpected(result);
  return { status: 200, body: () => ({ revision: result.revision, deleted: result.deleted }) };
}

function range(key: Uint8Array, end: Uint8Array | null): Range {
  return {
    type: 'range',
    range: { key, end },
    revision: null,
    limit: 0,
    order: 'ascending',
    keysOnly: false,
    countOnly: false,
    modifiedSince: null,
  };
}

/** Returns the exclusive end of a prefix's key range. An empty result means that the range is unbounded. */
function prefixEnd(prefix: Uint8Array): Uint8Array {
  const end = Uint8Array.from(prefix.subarray(0, prefix.findLastIndex((byte) => byte < 0xff) + 1));
  const last = end.length - 1;
  if (last >= 0) end[last] = (end[last] ?? 0) + 1;
  return end;
}

async function readBody(request: IncomingMessage): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  let length = 0;
  // Destroying the request would close the connection before the client has the error.
  for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > maxBodyBytes) throw new ProtocolError('TOO_LARGE', `the body must have at most ${maxBodyBytes} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function jsonEntry({ createRevision, key, modRevision, value, version }: KeyValue): Readonly<Record<string, unknown>> {
  return {
    ...jsonBytes('key', 'keyEncoding', key),
    ...jsonBytes('value', 'encoding', value ?? new Uint8Array(0)),
    createRevision,
    modRevision,
    version,
  };
}

/** Returns the bytes as a string if they are UTF-8, and otherwise as base64 with an encoding field. */
function jsonBytes(name: string, encoding: string, bytes: Uint8Array): Readonly<Record<string, string>> {
  const { buffer, byteLength, byteOffset } = bytes;
  const view = Buffer.from(buffer, byteOffset, byteLength);
  return isUtf8(view) ? { [name]: view.toString() } : { [name]: view.toString('base64'), [encoding]: 'base64' };
}

function unexpected({ type }: Result): ProtocolError {
  return new ProtocolError('INTERNAL', `unexpected result type ${type}`);
}
