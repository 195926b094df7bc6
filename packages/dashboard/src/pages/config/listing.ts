import { type KeyRevision, listKeyHistory } from '@conclave/client/admin';
import { listNamespacesInUse } from '@conclave/client/internal';
import type { Release } from '@conclave/config';
import type { ReleaseRecord } from '@conclave/config/internal';
import { ConclaveError, configKeys } from '@conclave/formats';
import { wireLimits } from '@conclave/protocol';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { inGroups, watchKeys } from '../../cluster/watch-keys.ts';
import { isCovered } from '../../namespaces/coverage.ts';
import { chosenNamespace, matchesSearch } from '../../router.ts';
import { formatKey, parseKey } from '../keys/key-name.ts';
import { validateJson } from '../keys/value.ts';
import { type Document, documentAt } from './document.ts';
import { isDocument } from './recognition.ts';

/** The latest change to a document or its release. */
export interface LatestChange extends Omit<KeyRevision, 'entry' | 'emergency'> {
  readonly document: Document;
  /** `null` if the change was not part of a release. */
  readonly release: Release | null;
  /** Whether the value is JSON, or was before its deletion. */
  readonly isJson: boolean;
}

export interface Listing {
  /** In the order of their keys. */
  readonly rows: readonly LatestChange[];
  /** The number of matches that have no row, because the others changed later. */
  readonly omitted: number;
  readonly isPartial: boolean;
}

/** Each row takes up to two requests when it appears or changes. */
const maxRows = 100;

/** Returns a query for the readable documents whose keys contain `search`, or else for those that were deleted. */
export function documentLister(search: string, isDeleted: boolean): (signal: AbortSignal) => Promise<Listing> {
  let listKeys: ReturnType<typeof watchKeys<readonly [string, number]>> | undefined;
  const listDeletions = deletionLister();
  const cache = new Map<string, readonly [revision: number, change: LatestChange | null]>();
  return async (signal) => {
    listKeys ??= watchKeys(signal, ({ keyBytes, modRevision }) => [formatKey(keyBytes), modRevision] as const);
    const folders = (await listNamespaces(signal)).map((namespace) => namespace + configKeys.document);
    const { isPartial, items } = await listKeys([...folders, configKeys.release + chosenNamespace.value]);
    const stored = new Map(items);
    const found = [...(isDeleted ? await listDeletions(signal) : stored)]
      .flatMap(([key, written]) => {
        const document = matchesSearch(search, key) ? documentAt(key) : null;
        if (document === null || stored.has(key) === isDeleted) return [];
        const released = stored.get(document.release) ?? 0;
        return { document, revision: Math.max(written, released), isReleased: released >= written };
      })
      .toSorted((a, b) => b.revision - a.revision);
    const reads = found.slice(0, maxRows).map(async ({ document, isReleased, revision }) => {
      if (cache.get(document.key)?.[0] !== revision)
        cache.set(document.key, [revision, await readLatestChange(document, isReleased, signal)]);
      return cache.get(document.key)?.[1] ?? [];
    });
    const rows = (await Promise.all(reads)).flat().filter(({ document, isJson }) => isDocument(document, isJson));
    rows.sort((a, b) => a.document.key.localeCompare(b.document.key));
    return { rows, omitted: found.length - reads.length, isPartial };
  };
}

/** Returns a query for the revision of each deletion of a document that is still in the history. */
function deletionLister(): (signal: AbortSignal) => Promise<Map<string, number>> {
  const deleted = new Map<string, number>();
  let from = 1;
  return async function list(signal) {
    let next = Infinity;
    try {
      for (const ranges of inGroups(may.value.readableRanges(chosenNamespace.value), wireLimits.maxSelectorsPerWatch)) {
        const watcher = await client.watch(ranges, { from, events: 'delete', keysOnly: true, signal });
        watcher.requestProgress();
        for await (const batch of watcher) {
          for (const event of batch.type === 'events' ? batch.events : [])
            if (event.type === 'delete' && event.key.includes(configKeys.document))
              deleted.set(formatKey(event.keyBytes), batch.revision);
          if (batch.type !== 'progress') continue;
          next = Math.min(next, batch.revision);
          break;
        }
      }
    } catch (error) {
      if (!ConclaveError.is(error, 'COMPACTED')) throw error;
      from = Number(error.details['oldest']);
      return list(signal);
    }
    from = next;
    return deleted;
  };
}

async function listNamespaces(signal: AbortSignal): Promise<string[]> {
  const { namespaces } = await listNamespacesInUse(client, 'documents', { consistency: 'local', signal });
  // The cluster names only the namespaces in which the user may read every document.
  const granted = may.value.readableRanges('').flatMap(({ from }) => documentAt(formatKey(from))?.namespace ?? []);
  return [...new Set([...namespaces, ...granted])].filter(isCovered);
}

/** Returns `null` if the key's history has been compacted. `isReleased` says that its release has changed last. */
async function readLatestChange(
  document: Document,
  isReleased: boolean,
  signal: AbortSignal,
): Promise<LatestChange | null> {
  const readLatest = async (name: string, before?: number): Promise<KeyRevision | undefined> =>
    (await listKeyHistory(client, parseKey(name), { limit: 1, signal, ...(before && { before }) })).revisions[0];
  const [value, record] = await Promise.all([
    readLatest(document.key),
    isReleased ? readLatest(document.release) : null,
  ]);
  if (value === undefined) return null;
  const { entry, ...origin } = value;
  const last = entry ?? (await readLatest(document.key, value.revision))?.entry;
  const written = { ...origin, document, isJson: !last || validateJson(last.value) === null };
  if (!record?.entry || entry === null) return { ...written, release: null };
  const { text: _candidate, ...release } = record.entry.json() as ReleaseRecord;
  const { author, outcome, reason, state } = release;
  // After an undo or a forced value, the author of the change is the principal who made it.
  if (state === 'rolled-back' && record.revision === value.revision) return { ...written, release };
  // The leader writes most records, so the history would name it instead of the person.
  const { revision, time } = record;
  return { ...written, release, revision, time, author, reason: outcome ?? reason };
}
