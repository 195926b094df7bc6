// What a newcomer meets in a clone, and what CI runs there.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from './packages.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

test('npm install and a mistyped script say what to run', { skip: requires('npm') }, () => {
  using clone = temporaryDirectory();
  for (const name of ['package.json', '.npmrc'])
    if (existsSync(join(root, name))) cpSync(join(root, name), join(clone.path, name));
  const env = { PATH: process.env['PATH'], HOME: clone.path, npm_config_offline: 'true' };
  const npm = (...args: string[]): string => spawnSync('npm', args, { cwd: clone.path, env, encoding: 'utf8' }).stderr;
  assert.match(npm('install'), /Run npm start or npm test/);
  assert.match(npm('run', 'tset'), /Missing script: "tset"[^]*npm run/);
});

test('CI runs the tests and the linters, and only test:all has no budget and forgives no retry', () => {
  const { scripts } = JSON.parse(read('package.json'));
  assert.doesNotMatch(scripts.test, /check/);
  assert.match(read('.ci/run'), /^npm test\nnpm run check\n[^]*--slow --deploy --budget-seconds/m);
  assert.match(scripts['test:all'], /check && .* --strict && .* --strict --slow --deploy$/);
});
