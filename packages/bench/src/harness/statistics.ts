/** Returns NaN for an empty list. */
export function median(values: readonly number[]): number {
  return percentile(values, 50);
}

/** Interpolates linearly between ranks. Returns NaN for an empty list. */
export function percentile(values: readonly number[], percent: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  const rank = ((sorted.length - 1) * percent) / 100;
  const below = sorted[Math.floor(rank)];
  const above = sorted[Math.ceil(rank)];
  if (below === undefined || above === undefined) return Number.NaN;
  return below + (above - below) * (rank - Math.floor(rank));
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

/** Returns the longest gap between acknowledgements that ends after `disruptionMs`, counting up to `endMs`. */
export function longestGapAfter(acknowledgedMs: readonly number[], disruptionMs: number, endMs: number): number {
  let longestMs = 0;
  let lastMs: number | null = null;
  for (const nowMs of [...acknowledgedMs.toSorted((a, b) => a - b), endMs]) {
    if (lastMs !== null && nowMs > disruptionMs) longestMs = Math.max(longestMs, nowMs - lastMs);
    lastMs = nowMs;
  }
  return longestMs;
}
