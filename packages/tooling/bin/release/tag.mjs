import { dirname } from 'node:path';
import { run } from './command.mjs';
import { filesOf, readVersion } from './files.mjs';
import { currentVersion, manifestPaths, stageVersion } from './version.mjs';

const author = [
  '-c',
  'user.name=github-actions[bot]',
  '-c',
  'user.email=41898282+github-actions[bot]@users.noreply.github.com',
];
const regularMode = '100644';
const deletedMode = '000000';

/** Pushes the tree that was tested. If the branch has moved since then, nothing is pushed and the release ends. */
export function pushTag(folder, destination) {
  const version = readVersion(folder);
  const tag = `v${version}`;
  stagePatch(filesOf(folder).patch, version, destination);
  if (run('git', 'tag', '--list', tag) !== '') {
    const differences = run('git', 'diff', '--cached', '--stat', tag);
    if (differences !== '') throw new Error(`${tag} already exists with different contents:\n${differences}`);
    console.log(`${tag} is already pushed`);
    return;
  }
  run('git', ...author, 'commit', '--allow-empty', '--message', `Release ${tag}`);
  run('git', 'push', '--atomic', 'origin', 'HEAD', `HEAD:refs/tags/${tag}`);
  console.log(`pushed ${tag}`);
}

/**
 * The build job runs the code of every dependency, so its patch is not trusted. This function repeats the version's
 * edits, and throws if the patch leads to another tree, except for changelogs and changesets. The patch changes only
 * the index, so none of its files reaches the working tree.
 */
function stagePatch(patch, version, destination) {
  const changelogs = new Set(manifestPaths().map((path) => `${dirname(path)}/CHANGELOG.md`));
  stageVersion(currentVersion(), version, destination);
  const expected = run('git', 'write-tree').trim();
  run('git', 'read-tree', 'HEAD');
  run('git', 'apply', '--cached', '--allow-empty', patch);

  const differences = run('git', 'diff-index', '--cached', '--no-renames', '--ignore-submodules=none', '-z', expected);
  const refused = [...differences.matchAll(/:\d+ (?<mode>\d+) \w+ (?<blob>\w+) \w+\0(?<path>[^\0]+)\0/g)]
    .map(({ groups }) => groups)
    .filter((file) => !(changelogs.has(file.path) ? file.mode === regularMode : isUsedChangeset(file)))
    .map(({ path }) => JSON.stringify(path));
  if (refused.length > 0) {
    throw new Error(`the build job's patch does more than release ${version}. It differs in ${refused.join(', ')}`);
  }
}

/** A release deletes its changesets. A prerelease moves them to `pre`, where they wait for the stable release. */
function isUsedChangeset({ blob, mode, path }) {
  if (!/^\.changeset\/(pre\/)?[^/]+\.md$/.test(path)) return false;
  if (mode === deletedMode) return true;
  const original = run('git', 'ls-tree', '--object-only', 'HEAD', '--', path.replace('/pre/', '/')).trim();
  return mode === regularMode && blob === original;
}
