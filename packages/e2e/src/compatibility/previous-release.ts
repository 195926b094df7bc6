// The release that the working tree must upgrade from, built from the repository's history.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { connect } from '@conclave/client';
import { guardDirectory } from '@conclave/harness/processes/guardian';
import { root } from '@conclave/tooling/workspace';
import { run } from '../packaging/install.ts';
import type { Release } from './deployment.ts';

/** 1.0.0-rc.5, the last release before the newest level. */
const commit = '580f3c307de0996775f2a3761fed85b576c98902';
export const previousLevel: number = 2;

const cacheFolder = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'conclave-releases');

/** Runs in the old tree, with its own bundler. A full build would add minutes for declarations and the dashboard. */
const bundleScript = `
  import { resolve } from 'node:path';
  import { bundleCode } from './packages/tooling/bin/bundler/code.mjs';
  import { readPackage } from './packages/tooling/bin/bundler/package.mjs';
  for (const name of ['cli', 'client'])
    await bundleCode(readPackage(resolve('packages', name)), resolve('packages', name, 'bundle'));`;

export interface PreviousRelease {
  readonly command: Release;
  /** The `connect` of its SDK. */
  readonly connect: typeof connect;
}

/** Builds the previous release unless it is cached. A test that calls this requires `git-history`. */
export async function loadPreviousRelease(): Promise<PreviousRelease> {
  const folder = join(cacheFolder, commit);
  if (!existsSync(folder)) build(folder);
  const sdk = pathToFileURL(join(folder, 'packages/client/bundle/index.js'));
  return {
    command: [join(folder, 'packages/cli/bin/conclave.js')],
    connect: ((await import(sdk.href)) as Pick<PreviousRelease, 'connect'>).connect,
  };
}

/** The folder appears only when it is complete, so an interrupted build leaves nothing that a later run would use. */
function build(folder: string): void {
  mkdirSync(cacheFolder, { recursive: true });
  const draft = mkdtempSync(join(cacheFolder, 'draft-'));
  guardDirectory(draft);
  const [archive, tree] = [join(draft, 'sources.tar'), join(draft, 'tree')];
  mkdirSync(tree);
  run('git', ['archive', '--output', archive, commit], root);
  run('tar', ['-xf', archive], tree);
  // This installs the commit's own lockfile, with the version of pnpm that the commit pins.
  run(process.execPath, ['packages/tooling/bin/prepare.mjs'], tree);
  run(process.execPath, ['--input-type=module', '--eval', bundleScript], tree);
  removeSourceCondition(join(tree, 'packages/client/package.json'));
  try {
    renameSync(tree, folder);
  } catch (error) {
    // Another run may have finished the same build first.
    if (!existsSync(folder)) throw error;
  }
}

/** Tests run with the condition `conclave-source`, under which the SDK's bundle would import TypeScript files. */
function removeSourceCondition(manifestFile: string): void {
  const manifest: unknown = JSON.parse(readFileSync(manifestFile, 'utf8'));
  writeFileSync(
    manifestFile,
    JSON.stringify(manifest, (name, value: unknown) => (name === 'conclave-source' ? undefined : value)),
  );
}
