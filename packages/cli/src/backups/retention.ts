// Decides which of a cluster's backups may go. A file counts toward --keep only after it has been read.

import { messageOf } from '@conclave/formats';
import { inspectSnapshot } from '@conclave/server';
import { openSnapshotFile, StorageError } from '@conclave/storage';
import { printError } from '../output.ts';
import { readHeaderMac } from './encryption.ts';
import { listBackups, ownerOf } from './names.ts';
import { TransientError } from './retry.ts';
import type { BackupStore } from './store.ts';

/**
 * Without the private key, a forged header looks like a backup. This bound keeps forgeries from wiping out the folder
 * in one run. It exceeds the one backup that a run adds, so that a surplus shrinks.
 */
const maxExpiredByHeaders = 2;

/** The backup that this run has stored and verified. */
interface Newest {
  readonly name: string;
  readonly owner: string;
  readonly clusterId: string;
}

/**
 * Returns the cluster's files that are older than `keep` distinct, intact backups up to `newest`, oldest first. A later
 * name comes from an overlapping job or a wrong clock, so it is neither returned nor counted.
 */
export async function findExpired(store: BackupStore, newest: Newest, keep: number): Promise<string[]> {
  const older = await listOwn(store, newest);
  const kept = new Set<string>();
  let reliesOnHeaders = false;
  while (kept.size + 1 < keep) {
    if (kept.size + older.length < keep) return [];
    const name = older.pop()!;
    const isEncrypted = name.endsWith('.age');
    try {
      kept.add(await (isEncrypted ? readHeaderMac(store.read(name)) : verify(store.locate(name), newest.clusterId)));
      reliesOnHeaders ||= isEncrypted;
    } catch (error) {
      if (error instanceof TransientError) throw error;
      const reason = error instanceof StorageError ? error.found : messageOf(error);
      printError(`conclave snapshot: ${name} does not count toward --keep: ${reason}`);
    }
  }
  if (!reliesOnHeaders || older.length <= maxExpiredByHeaders) return older;
  printError(
    `conclave snapshot: ${older.length} backups exceed --keep, and a run deletes at most ${maxExpiredByHeaders}. ` +
      'If you did not expect that many, inspect the newer ones',
  );
  return older.slice(0, maxExpiredByHeaders);
}

/** Returns the names before `newest` that are known to be of its cluster. */
async function listOwn(store: BackupStore, newest: Newest): Promise<string[]> {
  const older = (await listBackups(store)).filter(({ name }) => name < newest.name);
  const own: string[] = [];
  for (const { name, owner } of older) {
    const isOwn = owner === null ? await hasOwnContents(store.locate(name), newest) : owner === newest.owner;
    if (isOwn) own.push(name);
  }
  if (own.length < older.length) {
    printError(
      `conclave snapshot: this job never deletes the backups that are not known to be of ${newest.owner}: ` +
        `${older.length - own.length} in ${store.locate('')}`,
    );
  }
  return own;
}

/** Returns `false` for a file that is encrypted, damaged or unreadable, because it may be anybody's. */
async function hasOwnContents(path: string, { clusterId, owner }: Newest): Promise<boolean> {
  if (path.endsWith('.age')) return false;
  try {
    // The head rules out most other clusters, without loading their state in every run.
    await using file = await openSnapshotFile(path);
    return file.head.clusterId === clusterId && ownerOf(await inspectSnapshot(path)) === owner;
  } catch {
    return false;
  }
}

/** Checks all of an unencrypted backup, which is always local. Returns a text that only its copies share. */
async function verify(path: string, clusterId: string): Promise<string> {
  await using file = await openSnapshotFile(path);
  const { head } = file;
  if (head.clusterId !== clusterId) throw new Error(`it is of the cluster ${head.clusterId}, not of ${clusterId}`);
  let count = 0;
  for await (const records of file.records()) count += records.length;
  return `${head.meta.id} ${head.savedAtMs} ${count}`;
}
