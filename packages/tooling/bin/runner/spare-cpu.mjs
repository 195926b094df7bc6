// Some tests compute, while others mostly wait for an election or a TTL. A fixed concurrency would either leave cores
// idle or starve the clusters of a slow machine, so the runner starts more processes only while a core has time.
import { availableParallelism, cpus } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';

/** This many jobs always run, even on a busy machine. */
const minJobs = 2;
/** Bounds the load when all waiting tests resume at once, as the heaviest do when their image has been built. */
const maxJobs = Math.ceil(1.5 * availableParallelism());
/** Long enough for the job that started last to show its load. */
const sampleMs = 250;
const minIdleCores = 0.4;

/**
 * Starts `work` for each item in order, and returns the results in that order.
 *
 * @template Item, Result
 * @param {readonly Item[]} items
 * @param {(item: Item) => Promise<Result>} work
 * @returns {Promise<Result[]>}
 */
export async function mapOnSpareCpu(items, work) {
  const jobs = [];
  const running = new Set();
  for (const item of items) {
    while (running.size >= minJobs) {
      const hasSpareCpu = await Promise.race([measureSpareCpu(), ...running]);
      if (hasSpareCpu === true && running.size < maxJobs) break;
    }
    const job = work(item);
    const ended = job.then(() => void running.delete(ended));
    jobs.push(job);
    running.add(ended);
  }
  return Promise.all(jobs);
}

async function measureSpareCpu() {
  const before = idleMs();
  await delay(sampleMs);
  return (idleMs() - before) / sampleMs >= minIdleCores;
}

function idleMs() {
  return cpus().reduce((sum, { times }) => sum + times.idle, 0);
}
