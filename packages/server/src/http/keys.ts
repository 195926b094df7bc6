import { createHash } from 'node:crypto';
import { endOfPrefix } from '@conclave/formats';
import {
  type Compare,
  type ErrorCode,
  type Identity,
  type LeaseId,
  limits,
  ProtocolError,
  type Put,
  rangeQuery,
} from '@conclave/protocol';
import * as z from 'zod';
import type { HttpContext } from './context.ts';
import type { HttpResponse } from './exchange.ts';
import {
  Entry,
  encoding,
  integer,
  jsonEntry,
  keyEncoding,
  lockName,
  refusal,
  revision,
  sizedText,
  text,
} from './fields.ts';
import { invalid, toBytes } from './request.ts';
import { route } from './route.ts';
import { longPoll, readKey } from './watch.ts';

const path = '/v1/keys/{key}';
const keyName = text.describe('Percent-encoded UTF-8. Slashes need no encoding.');

const consistency = z
  .enum(['linearizable', 'local'], 'linearizable or local')
  .default('linearizable')
  .describe('A `local` read works without a quorum, but may be stale.');

const writeHeaders = z.object({
  'Idempotency-Key': sizedText(1, limits.maxIdempotencyKeyBytes)
    .optional()
    .describe('Retries with the same key are applied once.'),
});

const writeOptions = {
  lock: lockName.optional().describe('Writes only while this lock is held with `fence`.'),
  fence: integer(1).optional(),
  reason: sizedText(0, limits.maxReasonBytes).optional().describe('A note that is stored with the revision.'),
};

const lockLost = { error: 'LOCK_LOST', message: 'the lock is not held with this fence' } as const;

/** The revision of a list, and the part of its last key that follows the prefix, in base64url. */
const cursor = z.string('the "next" of an earlier response').regex(/^[1-9]\d{0,15}\.[\w-]*$/);

const list = route({
  operationId: 'listKeys',
  method: 'GET',
  path: '/v1/keys',
  summary: 'List the keys that start with a prefix',
  query: z.object({
    prefix: z.string('a string, which is empty for all keys'),
    limit: integer(1, limits.maxRangeEntries).optional().describe('By default, as many as fit in one response.'),
    cursor: cursor.optional().describe('The `next` of the previous page. All pages show the same revision.'),
    consistency,
    keyEncoding,
  }),
  responses: {
    200: z
      .object({ revision, entries: z.array(Entry), next: cursor.nullable() })
      .describe('`next` is null on the last page.'),
  },
  async handle({ http, query, respond }) {
    const prefix = toBytes('prefix', query.prefix, query.keyEncoding);
    const [at, suffix] = query.cursor?.split('.') ?? [];
    // Appending a zero byte yields the smallest key after the last one.
    const key = suffix === undefined ? prefix : Buffer.concat([prefix, Buffer.from(suffix, 'base64url'), Buffer.of(0)]);
    const page = { limit: query.limit ?? 0, revision: at === undefined ? null : Number(at) };
    const read = rangeQuery({ key, end: endOfPrefix(prefix) }, page);
    return http.query(read, { consistency: query.consistency }, ({ entries, more, revision: listed }) => {
      const last = Buffer.from(entries.at(-1)?.key.subarray(prefix.length) ?? []);
      const next = more ? `${listed}.${last.toString('base64url')}` : null;
      return respond(200, { revision: listed, entries: entries.map(jsonEntry), next });
    });
  },
});

const get = route({
  operationId: 'getKey',
  method: 'GET',
  path,
  summary: 'Read a key, or wait for it to change',
  name: keyName,
  query: z.object({ ...longPoll, consistency, keyEncoding }),
  responses: { 200: Entry.describe('The key exists.'), 404: refusal('NOT_FOUND').describe('The key does not exist.') },
  async handle({ http, name, query, respond }) {
    return readKey(http, toBytes('key', name, query.keyEncoding), query, (entry) =>
      entry === undefined
        ? respond(404, { error: 'NOT_FOUND', message: 'the key does not exist' })
        : respond(200, jsonEntry(entry)),
    );
  },
});

const put = route({
  operationId: 'putKey',
  method: 'PUT',
  path,
  summary: 'Write a key',
  name: keyName,
  query: z.object({ keyEncoding }),
  headers: writeHeaders,
  body: z.object({
    value: text,
    encoding,
    ifRevision: revision.optional().describe('Writes only if the key has this `modRevision`. A missing key has 0.'),
    ttlMs: integer(limits.minTtlMs, limits.maxLeaseTtlMs).optional().describe('Deletes the key after this time.'),
    lease: integer(1).optional().describe('Deletes the key when the session or lease with this ID ends.'),
    ...writeOptions,
  }),
  responses: {
    200: z.object({ revision }).describe('The key was written.'),
    412: refusal('CHANGED', 'LOCK_LOST')
      .extend({ current: Entry.nullable().optional() })
      .describe('`ifRevision` or `fence` did not match. `CHANGED` comes with the `current` entry.'),
  },
  async handle({ body, headers, http, name, query, respond }) {
    const key = toBytes('key', name, query.keyEncoding);
    const value = toBytes('value', body.value, body.encoding);
    const { ifRevision, reason = null, ttlMs } = body;
    const compares = guardOf(body);
    const identity = identityOf(headers);
    if (ttlMs !== undefined && body.lease !== undefined) throw invalid('ttlMs and lease exclude each other');
    const lease = ttlMs === undefined ? (body.lease ?? null) : await grantLease(http, ttlMs, identity);
    const write: Put = { type: 'put', key, value, lease, returnPrevious: false };
    if (ifRevision !== undefined) compares.push({ target: 'mod', key, relation: '=', operand: ifRevision });
    const reads = ifRevision === undefined ? [] : [rangeQuery({ key, end: null })];
    const operation = compares.length === 0 ? write : ({ type: 'txn', compares, then: [write], else: reads } as const);
    const response = http.mutate(operation, { identity, reason }, (result) => {
      if (result.type === 'put' || result.succeeded) return respond(200, { revision: result.revision });
      const [entry] = result.results[0]?.type === 'range' ? result.results[0].entries : [];
      const modRevision = entry?.modRevision ?? 0;
      if (ifRevision === undefined || ifRevision === modRevision) return respond(412, lockLost);
      const message = `the key has revision ${modRevision}, not ${ifRevision}`;
      return respond(412, { error: 'CHANGED', message, current: entry === undefined ? null : jsonEntry(entry) });
    });
    if (ttlMs !== undefined && lease !== null && (await isRefused(response))) await revokeIfUnused(http, lease);
    return response;
  },
});

const remove = route({
  operationId: 'deleteKey',
  method: 'DELETE',
  path,
  summary: 'Delete a key',
  name: keyName,
  query: z.object({ keyEncoding, ...writeOptions }),
  headers: writeHeaders,
  responses: {
    200: z.object({ revision, deleted: integer(0, 1) }).describe('The key is gone. `deleted` is 1 if it existed.'),
    412: refusal('LOCK_LOST').describe('`fence` did not match.'),
  },
  async handle({ headers, http, name, query, respond }) {
    const range = { key: toBytes('key', name, query.keyEncoding), end: null };
    const write = { type: 'delete', range, returnPrevious: false } as const;
    const compares = guardOf(query);
    const operation = compares.length === 0 ? write : ({ type: 'txn', compares, then: [write], else: [] } as const);
    return http.mutate(operation, { identity: identityOf(headers), reason: query.reason ?? null }, (result) => {
      const step = result.type === 'txn' ? result.results[0] : result;
      if (step?.type !== 'delete') return respond(412, lockLost);
      return respond(200, { revision: result.revision, deleted: step.deleted });
    });
  },
});

export const keyRoutes = [list, get, put, remove];

function identityOf({ 'Idempotency-Key': key }: z.output<typeof writeHeaders>): Identity {
  return key === undefined ? { by: 'none' } : { by: 'key', key: Buffer.from(key) };
}

function guardOf({ fence, lock }: z.output<z.ZodObject<typeof writeOptions>>): Compare[] {
  if (lock === undefined && fence === undefined) return [];
  if (lock === undefined || fence === undefined) throw invalid('lock and fence must be given together');
  return [{ target: 'lock', name: { kind: 'lock', name: Buffer.from(lock) }, fence, holder: null }];
}

/** A retry must get the same lease, or its put would not be recognized as a duplicate. */
async function grantLease(http: HttpContext, ttlMs: number, write: Identity): Promise<LeaseId> {
  const identity: Identity =
    write.by === 'key' ? { by: 'key', key: createHash('sha256').update(write.key).digest() } : write;
  return http.mutate({ type: 'leaseGrant', ttlMs }, { identity, reason: null }, ({ lease }) => lease);
}

/** Any other error invites a retry, which needs the lease if it has the same `Idempotency-Key`. */
const finalErrors = new Set<ErrorCode>([
  'INVALID_ARGUMENT',
  'TOO_LARGE',
  'LIMIT_EXCEEDED',
  'PERMISSION_DENIED',
  'POLICY_VIOLATION',
]);

async function isRefused(write: Promise<HttpResponse>): Promise<boolean> {
  return write.then(
    ({ status }) => status === 412,
    (error: unknown) => error instanceof ProtocolError && finalErrors.has(error.code),
  );
}

/** Refused writes would otherwise use up the quota of sessions. */
async function revokeIfUnused(http: HttpContext, lease: LeaseId): Promise<void> {
  try {
    // An earlier request with the same `Idempotency-Key` may have written a key with this lease.
    const found = await http.query({ type: 'lease', lease }, { consistency: 'linearizable' });
    if (found.lease?.keys === 0) await http.mutate({ type: 'leaseRevoke', lease });
  } catch {
    // The lease expires instead. The client needs the response to its write, not this error.
  }
}
