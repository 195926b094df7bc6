/** Returns the first index in [low, high) where `isBefore` is false, or `high`. It must stay false from there on. */
export function partitionPoint(low: number, high: number, isBefore: (index: number) => boolean): number {
  while (low < high) {
    const middle = low + ((high - low) >>> 1);
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Inserts the `added` items into a list that is sorted by `keyOf`, and returns that list. */
export function insertSorted<T>(list: T[], added: Iterable<T>, keyOf: (item: T) => string): T[] {
  for (const item of added) {
    const position = partitionPoint(0, list.length, (index) => keyOf(list[index]!) < keyOf(item));
    list.splice(position, 0, item);
  }
  return list;
}
