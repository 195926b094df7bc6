// Sorts all keys after a load. Comparing strings would miss the CPU cache twice per comparison, so this is a radix sort
// from the most significant digit. It packs three bytes of each key and its ID into one number, sorts the numbers, and
// repeats that with the next three bytes for each group of keys that are tied.
import { invariant } from '../errors.ts';
import type { KeyId } from './key-table.ts';

const bytesPerDigit = 3;
/** A digit takes 25 of a safe integer's 53 bits. */
const idRange = 2 ** 28;

/** Keys that agree in their first `depth` bytes. */
interface Group {
  readonly packed: Float64Array;
  readonly depth: number;
}

/** Sorts `ids` in place by their keys, which must be distinct. */
export function sortKeys(ids: KeyId[], nameOf: (id: KeyId) => string): void {
  invariant(
    ids.every((id) => id < idRange),
    `cannot sort more than ${idRange} keys`,
  );
  const packed = new Float64Array(ids);
  const groups: Group[] = [{ packed, depth: 0 }];
  for (let group = groups.pop(); group !== undefined; group = groups.pop()) {
    sortByDigit(group, nameOf);
    addTies(group, groups);
  }
  for (let i = 0; i < ids.length; i++) ids[i] = idOf(packed[i]!);
}

function sortByDigit({ depth, packed }: Group, nameOf: (id: KeyId) => string): void {
  let isSorted = true;
  for (let i = 0; i < packed.length; i++) {
    const id = idOf(packed[i]!);
    packed[i] = digitAt(nameOf(id), depth) * idRange + id;
    if (i > 0 && packed[i]! < packed[i - 1]!) isSorted = false;
  }
  if (!isSorted) packed.sort();
}

function addTies({ depth, packed }: Group, groups: Group[]): void {
  for (let start = 0, end = 1; start < packed.length; start = end++) {
    const nextDigit = packed[start]! - idOf(packed[start]!) + idRange;
    while (end < packed.length && packed[end]! < nextDigit) end++;
    if (end - start > 1) groups.push({ packed: packed.subarray(start, end), depth: depth + bytesPerDigit });
  }
}

/** Counts in base 257, so that the end of a key sorts before a zero byte. */
function digitAt(name: string, depth: number): number {
  let digit = 0;
  for (let i = depth; i < depth + bytesPerDigit; i++)
    digit = digit * 257 + (i < name.length ? name.charCodeAt(i) + 1 : 0);
  return digit;
}

function idOf(packed: number): KeyId {
  return (packed & (idRange - 1)) as KeyId;
}
