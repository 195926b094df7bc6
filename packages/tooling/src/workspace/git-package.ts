// The root's package.json is also the package that npm installs from a Git URL. npm reads it before any script can run,
// so the fields that come from the SDK and the command line are committed. `npm run reference` writes them.
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { parse } from 'yaml';
import { root } from './packages.ts';

/** A path, or a list or map of them, as in `exports`. */
type Target = string | readonly Target[] | { readonly [key: string]: Target };

interface Manifest {
  readonly version: string;
  readonly files: readonly string[];
  readonly dependencies: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly [field: string]: Target | undefined;
}

const clientFolder = 'packages/client';
const cliFolder = 'packages/cli';
const installScript = 'packages/tooling/bin/check-name.mjs';

/** Returns the root's manifest, with the current entry points, files and dependencies of the two packages. */
export function deriveRootManifest(): object {
  const client = readManifest(clientFolder);
  const cli = readManifest(cliFolder);
  return {
    ...readManifest('.'),
    version: client.version,
    ...relocateFields(cli, cliFolder, ['bin']),
    ...relocateFields(client, clientFolder, ['main', 'types', 'exports']),
    files: [...filesOf(client, clientFolder), ...filesOf(cli, cliFolder), installScript],
    dependencies: resolveCatalog({ ...client.peerDependencies, ...client.dependencies, ...cli.dependencies }),
  };
}

function relocateFields(manifest: Manifest, folder: string, fields: readonly string[]): Record<string, Target> {
  return Object.fromEntries(fields.map((field) => [field, relocate(manifest[field] ?? {}, folder)]));
}

/** Makes every path relative to the root. Drops the source files, which are not installed. */
function relocate(target: Target, folder: string): Target {
  if (typeof target === 'string') return `./${posix.join(folder, target)}`;
  if (Array.isArray(target)) return target.map((path: Target) => relocate(path, folder));
  const installed = Object.entries(target).filter(([key]) => key !== 'conclave-source' && key !== './*.ts');
  return Object.fromEntries(installed.map(([key, value]) => [key, relocate(value, folder)]));
}

/** A bundle resolves its `imports` through the manifest of its own package. */
function filesOf({ files }: Manifest, folder: string): string[] {
  return ['package.json', ...files].map((path) => `${folder}/${path}`);
}

function resolveCatalog(dependencies: Readonly<Record<string, string>>): Record<string, string | undefined> {
  const { catalog } = parse(readFileSync(join(root, 'pnpm-workspace.yaml'), 'utf8')) as {
    readonly catalog: Readonly<Record<string, string>>;
  };
  const names = Object.keys(dependencies).toSorted();
  return Object.fromEntries(
    names.map((name) => [name, dependencies[name] === 'catalog:' ? catalog[name] : dependencies[name]]),
  );
}

function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8')) as Manifest;
}
