import sorted from 'sorted-btree';

// sorted-btree is CommonJS, and Node.js wraps its default export once more than bundlers do.
type BTreeClass = typeof sorted extends { readonly default: infer Class } ? Class : typeof sorted;
const BTree: BTreeClass = 'default' in sorted ? sorted.default : sorted;

/** A map sorted by its keys, which are numbers or Latin-1 strings. */
export type SortedMap<K extends number | string, V> = InstanceType<typeof BTree<K, V>>;

export function sortedMap<K extends number | string, V>(): SortedMap<K, V> {
  return new BTree<K, V>(undefined, compareKeys);
}

function compareKeys<K extends number | string>(a: K, b: K): number {
  if (a < b) return -1;
  return a === b ? 0 : 1;
}
