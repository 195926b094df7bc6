// The changes of a revision in JSON. Watches that get the same events at about the same time share the text.
import { decodeEvents, type KeyEvent, type RevisionEvents } from '@conclave/protocol';
import * as z from 'zod';
import { Entry, jsonEntry, jsonKey, keyEncoding } from './fields.ts';

export const Change = z.discriminatedUnion('type', [
  Entry.extend({ type: z.literal('put') }),
  z.object({
    type: z.literal('delete'),
    key: z.string(),
    keyEncoding,
    cause: z.enum(['delete', 'lease', 'release']),
    leaseEnd: z
      .enum(['expired', 'closed', 'revoked'])
      .nullable()
      .describe('How the lease has ended, if that is known.'),
  }),
]);

interface RenderedChanges extends Omit<RevisionEvents, 'events'> {
  /** The elements of a JSON array, without its brackets. */
  readonly text: string;
  /** The index of the first event that `text` leaves out, or 0 if it reaches the end. */
  readonly next: number;
}

/** The keys and values of one text. Its first event may exceed this. */
const maxRenderedBytes = 1_048_576;

/** No pool counts the text. It can be six times as long as the events, which a stream that is not read keeps alive. */
const maxCachedCharacters = 1_048_576;

let cache = new WeakMap<Uint8Array, RenderedChanges>();
let cachedCharacters = 0;

/** Renders the encoded events of a revision or of one part of it, from the index `first` on. */
export function renderChanges(bytes: Uint8Array, first: number): RenderedChanges {
  if (first > 0) return render(bytes, first);
  let rendered = cache.get(bytes);
  if (rendered === undefined) {
    if (cachedCharacters > maxCachedCharacters) [cache, cachedCharacters] = [new WeakMap(), 0];
    rendered = render(bytes, 0);
    cache.set(bytes, rendered);
    cachedCharacters += rendered.text.length;
  }
  return rendered;
}

/** Decodes all events each time, so that a stream keeps only their bytes while it waits for its client. */
function render(bytes: Uint8Array, first: number): RenderedChanges {
  const { events, ...origin } = decodeEvents(bytes);
  let size = 0;
  const next = events.findIndex((event, index) => {
    if (index >= first)
      size += event.type === 'put' ? event.entry.key.length + (event.entry.value?.length ?? 0) : event.key.length;
    return index > first && size > maxRenderedBytes;
  });
  const changes = events.slice(first, next === -1 ? undefined : next).map(jsonChange);
  return { ...origin, text: JSON.stringify(changes).slice(1, -1), next: Math.max(0, next) };
}

function jsonChange(event: KeyEvent): z.input<typeof Change> {
  if (event.type === 'put') return { type: 'put', ...jsonEntry(event.entry) };
  return { type: 'delete', ...jsonKey(event.key), cause: event.cause, leaseEnd: event.leaseEnd };
}
