// What a newcomer meets in a clone.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from './packages.ts';

test('a mistyped script says what to run', { skip: requires('npm') }, () => {
  using clone = temporaryDirectory();
  for (const name of ['package.json', '.npmrc']) cpSync(join(root, name), join(clone.path, name));
  const env = { PATH: process.env['PATH'], HOME: clone.path, npm_config_offline: 'true' };
  const npm = (...args: string[]): string => spawnSync('npm', args, { cwd: clone.path, env, encoding: 'utf8' }).stderr;
  assert.match(npm('run', 'tset'), /Missing script: "tset"[^]*npm run/);
});
