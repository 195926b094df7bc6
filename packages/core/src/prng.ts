/** Injected randomness, which makes runs reproducible. The sequence must differ after each restart (see reads.ts). */
export interface Prng {
  /** Returns a float in [0, 1). */
  next(): number;
}

/** Returns an integer in [low, high). */
export function integerBetween(prng: Prng, low: number, high: number): number {
  return low + Math.floor(prng.next() * (high - low));
}
