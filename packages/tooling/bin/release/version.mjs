import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { isStable } from './channel.mjs';
import { run } from './command.mjs';
import { filesOf, readJson } from './files.mjs';

const changesets = '@changesets/cli@3.2.0';
/** The pages and files that name the repository, or a version to install. */
const instructions = ['README.md', 'SECURITY.md', 'docs', 'deploy', 'packages/*/README.md', 'packages/cli/systemd'];

/** Turns the working tree into the next version, and saves the difference as a patch. */
export function setVersion(folder, destination) {
  const previous = currentVersion();
  if (hasChanges()) run('npx', '--yes', changesets, 'version');
  const version = currentVersion();
  if (run('git', 'tag', '--list', `v${version}`) !== '') {
    throw new Error(`v${version} is already tagged. Add a changeset, or rerun only the failed jobs of that release`);
  }

  stageVersion(previous, version, destination);
  run('git', 'diff', '--cached', '--binary', `--output=${filesOf(folder).patch}`);
  console.log(version);
}

/** Stages all changes of a release except the changelogs and changesets. Runs no program but Git. */
export function stageVersion(previous, version, destination) {
  for (const path of ['package.json', ...manifestPaths()]) {
    const manifest = { ...readJson(path), version };
    const links = manifest.private ? {} : linksOf(dirname(path), destination.repository);
    writeFileSync(path, `${JSON.stringify({ ...manifest, ...links }, null, 2)}\n`);
  }
  for (const path of lines(run('git', 'grep', '-lIF', '-e', 'OWNER', '-e', previous, '--', ...instructions))) {
    edit(path, (text) => replaceVersion(replacePlaceholders(text, destination), previous, version));
  }
  edit('deploy/helm/conclave/Chart.yaml', (text) => text.replaceAll(/^(version|appVersion): .*/gm, `$1: ${version}`));
  edit('packages/formats/src/version.ts', (text) => text.replace(/= '.*'/, `= '${version}'`));
  if (isStable(version)) rmSync('.changeset/pre.json', { force: true });
  run('git', 'add', '--all');
}

export function manifestPaths() {
  return lines(run('git', 'ls-files', ':(glob)packages/*/package.json'));
}

/** Until the first release, the docs cannot know the name of the repository. */
export function replacePlaceholders(text, { charts, image, repository }) {
  return text
    .replaceAll('ghcr.io/OWNER/REPOSITORY', image)
    .replaceAll('ghcr.io/OWNER/charts', charts)
    .replaceAll('OWNER/REPOSITORY', repository);
}

/** Replaces the version where it selects something to install. Elsewhere, it is history or an example. */
function replaceVersion(text, previous, version) {
  const selector =
    /(--version |"conclave:|ghcr\.io\/[\w./-]+:|@conclave\/\w+@|\/download\/v)(\d+\.\d+\.\d+(?:-\w+\.\d+)?)/g;
  return text.replaceAll(selector, (match, prefix, found) => (found === previous ? prefix + version : match));
}

/** npm accepts provenance only if a package names the repository that built it. */
function linksOf(directory, repository) {
  const url = `https://github.com/${repository}`;
  return {
    repository: { type: 'git', url: `git+${url}.git`, directory },
    homepage: `${url}#readme`,
    bugs: `${url}/issues`,
  };
}

/** The end of a series of prereleases is a change even without a new changeset. */
function hasChanges() {
  const isLeavingPreMode = existsSync('.changeset/pre.json') && readJson('.changeset/pre.json').mode === 'exit';
  return isLeavingPreMode || readdirSync('.changeset').some((file) => file.endsWith('.md'));
}

export function currentVersion() {
  return readJson('packages/client/package.json').version;
}

function edit(path, change) {
  writeFileSync(path, change(readFileSync(path, 'utf8')));
}

function lines(text) {
  return text.split('\n').filter((line) => line !== '');
}
