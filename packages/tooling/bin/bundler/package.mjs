import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

/**
 * @typedef {object} PublishedPackage
 * @property {string} folder
 * @property {boolean} isCommand Whether this is the command line, which runs only in Node.js.
 * @property {string[]} exported The source files of the entry points that users import.
 * @property {string[]} entries The same, and the command line's program.
 * @property {string[]} variants The files that are bundled on their own, such as those in `imports`.
 * @property {string[]} core The source files that nearly every use needs. They and their imports share one file.
 * @property {(specifier: string) => boolean} isExternal Whether an import stays in the bundle as it is.
 * @property {(specifier: string) => boolean} isPeer Whether an import names a peer dependency.
 * @property {ReadonlyMap<string, string>} [patched] Text that replaces source files, by absolute path.
 */

/** A member pipes this program into its child process, so it must be one file. */
const validatorProgram = '../config-server/src/validator-child.ts';

const coreSources = { client: ['src/index.ts'], cli: ['src/signals.ts', 'src/commands/keys.ts'] };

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
  // An entry of `imports` that names a library is only another name for it.
  const ownImports = Object.entries(manifest.imports ?? {}).filter(([, to]) => (to.default ?? to).startsWith('./'));
  const external = [
    ...Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies }),
    ...ownImports.map(([name]) => name),
  ];
  const inFolder = (paths) => paths.map((path) => join(folder, path));
  const exported = inFolder(sourcesIn(manifest.exports));
  const variants = inFolder(isCommand ? [validatorProgram] : sourcesIn(manifest.imports ?? {}));
  return {
    folder,
    isCommand,
    exported,
    entries: [...exported, ...inFolder(isCommand ? ['src/main.ts'] : [])],
    variants,
    core: inFolder(coreSources[basename(folder)] ?? []),
    isExternal: (specifier) => specifier.startsWith('node:') || isIn(external, specifier),
    isPeer: (specifier) => isIn(Object.keys(manifest.peerDependencies ?? {}), specifier),
  };
}

function isIn(packages, specifier) {
  return packages.some((name) => specifier === name || specifier.startsWith(`${name}/`));
}

function sourcesIn(target) {
  if (typeof target !== 'string') return Object.values(target).flatMap(sourcesIn);
  return target.startsWith('./src/') ? [target] : [];
}
