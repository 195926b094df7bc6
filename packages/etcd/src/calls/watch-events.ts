// Translates the events of one revision. All watches and connections that get the same events share the result.
import { decodeEvents, type KeyEvent, type Revision } from '@conclave/protocol';
import type { Call, Encoded } from '../call.ts';
import { messageType } from '../schema/codec.ts';
import type { EchoedId, KeyValue, ResponseHeader } from '../schema/messages.ts';
import { toKeyValue } from './keys.ts';

export interface WatchResponse {
  readonly header?: ResponseHeader;
  readonly watch_id?: EchoedId;
  readonly created?: boolean;
  readonly canceled?: boolean;
  readonly compact_revision?: number;
  readonly cancel_reason?: string;
  readonly fragment?: boolean;
  readonly events?: readonly Event[];
}

interface Event {
  readonly type: number;
  readonly kv: KeyValue;
  readonly prev_kv: KeyValue | null;
}

export interface EncodedEvents {
  readonly revision: Revision;
  /** The field `events` of a response, split where a fragment may end. */
  readonly fragments: Encoded;
}

const eventTypes = { put: 0, delete: 1 } as const;

/** Size of the keys and values in a fragment with more than one event. */
const maxFragmentBytes = 1_048_576;

const watchResponse = messageType('etcdserverpb.WatchResponse');
const cache = new WeakMap<Uint8Array, EncodedEvents>();

/** Encodes some fields of a response. Such parts can be concatenated. */
export function encodeFields(fields: WatchResponse): Uint8Array {
  return watchResponse.encode(fields);
}

export function transcodeEvents(call: Pick<Call, 'cluster'>, bytes: Uint8Array): EncodedEvents {
  return cache.getOrInsertComputed(bytes, () => {
    const { events, revision } = decodeEvents(bytes);
    const groups = splitBySize(events.map((event) => toEvent(call, event, revision)));
    return { revision, fragments: groups.map((group) => encodeFields({ events: group })) };
  });
}

function toEvent(call: Pick<Call, 'cluster'>, event: KeyEvent, revision: Revision): Event {
  return {
    type: eventTypes[event.type],
    kv: event.type === 'put' ? toKeyValue(call, event.entry) : { key: event.key, mod_revision: revision },
    prev_kv: event.previous === null ? null : toKeyValue(call, event.previous),
  };
}

function splitBySize(events: readonly Event[]): Event[][] {
  const groups: Event[][] = [];
  let groupBytes = Number.POSITIVE_INFINITY;
  for (const event of events) {
    const bytes = sizeOf(event.kv) + sizeOf(event.prev_kv);
    if (groupBytes + bytes > maxFragmentBytes) {
      groups.push([]);
      groupBytes = 0;
    }
    groups.at(-1)!.push(event);
    groupBytes += bytes;
  }
  return groups;
}

function sizeOf(kv: KeyValue | null): number {
  return kv === null ? 0 : kv.key.length + (kv.value?.length ?? 0);
}
