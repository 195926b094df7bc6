// Root file systems with Debian 12, Node.js 26 and npm. They need no container registry, and are made once per machine.
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { guard } from '@conclave/harness/processes/guardian';
import { programPath } from '@conclave/harness/processes/requires';

/** Outlives the test run. It is safe to delete. */
export const cacheFolder: string = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'conclave-deploy');

const script = join(import.meta.dirname, 'debian-root.sh');
const maxOutputBytes = 16 * 1024 * 1024;

/**
 * Returns the folder of a minimal Debian with Node.js in /usr/local, plus the given packages. All tests share it, so
 * copy it or use it as the lower layer of an overlay. Node.js finds its libraries only if /proc is mounted.
 */
export async function debianRoot(packages: readonly string[] = []): Promise<string> {
  const nodePrefix = join(realpathSync(programPath('node26') ?? 'node26'), '../..');
  const base = await create('bootstrap', nodePrefix);
  return packages.length === 0 ? base : create('extend', base, ...packages);
}

async function create(...recipe: readonly string[]): Promise<string> {
  const hash = createHash('sha256').update(readFileSync(script)).update(recipe.join(' ')).digest('hex');
  const root = join(cacheFolder, `debian-${hash.slice(0, 12)}`);
  mkdirSync(cacheFolder, { recursive: true });
  guard();
  const isolated = ['unshare', '--mount', '--uts', '--pid', '--kill-child', '--mount-proc'];
  await promisify(execFile)('flock', [`${root}.lock`, ...isolated, 'bash', script, root, ...recipe], {
    maxBuffer: maxOutputBytes,
  });
  return root;
}
