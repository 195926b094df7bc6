import { open, readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { isErrno } from '../storage-error.ts';
import { fileMode, syncDirectory } from './file-system.ts';
import { type Layout, layoutOf } from './layout.ts';

/** A peer's report that this disk has lost acknowledged entries. */
export interface Quarantine {
  /** ID of the reporting peer. */
  readonly by: number;
  /** Unix time in milliseconds. */
  readonly atMs: number;
}

/**
 * Durably marks a directory so that every later open rejects with `lost-acknowledged`.
 *
 * Only the existence of the marker file matters, so a full disk or a crash after its creation loses just the details.
 * Rejects if the marker may not be durable.
 */
export async function quarantineDirectory(directory: string, { by, atMs }: Quarantine): Promise<void> {
  const layout = layoutOf(resolve(directory));
  const file = await open(layout.quarantined, 'w', fileMode);
  try {
    await file.writeFile(`${JSON.stringify({ by, at: new Date(atMs).toISOString() })}\n`);
    await file.sync();
  } finally {
    await file.close();
    await syncDirectory(layout.directory);
  }
}

/** Returns a description of the directory's quarantine, or `null` if there is none. */
export async function readQuarantine({ quarantined }: Layout): Promise<string | null> {
  let text: string;
  try {
    text = await readFile(quarantined, 'utf8');
  } catch (error) {
    if (isErrno(error, 'ENOENT')) return null;
    throw error;
  }
  // The marker counts even if its content is unreadable.
  const details = /^\{"by":(\d+),"at":"([\d:.TZ-]+)"\}\n$/.exec(text);
  const reporter = details === null ? '' : `, as member ${details[1]} reported at ${details[2]}`;
  return `this disk has lost acknowledged entries${reporter}, and is quarantined (member.json.lost)`;
}
