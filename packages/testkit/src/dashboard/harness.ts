import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Page } from 'playwright-core';
import { waitFor } from '../processes/wait-for.ts';
import { root } from '../workspace/packages.ts';

const folder = join(root, 'packages/dashboard');
const waitTimeoutMs = 120_000;

/** Rebuilds the dashboard if its sources have changed, which matters when this test file is run on its own. */
export async function buildDashboard(): Promise<void> {
  await waitFor(
    async () => isBuilt() || (await build()),
    waitTimeoutMs,
    () => 'timed out waiting for a concurrent dashboard build',
  );
}

function isBuilt(): boolean {
  const built = join(folder, 'dist/index.html');
  if (!existsSync(built)) return false;
  const sources = ['dashboard', 'client', 'protocol'].map((name) => join(root, 'packages', name, 'src'));
  if (sources.some((source) => latestMtime(source) > statSync(built).mtimeMs)) return false;
  // A concurrent build may not have written all assets yet.
  const parts = readFileSync(built, 'utf8').matchAll(/"\.\/(assets\/[^"]+)"/g);
  return [...parts].every(([, part = '']) => existsSync(join(folder, 'dist', part)));
}

/** Returns false if another build is already running. */
async function build(): Promise<boolean> {
  try {
    await promisify(execFile)(join(folder, 'node_modules/.bin/vite'), ['build'], { cwd: folder });
    return true;
  } catch (error) {
    if (String(error).includes('another Vite build process')) return false;
    throw error;
  }
}

function latestMtime(source: string): number {
  const files = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter((path) => !path.includes('.test.'));
  return Math.max(...files.map((path) => statSync(join(source, path)).mtimeMs));
}

/** Saves a screenshot for manual review in a directory that git ignores. */
export async function saveScreenshot(page: Page, name: string): Promise<void> {
  await page.screenshot({ path: join(folder, 'screenshots', `${name}.png`) });
}
