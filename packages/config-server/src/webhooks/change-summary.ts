import type { CallOptions, Client, Revision } from '@conclave/client';
import { type KeyRevision, listKeyHistory } from '@conclave/client/admin';
import { releaseKey, toRelease } from '@conclave/config/internal';
import { limits } from '@conclave/protocol';
import type { WebhookEvent } from './events.ts';

/** Two versions of a document. */
export interface Comparison {
  readonly before: string;
  readonly after: string;
}

/**
 * Returns the result of `summarizeChanges`, or rejects if that takes too much. A comparison can take hundreds of times
 * the size of its documents, so a member must not run it in its own process.
 */
export type Summarize = (comparison: Comparison, signal: AbortSignal) => Promise<string | null>;

/** An event leaves out the changes of documents that exceed this. */
const maxComparedLength: number = 2 * limits.maxValueBytes;
const maxSummarizedDocuments = 3;

/** Appends the paths that the event changes in the documents under `prefix`. */
export async function withChanges(
  client: Client,
  event: WebhookEvent,
  prefix: string,
  summarize: Summarize,
  signal: AbortSignal,
): Promise<WebhookEvent> {
  const { documents = [], revision = 0 } = event.data as { documents?: readonly string[]; revision?: Revision };
  let { summary } = event;
  let remaining = maxComparedLength;
  for (const key of documents.filter((each) => each.startsWith(prefix)).slice(0, maxSummarizedDocuments)) {
    const compared = await readCompared(client, event, key, revision, { signal });
    if (compared === null) continue;
    const { after, before, label } = compared;
    remaining -= before.length + after.length;
    if (remaining < 0) break;
    // The event must get out even if its changes cannot be named.
    const changes = await summarize({ before, after }, signal).catch(() => null);
    const place = documents.length === 1 ? '' : ` in ${key}`;
    if (changes !== null) summary += `${summary.endsWith('.') ? '' : '.'} ${label}${place}: ${changes}.`;
  }
  return { ...event, summary };
}

interface Compared extends Comparison {
  readonly label: string;
}

/** Returns `null` if the event changes no value, or if one of the values has been compacted. */
async function readCompared(
  client: Client,
  { data, type }: WebhookEvent,
  key: string,
  revision: Revision,
  options: CallOptions,
): Promise<Compared | null> {
  const readBefore = async (name: string, before: Revision): Promise<KeyRevision | undefined> =>
    (await listKeyHistory(client, name, { ...options, limit: 1, before })).revisions[0];
  const old = (await readBefore(key, revision))?.entry;
  if (!old) return null;
  const latest = await readBefore(key, revision + 1);
  // An emergency write can overwrite the document and the record in the revision in which it replaces a release.
  const isReplaced = data['cause'] === 'replaced';
  if (latest?.revision === revision && !isReplaced)
    return latest.entry && { label: 'Changes', before: old.text(), after: latest.entry.text() };
  if (!type.startsWith('release.')) return null;
  const release = toRelease((await readBefore(releaseKey(key), isReplaced ? revision : revision + 1))?.entry ?? null);
  const label = type === 'release.rolled-back' ? 'Not released' : 'Changes';
  return release && { label, before: old.text(), after: release.text };
}
