// Tests the public packages as users get them: packed, installed by npm, and used from a separate project.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';
import { build, type Rollup } from 'vite';
import { Child } from '../processes/child.ts';
import { temporaryDirectory } from '../processes/temporary-directory.ts';
import { root } from '../workspace/packages.ts';
import { installPacked, publicPackages, run } from './install.ts';

const readyTimeoutMs = 60_000;
const maxBundleBytes = 45_000;

const project = temporaryDirectory();
before(() => installPacked(project.path));
after(() => project[Symbol.dispose]());

const installed = (name: string): string => join(project.path, 'node_modules/@conclave', name);
const entriesOf = (name: string): string[] => {
  const { exports } = JSON.parse(readFileSync(join(installed(name), 'package.json'), 'utf8')) as {
    readonly exports: object;
  };
  const paths = Object.keys(exports).filter((path) => path !== './package.json');
  return paths.map((path) => `@conclave/${name}${path.slice(1)}`);
};

test('npx conclave dev starts a cluster, and plain JavaScript uses it', async () => {
  await using cluster = new Child(['conclave', 'dev', '--json', '--port', '0', '--members', '1'], {
    program: 'npx',
    cwd: project.path,
  });
  const { endpoints } = JSON.parse(await cluster.line(/"event":"ready"/, readyTimeoutMs)) as {
    readonly endpoints: string[];
  };
  const program = `
    import { connect } from '@conclave/client';
    const client = await connect({ endpoints: ${JSON.stringify(endpoints)} });
    const lock = await client.lock('deploy');
    const { ok } = await client.txn({ if: [lock.guard()], then: [{ put: 'release', value: '1.0.7' }] });
    console.log(ok, (await client.get('release')).text());
    await client.close();`;
  writeFileSync(join(project.path, 'plain.js'), program);
  assert.equal(run(process.execPath, ['plain.js'], project.path), 'true 1.0.7\n');
});

test('every entry point of every package can be imported', () => {
  const entries = publicPackages.flatMap(entriesOf);
  assert.ok(entries.includes('@conclave/client/testing'), entries.join());
  const program = `for (const entry of ${JSON.stringify(entries)}) if (Object.keys(await import(entry)).length === 0) throw new Error(entry);`;
  writeFileSync(join(project.path, 'entries.js'), program);
  run(process.execPath, ['entries.js'], project.path);
});

/** Writes the code samples of the docs into the project. A first line such as `// name.ts` sets the file name. */
function writeSamples(): string[] {
  const pages = readdirSync(join(root, 'docs')).filter((name) => name.endsWith('.md'));
  return ['README.md', 'packages/client/README.md', ...pages.map((name) => `docs/${name}`)].flatMap((page, i) => {
    const blocks = [
      ...readFileSync(join(root, page), 'utf8').matchAll(/```ts\n(?:\/\/ (?<file>\S+\.ts)\n)?(?<code>[^]*?)```/g),
    ];
    return blocks.flatMap(({ groups }, block) => {
      const { code = '', file = `example-${i}-${block}.ts` } = groups ?? {};
      if (!code.includes("from '@conclave/client")) return [];
      writeFileSync(join(project.path, file), code);
      return [file];
    });
  });
}

test('the packages type-check with node16 and bundler resolution, and so do the samples in the docs', () => {
  const entries = publicPackages.flatMap(entriesOf);
  const uses = `
    import { connect, type StandardSchema } from '@conclave/client';
    export async function perSecond(schema: StandardSchema<{ perSecond: number }>): Promise<number> {
      await using client = await connect({ endpoints: ['ws://127.0.0.1:7401'] });
      const { results } = await client.txn({ then: [{ get: 'k' }, { put: 'k', value: 'v' }] });
      const found: string | undefined = results[0]?.text();
      const limits = await client.config('limits', schema);
      return limits.value.perSecond + (found?.length ?? 0);
    }`;
  const imports = entries.map((entry, i) => `import * as entry${i} from '${entry}';`);
  const all = `${imports.join('\n')}\nexport const entries = [${entries.map((_, i) => `entry${i}`).join()}];`;
  writeFileSync(join(project.path, 'uses.ts'), uses);
  writeFileSync(join(project.path, 'all.ts'), all);
  const common = {
    strict: true,
    noEmit: true,
    skipLibCheck: false,
    allowImportingTsExtensions: true,
    target: 'es2022',
    lib: ['es2023', 'esnext.disposable', 'dom'],
  };
  const projects = {
    // The server packages need the Node.js types.
    node16: {
      module: 'node16',
      types: ['node'],
      typeRoots: [join(root, 'node_modules/@types')],
      files: ['uses.ts', 'all.ts', ...new Set(writeSamples())],
    },
    bundler: { module: 'esnext', moduleResolution: 'bundler', types: [], files: ['uses.ts'] },
  };
  for (const [name, { files, ...options }] of Object.entries(projects)) {
    const config = `tsconfig.${name}.json`;
    writeFileSync(join(project.path, config), JSON.stringify({ compilerOptions: { ...common, ...options }, files }));
    run(join(root, 'node_modules/.bin/tsc'), ['--project', config], project.path);
  }
});

test('Vite bundles the whole client into less than 45,000 gzipped bytes', async (context) => {
  writeFileSync(join(project.path, 'page.js'), `export * from '@conclave/client';`);
  const built = (await build({
    root: project.path,
    logLevel: 'error',
    build: { write: false, rollupOptions: { input: 'page.js', preserveEntrySignatures: 'strict' } },
  })) as Rollup.RollupOutput;
  assert.equal(built.output.length, 1);
  const bytes = gzipSync(built.output[0].code, { level: 9 }).length;
  context.diagnostic(`${bytes} bytes gzipped`);
  assert.ok(bytes > 10_000 && bytes < maxBundleBytes, `${bytes} bytes`);
});

test('publint finds nothing in any package, and attw nothing in the client', async () => {
  for (const name of publicPackages) {
    const manifest = JSON.parse(readFileSync(join(installed(name), 'package.json'), 'utf8')) as Record<string, unknown>;
    const { messages } = await publint({ pkgDir: installed(name), pack: false });
    const found = messages.map((message) => `${name}: ${formatMessage(message, manifest, { color: false })}`);
    assert.deepEqual(found, []);
  }
  const tarballs = join(project.path, 'tarballs');
  const tarball = readdirSync(tarballs).find((file) => file.startsWith('conclave-client-')) ?? '';
  const checked = await checkPackage(createPackageFromTarballData(readFileSync(join(tarballs, tarball))));
  assert.ok(checked.types !== false, 'it has types');
  // The client is ESM only, so ignore problems with CommonJS and node10 resolution.
  const legacyResolutions = new Set(['node10', 'node16-cjs']);
  const problems = checked.problems.filter(
    (problem) => !('resolutionKind' in problem && legacyResolutions.has(problem.resolutionKind)),
  );
  assert.deepEqual(problems, []);
});
