// A software bill of materials (SBOM) in CycloneDX 1.6: https://cyclonedx.org/docs/1.6/json/

/** Describes a package. Its package URL is also the name by which the SBOM refers to it. */
export function componentOf({ license, name, version, purl = `pkg:npm/${name.replace('@', '%40')}@${version}` }) {
  const licenses = [license.includes(' ') ? { expression: license } : { license: { id: license } }];
  return { type: 'library', 'bom-ref': purl, name, version, purl, licenses };
}

/** @param {ReadonlyMap<string, Iterable<string>>} dependencies The package URLs that each package URL depends on. */
export function createSbom(subject, components, dependencies) {
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: subject },
    components,
    dependencies: Array.from(dependencies, ([ref, others]) => ({ ref, dependsOn: [...others] })),
  };
}
