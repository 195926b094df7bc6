#!/usr/bin/env node
// Usage: npm run test:watch -- [PART]...
//
// Runs the tests that a change can affect, and again after each change to the repository. It neither builds nor lints.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { watch } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { repositoryFiles, root } from './repository.mjs';

/** Editors and formatters write a file in several steps. */
const settleMs = 200;

const runner = ['--conditions=conclave-source', join(import.meta.dirname, 'run-tests.mjs'), '--changed'];

for (;;) {
  const files = repositoryFiles();
  if (files === null) {
    console.error('test:watch needs Git and a clone, to know which files to watch');
    process.exit(1);
  }
  // Node.js would follow a recursive watch into node_modules. Watching starts first, so a change during the run counts.
  const watchers = [...new Set(files.map(dirname))].map((folder) => watch(join(root, folder)));
  const changed = Promise.race(watchers.map((watcher) => once(watcher, 'change')));
  await once(spawn(process.execPath, [...runner, ...process.argv.slice(2)], { stdio: 'inherit' }), 'exit');
  console.log('Waiting for a change. Press Ctrl-C to stop.');
  await changed;
  for (const watcher of watchers) watcher.close();
  await delay(settleMs);
}
