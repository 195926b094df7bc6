import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { waitFor } from '../processes/wait-for.ts';
import { root } from '../workspace/packages.ts';

const folder = join(root, 'packages/dashboard');
/** Far more than it takes on a loaded machine. */
const waitTimeoutMs = 120_000;

/** Members serve what was built. `npm test` has built it; whoever runs one test alone may have changed a source since. */
export async function buildDashboard(): Promise<void> {
  await waitFor(
    async () => isBuilt() || (await build()),
    waitTimeoutMs,
    () => 'another build of the dashboard does not end',
  );
}

function isBuilt(): boolean {
  const built = join(folder, 'dist/index.html');
  if (!existsSync(built)) return false;
  const sources = ['dashboard', 'client', 'protocol'].map((name) => join(root, 'packages', name, 'src'));
  if (sources.some((source) => newestIn(source) > statSync(built).mtimeMs)) return false;
  // Somebody may be writing it just now.
  const parts = readFileSync(built, 'utf8').matchAll(/"\.\/(assets\/[^"]+)"/g);
  return [...parts].every(([, part = '']) => existsSync(join(folder, 'dist', part)));
}

/** False: another test is at it. Vite builds nothing twice at a time. */
async function build(): Promise<boolean> {
  try {
    await promisify(execFile)(join(folder, 'node_modules/.bin/vite'), ['build'], { cwd: folder });
    return true;
  } catch (error) {
    if (String(error).includes('another Vite build process')) return false;
    throw error;
  }
}

function newestIn(source: string): number {
  const files = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter((path) => !path.includes('.test.'));
  return Math.max(...files.map((path) => statSync(join(source, path)).mtimeMs));
}
