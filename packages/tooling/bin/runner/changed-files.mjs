// Selects the test files that a change can affect. A fresh clone has no earlier results, so it runs them all.

import { repositoryFiles } from '../repository.mjs';
import { Dependencies } from './dependencies.mjs';
import { PassedBefore } from './passed-before.mjs';

/**
 * @param {string[]} paths
 * @returns {import('../run-tests.mjs').Selection}
 */
export function selectChanged(paths) {
  const files = repositoryFiles();
  if (files === null) return { paths, describe: () => ['Nothing was left out, because only Git can list the inputs.'] };
  const passedBefore = new PassedBefore(files);
  const dependencies = new Dependencies(files);
  const changed = paths
    .map((item) => ({ item, inputs: dependencies.inputsOf(item) }))
    .filter(({ inputs, item }) => !passedBefore.has(item, inputs));
  const unchanged = paths.length - changed.length;
  return {
    paths: changed.map(({ item }) => item),
    describe: () => (unchanged === 0 ? [] : [`Left out: ${unchanged} files that have passed with the same inputs.`]),
    remember: (hasPassed) => passedBefore.save(changed.map((test) => ({ ...test, hasPassed: hasPassed(test.item) }))),
  };
}
