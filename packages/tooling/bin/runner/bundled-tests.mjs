// tsx takes one to three seconds of CPU time to load the modules of a test process, and a run starts hundreds of
// processes. The runner therefore compiles the tests and their helper programs once, into bundles that need no loader.
import { readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build, stop } from 'esbuild';

/** Returns true for a test that imports TypeScript files by a computed path, which a bundle cannot contain. */
export function runsFromSource(path) {
  return /^packages\/(protocol\/src\/documents\.|tooling\/)/.test(path);
}

/**
 * Bundles each run and each program as `FOLDER/ABSOLUTE_PATH.mjs`. Returns the runs with their bundles as files.
 *
 * @param {readonly import('./test-processes.mjs').TestRun[]} runs
 * @param {{ programs: readonly string[], root: string, folder: string }} options
 * @returns {Promise<import('./test-processes.mjs').TestRun[]>}
 */
export async function bundleTests(runs, { programs, root, folder }) {
  const bundled = runs.filter(({ testFiles }) => !runsFromSource(relative(root, testFiles[0])));
  if (bundled.length === 0) return [...runs];
  const entries = [...bundled.map(({ file }) => file), ...programs];
  await build({
    entryPoints: entries.map((file) => ({ in: file, out: relative('/', file) })),
    outdir: folder,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    splitting: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    conditions: ['conclave-source'],
    // Stack traces and the locations of tests refer to the sources.
    sourcemap: true,
    sourcesContent: false,
    define: { 'import.meta': 'originalImportMeta' },
    plugins: [...(process.env.CONCLAVE_TEST_SOAK ? [] : [fixPropertySeed]), keepDependencies, keepImportMeta],
    logLevel: 'error',
  });
  // The runner would report the process of esbuild as a leak.
  await stop();
  process.env.CONCLAVE_TEST_BUNDLES = folder;
  return runs.map((run) => (bundled.includes(run) ? { ...run, file: join(folder, `${run.file}.mjs`) } : run));
}

/** Makes fast-check try the same cases in every run, so that a rare old bug cannot fail an unrelated change. */
const fixPropertySeed = {
  name: 'fix-property-seed',
  setup(bundler) {
    const namespace = 'fixed-seed';
    bundler.onResolve({ filter: /^fast-check$/, namespace: 'file' }, ({ pluginData, resolveDir }) =>
      pluginData === 'resolving' ? undefined : { path: resolveDir, namespace },
    );
    bundler.onLoad({ filter: /^/, namespace }, ({ path }) => ({
      contents: `export * from 'fast-check'; import * as fc from 'fast-check'; fc.configureGlobal({ seed: 1 });`,
      resolveDir: path,
    }));
  },
};

/** Leaves third-party packages and CommonJS files in place, because they can load files from their own folder. */
const keepDependencies = {
  name: 'keep-dependencies',
  setup(bundler) {
    bundler.onResolve({ filter: /^[^./]/ }, async ({ kind, path, pluginData, resolveDir }) => {
      if (path.startsWith('file:')) return { path: fileURLToPath(path) };
      if (pluginData === 'resolving' || path.startsWith('@conclave/') || isBuiltin(path)) return undefined;
      const found = await bundler.resolve(path, { kind, resolveDir, pluginData: 'resolving' });
      if (found.errors.length > 0) return { errors: found.errors };
      return found.path.includes('/node_modules/') || found.path.endsWith('.cjs')
        ? { path: pathToFileURL(found.path).href, external: true }
        : undefined;
    });
  },
};

/** Gives each module the `import.meta` of its source file. */
const keepImportMeta = {
  name: 'keep-import-meta',
  setup(bundler) {
    bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const source = readFileSync(path, 'utf8');
      if (!source.includes('import.meta')) return undefined;
      const location = JSON.stringify({ url: pathToFileURL(path).href, filename: path, dirname: dirname(path) });
      const require = "process.getBuiltinModule('node:module').createRequire(originalImportMeta.url)";
      const resolve = `(name) => process.getBuiltinModule('node:url').pathToFileURL(${require}.resolve(name)).href`;
      // No line break follows, so that line numbers stay the same.
      return { contents: `const originalImportMeta = { ...${location}, resolve: ${resolve} };${source}`, loader: 'ts' };
    });
  },
};
