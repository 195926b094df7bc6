// Decides which backups may go. A name proves nothing, so a file counts toward --keep only after it has been read.
import { openSnapshotFile, StorageError } from '@conclave/storage';
import { formatError, printError } from '../output.ts';
import { readHeaderMac } from './encryption.ts';
import { TransientError } from './retry.ts';
import { type BackupStore, listBackups } from './store.ts';

/**
 * Without the private key, a forged header looks like a backup. This bound keeps forgeries from wiping out the folder
 * in one run. It exceeds the one backup that a run adds, so that a surplus shrinks.
 */
const maxExpiredByHeaders = 2;

/** The backup that this run has stored and verified. */
interface Newest {
  readonly name: string;
  readonly clusterId: string;
}

/**
 * Returns the files that are older than `keep` distinct, intact backups up to `newest`, oldest first. A later name
 * comes from an overlapping job or a wrong clock, so it is neither returned nor counted.
 */
export async function findExpired(store: BackupStore, newest: Newest, keep: number): Promise<string[]> {
  const older = (await listBackups(store)).filter((name) => name < newest.name);
  const isEncrypted = newest.name.endsWith('.age');
  const kept = new Set<string>();
  while (kept.size + 1 < keep) {
    if (kept.size + older.length < keep) return [];
    const name = older.pop()!;
    try {
      kept.add(await (isEncrypted ? readHeaderMac(store.read(name)) : verify(store.locate(name), newest.clusterId)));
    } catch (error) {
      if (error instanceof TransientError) throw error;
      const reason = error instanceof StorageError ? error.found : formatError(error);
      printError(`conclave snapshot: ${name} does not count toward --keep: ${reason}`);
    }
  }
  if (!isEncrypted || kept.size === 0 || older.length <= maxExpiredByHeaders) return older;
  printError(
    `conclave snapshot: ${older.length} backups exceed --keep, and a run deletes at most ${maxExpiredByHeaders}. ` +
      'If you did not expect that many, inspect the newer ones',
  );
  return older.slice(0, maxExpiredByHeaders);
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
