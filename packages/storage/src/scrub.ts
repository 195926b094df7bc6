import { readdir } from 'node:fs/promises';
import { basename } from 'node:path';
import { type Layout, readMemberFile, stateDatabase } from './directory/layout.ts';
import { uuidBytes } from './encoding.ts';
import { scrubDatabase } from './leveldb/inspect.ts';
import { AnchorFile } from './log/anchor.ts';
import { assertSameOwner } from './recovery.ts';
import type { DiskState } from './state/disk-state.ts';
import type { Pace, StoreIdentity } from './storage.ts';
import { isErrno, StorageError } from './storage-error.ts';

/**
 * Verifies the files of an open directory, and returns the first damage or `null`.
 *
 * It reads files instead of records. A scan would hold a LevelDB snapshot for hours, during which no space is freed.
 */
export async function scrubDirectory(
  layout: Layout,
  member: StoreIdentity,
  state: () => DiskState,
  pace: Pace,
): Promise<string | null> {
  const marker = uuidBytes(member.storeUuid);
  const damage = (await scrubDatabase(layout.log, marker, pace)) ?? (await scrubSmallFiles(layout, member));
  if (damage !== null) return damage;
  const scrubbed = state();
  const stateDamage =
    (await scrubDatabase(stateDatabase(layout, scrubbed.generation), marker, pace)) ??
    (await scrubbed.scrubBlobs(pace));
  // Installing a snapshot deletes the previous generation.
  return state() === scrubbed ? stateDamage : null;
}

/** Rejects with `corrupt` if a part of an open directory is gone. Writes to its deleted files would still succeed. */
export async function assertPresent(layout: Layout, state: () => DiskState): Promise<void> {
  const { generation } = state();
  const found = await readdir(layout.directory).catch((error: unknown) => {
    if (isErrno(error, 'ENOENT')) throw new StorageError('corrupt', 'The data directory has been deleted');
    return null;
  });
  // Other errors say nothing about the data, and installing a snapshot deletes the previous generation.
  if (found === null || state().generation !== generation) return;
  const parts = [layout.memberFile, layout.anchor, layout.log.directory, stateDatabase(layout, generation).directory];
  const missing = parts.map((path) => basename(path)).filter((name) => !found.includes(name));
  if (missing.length > 0) throw new StorageError('corrupt', `The data directory has lost ${missing.join(', ')}`);
}

async function scrubSmallFiles(layout: Layout, member: StoreIdentity): Promise<string | null> {
  try {
    assertSameOwner('file member.json', await readMemberFile(layout.memberFile), member);
    const anchor = await AnchorFile.open(layout.anchor);
    await anchor.close();
    assertSameOwner('anchor', anchor.newest, member);
    return null;
  } catch (error) {
    if (error instanceof StorageError) return error.found;
    if (isErrno(error, 'ENOENT')) return 'member.json is missing';
    throw error;
  }
}
