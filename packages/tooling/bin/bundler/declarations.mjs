// Bundlers for declarations need a newer Node.js than we support, or the JavaScript API that TypeScript 7 lacks.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, posix, relative, sep } from 'node:path';

const packages = join(import.meta.dirname, '../../..');
const specifiers = /(?<=^import |^(?:import|export) .* from |\bimport\()(['"])([^'"]+)\1/gm;

/**
 * Copies the declarations that the entry points need into `types/PACKAGE`, and makes the imports between them relative.
 *
 * @param {import('./package.mjs').PublishedPackage} published
 * @param {string} output
 */
export function copyDeclarations({ exported, isExternal }, output) {
  const modules = new Set(exported.map(moduleOf));
  for (const module of modules) {
    for (const extension of ['d.ts', 'd.cts'])
      writeFileSync(join(output, `${basename(module)}.${extension}`), `export * from './types/${module}.js';\n`);
  }
  // The set grows while the loop runs.
  for (const module of modules) {
    const original = readFileSync(join(packages, `${module.replace('/', '/dist/')}.d.ts`), 'utf8');
    const text = original.replace(/^\/\/# sourceMappingURL=.*/m, '').replaceAll(specifiers, (quoted, _, specifier) => {
      if (isExternal(specifier)) return quoted;
      const target = resolve(specifier, module);
      modules.add(target);
      return `'./${posix.relative(posix.dirname(module), target)}.js'`;
    });
    const path = join(output, 'types', `${module}.d.ts`);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
}

/** Returns the name of a source file without `src` and its extension, such as `client/lock/handle`. */
function moduleOf(path) {
  return relative(packages, path).replaceAll(sep, '/').replace('/src/', '/').replace(/\.ts$/, '');
}

function resolve(specifier, importer) {
  if (specifier.startsWith('.')) return posix.join(posix.dirname(importer), specifier).replace(/\.[jt]s$/, '');
  const [, name, subpath] = /^@conclave\/([^/]+)(.*)/.exec(specifier) ?? [];
  if (name === undefined) throw new Error(`the types of ${importer} need ${specifier}, which is not a dependency`);
  const { exports } = JSON.parse(readFileSync(join(packages, name, 'package.json'), 'utf8'));
  return moduleOf(join(packages, name, exports[`.${subpath}`]['conclave-source']));
}
