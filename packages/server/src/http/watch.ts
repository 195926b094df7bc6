// Watches as server-sent events, and the long poll for one key.
import {
  type Consistency,
  decodeEntries,
  fromErrorBody,
  type KeyRange,
  type KeyValue,
  limits,
  ProtocolError,
  type WatchCreate,
} from '@conclave/protocol';
import * as z from 'zod';
import { bounds } from '../bounds.ts';
import { Change, renderChanges } from './changes.ts';
import type { HttpContext, HttpResponse, WatchNotice } from './context.ts';
import { Entry, ErrorResponse, jsonEntry, keyEncoding, revision, text, waitMs } from './fields.ts';
import { prefixRange, readRange } from './key-ranges.ts';
import { invalid, toBytes } from './request.ts';
import { route } from './route.ts';

/** The ID of a request's only watch. */
const watch = 1;

const watchDefaults = {
  type: 'watchCreate',
  watch,
  keysOnly: false,
  previous: false,
  events: 'all',
  progressMs: null,
  onCompaction: 'error',
  creditBytes: bounds.watchCreditBytes,
} as const satisfies Partial<WatchCreate>;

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
    const current = await http.query({ ...readRange(range), keysOnly: true }, consistency, (result) => result);
    if ((current.entries[0]?.modRevision ?? 0) === seenRevision) {
      http.keepOpen();
      const from = { at: 'revision', revision: current.revision + 1 } as const;
      http.control({ ...watchDefaults, selectors: [range], from, keysOnly: true, creditBytes: 1 });
      await http.waitUntil(() => http.notices.some(({ type }) => type !== 'watchCreated'), timeoutMs);
      const notice = http.notices.at(-1);
      // Responding normally to a refused watch would make the client poll in a tight loop.
      if (notice?.type === 'watchEnded' && notice.error?.code !== 'COMPACTED') throw endOf(notice);
    }
  }
  return http.query(readRange(range), consistency, ({ entries }) => render(entries[0]));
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
    http.keepOpen();
    // Without this, a lagging member would start in the past, and one that is cut off would stay silent.
    const current = await http.catchUp();
    const lastId = headers['Last-Event-ID'];
    const from = startOf(lastId === '' ? query.after : lastId, current, query.snapshot);
    const onCompaction = query.snapshot ? 'resync' : 'error';
    http.control({ ...watchDefaults, selectors, from, onCompaction, progressMs: bounds.watchHeartbeatMs });
    // The response gives the client an ID to resume from, even if no key ever changes.
    http.control({ type: 'progressRequest', watches: [watch], revision: 0 });
    await new EventStream(http).run();
    return null;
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

function startOf(after: number | undefined, current: number, wantsSnapshot: boolean): WatchCreate['from'] {
  if (after !== undefined && after <= current) return { at: 'revision', revision: after + 1 };
  if (wantsSnapshot) return { at: 'snapshot' };
  if (after === undefined) return { at: 'revision', revision: current + 1 };
  // The revision is from another cluster. Waiting for it would skip changes.
  throw new ProtocolError('FUTURE_REVISION', `revision ${after} is ahead of the current revision ${current}`);
}

function endOf({ error }: Extract<WatchNotice, { type: 'watchEnded' }>): ProtocolError {
  return error === null ? new ProtocolError('UNAVAILABLE', 'the watch was canceled') : fromErrorBody(error);
}

/** Sends the notices of a watch as server-sent events. One event holds a whole revision, which is its ID. */
class EventStream {
  readonly #http: HttpContext;
  readonly #parts: string[] = [];
  /** The revision of the snapshot that is being sent, or `null`. */
  #snapshot: number | null = null;
  #failure: ProtocolError | null = null;

  constructor(http: HttpContext) {
    this.#http = http;
  }

  /** Rejects if the watch fails before its first event. An error status stops an `EventSource` from reconnecting. */
  async run(): Promise<void> {
    const http = this.#http;
    try {
      while (this.#failure === null) {
        const bytes = await http.stream((notices) => notices.map((notice) => this.#render(notice)).join(''));
        if (bytes > 0) http.control({ type: 'watchCredit', watch, bytes });
      }
      throw this.#failure;
    } catch (error) {
      if (!(error instanceof ProtocolError) || !http.response.headersSent) throw error;
      http.response.end(
        this.#event('failure', null, { error: error.code, message: error.message, outcome: error.outcome }),
      );
    }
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
        if (this.#http.hasLeader) return this.#event('progress', notice.revision, { revision: notice.revision });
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
        this.#failure = endOf(notice);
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
    const { response } = this.#http;
    if (!response.headersSent) {
      // Chunked encoding would take four writes per event.
      response.removeHeader('transfer-encoding');
      response.writeHead(200, streamHeaders);
    }
    // The ID comes last, for clients that record it without waiting for the end of the event.
    return `event: ${name}\ndata: ${json}\n${id === null ? '' : `id: ${id}\n`}\n`;
  }
}

/** `no-transform` and `x-accel-buffering` keep proxies from compressing or buffering the stream. */
const streamHeaders = {
  'content-type': 'text/event-stream; charset=utf-8',
  'cache-control': 'no-store, no-transform',
  'x-accel-buffering': 'no',
  'x-content-type-options': 'nosniff',
  connection: 'close',
};
