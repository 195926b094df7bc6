// Selects the test files that a change can affect. A fresh clone has no earlier results, so it runs them all.

import { repositoryFiles } from '../repository.mjs';
import { Dependencies } from './dependencies.mjs';
import { PassedBefore } from './passed-before.mjs';

/**
 * Returns the files to run, and a function that saves their results. Returns `null` without Git, which lists the inputs.
 *
 * @param {readonly string[]} paths
 * @returns {{ paths: string[], remember: (hasPassed: (path: string) => boolean) => void } | null}
 */
export function selectChanged(paths) {
  const files = repositoryFiles();
  if (files === null) return null;
  const passedBefore = new PassedBefore(files);
  const dependencies = new Dependencies(files);
  const changed = paths
    .map((item) => ({ item, inputs: dependencies.inputsOf(item) }))
    .filter(({ inputs, item }) => !passedBefore.has(item, inputs));
  return {
    paths: changed.map(({ item }) => item),
    remember: (hasPassed) => passedBefore.save(changed.map((test) => ({ ...test, hasPassed: hasPassed(test.item) }))),
  };
}
