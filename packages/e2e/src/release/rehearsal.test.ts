// Publishes a release to local registries with the workflow's own steps, and uses it as the docs say.
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { connect } from '@conclave/client';
import { updatePolicy } from '@conclave/config';
import { Child } from '@conclave/harness/processes/child';
import { requires } from '@conclave/harness/processes/requires';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { builtRelease, publicPackages, version } from '../packaging/install.ts';
import { readNamedSamples } from '../packaging/samples.ts';
import { type NpmRegistry, startNpmRegistry } from './npm-registry.ts';
import { type OciRegistry, ociFacilities, startOciRegistry } from './oci-registry.ts';
import { execute, runStep } from './step.ts';

/** Includes the installation by npx. */
const readyTimeoutMs = 120_000;

const directory = temporaryDirectory();
const release = builtRelease ?? join(directory.path, 'release');
const tools = join(directory.path, 'npm');
let npm: NpmRegistry;
let oci: OciRegistry;

after(async () => {
  await npm?.[Symbol.asyncDispose]();
  await oci?.[Symbol.asyncDispose]();
  directory[Symbol.dispose]();
});

function emptyFolder(name: string): string {
  mkdirSync(join(directory.path, name));
  return join(directory.path, name);
}

/** Copies the release, and appends zeros to one of its archives. That changes its digest, but leaves it readable. */
function rebuilt(file: string): string {
  const copy = emptyFolder(`rebuilt-${file.replace('/', '-')}`);
  cpSync(release, copy, { recursive: true });
  appendFileSync(join(copy, file), Buffer.alloc(512));
  return copy;
}

/** Building the real image takes minutes, and the registry does not care what is in it. */
async function createImage(folder: string, file: string): Promise<void> {
  await execute(['tar', '-czf', join(directory.path, 'layer.tgz'), file]);
  await execute(['skopeo', 'copy', `tarball:${directory.path}/layer.tgz`, `oci-archive:${folder}/image.tar`]);
}

const publishPackages = async (folder: string): Promise<string> => runStep(['packages', folder], { env: npm.env });
const publishContainers = async (folder: string, key = oci.key): Promise<string> =>
  runStep(['containers', folder, '--registry', oci.address, '--key', key], { env: oci.env });

describe('a rehearsed release', { skip: requires(...ociFacilities) }, () => {
  before(async () => {
    const [npmPort = 0, ociPort = 0] = await stablePorts(2);
    npm = await startNpmRegistry(tools, npmPort);
    oci = await startOciRegistry(join(directory.path, 'oci'), ociPort);
    if (builtRelease !== undefined) return;
    await runStep(['build', release]);
    await createImage(release, 'LICENSE');
  });

  test('a rerun publishes the remaining packages, unless one differs from what is published', async () => {
    const sdk = `packed/conclave-client-${version}.tgz`;
    const interrupted = emptyFolder('interrupted');
    cpSync(join(release, sdk), join(interrupted, sdk));
    await publishPackages(interrupted);
    await assert.rejects(publishPackages(rebuilt(sdk)), /client@\S+ is already published with different contents/);

    const others = publicPackages.filter((name) => name !== 'client');
    assert.deepEqual((await publishPackages(release)).split('\n'), [
      `@conclave/client@${version} is already published`,
      ...others.map((name) => `published @conclave/${name}@${version} as latest`),
    ]);
  });

  test('in empty folders, npx @conclave/cli dev runs a cluster, and npm install @conclave/client uses it', async () => {
    const args = ['@conclave/cli', 'dev', '--json', '--port', '0'];
    await using dev = new Child(args, { program: 'npx', cwd: emptyFolder('cluster'), env: npm.env });
    const project = emptyFolder('project');
    await execute(['npm', 'install', '@conclave/client'], { cwd: project, env: npm.env });
    const { endpoints } = JSON.parse(await dev.line(/"event":"ready"/, readyTimeoutMs)) as { endpoints: string[] };
    assert.equal(endpoints.length, 3);

    writeFileSync(join(project, 'hello.mts'), readNamedSamples('docs/guides/getting-started.md')['hello.ts'] ?? '');
    const hello = [process.execPath, 'hello.mts'];
    assert.equal(await execute(hello, { cwd: project, env: { CONCLAVE_ENDPOINTS: endpoints.join() } }), 'hello');

    // The dashboard and the validator are separate files of the package.
    assert.match(await (await fetch(endpoints[0]?.replace('ws', 'http') ?? '')).text(), /<script type="module"/);
    await using client = await connect({ endpoints });
    await updatePolicy(client, 'count', () => ({ schema: { type: 'integer' } }), { initialText: '1' });
    await assert.rejects(client.put('config/count', '"many"'), { code: 'POLICY_VIOLATION' });

    // The bindings accept the SDK as their peer, also if it is a prerelease.
    await execute(['npm', 'install', '@conclave/config', '@conclave/testing'], { cwd: project, env: npm.env });
  });

  test('the SBOM is valid, and has the libraries of the command line, its binaries and the dashboard', async () => {
    const path = join(release, 'assets/conclave.cdx.json');
    const validate = `
      const { JsonStrictValidator } = require('@cyclonedx/cyclonedx-library/Validation');
      new JsonStrictValidator('1.6').validate(fs.readFileSync(process.argv[1], 'utf8')).then(console.log);`;
    assert.equal(await execute([process.execPath, '--eval', validate, path], { cwd: tools }), 'null');

    const { components, dependencies } = JSON.parse(readFileSync(path, 'utf8')) as {
      readonly components: readonly { readonly name: string; readonly purl: string }[];
      readonly dependencies: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[];
    };
    const purls = new Set(dependencies.find(({ ref }) => ref === `pkg:npm/%40conclave/cli@${version}`)?.dependsOn);
    const names = new Set(components.filter(({ purl }) => purls.has(purl)).map(({ name }) => name));
    const tarball = join(release, `packed/conclave-cli-${version}.tgz`);
    const texts = await execute(['tar', '-xzOf', tarball, 'package/bundle/third-party-notices.txt']);
    assert.ok(names.has('@node-rs/crc32'), 'the SBOM lacks an installed dependency');
    for (const name of ['pino', 'etcd3', '@cfworker/json-schema', 'leveldb', 'preact', 'uplot']) {
      assert.ok(names.has(name), `the SBOM lacks ${name}`);
      assert.match(texts, new RegExp(`^## ${name} \\S+ \\(.+\\)\n\n[^#]*Copyright`, 'm'));
    }
  });

  test('the image gets no tag until it is signed, and a rerun completes the release', async () => {
    const image = `${oci.address}/example/conclave`;
    await assert.rejects(publishContainers(release, 'missing'), /cosign sign/);
    for (const tag of [version, 'latest'])
      await assert.rejects(execute(['skopeo', 'inspect', `docker://${image}:${tag}`], oci), /manifest unknown/);
    await publishContainers(release);

    const key = ['--key', `${oci.key}.pub`, '--insecure-ignore-tlog'];
    for (const name of [`${image}:${version}`, `${image}:latest`, `${oci.address}/example/charts/conclave:${version}`])
      await execute(['cosign', 'verify', ...key, name], oci);
    const attested = await execute(['cosign', 'verify-attestation', ...key, '--type', 'cyclonedx', image], oci);
    const { payload } = JSON.parse(attested.split('\n')[0] ?? '') as { readonly payload: string };
    const { predicate } = JSON.parse(atob(payload)) as { readonly predicate: unknown };
    assert.deepEqual(predicate, JSON.parse(readFileSync(join(release, 'assets/conclave.cdx.json'), 'utf8')));
  });

  test('Helm pulls the chart that was built, and it installs the published image', async () => {
    const cwd = emptyFolder('chart');
    const chart = `oci://${oci.address}/example/charts/conclave`;
    await execute(['helm', 'pull', chart, '--version', version], { cwd, env: oci.env });
    const pulled = join(cwd, `conclave-${version}.tgz`);
    assert.ok(readFileSync(pulled).equals(readFileSync(join(release, 'chart.tgz'))), 'the chart differs');

    const manifest = readFileSync(join(release, 'assets/conclave.yaml'), 'utf8');
    const image = new RegExp(`image: "(ghcr\\.io/[a-z\\d._/-]+):${version}"`).exec(manifest)?.[1];
    const render = async (...args: string[]): Promise<string> =>
      execute(['helm', 'template', 'conclave', ...args, '--set', 'tls.existingSecret=tls']);
    // The other tests install the chart from the repository, with an image of their own.
    assert.equal(await render(pulled), await render('deploy/helm/conclave', '--set', `image.repository=${image}`));
  });

  test('a rerun accepts the same image, but replaces neither it nor the chart', async () => {
    const other = rebuilt('chart.tgz');
    await assert.rejects(publishContainers(other), /charts\/conclave:\S+ is already published with different/);
    await createImage(other, 'README.md');
    await assert.rejects(publishContainers(other), /example\/conclave:\S+ is already published with different/);
  });
});
