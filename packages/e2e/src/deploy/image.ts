// The image that deploy/docker/Dockerfile builds.
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';
import { builtRelease } from '../packaging/install.ts';
import { configurePodman, importBaseImage } from './podman.ts';
import { Sandbox } from './sandbox.ts';

export const imageName = 'localhost/conclave:test';

const buildTimeoutMs = 10 * 60_000;

/**
 * Returns the path of a Docker archive with the image, and builds it unless the file exists. The test runner chooses
 * one path for a whole run. To keep an image between runs, set CONCLAVE_TEST_IMAGE to a path yourself.
 */
export async function imageArchive(): Promise<string> {
  const archive = (process.env['CONCLAVE_TEST_IMAGE'] ??= join(temporaryDirectory().path, 'image.tar'));
  if (existsSync(archive)) return archive;
  await using sandbox = await Sandbox.start();
  const partial = `${archive}.partial`;
  let create = `skopeo copy oci-archive:${builtRelease}/image.tar docker-archive:${partial}:${imageName}`;
  if (builtRelease === undefined) {
    await configurePodman(sandbox);
    await importBaseImage(sandbox);
    create = `podman build --format docker --network host ${mountRegistrySettings(sandbox)} \\
        --file ${root}/deploy/docker/Dockerfile --tag ${imageName} ${root}
      podman save --quiet ${imageName} >${partial}`;
  }
  // Tests run side by side. One creates the archive, and the others wait for it.
  await sandbox.run(
    `exec 9>${archive}.lock
    flock 9
    [ ! -e ${archive} ] || exit 0
    rm -f ${partial}
    ${create}
    mv ${partial} ${archive}`,
    { timeoutMs: buildTimeoutMs },
  );
  return archive;
}

/** Returns the flags that make the build use this machine's npm registry. They leave nothing in the image. */
function mountRegistrySettings(sandbox: Sandbox): string {
  const registry = execFileSync('npm', ['config', 'get', 'registry'], { encoding: 'utf8' }).trim();
  const certificates = process.env['NODE_EXTRA_CA_CERTS'];
  const npmrc = join(sandbox.home, 'npmrc');
  writeFileSync(npmrc, `registry=${registry}\n${certificates ? 'cafile=/run/registry.crt\n' : ''}`);
  return `--volume ${npmrc}:/root/.npmrc:ro ${certificates ? `--volume ${certificates}:/run/registry.crt:ro` : ''}`;
}
