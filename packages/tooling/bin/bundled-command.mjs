// The slow tests start the `conclave` command thousands of times. The runner gives them a bundle of the current
// sources in a folder of its own, so that they need no build, and a build that runs meanwhile does not disturb them.
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { guardDirectory } from '@conclave/harness/processes/guardian';
import { bundleCode } from './bundler/code.mjs';
import { readPackage } from './bundler/package.mjs';

/**
 * Bundles the sources of the command into a copy of its package, which is removed when this process exits.
 *
 * @param {string} root
 * @param {import('./bundled-command.d.mts').Patch} [patch] Turns the sources into another release.
 * @returns {Promise<string>} The path of the launcher.
 */
export async function bundleCommand(root, patch) {
  const original = join(root, 'packages/cli');
  const copy = createFolder(root);
  await bundleCode({ ...readPackage(original), patched: patch?.sources }, join(copy, 'bundle'));
  cpSync(join(original, 'bin'), join(copy, 'bin'), { recursive: true });
  const manifest = JSON.parse(readFileSync(join(original, 'package.json'), 'utf8'));
  const version = patch?.version ?? manifest.version;
  writeFileSync(join(copy, 'package.json'), JSON.stringify({ ...manifest, version }));
  link(join(original, 'node_modules'), join(copy, 'node_modules'));
  link(join(root, 'packages/dashboard/dist'), join(copy, 'bundle/dashboard'));
  return join(copy, 'bin/conclave.js');
}

/** Some tests mount the repository elsewhere and run the command as another user, so the folder is inside it. */
function createFolder(root) {
  const cache = join(root, 'node_modules/.cache');
  mkdirSync(cache, { recursive: true });
  const folder = mkdtempSync(join(cache, 'conclave-'));
  guardDirectory(folder);
  chmodSync(folder, 0o755);
  return folder;
}

function link(target, path) {
  symlinkSync(relative(dirname(path), target), path);
}
