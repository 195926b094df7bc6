import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { run } from './command.mjs';
import { filesOf, readJson } from './files.mjs';

/**
 * `npm run changeset` uses version 2, which runs on Node.js 20. That version would turn every minor release into a
 * major one, because some packages are peer dependencies of others.
 */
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

  for (const path of lines(run('git', 'ls-files', ':(glob)packages/*/package.json'))) {
    linkToRepository(path, destination.repository);
  }
  for (const path of lines(run('git', 'grep', '-lIF', '-e', 'OWNER', '-e', previous, '--', ...instructions))) {
    edit(path, (text) => replaceVersion(replacePlaceholders(text, destination), previous, version));
  }
  edit('deploy/helm/conclave/Chart.yaml', (text) => text.replaceAll(/^(version|appVersion): .*/gm, `$1: ${version}`));
  writeFileSync('deploy/kubernetes/conclave.yaml', run('deploy/kubernetes/generate.sh'));

  run('git', 'add', '--all');
  run('git', 'diff', '--cached', '--binary', `--output=${filesOf(folder).patch}`);
  console.log(version);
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
  const selector = /(--version |ghcr\.io\/[\w./-]+:|@conclave\/\w+@|\/download\/v)(\d+\.\d+\.\d+(?:-\w+\.\d+)?)/g;
  return text.replaceAll(selector, (match, prefix, found) => (found === previous ? prefix + version : match));
}

/** npm accepts provenance only if a package names the repository that built it. */
function linkToRepository(path, repository) {
  const manifest = readJson(path);
  if (manifest.private) return;
  const url = `https://github.com/${repository}`;
  const links = {
    repository: { type: 'git', url: `git+${url}.git`, directory: dirname(path) },
    homepage: `${url}#readme`,
    bugs: `${url}/issues`,
  };
  writeFileSync(path, `${JSON.stringify({ ...manifest, ...links }, null, 2)}\n`);
}

/** The end of a series of prereleases is a change even without a new changeset. */
function hasChanges() {
  const isLeavingPreMode = existsSync('.changeset/pre.json') && readJson('.changeset/pre.json').mode === 'exit';
  return isLeavingPreMode || readdirSync('.changeset').some((file) => file.endsWith('.md'));
}

function currentVersion() {
  return readJson('packages/client/package.json').version;
}

function edit(path, change) {
  writeFileSync(path, change(readFileSync(path, 'utf8')));
}

function lines(text) {
  return text.split('\n').filter((line) => line !== '');
}
