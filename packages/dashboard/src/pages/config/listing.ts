import type { KeyEntry } from '@conclave/client';
import { type KeyRevision, listKeyHistory } from '@conclave/client/admin';
import type { Release } from '@conclave/config';
import { configKeys, type ReleaseRecord } from '@conclave/config/internal';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { findNamespacesInUse, isCovered } from '../../namespaces/coverage.ts';
import { chosenNamespace } from '../../router.ts';
import { formatKey, parseKey } from '../keys/key-name.ts';
import { type Document, documentAt } from './document.ts';

/** The latest change to a document or its release. */
export interface LatestChange extends Omit<KeyRevision, 'entry' | 'emergency'> {
  readonly document: Document;
  /** `null` if the change was not part of a release. */
  readonly release: Release | null;
}

const maxKeysPerRange = 10_000;
const maxParallelReads = 50;

/** Returns a function that lists the readable documents, newest change first. It rereads only those that changed. */
export function documentLister(): (signal: AbortSignal) => AsyncGenerator<LatestChange, void, void> {
  let known = new Map<string, LatestChange>();
  return async function* listDocuments(signal) {
    const revisions = await listRevisions(signal);
    const newest = [...revisions].toSorted(([, a], [, b]) => b - a);
    const previous = known;
    known = new Map();
    while (newest.length > 0) {
      const reads = newest.splice(0, maxParallelReads).map(async ([key, revision]) => {
        const cached = previous.get(key);
        return cached?.revision === revision ? cached : readLatestChange(key, signal);
      });
      for (const change of (await Promise.all(reads)).filter((item) => item !== null)) {
        known.set(change.document.key, change);
        yield change;
      }
    }
  };
}

/** Returns the key of each document with the latest revision of its value and its release. */
async function listRevisions(signal: AbortSignal): Promise<Map<string, number>> {
  const list = async (prefix: string): Promise<KeyEntry[]> => {
    const options = { keysOnly: true, limit: maxKeysPerRange, signal } as const;
    const ranges = may.peek().readableRanges(prefix);
    return (await Promise.all(ranges.map(async (range) => client.list(range, options)))).flatMap(
      (page) => page.entries,
    );
  };
  const listRecords = async (prefix: string): Promise<Map<string, number>> =>
    new Map(
      (await list(prefix + chosenNamespace.peek())).map((entry) => [
        formatKey(entry.keyBytes.subarray(prefix.length)),
        entry.modRevision,
      ]),
    );
  const [used, releases] = await Promise.all([
    findNamespacesInUse('documents', signal),
    listRecords(configKeys.release),
  ]);
  // The cluster names only the namespaces in which the user may read every document.
  const granted = may
    .peek()
    .readableRanges('')
    .flatMap(({ from }) => documentAt(formatKey(from))?.namespace ?? []);
  const prefixes = [...new Set([...used, ...granted.filter(isCovered)])];
  const documents = await Promise.all(prefixes.map(async (prefix) => list(prefix + configKeys.document)));
  return new Map(
    documents.flat().map(({ keyBytes, modRevision }) => {
      const key = formatKey(keyBytes);
      return [key, Math.max(modRevision, releases.get(key) ?? 0)];
    }),
  );
}

async function readLatestChange(key: string, signal: AbortSignal): Promise<LatestChange | null> {
  const document = documentAt(key);
  if (document === null) return null;
  const readLatest = async (name: string): Promise<KeyRevision | undefined> =>
    may.peek().readKey(name)
      ? (await listKeyHistory(client, parseKey(name), { limit: 1, signal })).revisions[0]
      : undefined;
  const [value, record] = await Promise.all([readLatest(key), readLatest(document.release)]);
  if (value === undefined) return null;
  const { entry: _, ...written } = value;
  if (record === undefined || record.entry === null || record.revision < value.revision)
    return { ...written, document, release: null };
  const { text: _candidate, ...release } = record.entry.json() as ReleaseRecord;
  const { author, outcome, reason, state } = release;
  // After an undo or a forced value, the author of the change is the principal who made it.
  if (state === 'rolled-back' && record.revision === value.revision) return { ...written, document, release };
  // The leader writes most records, so the history would name it instead of the person.
  const { revision, time } = record;
  return { document, release, revision, time, author, reason: outcome ?? reason };
}
