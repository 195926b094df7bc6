// Publishes the image and the chart. Signatures are made for digests of our own files, never for what a tag points to.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { channelOf } from './channel.mjs';
import { lookUp, run } from './command.mjs';
import { filesOf, readVersion } from './files.mjs';

/** ghcr.io may deny a request for a repository that does not exist yet. A real denial also fails the push. */
const notFound = /manifest unknown|name unknown|denied|40[34] \(/i;

export function publishContainers(folder, { charts, image, key }) {
  const files = filesOf(folder);
  const version = readVersion(folder);
  const signer = key === undefined ? workflowSigner() : keySigner(key);
  publishImage(files, image, version, signer);
  publishChart(files.chart, charts, version, signer);
}

/** The image gets its tags last, so that nobody can pull it unsigned. */
function publishImage(files, repository, version, signer) {
  const archive = `oci-archive:${files.image}`;
  const digest = digestOf(run('skopeo', 'inspect', '--raw', archive));
  const image = `${repository}@${digest}`;
  const published = readManifest(`${repository}:${version}`);
  if (published !== null) expectSame(`${repository}:${version}`, digestOf(published), digest);
  const tags = JSON.parse(lookUp(notFound, 'skopeo', 'list-tags', `docker://${repository}`))?.Tags ?? [];
  const channel = channelOf(version, tags);

  copy(archive, image);
  sign(image, signer);
  run('cosign', 'attest', ...signer.sign, '--type', 'cyclonedx', '--predicate', files.sbom, image);
  run('cosign', 'verify-attestation', ...signer.verify, '--type', 'cyclonedx', image);
  for (const tag of [version, channel]) copy(`docker://${image}`, `${repository}:${tag}`);
  console.log(`published ${image} as ${version} and ${channel}`);
}

/** Helm puts the time into the manifest, so a second push would move the tag away from the signed digest. */
function publishChart(path, charts, version, signer) {
  const tagged = `${charts}/conclave:${version}`;
  if (readManifest(tagged) === null) run('helm', 'push', path, `oci://${charts}`);
  const manifest = run('skopeo', 'inspect', '--raw', `docker://${tagged}`);
  const layers = JSON.parse(manifest).layers.map(({ digest }) => digest);
  expectSame(tagged, layers.join(), digestOf(readFileSync(path)));
  const chart = `${charts}/conclave@${digestOf(manifest)}`;
  sign(chart, signer);
  console.log(`published ${chart} as ${version}`);
}

function sign(reference, signer) {
  run('cosign', 'sign', ...signer.sign, reference);
  run('cosign', 'verify', ...signer.verify, reference);
}

/** Sigstore certifies the identity of the running workflow, so there is no key to keep. */
function workflowSigner() {
  const workflow = process.env.GITHUB_WORKFLOW_REF;
  if (workflow === undefined) throw new Error('signing outside a GitHub workflow requires --key');
  return {
    sign: ['--yes'],
    verify: [
      `--certificate-identity=https://github.com/${workflow}`,
      '--certificate-oidc-issuer=https://token.actions.githubusercontent.com',
    ],
  };
}

/** A rehearsal must leave nothing in Sigstore's public log. */
function keySigner(path) {
  return {
    sign: ['--yes', `--key=${path}.key`, '--use-signing-config=false', '--tlog-upload=false'],
    verify: [`--key=${path}.pub`, '--insecure-ignore-tlog'],
  };
}

/** Copies all platforms, and fails instead of converting anything. */
function copy(source, reference) {
  run('skopeo', 'copy', '--all', '--preserve-digests', '--retry-times=3', source, `docker://${reference}`);
}

function readManifest(reference) {
  return lookUp(notFound, 'skopeo', 'inspect', '--raw', `docker://${reference}`);
}

function expectSame(name, theirs, ours) {
  if (theirs !== ours) throw new Error(`${name} is already published with different contents: ${theirs}, not ${ours}`);
}

function digestOf(contents) {
  return `sha256:${createHash('sha256').update(contents).digest('hex')}`;
}
