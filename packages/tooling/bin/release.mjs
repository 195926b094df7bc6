#!/usr/bin/env node
// The steps of the Release workflow, which the rehearsal runs too. See RELEASING.md.
//
// It has no dependencies, so the jobs that may publish install nothing.
import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { buildRelease } from './release/build.mjs';
import { publishContainers } from './release/containers.mjs';
import { publishPackages } from './release/packages.mjs';
import { pushTag } from './release/tag.mjs';
import { setVersion } from './release/version.mjs';

const usage = `Usage: release.mjs STEP FOLDER [--repository OWNER/NAME] [--registry HOST] [--key PATH]

Run it in the root of the repository. FOLDER holds the release.

  version      Applies the changesets, and saves the changes in FOLDER
  build        Writes the packages, the chart and the SBOM to FOLDER
  tag          Checks and commits the saved changes, and pushes them with a tag
  packages     Publishes the packages to npm's configured registry
  containers   Pushes and signs FOLDER/image.tar and the chart

  --repository   The repository on GitHub. Default: $GITHUB_REPOSITORY
  --registry     The registry for the image and the chart. Default: ghcr.io
  --key          Signs with PATH.key and verifies with PATH.pub, instead of with the workflow's identity`;

const steps = {
  version: setVersion,
  build: buildRelease,
  tag: pushTag,
  packages: publishPackages,
  containers: publishContainers,
};

try {
  const { positionals, values } = parseArgs({
    allowPositionals: true,
    options: { repository: { type: 'string' }, registry: { type: 'string' }, key: { type: 'string' } },
  });
  const { key, registry = 'ghcr.io', repository = process.env.GITHUB_REPOSITORY ?? '' } = values;
  const [step, folder] = positionals;
  if (positionals.length !== 2 || !Object.hasOwn(steps, step))
    throw new Error(`expected a step and a folder\n\n${usage}`);
  if (!/^[\w.-]+\/[\w.-]+$/.test(repository)) throw new Error(`--repository must be OWNER/NAME, got '${repository}'`);
  // GitHub allows capital letters in a name, and registries do not.
  const [owner, name] = repository.toLowerCase().split('/');
  const [image, charts] = [`${registry}/${owner}/${name}`, `${registry}/${owner}/charts`];
  mkdirSync(folder, { recursive: true });
  steps[step](resolve(folder), { repository, image, charts, key });
} catch (error) {
  console.error(`release: ${error.message}`);
  process.exit(1);
}
