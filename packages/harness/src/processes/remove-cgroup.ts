import { readdirSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { waitFor } from './wait-for.ts';

export const cgroupRoot = '/sys/fs/cgroup';

/** Time for killed processes to leave the cgroup. */
const removalTimeoutMs = 30_000;

/** Removes a cgroup and its descendants. Unlike an ordinary directory, a cgroup is removed with its files in place. */
export async function removeCgroup(path: string): Promise<void> {
  await waitFor(
    () => tryToRemove(path),
    removalTimeoutMs,
    () => `${path} still has processes`,
  );
}

function tryToRemove(path: string): boolean {
  try {
    for (const entry of readdirSync(path, { withFileTypes: true }))
      if (entry.isDirectory()) tryToRemove(join(path, entry.name));
    rmdirSync(path);
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'EBUSY' && code !== 'ENOENT') throw error;
    return code === 'ENOENT';
  }
}
