// Entry point of `npm run rehearse`. See RELEASING.md.
import { dirname, join } from 'node:path';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { imageArchive } from '../deploy/image.ts';
import { sandboxFacilities } from '../deploy/sandbox.ts';
import { pack } from '../packaging/install.ts';
import { startNpmRegistry } from './npm-registry.ts';
import { ociFacilities, startOciRegistry } from './oci-registry.ts';
import { type Environment, execute, repository, runStep } from './step.ts';

// The registries keep this process running. When it ends, the harness stops them and removes their folder.
const { path } = temporaryDirectory();
const release = join(path, 'release');
const missing = requires(...ociFacilities, ...sandboxFacilities, 'podman');
if (missing === false) {
  console.log([await rehearseContainers(), await rehearsePackages()].join('\n'));
} else {
  console.log(`Leaving out the image and the chart, because ${missing}. .ci/run installs what they need.`);
  pack(join(release, 'packed'));
  console.log(await rehearsePackages());
}
console.log('\nPress Ctrl-C to stop the registries and delete everything.');

/** Publishes the packages, and returns the instructions for using them. */
async function rehearsePackages(): Promise<string> {
  const { env } = await startNpmRegistry(join(path, 'npm'), 4873);
  console.log(await runStep(['packages', release], { env }));
  return `
Try the packages in another terminal, in an empty folder:

  ${exportOf(env)}
  npx @conclave/cli dev`;
}

/** Builds the release, publishes the image and the chart, and returns the instructions for using them. */
async function rehearseContainers(): Promise<string> {
  const { address, env, key } = await startOciRegistry(join(path, 'oci'), 5000);
  console.log('Building the release. The image takes a few minutes.');
  await runStep(['build', release, '--registry', address]);
  await execute(['skopeo', 'copy', `docker-archive:${await imageArchive()}`, `oci-archive:${release}/image.tar`]);
  console.log(await runStep(['containers', release, '--registry', address, '--key', key], { env }));
  const image = `${address}/${repository.toLowerCase()}`;
  return `
The SBOM and the other assets are in ${release}/assets.
The image is ${image}, and the chart oci://${dirname(image)}/charts/conclave:

  ${exportOf(env)}
  cosign verify --key ${key}.pub --insecure-ignore-tlog ${image}`;
}

function exportOf(env: Environment): string {
  return `export ${Object.entries(env)
    .map(([name, value]) => `${name}=${value}`)
    .join(' ')}`;
}
