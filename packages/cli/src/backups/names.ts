// The name of a scheduled backup says whose it is, because an encrypted file says that only to the holder of the key.
import { createHash } from 'node:crypto';
import { originalClusterId } from '@conclave/protocol';
import { type InspectedSnapshot, inspectSnapshot } from '@conclave/server';
import type { BackupStore } from './store.ts';

export interface ListedBackup {
  readonly name: string;
  /** See `ownerOf`. `null` for a name from 1.0.0-rc.4 or earlier. */
  readonly owner: string | null;
}

const namePattern = /^backup-\d{8}T\d{9}Z(?:-([\w.-]+-\d+-[\da-f]{8}))?\.snapshot(?:\.age)?$/;

/**
 * Returns `ID-INCARNATION-HASH`. The hash tells apart clusters that were founded with the same settings, or restored
 * from the same file. A restored cluster is a new owner, because its original may still be running.
 */
export function ownerOf({ contents, foundedAtMs, head }: InspectedSnapshot): string {
  const hash = createHash('sha256').update(`${head.clusterId} ${foundedAtMs}`).digest('hex').slice(0, 8);
  return `${toFileName(originalClusterId(head.clusterId))}-${contents.incarnation}-${hash}`;
}

export function backupName(time: Date, owner: string, isEncrypted: boolean): string {
  return `backup-${time.toISOString().replaceAll(/[-:.]/g, '')}-${owner}.snapshot${isEncrypted ? '.age' : ''}`;
}

/** Returns the scheduled backups of all clusters, oldest first. */
export async function listBackups(store: BackupStore): Promise<ListedBackup[]> {
  return (await store.list()).toSorted().flatMap((name) => {
    const match = namePattern.exec(name);
    return match === null ? [] : [{ name, owner: match[1] ?? null }];
  });
}

/** Like `listBackups`, but reads a missing owner from the file, unless that is encrypted or damaged. */
export async function identifyBackups(store: BackupStore): Promise<ListedBackup[]> {
  const identified: ListedBackup[] = [];
  for (const backup of await listBackups(store)) {
    const { name, owner } = backup;
    if (owner !== null || name.endsWith('.age')) identified.push(backup);
    else identified.push({ name, owner: await inspectSnapshot(store.locate(name)).then(ownerOf, () => null) });
  }
  return identified;
}

/** `cluster` is a name, an ID or a whole owner. */
export function isOfCluster({ owner }: ListedBackup, cluster: string): boolean {
  if (owner === null) return false;
  const { id } = parseOwner(owner);
  return [owner, id, id.replace(/-[\da-f]+$/, '')].includes(toFileName(originalClusterId(cluster)));
}

/** Returns whether the owner changes only through restores, so that the last backup is the newest of one cluster. */
export function isOneHistory(backups: readonly ListedBackup[]): boolean {
  return backups.every(({ owner }, index) => {
    const previous = backups[index - 1]?.owner;
    if (previous === undefined || previous === owner) return true;
    if (previous === null || owner === null) return false;
    const [before, after] = [parseOwner(previous), parseOwner(owner)];
    return before.id === after.id && before.incarnation < after.incarnation;
  });
}

function parseOwner(owner: string): { readonly id: string; readonly incarnation: number } {
  const parts = owner.split('-');
  return { id: parts.slice(0, -2).join('-'), incarnation: Number(parts.at(-2)) };
}

function toFileName(text: string): string {
  return text.replaceAll(/[^\w.-]/g, '_');
}
