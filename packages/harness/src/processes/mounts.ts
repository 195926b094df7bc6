import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

/** Lazily unmounts every file system under the folder, so open files do not block the call. */
export function unmountBelow(folder: string): void {
  if (!existsSync('/proc/mounts')) return;
  const mountPoints = readFileSync('/proc/mounts', 'utf8')
    .split('\n')
    .map((line) => line.split(' ')[1] ?? '')
    .filter((mountPoint) => mountPoint.startsWith(`${folder}/`));
  for (const mountPoint of mountPoints) spawnSync('sh', ['-c', 'umount -l "$0"', mountPoint]);
}
