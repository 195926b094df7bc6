// Enforces the dependencies between packages, and between the folders of the two largest, including rules that the
// compiler cannot express: type-only dependencies, and no Node.js modules in portable code.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { importStatements, root, type SourceFile, type WorkspacePackage, workspacePackages } from './packages.ts';

const everything = '*';

/** Packages that do not even import `formats`, which lies below all others. */
const standalone = new Set(['core', 'files']);

/** The other workspace packages that each package may import. The prefix `types:` allows only `import type`. */
const mayImport: Readonly<Record<string, readonly string[] | typeof everything>> = {
  formats: [],
  core: [],
  protocol: [],
  files: [],
  storage: ['types:core', 'files'],
  'state-machine': ['protocol'],
  member: ['core', 'protocol', 'state-machine', 'types:storage'],
  config: ['client', 'protocol'],
  'config-server': ['client', 'config', 'member', 'protocol'],
  'admin-tasks': ['client', 'config', 'protocol'],
  openfeature: ['client', 'protocol'],
  react: ['client', 'protocol'],
  testing: ['client', 'config-server', 'member'],
  etcd: ['member', 'protocol'],
  migration: ['client', 'config', 'core', 'member', 'protocol', 'state-machine', 'storage', 'files'],
  server: ['config-server', 'etcd', 'member', 'migration', 'storage', 'protocol', 'files'],
  client: ['protocol', 'files'],
  cli: ['client', 'config', 'config-server', 'etcd', 'protocol', 'files', 'server', 'admin-tasks', 'storage'],
  dashboard: ['client', 'config', 'protocol', 'admin-tasks'],
  playground: ['client', 'core', 'member', 'protocol', 'testing'],
  sim: [
    'member',
    'client',
    'config',
    'config-server',
    'core',
    'etcd',
    'server',
    'state-machine',
    'protocol',
    'storage',
  ],
  site: [],
  harness: everything,
  tooling: everything,
  e2e: everything,
  bench: everything,
};

/** Additional packages that the in-memory cluster may import. */
const entryMayImport: Readonly<Record<string, readonly string[]>> = {
  'packages/member/src/in-memory/': ['storage'],
};

/** The files and folders of a package's `src`, lowest layer first. Those in one string may not import each other. */
const layers: Readonly<Record<string, readonly string[]>> = {
  client: [
    'bounds.ts platform',
    'call',
    'entries link',
    'exchange',
    'session watch',
    'client-core.ts',
    'announcement keys lock mirror',
    'config election',
    'client.ts',
    'client-handle.ts',
    'bulk connect.ts leases.ts',
    'admin',
    'jobs',
    'postgres',
    'admin.ts file-cache.ts index.ts internal.ts jobs.ts postgres.ts',
  ],
  member: [
    'copy-views.ts decode-known.ts environment.ts meters.ts min-heap.ts tuning.ts',
    'settings.ts',
    'component.ts',
    'errors.ts',
    'peers',
    'replication',
    'access admission leader',
    'repair watch',
    'service',
    'gateway stats',
    'member.ts',
    'index.ts in-memory',
  ],
};

/** Packages that run unchanged in a browser. */
const portable = new Set([
  'formats',
  'core',
  'protocol',
  'state-machine',
  'member',
  'client',
  'config',
  'config-server',
  'openfeature',
  'react',
  'admin-tasks',
  'testing',
]);
const nodeOnlyFiles = new Set([
  'packages/client/src/platform/exit.node.ts',
  'packages/client/src/platform/process.node.ts',
  'packages/client/src/platform/transport.node.ts',
  'packages/client/src/platform/websocket.node.ts',
  'packages/client/src/file-cache.ts',
  'packages/config-server/src/validator.ts',
  'packages/config-server/src/validator-child.ts',
]);

const privateToTests = new Set(['sim', 'harness', 'tooling', 'e2e', 'bench', 'site']);

const packages = workspacePackages();

for (const pkg of packages) {
  test(`${pkg.name} imports only the workspace packages that the architecture allows`, () => {
    const rule = mayImport[pkg.name];
    assert.ok(
      rule,
      `packages/${pkg.name} is not in the table of packages: add it there and to docs/internals/architecture.md`,
    );
    const wrong = pkg.files
      .filter((file) => !file.isTest)
      .flatMap((file) =>
        workspaceImports(file)
          .filter(({ name, typeOnly }) => !isAllowed(file, name, typeOnly))
          .map(({ name, typeOnly }) => `${file.path} imports ${typeOnly ? 'types of ' : ''}${name}`),
      );
    assert.deepEqual(wrong, []);
  });

  test(`${pkg.name} declares the workspace packages that its source imports`, () => {
    const published = new Set(
      pkg.files.filter((file) => !file.isTest).flatMap((file) => workspaceImports(file).map(({ name }) => name)),
    );
    const declared = new Set(
      [...Object.keys(pkg.manifest.dependencies ?? {}), ...Object.keys(pkg.manifest.devDependencies ?? {})]
        .filter((name) => name.startsWith('@conclave/'))
        .map((name) => name.slice('@conclave/'.length)),
    );
    assert.deepEqual(
      [...published].filter((name) => !declared.has(name)),
      [],
    );
  });
}

for (const pkg of packages.filter(({ name }) => name in layers)) {
  test(`the folders of ${pkg.name} import only from lower layers, even types`, () => {
    const source = `packages/${pkg.name}/src/`;
    const partOf = (path: string): string => path.slice(source.length).split('/')[0] ?? '';
    const layerOf = (path: string): number => {
      const layer = layers[pkg.name]?.findIndex((parts) => parts.split(' ').includes(partOf(path))) ?? -1;
      assert.ok(layer >= 0, `${path} is missing from the list of layers`);
      return layer;
    };
    const arrows = pkg.files
      .filter(({ isTest, path }) => !isTest && path.startsWith(source))
      .flatMap(({ imports, path }) =>
        imports
          .filter(({ specifier }) => specifier.startsWith('.'))
          .map(({ specifier }) => ({ path, target: join(dirname(path), specifier) })),
      );
    assert.ok(arrows.length > 0, 'no imports were found');
    assert.deepEqual(
      arrows.filter(({ path, target }) => partOf(target) !== partOf(path) && layerOf(target) >= layerOf(path)),
      [],
    );
  });
}

test('portable packages import no Node.js modules', () => {
  const wrong = packages
    .filter((pkg) => portable.has(pkg.name))
    .flatMap((pkg) => pkg.files)
    .filter((file) => !file.isTest && !nodeOnlyFiles.has(file.path))
    .flatMap((file) => file.imports.filter(({ specifier }) => specifier.startsWith('node:')).map(() => file.path));
  assert.deepEqual(wrong, []);
});

test('core is pure: no clock, no timer, no randomness, no promise', () => {
  const impure =
    /\b(Date\.now|new Date|Math\.random|performance\.now|setTimeout|setInterval|setImmediate|queueMicrotask|Promise|async|await)\b/;
  const wrong = packages
    .filter((pkg) => pkg.name === 'core' || pkg.name === 'state-machine')
    .flatMap((pkg) => pkg.files)
    .filter((file) => !file.isTest)
    .flatMap((file) =>
      withoutComments(file.text)
        .split('\n')
        .filter((line) => impure.test(line))
        .map((line) => `${file.path}: ${line.trim()}`),
    );
  assert.deepEqual(wrong, []);
});

// Installing the next release deletes the files of a running process (docs/decisions/packaging.md).
test('only code that runs at the start of a command loads modules on demand', () => {
  const found = packages
    .filter(({ name }) => !privateToTests.has(name) && !['dashboard', 'playground'].includes(name))
    .flatMap((pkg) => pkg.files)
    .filter((file) => !file.isTest && file.path.includes('/src/') && file.path !== 'packages/cli/src/commands.ts')
    .flatMap(({ path, text }) =>
      [...withoutComments(text).matchAll(/\b(?:import|createRequire)\((.*?)\)/g)].map(([, name]) => `${path} ${name}`),
    );
  assert.deepEqual(found.toSorted(), [
    "packages/cli/src/backups/encryption.ts 'age-encryption'",
    "packages/cli/src/backups/location.ts './s3-store.ts'",
    "packages/cli/src/commands/config/apply.ts './plan.ts'",
    "packages/cli/src/commands/config/document-files.ts '../../yaml/read.ts'",
    "packages/cli/src/commands/config/document-files.ts '../../yaml/update.ts'",
    "packages/cli/src/commands/config/render.ts './rendered-file.ts'",
    "packages/cli/src/commands/import-etcd.ts '@conclave/etcd/reader'",
    "packages/cli/src/environment.ts './commands/server-configuration.ts'",
    "packages/config/src/secrets/encryption.ts 'age-encryption'",
    "packages/config/src/secrets/encryption.ts 'age-encryption'",
    "packages/protocol/src/load-join-keys.ts './join-keys.ts'",
    "packages/server/src/start-member.ts '@conclave/etcd'",
  ]);
});

test('no published package imports a package that exists for tests', () => {
  const wrong = packages
    .filter((pkg) => !privateToTests.has(pkg.name))
    .flatMap((pkg) => pkg.files)
    .flatMap((file) => workspaceImports(file).map(({ name }) => [file.path, name] as const))
    .filter(([, name]) => privateToTests.has(name));
  assert.deepEqual(wrong, []);
});

test('packages import each other by name, never through a relative path', () => {
  const wrong = packages.flatMap(({ files, name }) =>
    files.flatMap(({ imports, path }) =>
      imports
        .filter(({ specifier }) => specifier.startsWith('.'))
        .map(({ specifier }) => join(dirname(path), specifier))
        .filter((target) => target.startsWith('packages/') && !target.startsWith(`packages/${name}/`))
        .map((target) => `${path}: import ${target.replace('packages/', '@conclave/')}`),
    ),
  );
  assert.deepEqual(wrong, []);
});

// The export `./*.ts` resolves only with the `conclave-source` condition, which users do not set.
test('published code imports only the entry points of other packages', () => {
  const wrong = packages
    .filter((pkg) => !privateToTests.has(pkg.name) && pkg.name !== 'playground')
    .flatMap((pkg) => pkg.files)
    .filter((file) => !file.isTest && file.imports.some(({ specifier }) => /^@conclave\/.*\.ts$/.test(specifier)))
    .map((file) => file.path);
  assert.deepEqual(wrong, []);
});

test('every package and its tests are projects of the root tsconfig.json', () => {
  const listed = readFileSync(join(root, 'tsconfig.json'), 'utf8');
  const missing = packages
    .flatMap((pkg) => [`packages/${pkg.name}`, `packages/${pkg.name}/tsconfig.test.json`])
    .filter((path) => existsSync(join(root, path.endsWith('.json') ? path : `${path}/tsconfig.json`)))
    .filter((path) => !listed.includes(`"${path}"`));
  assert.deepEqual(missing, []);
});

test('importStatements recognizes every form of import', () => {
  const text = [
    "import { a } from '@conclave/core';",
    "import type { B } from './b.ts';",
    'import {',
    '  c,',
    "} from 'c';",
    "export { d } from './d.ts';",
    "export type { E } from './e.ts';",
    "import './effect.ts';",
    "const f = await import('node:fs');",
  ].join('\n');
  assert.deepEqual(importStatements(text), [
    { specifier: '@conclave/core', typeOnly: false },
    { specifier: './b.ts', typeOnly: true },
    { specifier: 'c', typeOnly: false },
    { specifier: './d.ts', typeOnly: false },
    { specifier: './e.ts', typeOnly: true },
    { specifier: './effect.ts', typeOnly: false },
    { specifier: 'node:fs', typeOnly: false },
  ]);
});

function workspaceImports(file: SourceFile): { name: string; typeOnly: boolean }[] {
  return file.imports
    .filter(({ specifier }) => specifier.startsWith('@conclave/'))
    .map(({ specifier, typeOnly }) => ({ name: specifier.split('/')[1] as string, typeOnly }));
}

function isAllowed(file: SourceFile, name: string, typeOnly: boolean): boolean {
  const own = packageOf(file).name;
  if (name === own) return false;
  if (name === 'formats') return !standalone.has(own);
  const entry = Object.entries(entryMayImport).find(([folder]) => file.path.startsWith(folder));
  if (entry?.[1].includes(name)) return true;
  const rule = mayImport[own];
  if (rule === undefined) return false;
  return rule === everything || rule.includes(name) || (typeOnly && rule.includes(`types:${name}`));
}

function packageOf(file: SourceFile): WorkspacePackage {
  return packages.find((pkg) => file.path.startsWith(`packages/${pkg.name}/`)) as WorkspacePackage;
}

function withoutComments(text: string): string {
  return text.replaceAll(/\/\*[\s\S]*?\*\//g, '').replaceAll(/\/\/.*$/gm, '');
}
