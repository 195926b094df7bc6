import sorted from 'sorted-btree';

// sorted-btree is CommonJS, and Node.js wraps its default export once more than bundlers do.
const BTree: typeof sorted.default = 'default' in sorted ? sorted.default : sorted;

/** A map sorted by its Latin-1 string keys. */
export type SortedMap<V> = sorted.default<string, V>;

export function sortedMap<V>(): SortedMap<V> {
  return new BTree<string, V>(undefined, compareKeys);
}

function compareKeys(a: string, b: string): number {
  if (a < b) return -1;
  return a === b ? 0 : 1;
}
