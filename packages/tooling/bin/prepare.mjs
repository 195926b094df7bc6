#!/usr/bin/env node
// Usage: prepare.mjs [unix] [build] [package] [check] [site]
//
// The first step of the root npm scripts: installs dependencies if needed, then runs the given steps. It has no
// dependencies because it runs before the install. All output goes to stderr, which leaves stdout to the command that
// follows (`npm start --silent -- --json`). `unix` marks a script that cannot run on Windows.
// oxlint-disable-next-line import/no-unassigned-import -- the check must run before other modules do
import '../../cli/bin/check-node.js';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { spawnPnpm } from './pnpm.mjs';
import { root } from './repository.mjs';

const isWindows = process.platform === 'win32';

const steps = {
  build: () => build(),
  // npm runs this in a clone, and in its own checkout when a project installs the repository.
  package: () => build('--filter=@conclave/client', '--filter=@conclave/cli'),
  check: () => {
    pnpm('exec', 'tsc', '-b');
    pnpm('exec', 'oxlint', '--type-aware', '--deny-warnings', '.');
    pnpm('exec', 'biome', 'ci', '--colors=off', '--max-diagnostics=8', '.');
    pnpm('exec', 'knip', '--no-config-hints');
  },
  site: () => pnpm('--dir=packages/site/vitepress', 'install', '--frozen-lockfile', '--reporter=append-only'),
};

if (isWindows && process.argv.includes('unix')) {
  console.error('The tests need Unix signals and process groups. On Windows, clone and test Conclave in WSL.');
  process.exit(2);
}

const requested = process.argv.slice(2).filter((word) => word !== 'unix');
const unknown = requested.filter((step) => !Object.hasOwn(steps, step));
if (unknown.length > 0) {
  console.error(`prepare: unknown step ${unknown.join(', ')}, expected ${Object.keys(steps).join(' or ')}`);
  process.exit(2);
}

// `npx conclave` links the clone into npx's cache, and some versions of npm then run `prepare` on every call.
if (requested.includes('package') && process.env.npm_command === 'exec') process.exit(0);

// npm passes --global on to the install in its temporary checkout, which it marks with _PACOTE_NO_PREPARE_. That
// install links the command to the checkout. npm would then delete the checkout and report success.
const { _PACOTE_NO_PREPARE_: isCheckout, npm_config_global: isGlobal, npm_config_install_links: copies } = process.env;
if (isCheckout && isGlobal && !copies) {
  console.error('A global install from a Git URL needs --install-links: npm install --global --install-links URL');
  process.exit(2);
}

install();
// The scripts use the shell's `exec`, so that npm's signals reach their program. cmd.exe has no such command.
if (isWindows) writeFileSync(join(root, 'node_modules/.bin/exec.cmd'), '@%*\r\n');
for (const step of requested) steps[step]();

/** Installs dependencies if the lockfile or a package manifest has changed since the last install. */
function install() {
  const modules = join(root, 'node_modules');
  // Only npm writes this file. `npm install` has then replaced pnpm's links with the dependencies of the Git package.
  if (existsSync(join(modules, '.package-lock.json'))) rmSync(modules, { recursive: true, maxRetries: 3 });
  const stamp = join(modules, '.conclave-installed');
  const hash = createHash('sha256')
    .update(
      manifests()
        .map((file) => readFileSync(file))
        .join('\0'),
    )
    .digest('hex');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === hash) return;
  // The root's `prepare` script would start this program again. NODE_ENV=production would leave out the build tools.
  pnpm('install', '--frozen-lockfile', '--ignore-scripts', '--prod=false', '--reporter=append-only');
  writeFileSync(stamp, hash);
}

/** turbo needs pnpm on the PATH, which `pnpm exec` provides. */
function build(...filters) {
  pnpm('exec', 'turbo', 'run', 'build', ...filters, '--output-logs=errors-only');
}

function manifests() {
  const packages = readdirSync(join(root, 'packages')).map((name) => join(root, 'packages', name, 'package.json'));
  return [join(root, 'pnpm-lock.yaml'), join(root, 'pnpm-workspace.yaml'), ...packages.filter(existsSync).toSorted()];
}

function pnpm(...args) {
  const { status, signal, error } = spawnPnpm(args, { stdio: ['ignore', 2, 2] });
  if (status === 0) return;
  console.error(`prepare: pnpm ${args.join(' ')}: ${error ? error.message : signal || `exit ${status}`}`);
  process.exit(1);
}
