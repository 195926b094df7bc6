// The changes of a revision in JSON. All watches that get the same events share the text.
import { decodeEvents, type KeyEvent, type RevisionEvents } from '@conclave/protocol';
import * as z from 'zod';
import { Entry, jsonEntry, jsonKey, keyEncoding } from './fields.ts';

export const Change = z.discriminatedUnion('type', [
  Entry.extend({ type: z.literal('put') }),
  z.object({ type: z.literal('delete'), key: z.string(), keyEncoding, cause: z.enum(['delete', 'lease', 'release']) }),
]);

interface RenderedChanges extends Omit<RevisionEvents, 'events'> {
  /** The elements of a JSON array, without its brackets. */
  readonly text: string;
}

const cache = new WeakMap<Uint8Array, RenderedChanges>();

/** Renders the encoded events of a revision, or one part of them. */
export function renderChanges(bytes: Uint8Array): RenderedChanges {
  let rendered = cache.get(bytes);
  if (rendered === undefined) {
    const { events, ...origin } = decodeEvents(bytes);
    rendered = { ...origin, text: JSON.stringify(events.map(jsonChange)).slice(1, -1) };
    cache.set(bytes, rendered);
  }
  return rendered;
}

function jsonChange(event: KeyEvent): z.input<typeof Change> {
  if (event.type === 'put') return { type: 'put', ...jsonEntry(event.entry) };
  return { type: 'delete', ...jsonKey(event.key), cause: event.cause };
}
