// The slow tests start the `conclave` command thousands of times. A member spends most of its startup on loading
// several hundred modules, so the runner gives the tests a bundled copy, which starts three times faster.
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, relative } from 'node:path';
import { guardDirectory } from '@conclave/testkit/processes/guardian';
import { build, stop } from 'esbuild';

/** These load a binary from their own folder, so they cannot be bundled. */
const nativePackages = /^(classic-level|@node-rs\/crc32)$/;

/**
 * Bundles the sources of the command into a copy of its package, which is removed when this process exits.
 *
 * @param {string} root
 * @returns {Promise<string>} The path of the launcher.
 */
export async function bundleCommand(root) {
  const original = join(root, 'packages/cli');
  const copy = createFolder(root);
  const outdir = join(copy, 'dist');
  await build({
    entryPoints: [join(original, 'src/main.ts')],
    outdir,
    bundle: true,
    // Each command still loads only the modules that it needs.
    splitting: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    conditions: ['conclave-source'],
    // CommonJS dependencies load the modules of Node.js with `require`.
    banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
    plugins: [keepLocations(outdir)],
    logLevel: 'error',
  });
  // The runner would report the process of esbuild as a leak.
  await stop();
  cpSync(join(original, 'bin'), join(copy, 'bin'), { recursive: true });
  symlinkSync(relative(copy, join(original, 'node_modules')), join(copy, 'node_modules'));
  writeFileSync(join(copy, 'package.json'), '{ "type": "module" }');
  return join(copy, 'bin/conclave.js');
}

/** Some tests mount the repository elsewhere and run the command as another user, so the folder is inside it. */
function createFolder(root) {
  const cache = join(root, 'node_modules/.cache');
  mkdirSync(cache, { recursive: true });
  const folder = mkdtempSync(join(cache, 'conclave-'));
  guardDirectory(folder);
  chmodSync(folder, 0o755);
  return folder;
}

/** Returns an esbuild plugin for code that finds files relative to its own location. */
function keepLocations(outdir) {
  return {
    name: 'keep-locations',
    setup(bundler) {
      bundler.onResolve({ filter: nativePackages }, ({ importer, path }) => ({
        path: relative(outdir, createRequire(importer).resolve(path)),
        external: true,
      }));
      bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const originalUrl = `new URL(${JSON.stringify(relative(outdir, path))}, import.meta.url).href`;
        return { contents: readFileSync(path, 'utf8').replaceAll('import.meta.url', originalUrl), loader: 'ts' };
      });
    },
  };
}
