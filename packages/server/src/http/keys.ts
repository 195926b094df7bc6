import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import {
  type Identity,
  type KeyValue,
  limits,
  ProtocolError,
  type Put,
  type Range,
  type Result,
} from '@conclave/protocol';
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
import type { HttpLink, HttpResponse, JsonResponse } from './link.ts';

/** The largest value in base64, plus the surrounding JSON. */
const maxBodyBytes = Math.ceil((limits.maxValueBytes * 4) / 3) + 4_096;

export const keysPath = '/v1/keys';

/** Handles `/v1/keys/KEY` and `/v1/keys?prefix=P`, for scripts without the SDK. Rejects with ProtocolError. */
export async function handleKeys(link: HttpLink, request: IncomingMessage): Promise<HttpResponse> {
  const { method = '', url = '' } = request;
  const key = url.replace(/\?.*$/s, '').slice(keysPath.length + 1);
  switch (method) {
    case 'GET':
      return key === '' ? list(link, url) : get(link, key, url);
    case 'PUT':
    case 'DELETE': {
      if (key === '') throw new ProtocolError('INVALID_ARGUMENT', `the key is missing in the path ${keysPath}/KEY`);
      const bytes = parseKey(key, parseParameters(url, ['keyEncoding']));
      rejectConditionHeaders(request);
      const identity = parseIdempotencyKey(request);
      return method === 'PUT' ? put(link, bytes, request, identity) : remove(link, bytes, request, identity);
    }
    default:
      throw new ProtocolError('INVALID_ARGUMENT', `the method must be GET, PUT or DELETE, got ${method}`);
  }
}

async function list(link: HttpLink, url: string): Promise<HttpResponse> {
  const parameters = parseParameters(url, ['prefix', 'limit', 'consistency', 'keyEncoding']);
  const prefix = parsePrefix(parameters);
  const query = { ...range(prefix, prefixEnd(prefix)), limit: parseLimit(parameters) };
  return link.query(query, parseConsistency(parameters), (result) => {
    const { entries, more, revision } = expect(result, 'range');
    return { status: 200, body: { revision, entries: entries.map(jsonEntry), more } };
  });
}

async function get(link: HttpLink, key: string, url: string): Promise<HttpResponse> {
  const parameters = parseParameters(url, ['consistency', 'keyEncoding']);
  const query = range(parseKey(key, parameters), null);
  return link.query(query, parseConsistency(parameters), (result) => {
    const [entry] = expect(result, 'range').entries;
    return entry === undefined
      ? { status: 404, body: { error: 'NOT_FOUND' } }
      : { status: 200, body: jsonEntry(entry) };
  });
}

async function put(
  link: HttpLink,
  key: Uint8Array,
  request: IncomingMessage,
  identity: Identity,
): Promise<HttpResponse> {
  // A page of another origin can send this content type only after a preflight request, which is never allowed.
  if (!/^application\/json\b/i.test(request.headers['content-type'] ?? '')) {
    const got = JSON.stringify(request.headers['content-type'] ?? '');
    throw new ProtocolError('INVALID_ARGUMENT', `content-type must be application/json, got ${got}`);
  }
  const { ifRevision, value } = await link.parseBody(request, maxBodyBytes, parsePutBody);
  const operation: Put = { type: 'put', key, value, lease: null, returnPrevious: false };
  if (ifRevision === undefined) return link.mutate(operation, identity, (result) => written(expect(result, 'put')));
  const compare = { target: 'mod', key, relation: '=', operand: ifRevision } as const;
  const txn = { type: 'txn', compares: [compare], then: [operation], else: [range(key, null)] } as const;
  return link.mutate(txn, identity, (result) => {
    const { results, revision, succeeded } = expect(result, 'txn');
    if (succeeded) return written({ revision });
    const [current] = results[0]?.type === 'range' ? results[0].entries : [];
    return { status: 412, body: { error: 'CHANGED', current: current === undefined ? null : jsonEntry(current) } };
  });
}

function written({ revision }: { readonly revision: number }): JsonResponse {
  return { status: 200, body: { revision } };
}

async function remove(
  link: HttpLink,
  key: Uint8Array,
  { headers }: IncomingMessage,
  identity: Identity,
): Promise<HttpResponse> {
  // Silently ignoring a body could turn an intended conditional delete into an unconditional one.
  if (headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0) {
    throw new ProtocolError('INVALID_ARGUMENT', 'DELETE must not have a body');
  }
  const operation = { type: 'delete', range: { key, end: null }, returnPrevious: false } as const;
  return link.mutate(operation, identity, (result) => {
    const { deleted, revision } = expect(result, 'delete');
    return { status: 200, body: { revision, deleted } };
  });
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

function expect<Type extends Result['type']>(result: Result, type: Type): Extract<Result, { type: Type }> {
  if (result.type !== type) throw new ProtocolError('INTERNAL', `expected a ${type} result, got ${result.type}`);
  return result as Extract<Result, { type: Type }>;
}
