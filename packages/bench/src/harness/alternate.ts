/**
 * Measures each variant once per round, and returns its results in the order of the rounds.
 *
 * A shared machine's speed drifts, so only results of the same round are comparable. Every other round runs backward,
 * so that no variant always follows the same one and inherits its background work.
 */
export async function alternate<Variant extends string, Result>(
  variants: readonly Variant[],
  rounds: number,
  measure: (variant: Variant, round: number) => Promise<Result>,
): Promise<Record<Variant, Result[]>> {
  const results = {} as Record<Variant, Result[]>;
  for (let round = 0; round < rounds; round++) {
    for (const variant of round % 2 === 0 ? variants : variants.toReversed())
      (results[variant] ??= []).push(await measure(variant, round));
  }
  return results;
}
