// Asks Git about the repository. prepare.mjs imports this before the install, so it has no dependencies.
import { spawnSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '../../..');

const maxOutputBytes = 64 * 1024 * 1024;

/** Returns the lines that Git prints. `null` if it fails, is not installed, or this is no clone. */
export function git(...args) {
  if (!existsSync(join(root, '.git'))) return null;
  const options = { cwd: root, encoding: 'utf8', maxBuffer: maxOutputBytes };
  const { status, stdout } = spawnSync('git', ['-c', 'core.quotePath=false', ...args], options);
  return status === 0 ? stdout.split('\n').filter((line) => line !== '') : null;
}

/** Returns the paths of all files that Git does not ignore, relative to the root. `null` without Git. */
export function repositoryFiles() {
  const paths = git('ls-files', '--cached', '--others', '--exclude-standard');
  return paths?.filter((path) => statSync(join(root, path), { throwIfNoEntry: false })?.isFile()).toSorted() ?? null;
}
