import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { build } from 'rolldown';

const fileOfLibrary = /readFileSync\(new URL\(import\.meta\.resolve\('([@a-z][^']+)'\)\), 'utf8'\)/g;

/**
 * Writes the JavaScript of a package and its source maps. The code is not minified, so stack traces are readable
 * without the maps. All files are in one folder and can find each other by name.
 *
 * @param {import('./package.mjs').PublishedPackage} published
 * @param {string} dir
 * @returns {Promise<string[]>} The paths of the files that went into the bundle.
 */
export async function bundleCode(published, dir) {
  const { core, entries, variants } = published;
  const output = { dir, sourcemap: true, minifyInternalExports: false, comments: { jsdoc: false } };
  // One file loads faster than many, and compresses better in an application.
  const shared = new Set(core.length === 0 ? [] : await bundle(published, core, { write: false }));
  // An application's bundler drops the entry point itself, and with it the check of the Node.js version.
  const isShared = (id) => shared.has(id) && !entries.includes(id) && !id.endsWith('check-node.ts');
  const groups = [{ name: published.isCommand ? 'common' : 'sdk', test: isShared }];
  const modules = await bundle(published, entries, { output: { ...output, codeSplitting: { groups } } });
  // That file imports a variant, so each variant gets its own copies of the modules that it needs.
  for (const variant of variants) modules.push(...(await bundle(published, [variant], { output })));
  return modules;
}

/**
 * Writes the entry points for `require`. Each loads the ES module, so that a process has only one SDK. If the loader
 * cannot do that, as in Jest, it gets a CommonJS copy.
 *
 * The copy always uses the sockets of Node.js. It includes the libraries, because some are only ES modules, and under
 * jsdom Jest would pick the browser version of others.
 *
 * @param {import('./package.mjs').PublishedPackage} published
 * @param {string} dir
 * @returns {Promise<string[]>} The paths of the files that went into the copy.
 */
export async function bundleCommonJs(published, dir) {
  for (const name of published.exported.map((path) => basename(path, '.ts'))) {
    const entry = `try {
  module.exports = require('./${name}.js');
} catch (error) {
  if (error.name !== 'SyntaxError' && error.code !== 'ERR_REQUIRE_ESM') throw error;
  module.exports = require('./commonjs/${name}.cjs');
}
`;
    writeFileSync(join(dir, `${name}.cjs`), entry);
  }
  // Jest's jsdom lacks these globals.
  const inject = { TextDecoder: ['node:util', 'TextDecoder'], TextEncoder: ['node:util', 'TextEncoder'] };
  const files = { entryFileNames: '[name].cjs', chunkFileNames: '[name]-[hash].cjs' };
  return bundle({ ...published, isExternal: published.isPeer }, published.exported, {
    platform: 'node',
    resolve: { conditionNames: ['conclave-source', 'node'], mainFields: ['main'] },
    transform: { target: 'es2022', inject },
    output: { dir: join(dir, 'commonjs'), format: 'cjs', comments: { jsdoc: false }, ...files },
  });
}

/** Returns the paths of the modules and other files that the output contains. */
async function bundle({ folder, isCommand, isExternal, patched }, entries, options) {
  const inlined = [];
  const { output } = await build({
    cwd: folder,
    input: Object.fromEntries(entries.map((path) => [basename(path, '.ts'), path])),
    platform: isCommand ? 'node' : 'neutral',
    external: isExternal,
    resolve: isCommand
      ? { conditionNames: ['conclave-source', 'node'], mainFields: ['main'] }
      : { conditionNames: ['conclave-source', 'browser', 'module'], mainFields: ['browser', 'main'] },
    transform: { target: 'es2022' },
    plugins: [
      ...(patched === undefined ? [] : [{ name: 'patch', load: (path) => patched.get(path) }]),
      inlineLibraryFiles(inlined),
      copyAddon(options.output?.dir),
    ],
    onLog: (level, { code, id, message }) => {
      // Rolldown warns about every directive such as 'use client', although it keeps those of an entry point.
      if (code === 'MODULE_LEVEL_DIRECTIVE' && entries.includes(id)) return;
      // It also warns if plugins are slow, which only means that the machine is busy.
      if (code === 'PLUGIN_TIMINGS') return;
      if (level === 'warn') throw new Error(message);
    },
    ...options,
  });
  return [...output.flatMap(({ moduleIds = [] }) => moduleIds), ...inlined];
}

/** Replaces code that reads a file of a library with the file's text, and adds the file's path to `paths`. */
function inlineLibraryFiles(paths) {
  const handler = (code, importer) => ({
    code: code.replaceAll(fileOfLibrary, (_, specifier) => {
      const path = createRequire(importer).resolve(specifier);
      paths.push(path);
      return JSON.stringify(readFileSync(path, 'utf8'));
    }),
    // Every line keeps its number.
    map: null,
  });
  return { name: 'inline-library-files', transform: { filter: { code: 'import.meta.resolve' }, handler } };
}

/** Puts LevelDB's binaries next to the bundle. As a dependency, its install script would make `pnpm add` fail. */
function copyAddon(dir) {
  const handler = (code, id) => {
    cpSync(join(dirname(id), 'prebuilds'), join(dir, 'prebuilds'), { recursive: true });
    return { code: code.replace('__dirname', 'import.meta.dirname'), map: null };
  };
  return { name: 'copy-addon', transform: { filter: { id: /classic-level[/\\]binding\.js$/ }, handler } };
}
