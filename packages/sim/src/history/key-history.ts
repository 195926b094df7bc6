/** A change to one key. `value` is null for a deletion. */
export interface Change {
  readonly key: string;
  readonly value: string | null;
  /** The previous value. `null` if there was none or it was compacted, and absent if it is unknown. */
  readonly previous?: string | null;
}

export interface Revision {
  readonly revision: number;
  readonly changes: readonly Change[];
  readonly author: string | null;
}

/** A key with its value and modification revision. */
export interface Item {
  readonly key: string;
  readonly revision: number;
  readonly value: string;
}

/** One key, or a test for keys. */
export type Selection = string | ((key: string) => boolean);

export interface Version {
  readonly revision: number;
  /** `null` if the key was deleted. */
  readonly value: string | null;
}

/**
 * What really happened to the keys, against which the rules judge what clients observed. The simulator fills it from
 * the applied log, and the harness from a member's dump.
 */
export class KeyHistory {
  /** The cluster may have forgotten the revisions up to this one. This history keeps them. */
  compacted = 0;
  readonly #isWhole: boolean;
  readonly #revisions: Revision[] = [];
  readonly #versions = new Map<string, Version[]>();

  /** If `firstRevision` is above 1, the value of a key before its first change is unknown. */
  constructor(firstRevision = 1) {
    this.#isWhole = firstRevision === 1;
  }

  /** The last revision that changed a key, or 0. */
  get lastRevision(): number {
    return this.#revisions.at(-1)?.revision ?? 0;
  }

  /** Adds the next revision, and derives the previous value of each change. */
  append(revision: number, changes: readonly Change[], author: string | null = null): void {
    const withPrevious = changes.map(({ key, value }): Change => {
      const versions = this.#versions.getOrInsert(key, []);
      const last = versions.at(-1);
      versions.push({ revision, value });
      return last === undefined && !this.#isWhole ? { key, value } : { key, value, previous: last?.value ?? null };
    });
    this.#revisions.push({ revision, changes: withPrevious, author });
  }

  at(revision: number): Revision | undefined {
    const found = this.#revisions[this.#positionOf(revision)];
    return found?.revision === revision ? found : undefined;
  }

  /** Returns the revisions from `first` up to and including `last`. */
  between(first: number, last: number): readonly Revision[] {
    return this.#revisions.slice(this.#positionOf(first), this.#positionOf(last + 1));
  }

  /** Returns all changes to the key, oldest first. */
  versionsOf(key: string): readonly Version[] {
    return this.#versions.get(key) ?? [];
  }

  /** Returns the key as it was at `revision`, or `null` if it did not exist. */
  itemAt(key: string, revision: number): Item | null {
    const version = this.versionsOf(key).findLast((candidate) => candidate.revision <= revision);
    if (version === undefined || version.value === null) return null;
    return { key, revision: version.revision, value: version.value };
  }

  /** Returns the selected keys as they were at `revision`, sorted by key. */
  itemsAt(selection: Selection, revision: number): Item[] {
    const keys =
      typeof selection === 'string' ? [selection] : [...this.#versions.keys()].filter((key) => selection(key));
    return keys.toSorted().flatMap((key) => this.itemAt(key, revision) ?? []);
  }

  /** Returns the position of the first revision at or after `revision`. */
  #positionOf(revision: number): number {
    let [low, high] = [0, this.#revisions.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#revisions[middle] as Revision).revision < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
