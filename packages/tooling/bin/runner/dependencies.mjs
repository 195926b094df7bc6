// Finds the files on which a test depends. A module depends on the modules that it imports, and on the files that it
// reads or starts, which it locates from `import.meta`. All paths are relative to the root of the repository.
import { createRequire } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { workspacePackages } from '../../src/workspace/packages.ts';
import { root } from '../repository.mjs';

/** A line that uses the module's own location. Its string literals say where the path leads. */
const location = /^.*import\.meta\.(dirname|filename|url|resolve\('\.).*/gm;
const stringLiteral = /(?<=')[\w./-]+(?=')/g;

/** A member loads the etcd adapter only with the option `etcd`. Other tests of members do not depend on it. */
const optional = { importer: 'packages/server/src/start-member.ts', folder: 'packages/etcd/', option: /etcd/i };

export class Dependencies {
  #imported = new Map();
  #located = new Map();
  /** The tests and helpers that name the option. */
  #withOption = new Set();

  /** @param {readonly string[]} files All files of the repository. */
  constructor(files) {
    const filesAt = (path) => files.filter((file) => path === '' || file === path || file.startsWith(`${path}/`));
    for (const { files: modules, name } of workspacePackages()) {
      for (const module of modules) {
        this.#imported.set(module.path, importedBy(module));
        if ((module.isTest || name === 'harness') && optional.option.test(module.text))
          this.#withOption.add(module.path);
        // A path to a folder stands for everything in it, and a computed path for the module's whole package.
        const named = locationsIn(module).map((paths) => paths.flatMap(filesAt));
        const located = named.flatMap((found) => (found.length > 0 ? found : filesAt(`packages/${name}`)));
        this.#located.set(module.path, located);
      }
    }
  }

  /** Returns all files that can change the outcome of a test file. */
  inputsOf(testFile) {
    const usedBy = (file) => {
      // Another test may be in a folder that this one reads, but it does not run.
      const canRun = this.#imported.has(file) && (file === testFile || !file.endsWith('.test.ts'));
      return canRun ? [...this.#imported.get(file), ...this.#located.get(file)] : [];
    };
    const withoutOptional = reachable([testFile], (file) =>
      usedBy(file).filter((used) => file !== optional.importer || !used.startsWith(optional.folder)),
    );
    return withoutOptional.some((file) => this.#withOption.has(file)) ? reachable([testFile], usedBy) : withoutOptional;
  }
}

/** Leaves out libraries, for which the lockfile stands. */
function importedBy({ imports, path }) {
  return imports.flatMap(({ specifier, typeOnly }) => {
    if (typeOnly) return [];
    if (specifier.startsWith('.')) return [join(dirname(path), specifier)];
    if (!/^(@conclave\/|#)/.test(specifier)) return [];
    try {
      return [relative(root, createRequire(join(root, path)).resolve(specifier))];
    } catch {
      // The statement is part of a string, or the test will fail when it loads.
      return [];
    }
  });
}

/** Returns the possible paths for each use of `import.meta`. */
function locationsIn({ path, text }) {
  if (!text.includes('import.meta')) return [];
  const resolve = (literal) => relative(root, join(root, dirname(path), literal));
  return (text.match(location) ?? []).map((line) => (line.match(stringLiteral) ?? []).map(resolve));
}

function reachable(starts, neighborsOf) {
  const found = new Set(starts);
  for (const file of found) for (const neighbor of neighborsOf(file)) found.add(neighbor);
  return [...found];
}
