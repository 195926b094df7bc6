// Finds the tests of the change that CI is checking. It reads only the history, because the clone may have no remote.
import { git, repositoryFiles } from '../repository.mjs';
import { Dependencies } from './dependencies.mjs';
import { suites } from './suites.mjs';

/** Without CONCLAVE_TEST_BASE, the commits of this many hours before HEAD count as one change. */
const changeHours = 4;

/**
 * Returns the tests that depend on a changed file. The fewer tests depend on that file, the earlier they come, so a
 * changed test precedes those that only share a changed library. Ties keep their order.
 *
 * @param {readonly string[]} paths
 */
export function findAffectedTests(paths) {
  const base = process.env.CONCLAVE_TEST_BASE || findBase();
  const changed = base === undefined ? null : git('diff', '--name-only', '--no-renames', base, '--');
  if (changed === null) return [];
  const dependencies = new Dependencies(repositoryFiles());
  const causes = new Map(
    paths.map((path) => {
      const imported = new Set(dependencies.importsOf([path]));
      const inputs = suites.filter(({ tests }) => isIn(tests, path)).flatMap((suite) => suite.inputs);
      return [path, new Set(changed.filter((file) => imported.has(file) || isIn(inputs, file)))];
    }),
  );
  const dependents = new Map(changed.map((file) => [file, paths.filter((path) => causes.get(path).has(file)).length]));
  const rankOf = (path) => Math.min(...[...causes.get(path)].map((file) => dependents.get(file)));
  return paths.filter((path) => causes.get(path).size > 0).toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Returns GitHub's number of this run. Elsewhere, the number of commits stands in for it. */
export function findRunNumber() {
  return Number(process.env.GITHUB_RUN_NUMBER || (git('rev-list', '--count', 'HEAD')?.[0] ?? 0));
}

/** Returns `undefined` if the history does not reach back far enough. */
function findBase() {
  const [headSeconds] = git('log', '-1', '--format=%ct') ?? [];
  if (headSeconds === undefined) return undefined;
  const before = new Date((Number(headSeconds) - changeHours * 3_600) * 1_000).toISOString();
  return git('rev-list', '-1', '--first-parent', `--before=${before}`, 'HEAD')?.[0];
}

function isIn(prefixes, path) {
  return prefixes.some((prefix) => path.startsWith(prefix));
}
