// Events are not stored. They are derived from the history of policies and releases, which every member keeps. A watch
// could not do that, because it reaches back only as far as the history of ordinary keys, which may be seconds.
import type { CallOptions, Client, Revision } from '@conclave/client';
import { listKeyHistory } from '@conclave/client/admin';
import { sleep, unwrap } from '@conclave/client/internal';
import type { Policy } from '@conclave/config';
import { policyKey, type ReleaseRecord, readChanges, supersededBy, toRelease } from '@conclave/config/internal';
import { configKeys } from '@conclave/formats';
import type { Member } from '@conclave/member';
import { type DatedChange, type EventType, expiryGap, policyEvent, releaseEvent, type WebhookEvent } from './events.ts';

/** The events that a webhook receives. */
export interface Subscription {
  readonly events: readonly EventType[];
  /** Selects documents by their whole key. */
  readonly prefix: string;
}

/** A place in the order of events, which is by revision and then by the key of the record. */
export interface Position {
  readonly revision: Revision;
  /** The empty string comes before all events of the revision. */
  readonly key: string;
}

export interface Pending {
  readonly position: Position;
  readonly event: WebhookEvent;
}

export interface Backlog {
  /** The oldest unsent events, in order. */
  readonly pending: Pending[];
  /** The position after everything that was read, or `null` if more events follow those in `pending`. */
  readonly end: Position | null;
}

/** A client, and the member that it is connected to. */
interface BacklogSource {
  readonly client: Client;
  readonly member: Pick<Member, 'changedKeys'>;
}

const maxPending = 100;
/** Bounds the keys that the pending events name. Those of one release can have 120,000 characters. */
const maxPendingCharacters = 262_144;
export const maxEventAgeMs = 86_400_000;

export function isExpired(time: Date, nowMs: number): boolean {
  return nowMs - time.getTime() > maxEventAgeMs;
}

/** Returns the events after `after`. One gap stands for all that have expired or whose history has been compacted. */
export async function readBacklog(
  source: BacklogSource,
  { events, prefix }: Subscription,
  after: Position,
  nowMs: number,
  options: CallOptions & { readonly signal: AbortSignal },
): Promise<Backlog> {
  const { client } = source;
  const { revision } = await client.list({ key: configKeys.release }, { ...options, countOnly: true });
  const pending: (Pending & { readonly characters: number })[] = [];
  /** The oldest event that did not fit. No later one may pass it, however small it is. */
  let cut = null as Position | null;
  const add = (position: Position, event: WebhookEvent): void => {
    if (cut !== null && compare(position, cut) > 0) return;
    pending.push({ position, event, characters: JSON.stringify(event.data).length });
    pending.sort((a, b) => compare(a.position, b.position));
    let total = 0;
    const excess = pending.findIndex(({ characters }, i) => {
      total += characters;
      return i === maxPending || (i > 0 && total > maxPendingCharacters);
    });
    if (excess !== -1) cut = pending.splice(excess)[0]?.position ?? cut;
  };
  let lostUpTo = 0;
  for (const kind of ['release', 'policy'] as const) {
    if (!events.some((type) => type.startsWith(kind))) continue;
    for await (const key of listChanged(source, configKeys[kind] + prefix, after.revision, options.signal)) {
      const document = key.slice(configKeys[kind].length);
      for await (const change of readChanges(client, key, { ...options, before: revision + 1 })) {
        const { entry, previous, time } = change;
        const position = { revision: change.revision, key };
        if (compare(position, after) <= 0) break;
        if (time === null) {
          lostUpTo = Math.max(lostUpTo, change.revision);
          break;
        }
        const hasLostPrevious = previous === null && entry?.version !== 1;
        if (hasLostPrevious && change.revision > after.revision) lostUpTo = Math.max(lostUpTo, change.revision - 1);
        const event =
          kind === 'policy'
            ? await readPolicyEvent(client, document, { ...change, time }, options)
            : await readReleaseEvent(client, document, prefix, { ...change, time }, options);
        const ending = kind === 'policy' ? null : endingEvent(document, prefix, { ...change, time });
        // The space puts the end of a release before the event of the write that has ended it.
        const wanted = [
          { position: { ...position, key: ` ${key}` }, event: ending },
          { position, event },
        ].filter(
          (item): item is Pending =>
            item.event !== null && events.includes(item.event.type) && compare(item.position, after) > 0,
        );
        if (wanted.length === 0) continue;
        if (isExpired(time, nowMs)) {
          lostUpTo = Math.max(lostUpTo, change.revision);
          break;
        }
        for (const item of wanted) add(item.position, item.event);
      }
    }
  }
  if (lostUpTo > 0) add({ revision: lostUpTo + 1, key: '' }, expiryGap(lostUpTo, new Date(nowMs)));
  return { pending, end: cut !== null ? null : { revision: revision + 1, key: '' } };
}

/** Yields the keys that were written or deleted from `since` on. The member serves its clients between two pages. */
async function* listChanged(
  { client, member }: BacklogSource,
  text: string,
  since: Revision,
  signal: AbortSignal,
): AsyncGenerator<string, void, void> {
  const prefix = new TextEncoder().encode(text);
  for (let start: Uint8Array | null = prefix; start !== null;) {
    signal.throwIfAborted();
    const { keys, next } = member.changedKeys({ prefix, start, since });
    for (const key of keys) yield new TextDecoder().decode(key);
    start = next;
    if (next !== null) await sleep(unwrap(client).environment, 0, signal);
  }
}

async function readPolicyEvent(
  client: Client,
  document: string,
  change: DatedChange,
  options: CallOptions,
): Promise<WebhookEvent> {
  const [latest] = (await listKeyHistory(client, document, { ...options, limit: 1, before: change.revision + 1 }))
    .revisions;
  return policyEvent(document, change, latest?.revision !== change.revision ? null : latest.entry ? 'put' : 'delete');
}

/** A release has a record for each of its documents. The first one that `prefix` selects stands for all. */
function standsForAll(document: string, prefix: string, { documents }: ReleaseRecord): boolean {
  return documents.find((key) => key.startsWith(prefix)) === document;
}

/** Returns the second event of a rollback that has also ended an open release. */
function endingEvent(document: string, prefix: string, change: DatedChange): WebhookEvent | null {
  const release = supersededBy(change);
  if (release === null || !standsForAll(document, prefix, release)) return null;
  const event = releaseEvent(document, change, release, null);
  return event && { ...event, identity: `superseded ${event.identity}` };
}

async function readReleaseEvent(
  client: Client,
  document: string,
  prefix: string,
  change: DatedChange,
  options: CallOptions,
): Promise<WebhookEvent | null> {
  const release = toRelease(change.entry);
  if (release === null || !standsForAll(document, prefix, release)) return null;
  // This write only discards the candidate of a release whose end has been reported.
  if (release.state === 'rolled-back' && release.text === '') return null;
  // The policy cannot change while the release is open.
  const policy = release.state === 'proposed' ? await client.get(policyKey(document), options) : null;
  return releaseEvent(document, change, release, (policy?.json() as Policy | undefined)?.approval ?? null);
}

function compare(a: Position, b: Position): number {
  return a.revision - b.revision || Number(a.key > b.key) - Number(a.key < b.key);
}
