// Watches as server-sent events, and the long poll for one key.

import { endOfPrefix } from '@conclave/formats';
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
    http.limitTo(timeoutMs);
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
  return { key: bytes, end: key === undefined ? endOfPrefix(bytes) : null };
}

function startOf(after: number | undefined, current: number, wantsSnapshot: boolean): WatchOptions['from'] {
  if (after !== undefined && after <= current) return { at: 'revision', revision: after + 1 };
  if (wantsSnapshot) return { at: 'snapshot' };
  if (after === undefined) return { at: 'revision', revision: current + 1 };
  // The revision is from another cluster. Waiting for it would skip changes.
  throw new ProtocolError('FUTURE_REVISION', `revision ${after} is ahead of the current revision ${current}`);
}

/** One write takes further notices until it has this much text. */
const writeCharacters = 65_536;

/**
 * Sends the notices of a watch as server-sent events. One event holds a whole revision, which is its ID. A large one
 * takes several writes.
 */
class EventStream {
  readonly #http: HttpContext;
  /** Notices that were not sent yet. The credit of the watch bounds them. */
  readonly #notices: WatchNotice[] = [];
  #noticeBytes = 0;
  /** The number of changes of the first notice that have been rendered. */
  #renderedChanges = 0;
  #wake: () => void = () => {};
  /** Whether the rendered text ends in the middle of an event. */
  #isInEvent = false;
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
    let hasSentHalfEvent = false;
    try {
      while (this.#failure === null) {
        if (this.#notices.length === 0) await http.unlessEnded<void>((resolve) => (this.#wake = resolve));
        const { bytes, chunk } = await http.inTurn(this.#noticeBytes, () => this.#renderNext());
        if (chunk.length > 0) {
          await http.unlessEnded<void>((done) => {
            hasResponded = true;
            hasSentHalfEvent = this.#isInEvent;
            http.exchange.sendEvents(chunk, done);
          });
        }
        http.client.output.add(-bytes - chunk.length);
        if (bytes > 0) watch.grant(bytes);
      }
      throw this.#failure;
    } catch (error) {
      if (!(error instanceof ProtocolError) || !hasResponded) throw error;
      // Another event would complete this one. A client discards an incomplete event at the end of the stream.
      if (hasSentHalfEvent) return { events: '' };
      const { code, message, outcome } = error;
      return { events: this.#event('failure', null, { error: code, message, outcome }) };
    }
  }

  #receive(notice: WatchNotice): void {
    this.#notices.push(notice);
    this.#noticeBytes += sizeOf(notice);
    this.#http.client.output.add(sizeOf(notice));
    this.#wake();
  }

  /** Returns the next write, and the size of the notices that it completes. */
  #renderNext(): { readonly chunk: Buffer; readonly bytes: number } {
    let [rendered, bytes] = ['', 0];
    while (this.#notices.length > 0 && rendered.length < writeCharacters) {
      rendered += this.#render(this.#notices[0]!);
      if (this.#renderedChanges === 0) bytes += sizeOf(this.#notices.shift()!);
    }
    this.#noticeBytes -= bytes;
    return { chunk: this.#http.encode(rendered), bytes };
  }

  #render(notice: WatchNotice): string {
    switch (notice.type) {
      case 'watchEvents': {
        const { author, next, reason, revision: id, text: part } = renderChanges(notice.bytes, this.#renderedChanges);
        const start = this.#isInEvent ? ',' : `${eventStart('change')}{"revision":${id},"changes":[`;
        this.#renderedChanges = next;
        this.#isInEvent = notice.more || next > 0;
        if (this.#isInEvent) return start + part;
        return `${start}${part}],${JSON.stringify({ author, reason }).slice(1)}${eventEnd(id)}`;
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
    return eventStart(name) + JSON.stringify(data) + eventEnd(id);
  }
}

function eventStart(name: keyof typeof events): string {
  return `event: ${name}\ndata: `;
}

/** The ID comes last, for clients that record it without waiting for the end of the event. */
function eventEnd(id: number | '' | null): string {
  return `\n${id === null ? '' : `id: ${id}\n`}\n`;
}

function sizeOf(notice: WatchNotice): number {
  return 'bytes' in notice ? notice.bytes.length : 'entries' in notice ? notice.entries.length : 0;
}
