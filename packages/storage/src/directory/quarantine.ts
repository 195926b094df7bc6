import { open, readFile } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { syncDirectory } from '@conclave/files/output';
import type { Quarantine, QuarantineCause } from '../storage.ts';
import { StorageError } from '../storage-error.ts';
import { fileMode, nullIfMissing } from './file-system.ts';
import { type Layout, layoutOf } from './layout.ts';

/**
 * Durably marks a directory so that every later open rejects with the cause as its code.
 *
 * The marker's name gives the cause, so a full disk or a crash after its creation loses just the details. Rejects if
 * the marker may not be durable.
 */
export async function quarantineDirectory(directory: string, { atMs, cause, finding }: Quarantine): Promise<void> {
  const layout = layoutOf(resolve(directory));
  const file = await open(layout.quarantined[cause], 'w', fileMode);
  try {
    await file.writeFile(`${new Date(atMs).toISOString()} ${finding}\n`);
    await file.sync();
  } finally {
    await file.close();
    await syncDirectory(layout.directory);
  }
}

/** Returns the error that a quarantined directory is rejected with, or `null` if there is no quarantine. */
export async function readQuarantine({ directory, quarantined }: Layout): Promise<StorageError | null> {
  for (const [cause, path] of Object.entries(quarantined) as [QuarantineCause, string][]) {
    const text = await readFile(path, 'utf8').catch(nullIfMissing);
    if (text === null) continue;
    // The marker counts even if its content is unreadable.
    const details = /^([\d:.TZ-]+) ([\x20-\x7e]+)\n$/.exec(text);
    const since = details === null ? '' : ` since ${details[1]}: ${details[2]}`;
    return new StorageError(cause, `${directory} is quarantined (${basename(path)})${since}`);
  }
  return null;
}
