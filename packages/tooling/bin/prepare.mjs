#!/usr/bin/env node
// Usage: prepare.mjs [build] [check | check-changed] [site]
//
// The first step of the root npm scripts: installs dependencies if needed, then runs the given steps. It has no
// dependencies because it runs before the install. All output goes to stderr, which leaves stdout to the command that
// follows (`npm start -- --json`).
// oxlint-disable-next-line import/no-unassigned-import -- the check must run before other modules do
import '../../cli/bin/check-node.js';
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassedBefore } from './passed-before.mjs';
import { repositoryFiles, root } from './repository.mjs';

const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

/** A change to more files than this is checked in full. */
const maxPartialFiles = 200;

const steps = {
  // turbo needs pnpm on the PATH, which `pnpm exec` provides.
  build: () => pnpm('exec', 'turbo', 'run', 'build', '--output-logs=errors-only'),
  check: () => check({ skipsUnchanged: false }),
  'check-changed': () => check({ skipsUnchanged: true }),
  site: () => pnpm('--dir=packages/site/vitepress', 'install', '--frozen-lockfile', '--reporter=append-only'),
};

const requested = process.argv.slice(2);
const unknown = requested.filter((step) => !Object.hasOwn(steps, step));
if (unknown.length > 0) {
  console.error(`prepare: unknown step ${unknown.join(', ')}, expected ${Object.keys(steps).join(' or ')}`);
  process.exit(2);
}

install();
for (const step of requested) steps[step]();

/** Installs dependencies if the lockfile or a package manifest has changed since the last install. */
function install() {
  const stamp = join(root, 'node_modules/.conclave-installed');
  const hash = createHash('sha256')
    .update(
      manifests()
        .map((file) => readFileSync(file))
        .join('\0'),
    )
    .digest('hex');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === hash) return;
  pnpm('install', '--frozen-lockfile', '--reporter=append-only');
  writeFileSync(stamp, hash);
}

/** A repeat may check only the files that have changed, and then leaves out the search for dead code. */
function check({ skipsUnchanged }) {
  const files = repositoryFiles() ?? [];
  const passedBefore = new PassedBefore('checks', files);
  const changed = files.filter((file) => !passedBefore.has(file, [file]));
  const isPartial = skipsUnchanged && changed.length <= maxPartialFiles && changed.length < files.length;
  const paths = isPartial ? changed : ['.'];
  exec('tsc', '-b');
  if (paths.length > 0) {
    exec('oxlint', '--type-aware', '--deny-warnings', '--no-error-on-unmatched-pattern', ...paths);
    exec('biome', 'ci', '--colors=off', '--max-diagnostics=8', '--no-errors-on-unmatched', ...paths);
  }
  if (isPartial) console.error('Only changed files were linted. "npm run check" lints all, and also finds dead code.');
  else exec('knip', '--no-config-hints');
  passedBefore.save(changed.map((file) => ({ item: file, inputs: [file], hasPassed: true })));
}

function manifests() {
  const packages = readdirSync(join(root, 'packages')).map((name) => join(root, 'packages', name, 'package.json'));
  return [join(root, 'pnpm-lock.yaml'), join(root, 'pnpm-workspace.yaml'), ...packages.filter(existsSync).toSorted()];
}

/** Runs the pnpm version that package.json pins. npx downloads it if necessary. */
function pnpm(...args) {
  run('npx', ['--yes', manifest.packageManager, ...args]);
}

/** Runs a binary of a development dependency. */
function exec(command, ...args) {
  run(join(root, 'node_modules/.bin', command), args);
}

function run(command, args) {
  const env = { ...process.env, TURBO_TELEMETRY_DISABLED: '1', npm_config_update_notifier: 'false' };
  const { status, signal, error } = spawnSync(command, args, { cwd: root, env, stdio: ['ignore', 2, 2] });
  if (status === 0) return;
  console.error(`prepare: ${command} ${args.join(' ')}: ${error ? error.message : signal || `exit ${status}`}`);
  process.exit(1);
}
