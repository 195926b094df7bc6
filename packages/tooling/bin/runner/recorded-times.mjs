// How long each slow test took on a machine with two cores. `npm run test:only -- --record PART` updates the file.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { root } from '../repository.mjs';
import { hasLowPriority, phaseOf, stageOf } from './stages.mjs';

const file = join(root, 'packages/tooling/test-times.json');
/** @type {Record<string, [wallSeconds: number, cpuSeconds: number]>} */
const recorded = JSON.parse(readFileSync(file, 'utf8'));
/** For a new test. Most take less. */
const assumed = [60, 30];

/** On average, a run keeps this many cores busy, with this many processes. */
const busyCores = 1.7;
const concurrentJobs = 3;

export function wallSecondsOf(path) {
  return (recorded[path] ?? assumed)[0];
}

function cpuSecondsOf(path) {
  return (recorded[path] ?? assumed)[1];
}

/** Returns the time that the files take if they run together. */
export function estimateSeconds(paths) {
  const phases = [...new Set(paths.map(phaseOf))].map((phase) => paths.filter((path) => phaseOf(path) === phase));
  return sum(phases.map((files) => Math.max(sum(files.map(shareOf)), ...files.map(lengthOf))));
}

/** A file with a low priority waits for the CPU as long as others run, so its wall time overstates its length. */
function lengthOf(path) {
  return hasLowPriority(path) ? Math.min(wallSecondsOf(path), 2 * cpuSecondsOf(path)) : wallSecondsOf(path);
}

/** Returns the seconds by which a file lengthens a run of many. */
function shareOf(path) {
  return Math.max(lengthOf(path) / concurrentJobs, cpuSecondsOf(path) / busyCores);
}

/** @param {readonly import('./test-processes.mjs').Usage[]} usages */
export function recordTimes(usages) {
  const toSeconds = (ms) => Math.ceil(ms / 1_000);
  for (const { cpuMs, files, wallMs } of usages)
    recorded[relative(root, files[0])] = [wallMs, cpuMs ?? 0].map(toSeconds);
  const paths = Object.keys(recorded).filter((path) => stageOf(path) !== 'fast' && existsSync(join(root, path)));
  const lines = paths.toSorted().map((path) => `  "${path}": [${recorded[path].join(', ')}]`);
  writeFileSync(file, `{\n${lines.join(',\n')}\n}\n`);
}

function sum(numbers) {
  return numbers.reduce((total, number) => total + number, 0);
}
