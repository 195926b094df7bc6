// Sorts all keys after a load. Comparing strings would miss the CPU cache twice per comparison, so this is a radix sort
// from the most significant byte. It reads each key once per three bytes, and otherwise works on typed arrays.
import type { Steps } from '../steps.ts';
import type { KeyId } from './key-table.ts';

/** Smaller groups fit in the CPU cache, so they are sorted by comparing their keys. */
const minRadixKeys = 16;
const keysPerStep = 8_192;
const bytesPerWord = 3;
/** A byte is stored plus one, so that the end of a key sorts before a zero byte. */
const digitBits = 9;
const digitValues = 257;

/** The positions [start, end) hold keys that agree in their first `depth` bytes. */
interface Group {
  readonly start: number;
  readonly end: number;
  readonly depth: number;
}

/** Sorts `ids` in place by their keys, which must be distinct. */
export function* sortKeys(ids: KeyId[], nameOf: (id: KeyId) => string): Steps<void> {
  const sorter = new RadixSorter(ids, nameOf);
  const groups: Group[] = [{ start: 0, end: ids.length, depth: 0 }];
  let visited = 0;
  for (let group = groups.pop(); group !== undefined; group = groups.pop()) {
    const size = group.end - group.start;
    if (size < minRadixKeys) sorter.insertionSort(group);
    else groups.push(...sorter.split(group));
    visited += size;
    if (visited < keysPerStep) continue;
    visited = 0;
    yield;
  }
}

class RadixSorter {
  readonly #ids: KeyId[];
  readonly #nameOf: (id: KeyId) => string;
  /** The next few bytes of the key at each position. */
  readonly #words: Int32Array;
  /** For each digit, the next position to fill and the end of its keys. */
  readonly #next = new Int32Array(digitValues);
  readonly #ends = new Int32Array(digitValues);

  constructor(ids: KeyId[], nameOf: (id: KeyId) => string) {
    this.#ids = ids;
    this.#nameOf = nameOf;
    this.#words = new Int32Array(ids.length);
  }

  insertionSort({ end, start }: Group): void {
    for (let i = start + 1; i < end; i++) {
      for (let j = i; j > start && this.#nameAt(j) < this.#nameAt(j - 1); j--) this.#swap(j, j - 1);
    }
  }

  /** Orders a group by its next byte ("American flag sort"), and returns the groups that are still tied. */
  split(group: Group): Group[] {
    const { depth, end, start } = group;
    if (depth % bytesPerWord === 0) this.#readWords(group);
    const shift = (depth % bytesPerWord) * digitBits;
    const [next, ends] = [this.#next, this.#ends.fill(0)];
    for (let i = start; i < end; i++) ends[this.#digitAt(i, shift)]! += 1;
    const ties: Group[] = [];
    for (let digit = 0, position = start; digit < digitValues; digit++) {
      const count = ends[digit]!;
      if (count > 1) ties.push({ start: position, end: position + count, depth: depth + 1 });
      if (count === end - start) return ties;
      next[digit] = position;
      position += count;
      ends[digit] = position;
    }
    for (let digit = 0; digit < digitValues; digit++) {
      for (let i = next[digit]!; i < ends[digit]!; i = next[digit]!) this.#swap(i, next[this.#digitAt(i, shift)]!++);
    }
    return ties;
  }

  #readWords({ depth, end, start }: Group): void {
    for (let i = start; i < end; i++) {
      const name = this.#nameAt(i);
      let word = 0;
      for (let at = Math.min(name.length, depth + bytesPerWord) - 1; at >= depth; at--) {
        word = (word << digitBits) | (name.charCodeAt(at) + 1);
      }
      this.#words[i] = word;
    }
  }

  #nameAt(position: number): string {
    return this.#nameOf(this.#ids[position]!);
  }

  #digitAt(position: number, shift: number): number {
    return (this.#words[position]! >>> shift) & ((1 << digitBits) - 1);
  }

  #swap(a: number, b: number): void {
    const id = this.#ids[a]!;
    const word = this.#words[a]!;
    this.#ids[a] = this.#ids[b]!;
    this.#words[a] = this.#words[b]!;
    this.#ids[b] = id;
    this.#words[b] = word;
  }
}
