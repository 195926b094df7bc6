import { createHash, randomUUID } from 'node:crypto';
import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { componentOf, createSbom } from '../bundler/cyclonedx.mjs';
import { readJson, readPackedJson } from './files.mjs';

/**
 * Returns the SBOM of all packages. The bundled libraries come from the SBOM in each tarball. The libraries that a
 * package manager installs next to it have the versions of the lockfile, with which the release was tested.
 */
export function describeRelease(packages) {
  const { license, version } = packages[0].manifest;
  const release = componentOf({ name: 'conclave', version, license, purl: `pkg:generic/conclave@${version}` });
  const components = new Map();
  const dependencies = new Map();

  function add(parent, component) {
    components.set(component.purl, component);
    dependencies.set(parent.purl, new Set(dependencies.get(parent.purl)).add(component.purl));
  }

  function addInstalled(parent, manifest, modules) {
    for (const name of Object.keys(manifest.dependencies ?? {})) {
      const folder = realpathSync(join(modules, name));
      const library = readJson(join(folder, 'package.json'));
      const component = componentOf(library);
      if (dependencies.get(parent.purl)?.has(component.purl)) continue;
      add(parent, component);
      // pnpm links the dependencies of a library next to it.
      addInstalled(component, library, folder.slice(0, -name.length));
    }
  }

  for (const { manifest, tarball } of packages) {
    const content = createHash('sha512').update(readFileSync(tarball)).digest('hex');
    const component = { ...componentOf(manifest), hashes: [{ alg: 'SHA-512', content }] };
    add(release, component);
    for (const library of readPackedJson(tarball, 'bundle/sbom.cdx.json').components) add(component, library);
    addInstalled(component, manifest, join('packages', manifest.name.replace('@conclave/', ''), 'node_modules'));
  }

  const sbom = createSbom({ ...release, type: 'application' }, [...components.values()], dependencies);
  return { ...sbom, serialNumber: `urn:uuid:${randomUUID()}`, metadata: { ...sbom.metadata, timestamp: new Date() } };
}
