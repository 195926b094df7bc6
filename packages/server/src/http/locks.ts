// Locks and elections. docs/decisions/http-locks.md explains why the client numbers and ends its requests.

import { compareBytes, electionKey } from '@conclave/formats';
import { expiredError, type JoinedSession } from '@conclave/member';
import { type LockClaim, type LockName, type LockWaiter, ProtocolError, unnumbered } from '@conclave/protocol';
import * as z from 'zod';
import type { HttpContext } from './context.ts';
import { encoding, integer, jsonValue, lockName, refusal, revision, sequence, waitMs } from './fields.ts';
import { invalid } from './request.ts';
import { route } from './route.ts';
import { join, renew, sentBy, sessionHeaders } from './sessions.ts';
import { longPoll, readKey } from './watch.ts';

const path = '/v1/locks/{name}';
const fence = integer(1).describe('The fencing token. Later grants have larger ones.');
const mode = z.enum(['exclusive', 'shared'], 'exclusive or shared');

const acquire = route({
  operationId: 'acquireLock',
  method: 'PUT',
  path,
  summary: 'Acquire a lock',
  description: "Trust the lock for the session's TTL from the moment that this request was sent.",
  name: lockName,
  headers: sessionHeaders,
  body: z.object({
    sequence: sequence.describe('Larger than that of all earlier acquires of the session. A retry repeats it.'),
    mode: mode.default('exclusive'),
    waitMs: waitMs.default(0).describe('How long the response waits for the lock. With 0, the request is not queued.'),
  }),
  responses: {
    200: z.object({ fence }).describe('The session holds the lock.'),
    412: refusal('ENDED').describe('The request was released, revoked or overtaken. Use a new `sequence`.'),
    423: refusal('LOCKED', 'QUEUED').describe(
      '`LOCKED` is final. A `QUEUED` request keeps its place: repeat it to go on waiting, or release it.',
    ),
  },
  async handle({ body, headers, http, name, respond }) {
    const number = body.sequence;
    http.limitTo(body.waitMs);
    const session = await join(http, headers);
    const claim = { mode: body.mode, name: toLockName(name) };
    if (body.waitMs > 0) http.exchange.keepOpen();
    if (!(await request(http, session, number, claim, body.waitMs > 0))) {
      return respond(423, { error: 'LOCKED', message: 'the lock is taken: use a new sequence to try again' });
    }
    checkSameLock(session, number, claim.name);
    const wasQueued = session.lockOf(number) !== null && session.holdOf(number) === null;
    const isDecided = (): boolean => session.holdOf(number) !== null || session.lockOf(number) === null;
    let stopListening = (): void => {};
    const decided = new Promise<void>((resolve) => {
      const check = (): void => (isDecided() ? resolve() : undefined);
      stopListening = session.onChange(number, check);
      check();
    });
    await http.waitFor(decided, body.waitMs).finally(stopListening);
    if (!isDecided()) {
      return respond(423, { error: 'QUEUED', message: 'the request stays queued: repeat it, or release it' });
    }
    if (session.ttlMs() === null) throw expiredError(session.id);
    const hold = session.holdOf(number);
    // A change to the access rules may have ended the wait. A repetition is then refused for that reason.
    if (hold === null && wasQueued) await request(http, session, number, claim, true);
    if (hold === null) return respond(412, { error: 'ENDED', message: `sequence ${number} has ended: use a new one` });
    if (hold.claims[0]?.mode !== claim.mode) throw invalid(`sequence ${number} was used for another mode`);
    return respond(200, { fence: hold.fence });
  },
});

/**
 * Returns `false` if the lock is taken and the request was not queued. Otherwise the session has been renewed, and this
 * member has the current state of the request.
 */
async function request(
  http: HttpContext,
  session: JoinedSession,
  number: number,
  claim: LockClaim,
  wait: boolean,
): Promise<boolean> {
  const options = { priority: 0, value: null, lockDelayMs: 0, heldLocks: [] };
  const operation = { type: 'lockAcquire', claims: [claim], wait, ...options } as const;
  try {
    return await http.mutate(operation, sentBy(session.id, number, number), ({ state }) => state !== 'refused');
  } catch (error) {
    if (!(error instanceof ProtocolError) || error.code !== 'STALE_SEQUENCE') throw error;
    // Later acquires have evicted the response. The request may still be waiting or granted, but can no longer begin.
    await renew(http, session);
    return true;
  }
}

/** A reused number counts as a retry, so the client would otherwise take one lock for another. */
function checkSameLock(session: JoinedSession, number: number, { name }: LockName): void {
  const used = session.lockOf(number);
  if (used !== null && compareBytes(used.name, name) !== 0) throw invalid(`sequence ${number} belongs to another lock`);
}

function toLockName(name: string): LockName {
  return { kind: 'lock', name: Buffer.from(name) };
}

const release = route({
  operationId: 'releaseLock',
  method: 'DELETE',
  path,
  summary: 'Release a lock, or stop waiting for it',
  description: 'Safe to repeat. If the acquire has not arrived yet, it will have no effect.',
  name: lockName,
  query: z.object({ sequence: sequence.describe('The `sequence` of the acquire.') }),
  headers: sessionHeaders,
  responses: { 200: z.object({ was: z.enum(['held', 'queued', 'ended']) }).describe('The request has ended.') },
  async handle({ headers, http, name, query, respond }) {
    const session = await join(http, headers);
    checkSameLock(session, query.sequence, toLockName(name));
    const sender = sentBy(session.id, unnumbered, query.sequence);
    return http.mutate({ type: 'lockCancel', sequence: query.sequence, loss: null }, sender, ({ was }) =>
      respond(200, { was }),
    );
  },
});

const Waiter = z.object({
  session: integer(1),
  sequence,
  mode,
  since: z.iso.datetime().describe("By the leader's clock."),
  principal: z.string().nullable(),
});

const Holder = Waiter.extend({
  fence,
  delayMs: integer(0).nullable().describe('If set, the hold has ended and blocks the lock for this long.'),
});

const inspect = route({
  operationId: 'inspectLock',
  method: 'GET',
  path,
  summary: 'List the holders and waiters of a lock',
  name: lockName,
  responses: {
    200: z
      .object({ holding: integer(0), holders: z.array(Holder), waiting: integer(0), queue: z.array(Waiter) })
      .describe('The counts, and the first 1,000 of each.'),
  },
  async handle({ http, name, respond }) {
    return http.query({ type: 'lock', name: toLockName(name) }, { consistency: 'linearizable' }, ({ lock }) => {
      const holders = lock.holders.map((held) => ({ ...jsonWaiter(held), fence: held.fence, delayMs: held.delayMs }));
      return respond(200, { holding: lock.holding, holders, waiting: lock.waiting, queue: lock.queue.map(jsonWaiter) });
    });
  },
});

function jsonWaiter(waiter: Omit<LockWaiter, 'priority'>): z.input<typeof Waiter> {
  return {
    session: waiter.session,
    sequence: waiter.sequence,
    mode: waiter.mode === 'shared' ? 'shared' : 'exclusive',
    since: new Date(waiter.sinceWallMs).toISOString(),
    principal: waiter.owner,
  };
}

const leader = route({
  operationId: 'getLeader',
  method: 'GET',
  path: '/v1/elections/{name}',
  summary: 'Read the leader of an election, or wait for it to change',
  name: lockName,
  query: z.object(longPoll),
  responses: {
    200: z
      .object({ value: z.string(), encoding, fence, session: integer(1).nullable(), modRevision: revision })
      .describe('The leader and the value that it publishes.'),
    404: refusal('NOT_FOUND').describe('The election has no leader.'),
  },
  async handle({ http, name, query, respond }) {
    return readKey(http, electionKey(Buffer.from(name)), { ...query, consistency: 'linearizable' }, (entry) => {
      if (entry === undefined) return respond(404, { error: 'NOT_FOUND', message: 'the election has no leader' });
      const { createRevision, lease, modRevision, value } = entry;
      return respond(200, { ...jsonValue(value), fence: createRevision, session: lease, modRevision });
    });
  },
});

export const lockRoutes = [acquire, release, inspect, leader];
