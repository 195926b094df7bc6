// prepare.mjs imports this before the install, so it has no dependencies.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './repository.mjs';

const { packageManager } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

/** Runs the pnpm version that package.json pins, and returns like `spawnSync`. npx downloads it if necessary. */
export function spawnPnpm(args, options) {
  const env = { ...process.env, TURBO_TELEMETRY_DISABLED: '1', npm_config_update_notifier: 'false' };
  const words = ['--yes', packageManager, ...args];
  const settings = { cwd: root, env, ...options };
  if (process.platform !== 'win32') return spawnSync('npx', words, settings);
  // On Windows, npx is a batch file, which only a shell can run.
  return spawnSync(['npx', ...words.map((word) => `"${word}"`)].join(' '), { ...settings, shell: true });
}
