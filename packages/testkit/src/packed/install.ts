// Packs the public packages as `pnpm publish` would, and installs them with npm into a project outside the workspace.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root, workspacePackages } from '../workspace/packages.ts';

interface Manifest {
  readonly private?: boolean;
  readonly version?: string;
  readonly packageManager?: string;
  readonly dependencies?: Readonly<Record<string, string>>;
}

export const publicPackages: readonly string[] = workspacePackages()
  .map(({ name }) => name)
  .filter((name) => manifestOf(join(root, 'packages', name)).private !== true);

/** Creates the project in `folder`. Works offline, by repacking third-party dependencies from this workspace. */
export function installPacked(folder: string): void {
  const tarballs = join(folder, 'tarballs');
  mkdirSync(tarballs);
  run(join(root, 'node_modules/.bin/tsc'), ['-b'], root);
  const filters = publicPackages.flatMap((name) => ['--filter', `./packages/${name}`]);
  const { packageManager = '' } = manifestOf(root);
  run('npx', ['--yes', packageManager, '--recursive', ...filters, 'pack', '--pack-destination', tarballs], root);

  const dependencies: Record<string, string> = {};
  for (const name of publicPackages) {
    const { version } = manifestOf(join(root, 'packages', name));
    dependencies[`@conclave/${name}`] = `file:tarballs/conclave-${name}-${version}.tgz`;
  }
  for (const [name, source] of thirdPartyPackages()) {
    const tarball = `tarballs/${name.replaceAll(/[@/]/g, '_')}.tgz`;
    const contents = ['--exclude=./node_modules', '--transform', String.raw`s,^\.,package,`, '-C', source, '.'];
    // pnpm hard-links identical files, and npm skips links in a tarball.
    run('tar', ['--create', '--hard-dereference', '--file', join(folder, tarball), ...contents], root);
    dependencies[name] = `file:${tarball}`;
  }
  writeFileSync(
    join(folder, 'package.json'),
    JSON.stringify({ name: 'blank', private: true, type: 'module', dependencies }),
  );
  run('npm', ['install', '--offline', '--ignore-scripts', '--no-audit', '--no-fund'], folder);
}

/** Returns the folder of each third-party runtime dependency of the public packages, by name. */
function thirdPartyPackages(): ReadonlyMap<string, string> {
  const folders = new Map<string, string>();
  const visit = (folder: string): void => {
    for (const name of Object.keys(manifestOf(folder).dependencies ?? {})) {
      if (name.startsWith('@conclave/') || folders.has(name)) continue;
      const source = resolvePackage(name, folder);
      folders.set(name, source);
      visit(source);
    }
  };
  for (const name of publicPackages) visit(join(root, 'packages', name));
  return folders;
}

/** Finds a package as Node.js does, searching upward from `folder`. */
function resolvePackage(name: string, folder: string): string {
  const candidate = join(folder, 'node_modules', name);
  if (existsSync(candidate)) return realpathSync(candidate);
  if (folder === dirname(folder)) throw new Error(`${name} is not installed`);
  return resolvePackage(name, dirname(folder));
}

function manifestOf(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
}

/** Runs a command and returns its stdout. On failure, throws an error that contains all its output. */
export function run(command: string, args: readonly string[], cwd: string): string {
  // Do not inherit the settings of the npm process that runs the tests.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name)));
  try {
    return execFileSync(command, args, { cwd, env, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
  } catch (error) {
    const { stderr = '', stdout = '' } = error as { readonly stderr?: string; readonly stdout?: string };
    throw new Error(`${command} ${args.join(' ')}\n${stdout}\n${stderr}`, { cause: error });
  }
}
