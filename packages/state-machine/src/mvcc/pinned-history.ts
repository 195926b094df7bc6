import type { Revision } from '@conclave/protocol';
import type { RevisionOrigin } from '../checkpoint/history-record.ts';
import type { KeyNode, KeyVersion } from './key-version.ts';

export interface PinnedChange {
  readonly node: KeyNode;
  readonly version: KeyVersion;
  /** The put that this change replaced or deleted. */
  readonly previous: KeyVersion | null;
}

export interface PinnedRevision {
  readonly revision: Revision;
  readonly origin: RevisionOrigin;
  readonly changes: readonly PinnedChange[];
}

/** Revisions that are not in a durable checkpoint yet, oldest first. The checkpoint interval bounds their number. */
export class PinnedHistory {
  #revisions: PinnedRevision[] = [];
  /** Number of leading revisions that have been encoded. */
  #encoded = 0;

  get length(): number {
    return this.#revisions.length;
  }

  push(revision: PinnedRevision): void {
    this.#revisions.push(revision);
  }

  find(revision: Revision): PinnedRevision | undefined {
    const revisions = this.#revisions;
    let low = 0;
    let high = revisions.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (revisions[middle]!.revision < revision) low = middle + 1;
      else high = middle;
    }
    const candidate = revisions[low];
    return candidate?.revision === revision ? candidate : undefined;
  }

  /** Returns the revisions that still need encoding and marks them as encoded. */
  takeUnencoded(): readonly PinnedRevision[] {
    const unencoded = this.#revisions.slice(this.#encoded);
    this.#encoded = this.#revisions.length;
    return unencoded;
  }

  /** Frees the in-memory values of revisions that are now durable. */
  releaseUpTo(revision: Revision): void {
    let count = 0;
    for (const pinned of this.#revisions) {
      if (pinned.revision > revision) break;
      for (const change of pinned.changes) change.version.value = null;
      count += 1;
    }
    if (count === 0) return;
    this.#revisions = this.#revisions.slice(count);
    this.#encoded -= count;
  }

  /** Returns the newest durable revision, or `last` if nothing is pinned. */
  durableBefore(last: Revision): Revision {
    const first = this.#revisions[0];
    return first === undefined ? last : first.revision - 1;
  }
}
