import type { KeyEntry } from '@conclave/client';
import { type AccessInfo, listKeyHistory } from '@conclave/client/admin';
import type { Policy, Release } from '@conclave/config';
import { configKeys, endingOf, isOpen, type ReleaseRecord, whyNotApprover } from '@conclave/config/internal';
import { may } from '../../auth/user.ts';
import { author, client } from '../../cluster/connection.ts';
import { chosenNamespace, hrefTo } from '../../router.ts';
import { type Document, documentAt } from '../config/document.ts';
import { badgeOf } from '../config/state-badge.tsx';
import { formatKey, parseKey } from '../keys/key-name.ts';
import { cachedReader, type Item, isRecent, listNewest, readEach, type Scanner } from './scan.ts';

/** Each record can take more than a megabyte. */
const maxRecords = 200;
/** Comparing a megabyte of JSON can freeze the page, and any editor can propose that much. */
const maxChangeBytes = 65_536;

/** Finds the releases that the user may approve, that have failed, or that the user has proposed. */
export function releaseScanner(user: AccessInfo, signal: AbortSignal): Scanner {
  // A release that is newer than its document is open or has failed. So completed ones never hide an old proposal.
  const keepIfNewer = async (record: KeyEntry): Promise<KeyEntry | null> => {
    const key = record.keyBytes.subarray(configKeys.release.length);
    const [stored] = (await client.list({ key }, { keysOnly: true, consistency: 'local', signal })).entries;
    return stored !== undefined && stored.modRevision < record.modRevision ? record : null;
  };
  const findUnfinished = cachedReader(keepIfNewer);
  const readItems = cachedReader(async (record) => readItem(record, user, signal));
  return async () => {
    const { keys, more } = await listNewest([configKeys.release + chosenNamespace.peek()], signal);
    const unfinished = await findUnfinished(keys.filter(({ keyBytes }) => mayRelease(documentOf(keyBytes))));
    const found = await readItems(unfinished.slice(0, maxRecords));
    const current = await readEach(found, async (each) => {
      // A forced change makes a failed release obsolete without changing its record.
      const isObsolete =
        each.item.section === 'releases' && (!isRecent(each.item) || !(await keepIfNewer(each.record)));
      return isObsolete ? null : each;
    });
    // A release has one record for each of its documents.
    const items = [...Map.groupBy(current, ({ group }) => group).values()].flatMap(([first]) => first?.item ?? []);
    return { items, isPartial: more || unfinished.length > maxRecords };
  };
}

function documentOf(recordKey: Uint8Array): Document | null {
  return documentAt(formatKey(recordKey.subarray(configKeys.release.length)));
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
  readonly record: KeyEntry;
  /** Equal for all records of one release. */
  readonly group: string;
  readonly item: Item;
}

async function readItem(record: KeyEntry, user: AccessInfo, signal: AbortSignal): Promise<Found | null> {
  const document = documentOf(record.keyBytes);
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
  return { record, group: `${latest.revision} ${documents[0]}`, item };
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
