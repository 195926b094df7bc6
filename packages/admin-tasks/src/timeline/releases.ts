import type { Client, KeyEntry, ReadOptions } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import { type ReleaseRecord, verifiedEndingOf } from '@conclave/config/internal';
import { configKeys, inFairOrder } from '@conclave/formats';
import type { KeyChange } from '@conclave/protocol';
import { attribution, moment, type NamespaceOf, sentences, type Timeline, type TimelineEntry } from './entry.ts';

/** The most recently released documents of all namespaces get one request each, for this many versions of a record. */
const maxDocuments = 100;
const maxVersions = 200;

type Words = Pick<TimelineEntry, 'tone' | 'title' | 'detail'>;

interface History {
  readonly revision: number;
  /** Newest first. `words` is `null` for a change that ended no release. */
  readonly changes: readonly { readonly timeMs: number | null; readonly words: Words | null }[];
  readonly more: boolean;
}

/** The histories that have been read, by the key of their record. */
export type ReleaseCache = Map<string, History>;

/** Returns the releases that have ended, from the history of these release records. */
export async function readReleases(
  root: Client,
  records: readonly KeyEntry[],
  {
    cache,
    namespaceOf,
    since,
  }: { readonly cache: ReleaseCache; readonly namespaceOf: NamespaceOf; readonly since: Date },
  read: ReadOptions,
): Promise<Timeline> {
  const entries: TimelineEntry[] = [];
  let more = false;
  let documents = 0;
  /** Records that last changed at or before this revision are older than `since`. */
  let oldRevision = 0;
  const earlier = new Map(cache);
  cache.clear();
  const newestFirst = records.toSorted((a, b) => b.modRevision - a.modRevision);
  for (const record of inFairOrder(newestFirst, (each) => [namespaceOf(documentOf(each))])) {
    if (record.modRevision <= oldRevision) continue;
    if (++documents > maxDocuments) return { entries, more: true };
    const known = earlier.get(record.key);
    const history = known?.revision === record.modRevision ? known : await readHistory(root, record, read);
    cache.set(record.key, history);
    if ((history.changes[0]?.timeMs ?? Number.POSITIVE_INFINITY) < since.getTime()) oldRevision = record.modRevision;
    const recent = history.changes.filter(({ timeMs }) => timeMs !== null && timeMs >= since.getTime());
    more ||= history.more && recent.length === history.changes.length;
    const key = documentOf(record);
    const place = { namespace: namespaceOf(key), target: { type: 'document', key } } as const;
    for (const { timeMs, words } of recent)
      if (words !== null) entries.push({ kind: 'release', ...words, ...moment(new Date(timeMs!)), ...place });
  }
  return { entries, more };
}

function documentOf(record: KeyEntry): string {
  return record.key.slice(configKeys.release.length);
}

async function readHistory(root: Client, record: KeyEntry, read: ReadOptions): Promise<History> {
  const page = await perform(root, { type: 'history', key: record.keyBytes, before: null, limit: maxVersions }, read);
  const changes = page.changes.map((change) => ({
    timeMs: change.wallTimeMs,
    words: describeChange(documentOf(record), change),
  }));
  return { revision: record.modRevision, changes, more: page.more };
}

function describeChange(key: string, change: KeyChange): Words | null {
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
