import { expiredError, type JoinedSession } from '@conclave/member';
import {
  encodeMetadata,
  type LeaseId,
  limits,
  type Mutate,
  ProtocolError,
  unnumbered,
  wireLimits,
} from '@conclave/protocol';
import * as z from 'zod';
import type { HttpContext } from './context.ts';
import { integer, refusal, sequence, text } from './fields.ts';
import { route } from './route.ts';

const path = '/v1/session';
const ttlMs = integer(limits.minTtlMs, limits.maxTtlMs);
const maxHolds = 128;

/** Acquires of one session that can overtake each other. */
const sequenceWindow = 16;

/** The secret is in a header because proxies log URLs. The session's ID is public, and proves nothing. */
export const sessionHeaders = z.object({
  'Conclave-Session': z
    .string('the secret of a session')
    .regex(new RegExp(`^[0-9a-f]{${2 * wireLimits.sessionSecretBytes}}$`))
    .describe('The `secret` of the session.'),
});

export async function join(http: HttpContext, headers: z.output<typeof sessionHeaders>): Promise<JoinedSession> {
  return http.joinSession(Buffer.from(headers['Conclave-Session'], 'hex'));
}

/** Returns the identity of a command with the sequence number `own` that concerns the acquire `acquire`. */
export function sentBy(session: LeaseId, own: number, acquire: number): Pick<Mutate, 'identity' | 'reason'> {
  const acknowledgedBelow = Math.max(1, acquire - sequenceWindow + 1);
  return { identity: { by: 'session', session, sequence: own, acknowledgedBelow, epoch: 0 }, reason: null };
}

/** Renews the session and returns its TTL. This member then knows all earlier changes. */
export async function renew(http: HttpContext, { id }: JoinedSession): Promise<number> {
  const { leases } = await http.control('keepalive', { leases: [id], holds: [] });
  const renewedMs = leases[0]?.ttlMs ?? null;
  if (renewedMs === null) throw expiredError(id);
  await http.revision('linearizable');
  return renewedMs;
}

const open = route({
  operationId: 'openSession',
  method: 'POST',
  path,
  summary: 'Open a session',
  body: z.object({
    ttlMs: ttlMs.optional().describe('Default: 15,000, or 60,000 in a large fleet. The response has the TTL.'),
    // The body lives as long as the request, and an object with numeric names can take 40 KB.
    metadata: z
      .record(text, text, 'an object of strings')
      .default({})
      .describe('Labels that operators see.')
      .transform((labels) => encodeMetadata(labels)),
  }),
  responses: { 200: z.object({ id: integer(1), secret: z.string(), ttlMs }).describe('The session is open.') },
  async handle({ body, http, respond }) {
    const secret = Buffer.from(http.randomBytes(wireLimits.sessionSecretBytes));
    const { result } = await http.control('sessionOpen', {
      secret,
      metadata: body.metadata,
      ttlMs: body.ttlMs ?? null,
    });
    if (result.type !== 'sessionOpen') throw new ProtocolError('INTERNAL', `sessionOpen returned ${result.type}`);
    return respond(200, { id: result.session, secret: secret.toString('hex'), ttlMs: result.ttlMs });
  },
});

const keepalive = route({
  operationId: 'keepSessionAlive',
  method: 'POST',
  path: `${path}/keepalive`,
  summary: 'Renew a session and confirm its locks',
  description: 'The session and the confirmed locks last for `ttlMs` from the moment that this request was sent.',
  headers: sessionHeaders,
  body: z.object({
    holds: z
      .array(sequence, `an array of at most ${maxHolds} sequence numbers`)
      .max(maxHolds)
      .default([])
      .describe('The `sequence` of each lock to confirm. Without any, all that the session has not released.'),
  }),
  responses: {
    200: z.object({ ttlMs }).describe('The session was renewed, and its locks are confirmed.'),
    412: refusal('LOCK_LOST')
      .extend({ ttlMs, lost: z.array(sequence) })
      .describe('The session was renewed, but does not hold the locks in `lost`.'),
  },
  async handle({ body: { holds }, headers, http, respond }) {
    const session = await join(http, headers);
    const renewed = { ttlMs: await renew(http, session) };
    const lost = (holds.length > 0 ? holds : session.revokedHolds()).filter((held) => session.holdOf(held) === null);
    if (lost.length === 0) return respond(200, renewed);
    return respond(412, { error: 'LOCK_LOST', message: `sequence ${lost[0]} holds no lock`, ...renewed, lost });
  },
});

const close = route({
  operationId: 'closeSession',
  method: 'DELETE',
  path,
  summary: 'Close a session, release its locks and delete its keys',
  headers: sessionHeaders,
  responses: { 200: z.object({}).describe('The session has ended.') },
  async handle({ headers, http, respond }) {
    const { id } = await join(http, headers);
    return http.mutate({ type: 'sessionClose', session: id, loss: null }, sentBy(id, unnumbered, 1), () =>
      respond(200, {}),
    );
  },
});

export const sessionRoutes = [open, keepalive, close];
