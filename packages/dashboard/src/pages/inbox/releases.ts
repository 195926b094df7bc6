import type { KeyEntry } from '@conclave/client';
import { type AccessInfo, listKeyHistory } from '@conclave/client/admin';
import { listEach } from '@conclave/client/internal';
import type { Policy, Release } from '@conclave/config';
import { endingOf, isOpen, type ReleaseRecord, whyNotApprover } from '@conclave/config/internal';
import { configKeys } from '@conclave/formats';
import type { ReadonlySignal } from '@preact/signals';
import { may } from '../../auth/user.ts';
import { author, client } from '../../cluster/connection.ts';
import type { QueryResult } from '../../cluster/polling.ts';
import { type Findings, watchKeys } from '../../cluster/watch-keys.ts';
import { chosenNamespace, hrefTo } from '../../router.ts';
import { type Document, documentAt } from '../config/document.ts';
import { badgeOf } from '../config/state-badge.tsx';
import { formatKey, parseKey } from '../keys/key-name.ts';
import { type Item, isRecent, keepScanning } from './scan.ts';

/** Each record can take more than a megabyte. */
const maxRecords = 200;
const maxParallelReads = 20;
/** Comparing a megabyte of JSON can freeze the page, and any editor can propose that much. */
const maxChangeBytes = 65_536;

/** The releases that the user may approve, that have failed, or that the user has proposed. */
export const releases: ReadonlySignal<QueryResult<Findings<Item>>> = keepScanning((signal, user) => {
  const listRecords = watchKeys(signal, (record) => (mayRelease(documentOf(record)) ? record : null));
  /** The result for each version of a record, or `null` if it does not concern the user. */
  const known = new WeakMap<KeyEntry, Found | null>();
  return async () => {
    const { isPartial, items: records } = await listRecords([configKeys.release + chosenNamespace.peek()]);
    // A forced change makes a failed release obsolete without changing its record.
    const unsure = records.filter((record) => !known.has(record) || known.get(record)?.item.section === 'releases');
    const keys = unsure.map(({ keyBytes }) => ({ select: keyBytes.subarray(configKeys.release.length) }));
    const documents = await listEach(client, keys, { keysOnly: true, signal });
    // A release that is newer than its document is open or has failed. So completed ones never hide an old proposal.
    for (const [index, record] of unsure.entries())
      if ((documents[index]?.entries[0]?.modRevision ?? Infinity) >= record.modRevision) known.set(record, null);
    const newest = records
      .filter((record) => known.get(record) !== null)
      .toSorted((a, b) => b.modRevision - a.modRevision);
    const unread = newest.slice(0, maxRecords).filter((record) => !known.has(record));
    while (unread.length > 0) {
      const batch = unread.splice(0, maxParallelReads);
      await Promise.all(batch.map(async (record) => known.set(record, await readItem(record, user, signal))));
    }
    const found = newest.flatMap((record) => known.get(record) ?? []);
    // A release has one record for each of its documents.
    const items = [...new Map(found.toReversed().map(({ group, item }) => [group, item])).values()].toReversed();
    return {
      items: items.filter((item) => item.section !== 'releases' || isRecent(item)),
      isPartial: isPartial || newest.some((record) => !known.has(record)),
    };
  };
});

function documentOf({ keyBytes }: KeyEntry): Document | null {
  return documentAt(formatKey(keyBytes.subarray(configKeys.release.length)));
}

function mayRelease(document: Document | null): boolean {
  if (document === null) return false;
  const { key, policy, release } = document;
  const abilities = may.peek();
  return (
    abilities.readKey(policy) && [key, release].every((name) => abilities.readKey(name) && abilities.writeKey(name))
  );
}

interface Found {
  /** Equal for all records of one release. */
  readonly group: string;
  readonly item: Item;
}

async function readItem(record: KeyEntry, user: AccessInfo, signal: AbortSignal): Promise<Found | null> {
  const document = documentOf(record);
  const [latest] = (await listKeyHistory(client, record.keyBytes, { limit: 1, signal })).revisions;
  if (document === null || !latest?.entry) return null;
  const release = latest.entry.json() as ReleaseRecord;
  const { documents, outcome, reason, text } = release;
  const section = await chooseSection(document, release, user, signal);
  if (section === null) return null;
  const before = (await client.get(parseKey(document.key), { signal }))?.value;
  const after = new TextEncoder().encode(text);
  const item: Item = {
    section,
    revision: latest.revision,
    timeMs: latest.time?.getTime() ?? null,
    title: documents.length === 1 ? document.key : `${document.key} and ${documents.length - 1} more`,
    href: hrefTo('config', { key: document.key, show: 'release' }),
    badge: badgeOf(release),
    lines: [`${release.author ?? 'unknown'}${reason === null ? '' : `: ${reason}`}`, outcome].filter(
      (line) => typeof line === 'string',
    ),
    ...(before && before.length + after.length <= maxChangeBytes && { change: { before, after } }),
  };
  return { group: `${latest.revision} ${documents[0]}`, item };
}

async function chooseSection(
  document: Document,
  release: Release,
  user: AccessInfo,
  signal: AbortSignal,
): Promise<Item['section'] | null> {
  const isOwn = release.author === (user.principal ?? author);
  if (!isOpen(release)) {
    const ending = endingOf(release);
    return ending === 'failed' || (isOwn && ending === 'rejected') ? 'releases' : null;
  }
  if (isOwn) return 'open';
  if (release.state !== 'proposed' || release.approver !== undefined) return null;
  const encoder = new TextEncoder();
  if (!release.documents.every((key) => mayRelease(documentAt(formatKey(encoder.encode(key)))))) return null;
  const policy = (await client.get(parseKey(document.policy), { signal }))?.json() as Policy | undefined;
  return whyNotApprover(policy ?? null, release, user) === null ? 'approvals' : null;
}
