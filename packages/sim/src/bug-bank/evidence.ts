/** The highest probability with which a bug that is too rare may produce results that count as conclusive. */
const significance = 0.01;

/**
 * Returns whether `failures` failing seeds among `seeds` show that a search of `maxSeeds` finds the bug more often than
 * not. Seeds are independent, so the number of failures has a Poisson distribution.
 */
export function isConclusive(failures: number, seeds: number, maxSeeds: number): boolean {
  // The expected failures of a bug that exactly half of all searches find.
  const expected = (Math.LN2 * seeds) / maxSeeds;
  let probabilityOfFewer = 0;
  for (let count = 0, probability = Math.exp(-expected); count < failures; probability *= expected / ++count)
    probabilityOfFewer += probability;
  return 1 - probabilityOfFewer <= significance;
}
