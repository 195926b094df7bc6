// The history of a document is that of three keys: its value, its policy and its release.
import type { CallOptions, Client, Entry, Revision } from '@conclave/client';
import { type HistoryOptions, type KeyHistory, type KeyRevision, listKeyHistory, whoami } from '@conclave/client/admin';
import { differences } from './difference.ts';
import { isOpen, policyKey, type Release, type ReleaseRecord, releaseKey, supersedes } from './records.ts';
import { replacedBy } from './transition.ts';

/** A release that was rolled back before it completed. Its origin, such as `author`, is that of its proposal. */
export interface FailedRelease extends Omit<KeyRevision, 'entry'> {
  readonly release: ReleaseRecord;
}

/** A change of the policy. Each side is JSON, or `null` if there is no policy. */
export interface PolicyChange extends Omit<KeyRevision, 'entry'> {
  readonly policy: { readonly before: string | null; readonly after: string | null };
}

/** The people of a release, and what they said. */
export type Credits = Pick<Release, 'author' | 'reason' | 'approver' | 'comment'>;

export interface DocumentRevision extends KeyRevision {
  /** Set if the write completed a release. The leader does that, so `author` names no person. */
  readonly credits?: Credits | undefined;
}

export interface DocumentHistory extends Omit<KeyHistory, 'revisions'> {
  /** Newest first. A write that changes several parts of the document has an item for each, with the same revision. */
  readonly revisions: readonly (DocumentRevision | FailedRelease | PolicyChange)[];
}

/** A write or deletion of a key, with the entry that it replaced. */
export interface Change extends KeyRevision {
  /** `null` if the key did not exist, or that part of its history has been compacted. */
  readonly previous: Entry | null;
}

const defaultLimit = 20;
/** Each version of a record can have 1.5 MiB. */
const versionsPerRead = 4;

/**
 * Returns the history of the document with the whole key `key`. As far as the caller may read them, it includes the
 * changes of the policy and the failed releases, and names the people of the completed ones. A page can exceed the
 * limit by two, so that it does not end in the middle of a revision.
 */
export async function listDocumentHistory(
  root: Client,
  key: string,
  options: HistoryOptions = {},
): Promise<DocumentHistory> {
  const { before: _, limit = defaultLimit, ...call } = options;
  const written = await listKeyHistory(root, key, options);
  // Asks for the permission first, because a refused read would appear in the audit log.
  const { allows } = await whoami(root, call);
  const changesOf = (record: string): AsyncIterable<Change> | Change[] =>
    allows('keys read', record) ? readChanges(root, record, options) : [];
  const policies: PolicyChange[] = [];
  for await (const { entry, previous, ...origin } of changesOf(policyKey(key))) {
    if (origin.revision < (written.next ?? 0) || policies.length > limit) break;
    const policy = { before: previous?.text() ?? null, after: entry?.text() ?? null };
    // A forced change writes the policy as it is.
    if (differences(policy.before, policy.after).length > 0) policies.push({ ...origin, policy });
  }
  const failed: FailedRelease[] = [];
  const completed = new Map<Revision, Credits>();
  for await (const change of changesOf(releaseKey(key))) {
    const { entry, previous, revision, time } = change;
    if (revision < (written.next ?? 0) || failed.length > limit) break;
    const release = supersededBy(change) ?? toRelease(entry);
    if (release?.state === 'completed') completed.set(revision, creditsOf(release));
    if (release?.state !== 'rolled-back') continue;
    // Undoing a completed release writes the document, so its history already has that change.
    const hasFailed =
      previous === null ? written.revisions.every((item) => item.revision !== revision) : isOpen(toRelease(previous));
    const { author, emergency = null, reason } = release;
    if (hasFailed) failed.push({ revision, time, author, reason, emergency, release });
  }
  const credited = written.revisions.map((item) => ({ ...item, credits: completed.get(item.revision) }));
  const all = [...credited, ...failed, ...policies].toSorted((a, b) => b.revision - a.revision);
  const last = all[limit - 1]?.revision ?? 0;
  const revisions = all.filter(({ revision }) => revision >= last);
  return revisions.length < all.length ? { revisions, next: last, compacted: null } : { ...written, revisions };
}

function creditsOf({ approver, author, comment, reason }: Release): Credits {
  return { author, reason, ...(approver !== undefined && { approver }), ...(comment !== undefined && { comment }) };
}

/** Yields the changes of a key, newest first, as far back as they have not been compacted. */
export async function* readChanges(
  client: Client,
  key: string,
  options: CallOptions & { readonly before?: Revision },
): AsyncGenerator<Change, void, void> {
  let newer: KeyRevision | undefined;
  let page = await listKeyHistory(client, key, { ...options, limit: versionsPerRead });
  for (;;) {
    for (const older of page.revisions) {
      if (newer !== undefined) yield { ...newer, previous: older.entry };
      newer = older;
    }
    if (page.next === null) break;
    page = await listKeyHistory(client, key, { ...options, limit: versionsPerRead, before: page.next });
  }
  if (newer !== undefined) yield { ...newer, previous: null };
}

/** Parses a version of a release record, which members have reviewed. */
export function toRelease(entry: Entry | null): ReleaseRecord | null {
  return entry === null ? null : (entry.json() as ReleaseRecord);
}

/** Returns the open release whose record a rollback has overwritten, as if its end had been stored. */
export function supersededBy({ emergency, entry, previous }: Change): ReleaseRecord | null {
  const before = emergency === null ? null : toRelease(previous);
  return before !== null && supersedes(before, toRelease(entry)) ? { ...before, ...replacedBy('rollback') } : null;
}
