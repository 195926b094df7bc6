import {
  bindMethods,
  boolean,
  ConclaveError,
  checkArgumentCount,
  checkOptions,
  integer,
  type Rules,
  toBytes,
  toLatin1,
} from '@conclave/formats';
import type { KeyRange, Revision } from '@conclave/protocol';
import type { Entry } from '../entries/entry.ts';
import { formatKey, type Key, KeySpace, type Selector, toListSelector } from '../entries/key-space.ts';
import type { SortedEntries } from './sorted-entries.ts';

/** The contents of a mirror at one revision. Iterates in key order. */
export interface MirrorView extends Iterable<Entry> {
  readonly revision: Revision;
  /** Number of keys. */
  readonly size: number;
  /**
   * Returns the entry for a key, or `null` if the key does not exist.
   * @throws `INVALID_ARGUMENT` if the key is outside the mirror's selectors.
   */
  get(key: Key): Entry | null;
  /** Returns the mirrored entries that match `selector`, in key order. A plain string is a prefix. Default: all. */
  list(selector?: Selector, options?: MirrorListOptions): Entry[];
}

/** Options for `MirrorView.list`. */
export interface MirrorListOptions {
  /** Maximum number of entries, at least 1. Default: no limit. */
  readonly limit?: number;
  /** Lists in descending key order. Default: `false`. */
  readonly reverse?: boolean;
}

const listRules: Rules<MirrorListOptions> = { limit: integer(1), reverse: boolean };

/** The key range [low, high) as Latin-1 strings. Open-ended if `high` is `null`. */
export interface NameRange {
  readonly low: string;
  readonly high: string | null;
}

const everything: NameRange = { low: '', high: null };

/** A mirror stores keys without the namespace prefix. */
const rootSpace = new KeySpace();

/**
 * Converts a selector to a range. `minName` replaces an empty lower bound, so that reserved keys are mirrored only if
 * selected explicitly.
 */
export function nameRange(selector: Selector, minName: string): NameRange {
  const { end, key }: KeyRange = rootSpace.range(selector);
  const low = toLatin1(key);
  if (end === null) return { low, high: `${low}\0` };
  return { low: low === '' ? minName : low, high: end.length === 0 ? null : toLatin1(end) };
}

export class View implements MirrorView {
  readonly revision: Revision;
  readonly entries: SortedEntries;
  readonly #mirrored: readonly NameRange[];
  readonly #minName: string;

  constructor(revision: Revision, entries: SortedEntries, mirrored: readonly NameRange[], minName: string) {
    bindMethods(this);
    this.revision = revision;
    this.entries = entries;
    this.#mirrored = mirrored;
    this.#minName = minName;
  }

  get size(): number {
    return this.entries.size;
  }

  get(key: Key): Entry | null {
    checkArgumentCount('get', arguments, 1);
    const name = toLatin1(toBytes(key, 'key'));
    if (!this.#mirrored.some(({ high, low }) => name >= low && (high === null || name < high))) {
      throw new ConclaveError('INVALID_ARGUMENT', `key ${formatKey(key)} is not mirrored`);
    }
    return this.entries.get(name);
  }

  list(selector?: Selector, options: MirrorListOptions = {}): Entry[] {
    checkArgumentCount('list', arguments, 2);
    checkOptions(options, listRules);
    const { limit = Number.POSITIVE_INFINITY, reverse = false } = options;
    const { high, low } = selector === undefined ? everything : nameRange(toListSelector(selector), this.#minName);
    const matches: Entry[] = [];
    for (const { entry } of this.entries.range(low, high, reverse)) {
      if (matches.length >= limit) break;
      matches.push(entry);
    }
    return matches;
  }

  *[Symbol.iterator](): Generator<Entry, void, void> {
    for (const { entry } of this.entries.range('', null, false)) yield entry;
  }

  with(revision: Revision, entries: SortedEntries): View {
    return new View(revision, entries, this.#mirrored, this.#minName);
  }
}
