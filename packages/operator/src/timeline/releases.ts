import type { Client, KeyEntry, ReadOptions } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import { type ReleaseRecord, verifiedEndingOf } from '@conclave/config/internal';
import { configKeys, inFairOrder, type KeyChange } from '@conclave/protocol';
import { attribution, moment, type NamespaceOf, sentences, type Timeline, type TimelineEntry } from './entry.ts';

/** The most recently released documents of all namespaces get one request each, for this many versions of a record. */
const maxDocuments = 100;
const maxVersions = 200;

/** Returns the releases that have ended, from the history of these release records. */
export async function readReleases(
  root: Client,
  records: readonly KeyEntry[],
  namespaceOf: NamespaceOf,
  since: Date,
  read: ReadOptions,
): Promise<Timeline> {
  const entries: TimelineEntry[] = [];
  let more = false;
  let requests = 0;
  /** Records that last changed at or before this revision are older than `since`. */
  let oldRevision = 0;
  const keyOf = (record: KeyEntry): string => record.key.slice(configKeys.release.length);
  const newestFirst = records.toSorted((a, b) => b.modRevision - a.modRevision);
  for (const record of inFairOrder(newestFirst, (each) => [namespaceOf(keyOf(each))])) {
    if (record.modRevision <= oldRevision) continue;
    if (++requests > maxDocuments) return { entries, more: true };
    const key = keyOf(record);
    const page = await perform(root, { type: 'history', key: record.keyBytes, before: null, limit: maxVersions }, read);
    if ((page.changes[0]?.wallTimeMs ?? Number.POSITIVE_INFINITY) < since.getTime()) oldRevision = record.modRevision;
    const recent = page.changes.filter(({ wallTimeMs }) => wallTimeMs !== null && wallTimeMs >= since.getTime());
    more ||= page.more && recent.length === page.changes.length;
    for (const change of recent) {
      const words = describeChange(key, change);
      const place = { namespace: namespaceOf(key), target: { type: 'document', key } } as const;
      if (words !== null)
        entries.push({ kind: 'release', ...words, ...moment(new Date(change.wallTimeMs!)), ...place });
    }
  }
  return { entries, more };
}

function describeChange(key: string, change: KeyChange): Pick<TimelineEntry, 'tone' | 'title' | 'detail'> | null {
  const value = change.entry?.value ?? null;
  if (value === null) return null;
  const release = JSON.parse(new TextDecoder().decode(value)) as ReleaseRecord;
  const { approver, author, outcome = '', reason, state, text } = release;
  // An empty text is the discarded candidate of a release that had already ended.
  if (text === '') return null;
  const proposal = author === null && !reason ? '' : `Proposed${attribution(author, reason)}`;
  if (state === 'completed') {
    const detail = sentences(proposal, approver === undefined ? '' : `Approved by ${approver}`);
    return { tone: '', title: `A release of ${key} completed`, detail };
  }
  const ending = verifiedEndingOf(release, change.author);
  if (ending === null) return null;
  if (ending === 'failed') {
    const detail = sentences(`Cause: ${outcome}`, proposal);
    return { tone: 'bad', title: `A release of ${key} failed and was rolled back`, detail };
  }
  const detail = sentences(ending + attribution(change.author, change.reason), proposal);
  return { tone: ending === 'rolled back' ? 'warn' : '', title: `A release of ${key} was ${ending}`, detail };
}
