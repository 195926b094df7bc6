#!/usr/bin/env node
// Usage: bundle.mjs
//
// Builds the `bundle` folder of the published package in the working directory. `tsc -b` must have run before.
// See docs/decisions/packaging.md.
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { bundleCode, bundleCommonJs } from './bundler/code.mjs';
import { bundleDeclarations } from './bundler/declarations.mjs';
import { findLibraries, readViteLibraries, writeLicenses, writeSbom } from './bundler/libraries.mjs';
import { readPackage } from './bundler/package.mjs';

const published = readPackage(process.cwd());
const output = join(published.folder, 'bundle');

rmSync(output, { recursive: true, force: true });
const libraries = findLibraries(await bundleCode(published, output));
if (published.isCommand) {
  libraries.push(...copyDashboard(join(output, 'dashboard')));
} else {
  await bundleDeclarations(published, output);
  libraries.push(...findLibraries(await bundleCommonJs(published, output)));
}
writeLicenses(output, libraries);
writeSbom(output, JSON.parse(readFileSync('package.json', 'utf8')), libraries);

/** Returns the libraries in the dashboard. */
function copyDashboard(dir) {
  const source = join(published.folder, '../dashboard/dist');
  const list = join(source, 'libraries.json');
  cpSync(source, dir, { recursive: true, filter: (path) => path !== list });
  return readViteLibraries(list);
}
