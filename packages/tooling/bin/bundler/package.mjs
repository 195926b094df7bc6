import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

/**
 * @typedef {object} PublishedPackage
 * @property {string} folder
 * @property {boolean} isCommand Whether this is the command line, which runs only in Node.js.
 * @property {string[]} exported The source files of the entry points that users import.
 * @property {string[]} entries The same, and the programs.
 * @property {string[]} variants The source files in `imports`, of which each runtime selects one.
 * @property {string | null} main The source file of the SDK's main entry point. `null` for other packages.
 * @property {(specifier: string) => boolean} isExternal Whether an import stays in the bundle as it is.
 * @property {ReadonlyMap<string, string>} [patched] Text that replaces source files, by absolute path.
 */

/** The command line starts these files as programs. */
const programs = ['src/main.ts', '../config-server/src/validator-child.ts'];

/**
 * Derives the contents of a bundle from the manifest. Each source file in `exports` and `imports` is an entry point.
 * `dependencies` and `peerDependencies` are left to the package manager, and everything else is bundled.
 *
 * @param {string} folder
 * @returns {PublishedPackage}
 */
export function readPackage(folder) {
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const isCommand = basename(folder) === 'cli';
  const external = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies, ...manifest.imports });
  const inFolder = (paths) => paths.map((path) => join(folder, path));
  const exported = inFolder(sourcesIn(manifest.exports));
  const variants = inFolder(sourcesIn(manifest.imports ?? {}));
  return {
    folder,
    isCommand,
    exported,
    entries: [...exported, ...inFolder(isCommand ? programs : [])],
    variants,
    main: basename(folder) === 'client' ? join(folder, 'src/index.ts') : null,
    isExternal: (specifier) =>
      specifier.startsWith('node:') || external.some((name) => specifier === name || specifier.startsWith(`${name}/`)),
  };
}

function sourcesIn(target) {
  if (typeof target !== 'string') return Object.values(target).flatMap(sourcesIn);
  return target.startsWith('./src/') ? [target] : [];
}
