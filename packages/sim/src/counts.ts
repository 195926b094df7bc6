/** How often each fault, operation or check has occurred in a run. */
export type Counts = Readonly<Record<string, number>>;

/** Adds up the counters of several parts. `initial` names those that must be present even without a part. */
export function sumCounts(parts: readonly { readonly counts?: Counts }[], initial: Counts = {}): Counts {
  const totals = { ...initial };
  for (const { counts = {} } of parts) {
    for (const [name, count] of Object.entries(counts)) totals[name] = (totals[name] ?? 0) + count;
  }
  return totals;
}
