import { compareBytes, type KeyRange } from '@conclave/protocol';
import { behindAll, RangeIndex } from './range-index.ts';

/** Latin-1: one character a byte, so that bytes are compared and looked up as strings. */
export function keyText(key: Uint8Array): string {
  let text = '';
  for (const byte of key) text += String.fromCharCode(byte);
  return text;
}

export function selects({ end, key: from }: KeyRange, key: Uint8Array): boolean {
  if (end === null) return compareBytes(from, key) === 0;
  return compareBytes(from, key) <= 0 && (end.length === 0 || compareBytes(key, end) < 0);
}

const firstUnreserved = Uint8Array.of(1);

/** As a range query reads it: a range that begins at the empty key begins behind the reserved keys, which are had only by naming them. */
export function behindReserved(range: KeyRange): KeyRange {
  return range.end !== null && range.key.length === 0 ? { key: firstUnreserved, end: range.end } : range;
}

/** The same keys, each once, in order: ranges that overlap or touch become one. */
export function merged(ranges: readonly KeyRange[]): KeyRange[] {
  const sorted = ranges
    .filter((range) => !isEmpty(range))
    .toSorted((a, b) => compareBytes(a.key, b.key) || (a.end === null ? -1 : 1));
  const result: KeyRange[] = [];
  for (const range of sorted) {
    const last = result.at(-1);
    if (last === undefined || !continues(last, range)) result.push(range);
    else result[result.length - 1] = { key: last.key, end: laterEnd(last, range) };
  }
  return result;
}

function isEmpty({ end, key }: KeyRange): boolean {
  return end !== null && end.length > 0 && compareBytes(key, end) >= 0;
}

/** Whether `next`, which does not begin before `range`, begins inside it or right where it ends. */
function continues({ end, key }: KeyRange, next: KeyRange): boolean {
  if (end === null) return compareBytes(key, next.key) === 0;
  return (
    end.length === 0 || compareBytes(next.key, end) < 0 || (next.end !== null && compareBytes(next.key, end) === 0)
  );
}

function laterEnd(a: KeyRange, b: KeyRange): Uint8Array | null {
  if (b.end === null) return a.end;
  if (a.end === null) return b.end;
  if (a.end.length === 0 || b.end.length === 0) return new Uint8Array();
  return compareBytes(a.end, b.end) >= 0 ? a.end : b.end;
}

/**
 * Who selects a key. Single keys are looked up, ranges are found by an index; equal ranges are one entry, however many have them. So the cost of an event
 * grows with those who want it, and hardly with those who do not.
 */
export class Selection<T> {
  readonly #keys = new Map<string, Set<T>>();
  readonly #ranges = new RangeIndex<Set<T>>();

  add(range: KeyRange, one: T): void {
    const there = this.#at(range);
    if (there !== undefined) {
      there.add(one);
      return;
    }
    if (range.end === null) this.#keys.set(keyText(range.key), new Set([one]));
    else if (!isEmpty(range)) this.#ranges.insert(spanOf(range.key, range.end), new Set([one]));
  }

  remove(range: KeyRange, one: T): void {
    const there = this.#at(range);
    there?.delete(one);
    if (there?.size !== 0) return;
    if (range.end === null) this.#keys.delete(keyText(range.key));
    else this.#ranges.remove(spanOf(range.key, range.end));
  }

  #at({ end, key }: KeyRange): Set<T> | undefined {
    return end === null ? this.#keys.get(keyText(key)) : this.#ranges.get(spanOf(key, end));
  }

  get isEmpty(): boolean {
    return this.#keys.size === 0 && this.#ranges.isEmpty;
  }

  /** Calls `found` for each one that selects `key`; more than once for one that selects it more than once. */
  match(key: Uint8Array, found: (one: T) => void): void {
    const text = keyText(key);
    const together = (those: ReadonlySet<T>): void => {
      for (const one of those) found(one);
    };
    const exact = this.#keys.get(text);
    if (exact !== undefined) together(exact);
    this.#ranges.match(text, together);
  }
}

function spanOf(key: Uint8Array, end: Uint8Array): { readonly start: string; readonly end: string } {
  return { start: keyText(key), end: end.length === 0 ? behindAll : keyText(end) };
}
