// Events are not stored. They are derived from the history of policies and releases, which every member keeps. A watch
// could not do that, because it reaches back only as far as the history of ordinary keys, which may be seconds.
import { type CallOptions, type Client, ConclaveError, type Revision } from '@conclave/client';
import { listKeyHistory } from '@conclave/client/history';
import type { Policy } from '@conclave/config';
import { configKeys, isOpen, policyKey, readChanges, toRelease } from '@conclave/config/internal';
import {
  type DatedChange,
  type EventType,
  expiryGap,
  killSwitchEvent,
  policyEvent,
  releaseEvent,
  type WebhookEvent,
} from './events.ts';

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

const maxPending = 100;
const maxEventAgeMs = 86_400_000;

export function isExpired(time: Date, nowMs: number): boolean {
  return nowMs - time.getTime() > maxEventAgeMs;
}

/** Returns the events after `after`. One gap stands for all that have expired or whose history has been compacted. */
export async function readBacklog(
  client: Client,
  { events, prefix }: Subscription,
  after: Position,
  nowMs: number,
  options: CallOptions,
): Promise<Backlog> {
  const { revision } = await client.list({ key: configKeys.release }, { ...options, countOnly: true });
  const pending: Pending[] = [];
  let isCut = false;
  const add = (position: Position, event: WebhookEvent): void => {
    pending.push({ position, event });
    pending.sort((a, b) => compare(a.position, b.position));
    if (pending.splice(maxPending).length > 0) isCut = true;
  };
  let lostUpTo = 0;
  for (const kind of ['release', 'policy'] as const) {
    if (!events.some((type) => (type === 'flag.switched-off' ? 'release' : type).startsWith(kind))) continue;
    for (const key of await listChanged(client, configKeys[kind] + prefix, after.revision, revision, options)) {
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
        if (event === null || !events.includes(event.type)) continue;
        if (isExpired(time, nowMs)) {
          lostUpTo = Math.max(lostUpTo, change.revision);
          break;
        }
        add(position, event);
      }
    }
  }
  if (lostUpTo > 0) add({ revision: lostUpTo + 1, key: '' }, expiryGap(lostUpTo, new Date(nowMs)));
  return { pending, end: isCut ? null : { revision: revision + 1, key: '' } };
}

/** Returns the keys that were written or deleted from `from` to `to`, except those that existed only in between. */
async function listChanged(
  client: Client,
  prefix: string,
  from: Revision,
  to: Revision,
  options: CallOptions,
): Promise<Set<string>> {
  const listAt = async (revision: Revision) =>
    (await client.list(prefix, { ...options, keysOnly: true, revision })).entries;
  const earlier = await listAt(Math.max(1, from - 1)).catch(async (error: unknown) => {
    if (!ConclaveError.is(error, 'COMPACTED')) throw error;
    return listAt(Number(error.details['oldest']));
  });
  const changed = new Set(earlier.map(({ key }) => key));
  for (const { key, modRevision } of await listAt(to)) {
    if (modRevision >= from) changed.add(key);
    else changed.delete(key);
  }
  return changed;
}

async function readPolicyEvent(
  client: Client,
  document: string,
  change: DatedChange,
  options: CallOptions,
): Promise<WebhookEvent> {
  const [latest] = (await listKeyHistory(client, document, { ...options, limit: 1, before: change.revision + 1 }))
    .revisions;
  return policyEvent(document, change, latest?.revision === change.revision && latest.entry !== null);
}

/** A release has a record for each of its documents. The first one that `prefix` selects stands for all. */
async function readReleaseEvent(
  client: Client,
  document: string,
  prefix: string,
  change: DatedChange,
  options: CallOptions,
): Promise<WebhookEvent | null> {
  const release = toRelease(change.entry);
  if (change.emergency === 'kill-switch') {
    const flag = release?.switchedOff;
    return flag === undefined ? null : killSwitchEvent(document, change, flag, isOpen(release));
  }
  if (release === null || release.documents.find((key) => key.startsWith(prefix)) !== document) return null;
  // The policy cannot change while the release is open.
  const policy = release.state === 'proposed' ? await client.get(policyKey(document), options) : null;
  return releaseEvent(document, change, release, (policy?.json() as Policy | undefined)?.approval ?? null);
}

function compare(a: Position, b: Position): number {
  return a.revision - b.revision || Number(a.key > b.key) - Number(a.key < b.key);
}
