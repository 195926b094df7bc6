import { cpSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { run } from './command.mjs';
import { filesOf, readPackages, readVersion } from './files.mjs';
import { describeRelease } from './sbom.mjs';
import { replacePlaceholders } from './version.mjs';

/** Files that users download from the GitHub release. */
const deploymentFiles = ['deploy/docker/compose.yaml', 'deploy/kubernetes/conclave.yaml'];

/** Builds everything except the image, which is then built from the command line's tarball. */
export function buildRelease(folder, destination) {
  const files = filesOf(folder);
  run('npm', 'run', 'pack', '--', files.packed);
  packageChart(folder, destination.image);

  mkdirSync(files.assets, { recursive: true });
  writeFileSync(files.sbom, `${JSON.stringify(describeRelease(readPackages(folder)), null, 2)}\n`);
  for (const path of deploymentFiles) {
    const text = readFileSync(path, 'utf8').replaceAll('image: "conclave:', `image: "${destination.image}:`);
    writeFileSync(join(files.assets, basename(path)), replacePlaceholders(text, destination));
  }
}

/** The packaged chart installs the published image by default. */
function packageChart(folder, image) {
  const copy = join(folder, 'conclave');
  cpSync('deploy/helm/conclave', copy, { recursive: true });
  const values = join(copy, 'values.yaml');
  writeFileSync(values, readFileSync(values, 'utf8').replace(/^ {2}repository: .*/m, `  repository: ${image}`));
  run('helm', 'package', copy, '--destination', folder);
  renameSync(join(folder, `conclave-${readVersion(folder)}.tgz`), filesOf(folder).chart);
  rmSync(copy, { recursive: true });
}
