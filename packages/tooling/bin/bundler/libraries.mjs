// Records which libraries a bundle contains, because neither a license scanner nor `npm audit` can tell.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { componentOf, createSbom } from './cyclonedx.mjs';
import { missingNotices } from './missing-notices.mjs';

/** @typedef {import('./libraries.d.mts').Library} Library */

const libraryFolder = /^.*[/\\]node_modules[/\\](?:@[^/\\]+[/\\])?[^/\\]+/;

/** The C++ libraries in the binaries of classic-level. */
const compiledIn = [
  { name: 'leveldb', version: '1.20', tag: 'v1.20', file: 'deps/leveldb/leveldb-1.20/LICENSE' },
  { name: 'snappy', version: '1.1.4', tag: '1.1.4', file: 'deps/snappy/snappy/COPYING' },
];

/**
 * Returns the libraries to which the files belong.
 *
 * @returns {Library[]}
 */
export function findLibraries(paths) {
  return [...new Set(paths.flatMap((path) => libraryFolder.exec(path) ?? []))].flatMap((folder) => {
    const read = (file) => readFileSync(join(folder, file), 'utf8').trim();
    const { license, name, version } = JSON.parse(read('package.json'));
    const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice|copying)/i.test(file));
    const native = (name === 'classic-level' ? compiledIn : []).map(({ file, tag, ...library }) => ({
      ...library,
      license: 'BSD-3-Clause',
      texts: [read(file)],
      purl: `pkg:github/google/${library.name}@${tag}`,
    }));
    return [{ name, version, license, texts: files.map(read) }, ...native];
  });
}

/**
 * Returns the libraries in the file that Vite's `build.license` option writes.
 *
 * @returns {Library[]}
 */
export function readViteLibraries(path) {
  const entries = JSON.parse(readFileSync(path, 'utf8'));
  return entries.map(({ identifier, name, text, version }) => ({
    name,
    version,
    license: identifier,
    texts: text ? [text] : [],
  }));
}

/**
 * Writes third-party-notices.txt. With "license" in that name, pnpm would not add our own LICENSE to the package.
 * Throws if a library has no license, or no text for it.
 */
export function writeLicenses(dir, libraries) {
  const sections = distinct(libraries).map(({ license, name, texts, version }) => {
    const all = [...texts, missingNotices[name] ?? ''].filter((text) => text !== '');
    if (typeof license !== 'string') throw new Error(`the bundled library ${name} ${version} declares no license`);
    if (all.length === 0) {
      throw new Error(`the bundled library ${name} ${version} has no license text. Add it to missing-notices.mjs`);
    }
    return [`## ${name} ${version} (${license})`, ...all].join('\n\n');
  });
  if (sections.length > 0) writeFileSync(join(dir, 'third-party-notices.txt'), `${sections.join('\n\n')}\n`);
}

/** Writes sbom.cdx.json. Scanners find it by its extension, also inside the image. */
export function writeSbom(dir, manifest, libraries) {
  const subject = componentOf(manifest);
  const components = distinct(libraries).map(componentOf);
  const sbom = createSbom(subject, components, new Map([[subject.purl, components.map(({ purl }) => purl)]]));
  writeFileSync(join(dir, 'sbom.cdx.json'), `${JSON.stringify(sbom, null, 2)}\n`);
}

/** Sorts the libraries, and keeps the first of those with the same name and version. */
function distinct(libraries) {
  const idOf = ({ name, version }) => `${name} ${version}`;
  const byId = new Map(libraries.toReversed().map((library) => [idOf(library), library]));
  return [...byId.values()].toSorted((a, b) => idOf(a).localeCompare(idOf(b), 'en'));
}
