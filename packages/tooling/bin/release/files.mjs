// The files in the folder of a release. One job builds them, and all others only read them.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { versionPattern } from './channel.mjs';
import { run } from './command.mjs';

export const readJson = (path) => JSON.parse(readFileSync(path, 'utf8'));

/** Returns the paths of the files. `assets` is attached to the GitHub release. */
export function filesOf(folder) {
  return {
    patch: join(folder, 'version.patch'),
    packed: join(folder, 'packed'),
    image: join(folder, 'image.tar'),
    chart: join(folder, 'chart.tgz'),
    assets: join(folder, 'assets'),
    sbom: join(folder, 'assets/conclave.cdx.json'),
  };
}

/** Returns each package's tarball and manifest. The SDK comes first, because others have it as a peer. */
export function readPackages(folder) {
  const { packed } = filesOf(folder);
  return readdirSync(packed)
    .map((file) => join(packed, file))
    .map((tarball) => ({ tarball, manifest: readPackedJson(tarball, 'package.json') }))
    .toSorted(
      (a, b) => Number(b.manifest.name === '@conclave/client') - Number(a.manifest.name === '@conclave/client'),
    );
}

export function readPackedJson(tarball, path) {
  return JSON.parse(run('tar', '-xzOf', tarball, `package/${path}`));
}

/** Validates the version, because it comes from the build job and ends up in source files. */
export function readVersion(folder) {
  const { version } = readPackages(folder)[0].manifest;
  if (typeof version === 'string' && versionPattern.test(version)) return version;
  throw new Error(`the version must look like 1.2.3 or 1.2.3-rc.4, got ${JSON.stringify(version)}`);
}
