import { limits, type Outcome } from '@conclave/protocol';
import type { HttpResponse } from '@conclave/server/src/http/exchange.ts';
import { acceptRequest, type DirectRequest as Request } from '@conclave/server/testing/direct-http.ts';
import type { Item } from '../../history/key-history.ts';
import type { Attempt } from '../calls.ts';
import type { Call, WatchRecord } from '../observer.ts';
import { AdapterClient, keyPrefix, maxExchangeMs } from './adapter-client.ts';
import { TimedClaim } from './timed-claim.ts';

type Entry = Readonly<Record<'key' | 'value', string> & { modRevision: number }>;

/** The fields of all responses and events. Each has only some of them. */
type Body = Entry &
  Readonly<Record<'revision' | 'deleted' | 'id' | 'ttlMs' | 'fence', number> & Record<'secret' | 'outcome', string>> & {
    readonly error?: string;
    readonly author: string | null;
    readonly current?: Entry | null;
    readonly entries: readonly Entry[];
    readonly changes: readonly (Pick<Entry, 'key'> & Partial<Entry>)[];
  };

/** `sentMs` is the time at which the attempt that got this response was sent. */
type Response = Body & { readonly sentMs: number; readonly mayBeApplied: boolean };

const expectedStatuses: ReadonlySet<number> = new Set([200, 404, 410, 412, 423, 503, 504, 507]);
const expectedRefusal = /RESPONSE_FORGOTTEN|must not start with a byte order mark/;
const noResponse: HttpResponse = { status: 504, body: Buffer.from('{"outcome":"unknown"}') };
const retryMs = 50;
/** Texts that a codec may mishandle. The API refuses a leading byte order mark, and accepts the others. */
const strangeTexts = ['', '\uFEFFa', 'a\uFEFF', '\0', '\u2028', 'rollback', '😀'.repeat(limits.maxReasonBytes / 4)];

/** A client of the HTTP API. It retries and counts time like docs/examples/conclave_lock.py. */
export class HttpClient extends AdapterClient {
  async perform({ action, clusterRevision, consistency, id, value }: Call, guard: object = {}): Promise<Attempt> {
    const { random, world } = this;
    const key = 'key' in action ? action.key : '';
    const url = `/v1/keys/${key}`;
    const headers = random.chance(0.6) ? { 'idempotency-key': `${id}` } : {};
    const reason = random.chance(0.2) ? random.pick(strangeTexts) : 'note';
    const ifRevision = action.type === 'swap' ? action.ifRevision : undefined;
    const body = { value, reason, ifRevision, ...guard, ...(random.chance(0.05) && { ttlMs: limits.minTtlMs }) };
    const longPoll = random.chance(0.2) ? `&seenRevision=${world.keys.revisionOf(key, true)}&waitMs=100` : '';
    let request: Request = { method: 'PUT', url, headers, body };
    if (action.type === 'delete') request = { method: 'DELETE', url: `${url}?reason=${encodeURI(reason)}`, headers };
    if (action.type === 'get') request = { method: 'GET', url: `${url}?consistency=${consistency}${longPoll}` };
    if (action.type === 'list')
      request = { method: 'GET', url: `/v1/keys?prefix=${keyPrefix}&consistency=${consistency}` };
    const response = await this.#call(request, random.between(0, maxExchangeMs), this.nowMs + maxExchangeMs);
    if (typeof response === 'string') return response;

    const { current, deleted, entries, error, mayBeApplied, revision } = response;
    if (action.type === 'get' || error === 'CHANGED') {
      const entry = error === undefined ? response : current;
      const floor = consistency === 'local' ? 0 : clusterRevision;
      const readAt = world.keys.firstRevisionWith(key, entry?.modRevision ?? 0, floor);
      return { revision: readAt, wrote: false, items: entry ? [itemOf(entry)] : [] };
    }
    if (error !== undefined) return mayBeApplied ? 'unknown' : 'not-applied';
    if (action.type === 'list') return { revision, wrote: false, items: entries.map(itemOf) };
    return deleted === 0 ? { revision, wrote: false, items: [] } : { revision, wrote: true, items: null };
  }

  async hold(use: () => Promise<void>): Promise<void> {
    const { client, random, world } = this;
    const { ttlMs } = client;
    const body = { ttlMs, metadata: { program: random.pick(strangeTexts) } };
    const session = await this.#call({ method: 'POST', url: '/v1/session', body }, ttlMs / 3, this.nowMs + ttlMs);
    if (typeof session === 'string' || session.error !== undefined) return;
    const headers = { 'conclave-session': session.secret };
    const call = async (request: Request, deadlineMs = this.nowMs + ttlMs): Promise<Response | null> => {
      const response = await this.#call({ ...request, headers }, ttlMs / 3, deadlineMs);
      return typeof response === 'string' ? null : response;
    };
    const claim = new TimedClaim(client, session.id, 1);
    const confirm = ({ sentMs }: Response): number => (claim.untilMs = sentMs + 0.99 * session.ttlMs - 20);
    const keepAlive = async (): Promise<void> => {
      for (;;) {
        await client.process.sleep(Math.max(0, claim.remainingMs() - 0.75 * ttlMs));
        if (claim.remainingMs() === 0) return claim.end();
        const renewed = await call(
          { method: 'POST', url: '/v1/session/keepalive', body: { holds: [1] } },
          claim.untilMs,
        );
        if (renewed === null || renewed.error !== undefined || claim.remainingMs() === 0) return claim.end();
        this.count('Renewals');
        confirm(renewed);
      }
    };

    const lock = `l${random.integer(0, world.settings.locks)}`;
    const mode = random.pick(['exclusive', 'exclusive', 'shared']);
    const deadlineMs = this.nowMs + random.pick([0, ttlMs, 2 * ttlMs]);
    let granted: Response | null;
    do {
      const waitMs = Math.ceil(Math.max(0, Math.min(ttlMs / 5, deadlineMs - this.nowMs)));
      granted = await call({ method: 'PUT', url: `/v1/locks/${lock}`, body: { sequence: 1, mode, waitMs } });
      if (granted !== null && granted.error === undefined) confirm(granted);
    } while (claim.remainingMs() === 0 && (granted?.error ?? 'QUEUED') === 'QUEUED' && this.nowMs < deadlineMs);

    if (granted !== null && claim.remainingMs() > 0) {
      for (const observer of world.observers) observer.onHold?.(claim, granted.fence);
      client.process.spawn(keepAlive);
      await use();
      // Shared holders can have the same fence, so only an exclusive holder's guard identifies it.
      if (mode === 'exclusive') await this.#writeGuarded(session.id, { lock, fence: granted.fence });
    }
    claim.end();
    if (random.chance(0.5)) await call({ method: 'DELETE', url: `/v1/locks/${lock}?sequence=1` });
    await call({ method: 'DELETE', url: '/v1/session' });
  }

  async #writeGuarded(session: number, guard: object): Promise<void> {
    const { calls } = this.world;
    const spec = { action: { type: 'guarded', key: 'g0', session, sequence: 1 }, value: calls.nextValue } as const;
    await calls.record({ name: this.name, seenRevision: 0 }, spec, async (call) => this.perform(call, guard));
  }

  async watch(record: WatchRecord): Promise<void> {
    const { watches } = this.world;
    const headers = { 'last-event-id': `${record.next - 1}` };
    let items: Item[] = [];
    const request = { method: 'GET', url: `/v1/watch?prefix=${keyPrefix}&snapshot=true`, headers };
    await this.#send(request, this.random.between(0, maxExchangeMs), ({ body }) => {
      for (const [, event, data = ''] of body.toString().matchAll(/event: (\w+)\ndata: ([^\n]*)\n/g)) {
        const { author, changes, entries, revision } = JSON.parse(data) as Body;
        if (event === 'reset') items = [];
        else if (event === 'snapshot') items.push(...entries.map(itemOf));
        else if (event === 'synced') watches.onWatchSnapshot(record, revision, items);
        else if (event === 'progress') watches.onWatchProgress(record, revision);
        else if (event === 'change') {
          this.count('Events');
          const changed = changes.map(({ key, value = null }) => ({ key, value }));
          watches.onWatchEvents(record, revision, changed, author);
        }
      }
    });
  }

  /** Tries members until one responds with a status below 500. Never repeats a write that could then apply twice. */
  async #call(request: Request, attemptMs: number, deadlineMs: number): Promise<Response | Outcome> {
    const isRepeatable = request.headers === undefined || Object.keys(request.headers).length > 0;
    let mayBeApplied = false;
    for (let sentMs = this.nowMs; sentMs < deadlineMs; sentMs = this.nowMs) {
      let reply = noResponse;
      await this.#send(request, attemptMs, (received) => (reply = received));
      const body = JSON.parse(reply.body.toString()) as Body;
      mayBeApplied ||= body.outcome === 'unknown';
      if (reply.status < 500) return { ...body, sentMs, mayBeApplied };
      if (mayBeApplied && !isRepeatable) break;
      await this.client.process.sleep(retryMs);
    }
    return mayBeApplied ? 'unknown' : 'not-applied';
  }

  async #send(request: Request, timeoutMs: number, onReply: (reply: HttpResponse) => void): Promise<void> {
    const randomBytes = (length: number): Uint8Array => this.random.source().bytes(length);
    const exchange = this.open<Request, HttpResponse>(
      timeoutMs,
      (member, replies) => acceptRequest({ member, randomBytes }, replies),
      (reply) => {
        if (expectedStatuses.has(reply.status) || expectedRefusal.test(reply.body.toString())) onReply(reply);
        else this.failUnexpectedly(`${request.method} ${request.url}: ${reply.body.toString()}`);
      },
    );
    exchange.send(request);
    await exchange.ended;
  }
}

function itemOf({ key, modRevision, value }: Entry): Item {
  return { key, revision: modRevision, value };
}
