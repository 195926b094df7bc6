import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { build } from 'rolldown';

const libraryFolder = /^.*[/\\]node_modules[/\\](?:@[^/\\]+[/\\])?[^/\\]+/;
const fileOfLibrary = /readFileSync\(new URL\(import\.meta\.resolve\('([a-z][^']+)'\)\), 'utf8'\)/g;

const awsNotice =
  'Copyright Amazon.com, Inc. or its affiliates. Licensed under the Apache License, Version 2.0:\n' +
  'https://www.apache.org/licenses/LICENSE-2.0';

/** Notices that a library should contain, but does not. */
const missingNotices = {
  '@aws-sdk/credential-provider-http': awsNotice,
  '@aws-sdk/credential-provider-login': awsNotice,
  '@aws-sdk/nested-clients': awsNotice,
  etcd3:
    'The .proto files of this package are part of etcd. Copyright The etcd Authors. Licensed under the Apache License,\n' +
    'Version 2.0: https://www.apache.org/licenses/LICENSE-2.0',
};

/**
 * Writes the JavaScript of a package, its source maps, and the licenses of the libraries in it. The code is not
 * minified, so stack traces are readable without the maps. All files are in one folder and can find each other by name.
 *
 * @param {import('./package.mjs').PublishedPackage} published
 * @param {string} dir
 */
export async function bundleCode(published, dir) {
  const { entries, main, variants } = published;
  const output = { dir, sourcemap: true, minifyInternalExports: false, comments: { jsdoc: false } };
  // The modules of the main entry point stay in one file. It loads faster, and compresses better in an application.
  const mainModules = new Set(main === null ? [] : await bundle(published, [main], { write: false }));
  // An application's bundler drops the entry point itself, and with it the check of the Node.js version.
  const groups = [{ name: 'sdk', test: (id) => mainModules.has(id) && id !== main && !id.endsWith('check-node.ts') }];
  const modules = await bundle(published, entries, { output: { ...output, codeSplitting: { groups } } });
  // That file imports a variant, so each variant gets its own copies of the modules that it needs.
  for (const variant of variants) modules.push(...(await bundle(published, [variant], { output })));

  const libraries = new Set(modules.flatMap((path) => libraryFolder.exec(path) ?? []));
  if (libraries.size === 0) return;
  writeFileSync(join(dir, 'third-party-licenses.txt'), [...libraries].toSorted().map(describeLicense).join('\n\n'));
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

function describeLicense(folder) {
  const { license, name, version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const texts = readdirSync(folder)
    .filter((file) => /^(licen[cs]e|notice|copying)/i.test(file))
    .concat(name === 'classic-level' ? ['deps/leveldb/leveldb-1.20/LICENSE', 'deps/snappy/snappy/COPYING'] : [])
    .map((file) => readFileSync(join(folder, file), 'utf8').trim());
  return [
    `## ${name} ${version} (${license})`,
    ...texts,
    ...(name in missingNotices ? [missingNotices[name]] : []),
  ].join('\n\n');
}
