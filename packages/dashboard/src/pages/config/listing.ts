import { type KeyRevision, listKeyHistory } from '@conclave/client/admin';
import { listNamespacesInUse } from '@conclave/client/internal';
import type { Release } from '@conclave/config';
import { configKeys, type ReleaseRecord } from '@conclave/config/internal';
import { useRef } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { type Reading, useQuery } from '../../cluster/polling.ts';
import { useRead } from '../../cluster/use-read.ts';
import { isCovered } from '../../namespaces/coverage.ts';
import { chosenNamespace } from '../../router.ts';
import { formatKey, parseKey } from '../keys/key-name.ts';
import { validateJson } from '../keys/value.ts';
import { type Document, documentAt } from './document.ts';
import { isDocument } from './recognition.ts';
import { useRevisions } from './use-revisions.ts';

/** The latest change to a document or its release. */
export interface LatestChange extends Omit<KeyRevision, 'entry' | 'emergency'> {
  readonly document: Document;
  /** `null` if the change was not part of a release. */
  readonly release: Release | null;
  /** Whether the value is JSON, or was before its deletion. */
  readonly isJson: boolean;
}

export interface Listing {
  /** In the order of their keys. `undefined` while loading. */
  readonly rows: readonly LatestChange[] | undefined;
  /** The number of matches that have no row, because the others changed later. */
  readonly omitted: number;
  readonly data: readonly Reading[];
}

/** Each row takes up to two requests when it appears or changes. */
const maxRows = 100;

/** Follows the readable documents whose keys contain `search`, or else those that were deleted. */
export function useDocuments(search: string, isDeleted: boolean): Listing {
  const used = useQuery('namespaces', listNamespaces);
  const folders = used.value?.map((namespace) => namespace + configKeys.document);
  const stored = useRevisions(folders && [...folders, configKeys.release + chosenNamespace.value], 'put');
  const deleted = useRevisions(isDeleted ? [chosenNamespace.value] : undefined, 'delete');
  const found = [...((isDeleted ? deleted : stored).value ?? [])]
    .flatMap(([key, written]) => {
      const document = key.toLowerCase().includes(search.toLowerCase()) ? documentAt(key) : null;
      if (document === null || stored.value?.has(key) === isDeleted) return [];
      const released = stored.value?.get(document.release) ?? 0;
      return { document, revision: Math.max(written, released), isReleased: released >= written };
    })
    .toSorted((a, b) => b.revision - a.revision);
  const newest = found.slice(0, maxRows);
  const isKnown = stored.value !== undefined && (!isDeleted || deleted.value !== undefined);
  const cache = useRef(new Map<string, readonly [revision: number, change: LatestChange | null]>()).current;
  const version = JSON.stringify([isKnown, newest.map(({ document, revision }) => [document.key, revision])]);
  const rows = useRead(version, async (signal) => {
    if (!isKnown) return undefined;
    const reads = newest.map(async ({ document, isReleased, revision }) => {
      if (cache.get(document.key)?.[0] !== revision)
        cache.set(document.key, [revision, await readLatestChange(document, isReleased, signal)]);
      return cache.get(document.key)?.[1] ?? [];
    });
    return (await Promise.all(reads)).flat().toSorted((a, b) => a.document.key.localeCompare(b.document.key));
  });
  const documents = rows.value?.filter(({ document, isJson }) => isDocument(document, isJson));
  return { rows: documents, omitted: found.length - newest.length, data: [used, stored, deleted, rows] };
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
