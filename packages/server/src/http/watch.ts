// Watches as server-sent events, and the long poll for one key.
import type { WatchNotice, WatchOptions } from '@conclave/member';
import {
  type Consistency,
  decodeEntries,
  fromErrorBody,
  type KeyRange,
  type KeyValue,
  limits,
  ProtocolError,
  rangeQuery,
} from '@conclave/protocol';
import * as z from 'zod';
import { bounds } from '../bounds.ts';
import { Change, renderChanges } from './changes.ts';
import type { HttpContext } from './context.ts';
import type { HttpResponse, StreamEnd } from './exchange.ts';
import { Entry, ErrorResponse, jsonEntry, keyEncoding, revision, text, waitMs } from './fields.ts';
import { prefixRange } from './prefix-range.ts';
import { invalid, toBytes } from './request.ts';
import { route } from './route.ts';

export const longPoll = {
  seenRevision: revision.optional().describe('The `modRevision` that the client knows, or 0 after a 404.'),
  waitMs: waitMs.optional().describe('The response waits this long for a revision other than `seenRevision`.'),
};

/**
 * Reads a key, after waiting for it to differ from what the client has seen. Comparing states instead of replaying
 * history makes a long poll immune to compaction and restores.
 */
export async function readKey(
  http: HttpContext,
  key: Uint8Array,
  options: z.output<z.ZodObject<typeof longPoll>> & { readonly consistency: Consistency },
  render: (entry: KeyValue | undefined) => HttpResponse,
): Promise<HttpResponse> {
  const { consistency, seenRevision, waitMs: timeoutMs } = options;
  if ((seenRevision === undefined) !== (timeoutMs === undefined)) {
    throw invalid('seenRevision and waitMs must be given together');
  }
  const range = { key, end: null };
  if (timeoutMs !== undefined) {
    const current = await http.query(rangeQuery(range, { keysOnly: true }), { consistency });
    if ((current.entries[0]?.modRevision ?? 0) === seenRevision) {
      http.exchange.keepOpen();
      await http.waitFor(http.nextChange([range], current.revision, { keysOnly: true }), timeoutMs);
    }
  }
  return http.query(rangeQuery(range), { consistency }, ({ entries }) => render(entries[0]));
}

const events = {
  change: z
    .object({ revision, changes: z.array(Change), author: z.string().nullable(), reason: z.string().nullable() })
    .describe('All matching changes of one revision.'),
  progress: z.object({ revision }).describe('All changes up to this revision were sent. Also the heartbeat.'),
  reset: z.object({ revision }).describe('A snapshot begins. It replaces all that the client knows.'),
  snapshot: z.object({ entries: z.array(Entry) }).describe('A part of the snapshot.'),
  synced: z.object({ revision }).describe('The snapshot is complete.'),
  failure: ErrorResponse.describe('The stream ends.'),
};

const selector = { key: text.optional(), prefix: text.optional(), keyEncoding };

export const watchRoute = route({
  operationId: 'watchKeys',
  method: 'GET',
  path: '/v1/watch',
  summary: 'Follow the changes to a key or prefix',
  query: z.object({
    ...selector,
    after: revision.optional().describe('Starts after this revision. By default, after the current one.'),
    snapshot: z
      .boolean('true or false')
      .default(false)
      .describe('Starts with the current entries, and sends them again if history has been compacted.'),
  }),
  headers: z.object({
    'Last-Event-ID': z
      .union([revision, z.literal('')], 'a revision')
      .default('')
      .describe('Resumes a stream. Overrides `after`.'),
  }),
  responses: {},
  events,
  async handle({ headers, http, query }) {
    if (query.snapshot && query.after !== undefined) throw invalid('after and snapshot exclude each other');
    const selectors = [selectorOf(query)];
    http.exchange.keepOpen();
    // Without this, a lagging member would start in the past, and one that is cut off would stay silent.
    const current = await http.revision('linearizable');
    const lastId = headers['Last-Event-ID'];
    const from = startOf(lastId === '' ? query.after : lastId, current, query.snapshot);
    const onCompaction = query.snapshot ? 'resync' : 'error';
    return new EventStream(http).run({ selectors, from, onCompaction });
  },
});

function selectorOf(query: z.output<z.ZodObject<typeof selector>>): KeyRange {
  const { key, prefix } = query;
  if ((key === undefined) === (prefix === undefined)) throw invalid('either key or prefix must be given');
  const [name, min] = key === undefined ? ['prefix', 0] : ['key', 1];
  const bytes = toBytes(name, key ?? prefix ?? '', query.keyEncoding);
  if (bytes.length < min || bytes.length > limits.maxKeyBytes) {
    throw invalid(`${name} must have ${min} to ${limits.maxKeyBytes} bytes, got ${bytes.length}`);
  }
  return key === undefined ? prefixRange(bytes) : { key: bytes, end: null };
}

function startOf(after: number | undefined, current: number, wantsSnapshot: boolean): WatchOptions['from'] {
  if (after !== undefined && after <= current) return { at: 'revision', revision: after + 1 };
  if (wantsSnapshot) return { at: 'snapshot' };
  if (after === undefined) return { at: 'revision', revision: current + 1 };
  // The revision is from another cluster. Waiting for it would skip changes.
  throw new ProtocolError('FUTURE_REVISION', `revision ${after} is ahead of the current revision ${current}`);
}

/** Sends the notices of a watch as server-sent events. One event holds a whole revision, which is its ID. */
class EventStream {
  readonly #http: HttpContext;
  /** Notices that were not sent yet. The credit of the watch bounds them. */
  readonly #notices: WatchNotice[] = [];
  #noticeBytes = 0;
  #wake: () => void = () => {};
  readonly #parts: string[] = [];
  /** The revision of the snapshot that is being sent, or `null`. */
  #snapshot: number | null = null;
  #failure: ProtocolError | null = null;

  constructor(http: HttpContext) {
    this.#http = http;
  }

  /** Rejects if the watch fails before its first event. An error status stops an `EventSource` from reconnecting. */
  async run(options: Pick<WatchOptions, 'from' | 'onCompaction' | 'selectors'>): Promise<StreamEnd> {
    const http = this.#http;
    const pace = { creditBytes: bounds.watchCreditBytes, progressMs: bounds.watchHeartbeatMs };
    const watch = http.watch({ ...options, ...pace }, (notice) => this.#receive(notice));
    // The response gives the client an ID to resume from, even if no key ever changes.
    http.requestProgress();
    let hasResponded = false;
    try {
      while (this.#failure === null) {
        if (this.#notices.length === 0) await http.unlessEnded<void>((resolve) => (this.#wake = resolve));
        const [notices, bytes] = [this.#notices.splice(0), this.#noticeBytes];
        this.#noticeBytes = 0;
        const chunk = await http.inTurn(bytes, () => http.encode(notices.map((each) => this.#render(each)).join('')));
        if (chunk.length > 0) {
          await http.unlessEnded<void>((done) => {
            hasResponded = true;
            http.exchange.sendEvents(chunk, done);
          });
        }
        http.client.output.add(-bytes - chunk.length);
        if (bytes > 0) watch.grant(bytes);
      }
      throw this.#failure;
    } catch (error) {
      if (!(error instanceof ProtocolError) || !hasResponded) throw error;
      const { code, message, outcome } = error;
      return { events: this.#event('failure', null, { error: code, message, outcome }) };
    }
  }

  #receive(notice: WatchNotice): void {
    const bytes = 'bytes' in notice ? notice.bytes.length : 'entries' in notice ? notice.entries.length : 0;
    this.#notices.push(notice);
    this.#noticeBytes += bytes;
    this.#http.client.output.add(bytes);
    this.#wake();
  }

  #render(notice: WatchNotice): string {
    switch (notice.type) {
      case 'watchEvents': {
        const { author, reason, revision: id, text: part } = renderChanges(notice.bytes);
        this.#parts.push(part);
        if (notice.more) return '';
        const origin = JSON.stringify({ author, reason }).slice(1, -1);
        return this.#frame('change', id, `{"revision":${id},"changes":[${this.#parts.splice(0).join()}],${origin}}`);
      }
      case 'watchProgress':
        if (this.#http.member.service.cluster.leaderId !== null)
          return this.#event('progress', notice.revision, { revision: notice.revision });
        // The other members may be accepting writes that this one never sees.
        this.#failure = new ProtocolError('UNAVAILABLE', 'this member has no leader');
        return '';
      case 'watchSnapshot': {
        const entries = decodeEntries(notice.entries).map(jsonEntry);
        return this.#beginSnapshot(notice.revision) + this.#event('snapshot', null, { entries });
      }
      case 'watchSynced': {
        const reset = this.#beginSnapshot(notice.revision);
        this.#snapshot = null;
        return reset + this.#event('synced', notice.revision, { revision: notice.revision });
      }
      case 'watchEnded':
        this.#failure = fromErrorBody(notice.error!);
        return '';
      case 'watchCreated':
        return '';
    }
  }

  /** An empty ID clears the client's last one, so a stream that breaks during a snapshot starts over. */
  #beginSnapshot(at: number): string {
    if (this.#snapshot === at) return '';
    this.#snapshot = at;
    return this.#event('reset', '', { revision: at });
  }

  #event<Name extends keyof typeof events>(
    name: Name,
    id: number | '' | null,
    data: z.input<(typeof events)[Name]>,
  ): string {
    return this.#frame(name, id, JSON.stringify(data));
  }

  #frame(name: keyof typeof events, id: number | '' | null, json: string): string {
    // The ID comes last, for clients that record it without waiting for the end of the event.
    return `event: ${name}\ndata: ${json}\n${id === null ? '' : `id: ${id}\n`}\n`;
  }
}
