interface Interval {
  readonly call_ns: number;
  readonly return_ns: number;
}

/**
 * Pairs each operation with the one that has the highest rank among those that returned before it began. Leaves out an
 * operation if none had returned by then.
 */
export function* withHighestEarlier<T extends Interval>(
  operations: readonly T[],
  rankOf: (operation: T) => number,
): Generator<readonly [operation: T, earlier: T]> {
  const byReturn = operations.toSorted((a, b) => a.return_ns - b.return_ns);
  let returned = 0;
  let highest: T | undefined;
  for (const operation of operations.toSorted((a, b) => a.call_ns - b.call_ns)) {
    for (; returned < byReturn.length; returned++) {
      const earlier = byReturn[returned] as T;
      if (earlier.return_ns >= operation.call_ns) break;
      if (highest === undefined || rankOf(earlier) > rankOf(highest)) highest = earlier;
    }
    if (highest !== undefined) yield [operation, highest];
  }
}
