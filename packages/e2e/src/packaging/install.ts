// Packs the public packages, and installs them in a project outside the workspace.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, workspacePackages } from '@conclave/tooling/workspace';

interface Manifest {
  readonly version?: string;
  readonly private?: boolean;
  readonly packageManager?: string;
}

export const publicPackages: readonly string[] = workspacePackages()
  .map(({ name }) => name)
  .filter((name) => manifestOf(join(root, 'packages', name)).private !== true);

export const version: string = manifestOf(join(root, 'packages/client')).version ?? '';

/** The folder of the release that the workflow is about to publish. Tests then use its files and build none. */
export const builtRelease: string | undefined = process.env['CONCLAVE_TEST_RELEASE'];

/** The libraries that a user installs together with the bindings, in the versions of the workspace. */
const peers = [
  ...pinned('openfeature', '@openfeature/server-sdk', '@openfeature/web-sdk'),
  ...pinned('react', 'react', 'react-dom', '@types/react'),
];

/** Runs `npm run pack`. Returns the path of each tarball, by the package's name without its scope. */
export function pack(folder: string): ReadonlyMap<string, string> {
  const shared = process.env['CONCLAVE_TEST_PACKED'];
  if (builtRelease !== undefined) cpSync(join(builtRelease, 'packed'), folder, { recursive: true });
  else if (shared !== undefined) cpSync(packOnce(shared), folder, { recursive: true });
  else run('npm', ['run', 'pack', '--', folder], root);
  return new Map(publicPackages.map((name) => [name, join(folder, `conclave-${name}-${version}.tgz`)]));
}

/** Fills the folder that the files of one test run share, unless another file has done so. Returns that folder. */
function packOnce(shared: string): string {
  if (existsSync(shared)) return shared;
  const partial = `${shared}.${process.pid}`;
  run('npm', ['run', 'pack', '--', partial], root);
  try {
    renameSync(partial, shared);
  } catch (error) {
    // Another file may have packed at the same time.
    if (!existsSync(shared)) throw error;
  }
  return shared;
}

/** Creates the project in `folder`. Third-party dependencies come from the registry, as they do for users. */
export function installPacked(folder: string): void {
  const tarballs = pack(join(folder, 'tarballs'));
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: 'blank', private: true, type: 'module' }));
  const options = ['--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund'];
  run('npm', ['install', ...tarballs.values(), ...peers, ...options], folder);
}

/** Installs Fastify, Jest, Vitest, their DOMs and TypeScript in `folder`. */
export function installConsumerTools(folder: string): void {
  installLocked('consumer-tools', folder);
}

/** Installs Bun, Deno and Wrangler, which includes workerd, in `folder`. Returns the path of each program. */
export function installRuntimes(folder: string): Readonly<Record<'bun' | 'deno' | 'wrangler', string>> {
  installLocked('runtimes', folder);
  const modules = join(folder, 'node_modules');
  // The install scripts, which do not run, would copy the executables from these packages.
  const { arch, platform } = process;
  return {
    bun: join(modules, `@oven/bun-${platform}-${arch === 'arm64' ? 'aarch64' : arch}/bin/bun`),
    deno: join(modules, `@deno/${platform}-${arch}${platform === 'linux' ? '-glibc' : ''}/deno`),
    wrangler: join(modules, 'wrangler/wrangler-dist/cli.js'),
  };
}

/** Installs the packages that a folder of e2e pins. Downloads them unless pnpm has cached them. */
export function installLocked(name: string, folder: string): void {
  cpSync(join(root, 'packages/e2e', name), folder, { recursive: true });
  const { packageManager = '' } = manifestOf(root);
  run('npx', ['--yes', packageManager, 'install', '--frozen-lockfile', '--ignore-scripts'], folder);
}

function pinned(owner: string, ...names: readonly string[]): string[] {
  return names.map((name) => `${name}@${manifestOf(join(root, 'packages', owner, 'node_modules', name)).version}`);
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
