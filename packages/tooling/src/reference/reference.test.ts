import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { before, test } from 'node:test';
import { root, workspacePackages } from '../workspace/packages.ts';
import { commandLineFile, commandLinePage } from './command-line.ts';
import { missingHoverText } from './hover-text.ts';
import { apiOf, entries, folder, sdkFiles } from './reference.ts';

const published = workspacePackages().filter(({ manifest }) => manifest.private !== true);

before(() => {
  const projects = published.filter(({ name }) => name !== 'cli').map(({ name }) => `packages/${name}`);
  execFileSync(join(root, 'node_modules/.bin/tsc'), ['-b', ...projects], { cwd: root });
});

test('api-report.md and docs/reference/sdk match the public API', () => {
  const stale = [...sdkFiles()].filter(([path, text]) => readFileSync(path, 'utf8') !== text);
  const paths = stale.map(([path]) => relative(root, path));
  assert.deepEqual(paths, [], `${paths.join(' and ')} must be regenerated: run npm run reference, and review the diff`);
});

test('every public function, method and option has hover text, and every option states its default and range', () => {
  const declarations = Object.keys(entries)
    .map(apiOf)
    .flatMap(({ exported, reached }) => [...exported, ...reached]);
  assert.deepEqual(declarations.flatMap(missingHoverText), []);
});

test('every public entry point has its page, and no page is left over', () => {
  const offered = published
    .flatMap(({ manifest, name }) => Object.keys(manifest.exports ?? {}).map((path) => name + path.slice(1)))
    .filter((entry) => !/^cli\/|\.json$|\/(?:internal\b|\*)/.test(entry));
  assert.deepEqual(offered.toSorted(), Object.keys(entries).toSorted());
  assert.equal(readdirSync(folder).length, offered.length);
});

test('docs/reference/cli.md matches the help of every command', async () => {
  const page = readFileSync(commandLineFile, 'utf8');
  assert.equal(page, await commandLinePage(), 'the CLI has changed. If that is intended, run npm run reference');
});
