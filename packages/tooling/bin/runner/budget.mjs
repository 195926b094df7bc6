// Fills a time budget with slow tests: those that always run, those of the current change, and the others in turn.
import { findAffectedTests, findRunNumber } from './current-change.mjs';
import { estimateSeconds, wallSecondsOf } from './recorded-times.mjs';
import { hasLowPriority } from './stages.mjs';
import { alwaysRun } from './suites.mjs';

/** The length of a turn, in recorded time. More tests make more turns, and never a longer one. */
const turnSeconds = 9 * 60;
/** A batch is planned for this share of the time that is left, because the estimates are rough. */
const plannedShare = 0.85;

/**
 * @param {readonly string[]} paths
 * @param {() => number} secondsLeft Returns the rest of the budget.
 * @returns {import('../run-tests.mjs').Selection}
 */
export function selectWithinBudget(paths, secondsLeft) {
  const required = paths.filter((path) => Object.values(alwaysRun).includes(path));
  const turns = splitIntoTurns(paths.filter((path) => !required.includes(path)));
  const turn = findRunNumber() % turns.length;
  const inTurn = [...turns.slice(turn), ...turns.slice(0, turn)].flat();
  const affected = findAffectedTests(inTurn);
  const waiting = new Set(inTurn);
  const budgetSeconds = secondsLeft();
  let expectedSeconds = estimateSeconds(required);

  function nextBatch() {
    // A faster machine does not shorten the tests that wait for timers. It gets more batches instead.
    const slowdown = Math.max(1, (budgetSeconds - secondsLeft()) / Math.max(1, expectedSeconds));
    const seconds = (plannedShare * secondsLeft()) / slowdown;
    const batch = [];
    const take = (candidates, limitSeconds) => {
      for (const path of candidates) {
        if (!waiting.has(path) || estimateSeconds([...batch, path]) > limitSeconds) continue;
        waiting.delete(path);
        batch.push(path);
      }
    };
    // A large change leaves room for the turn, or else the other tests might never run.
    take(affected, Math.max(seconds - turnSeconds, seconds / 4));
    take([...turns[turn], ...affected, ...inTurn], seconds);
    expectedSeconds += estimateSeconds(batch);
    return batch;
  }

  const count = (files) => `${files.filter((path) => !waiting.has(path)).length} of ${files.length}`;
  const describe = () => [
    ...paths.filter((path) => waiting.has(path)).map((path) => `Left out: ${path}`),
    `Selected ${count(affected)} files that the change affects.`,
    `Selected ${count(turns[turn])} files in turn ${turn + 1} of ${turns.length}.`,
  ];
  return { paths: required, nextBatch, limitSecondsOf, describe };
}

/** A test that hangs must time out and fail before the end of the budget stops it. */
function limitSecondsOf(path) {
  return (hasLowPriority(path) ? 10 : 4) * 60 + 3 * wallSecondsOf(path);
}

/** Keeps neighbors together, because they share work such as packing. A longer test gets a turn of its own. */
function splitIntoTurns(paths) {
  const turns = [[]];
  for (const path of paths) {
    const turn = turns.find((files) => files.length === 0 || estimateSeconds([...files, path]) <= turnSeconds);
    if (turn === undefined) turns.push([path]);
    else turn.push(path);
  }
  return turns;
}
