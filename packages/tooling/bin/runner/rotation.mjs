// Selects the slow tests for a run of CI. A suite runs if its inputs have changed, or if it has its turn. All other
// tests always run. The choice depends only on the history, because CI may get a clone without a remote.
import { git, repositoryFiles } from '../repository.mjs';
import { Dependencies } from './dependencies.mjs';
import { commonInputs, suites, turns } from './suites.mjs';

/** Without CONCLAVE_TEST_BASE, the commits of this many hours before HEAD count as one change. */
const changeHours = 4;

/**
 * @param {string[]} paths
 * @returns {import('../run-tests.mjs').Selection}
 */
export function selectInRotation(paths) {
  const base = process.env.CONCLAVE_TEST_BASE || findBase();
  const changed = base === undefined ? null : git('diff', '--name-only', '--no-renames', base, '--');
  if (changed === null) return { paths, notes: ['Nothing was left out, because the base of this change is unknown.'] };
  const turn = Number(git('rev-list', '--count', 'HEAD')[0]) % turns;

  const dependencies = new Dependencies(repositoryFiles());
  const always = paths.filter((path) => !suites.some(({ tests }) => isIn(tests, path)));
  const alwaysCovered = new Set(dependencies.importsOf(always));
  const selected = new Set(always);
  const notes = [`This commit has turn ${turn}. Its changes are those since ${base.slice(0, 8)}.`];
  for (const suite of suites) {
    const tests = paths.filter((path) => isIn(suite.tests, path));
    if (tests.length === 0) continue;
    const ownCode = dependencies.importsOf(tests).filter((path) => !alwaysCovered.has(path));
    const cause = changed.find((path) => isIn([...commonInputs, ...suite.tests, ...suite.inputs, ...ownCode], path));
    if (cause === undefined && suite.turn !== turn) {
      notes.push(`Left out until turn ${suite.turn}: ${suite.name} (${suite.tests.join(', ')})`);
      continue;
    }
    notes.push(`Ran ${suite.name}, because ${cause === undefined ? 'it has its turn' : `${cause} has changed`}.`);
    for (const path of tests) selected.add(path);
  }
  return { paths: paths.filter((path) => selected.has(path)), notes };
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
