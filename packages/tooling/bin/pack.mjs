#!/usr/bin/env node
// Usage: npm run pack -- [DIRECTORY]
//
// Packs every public package into DIRECTORY, which defaults to .packed. Stdout has only the command that installs
// the SDK and the command line.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { spawnPnpm } from './pnpm.mjs';
import { root } from './repository.mjs';

// npm runs scripts in the repository root and passes the caller's directory in INIT_CWD.
const destination = resolve(process.env.INIT_CWD ?? '.', process.argv[2] ?? join(root, '.packed'));
const readManifest = (folder) => JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
// Git leaves the build output of a deleted package behind.
const names = readdirSync(join(root, 'packages')).filter(
  (name) =>
    existsSync(join(root, 'packages', name, 'package.json')) && readManifest(`packages/${name}`).private !== true,
);

// The printed pattern would also match the tarballs of an earlier version.
const ownTarball = new RegExp(String.raw`^conclave-(${names.join('|')})-\d.*\.tgz$`);
mkdirSync(destination, { recursive: true });
for (const file of readdirSync(destination)) if (ownTarball.test(file)) rmSync(join(destination, file));

// Unlike npm, pnpm replaces `workspace:` and `catalog:` with versions.
const filters = names.flatMap((name) => ['--filter', `./packages/${name}`]);
const args = [...filters, 'pack', '--pack-destination', destination, '--loglevel=error'];
const { error, status, stderr, stdout } = spawnPnpm(args, { encoding: 'utf8' });
if (status !== 0) {
  console.error(`pack: pnpm ${args.join(' ')} failed: ${error?.message ?? stdout + stderr}`);
  process.exit(1);
}

const quoted = /^[\w./-]+$/.test(destination) ? destination : `'${destination.replaceAll("'", String.raw`'\''`)}'`;
console.error(`Packed ${names.join(', ')}. To install the SDK and the command line, run this in your project:\n`);
console.log(`npm install ${quoted}/conclave-client-*.tgz ${quoted}/conclave-cli-*.tgz`);
