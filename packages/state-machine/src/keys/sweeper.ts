import type { Revision } from '@conclave/protocol';
import { itemBytes } from '../item-bytes.ts';
import { slotsPerBlock } from '../mvcc/block-format.ts';
import type { BlockStore } from '../mvcc/block-store.ts';
import { RevisionTimeline } from '../mvcc/timeline.ts';
import type { Version } from '../mvcc/version.ts';
import type { VersionStore } from '../mvcc/version-store.ts';
import { type ExtendedPrefix, hasExtendedRetention, type RetentionRecord } from './retention.ts';

export interface Sweep {
  /** Work added to the next checkpoint, in versions. A rewritten block counts as a full block of versions. */
  readonly removed: number;
  /** Whether sweeping is finished until the next compaction. */
  readonly done: boolean;
}

/** The history that only its extended retention keeps. */
export interface ExtendedHistory {
  /** An estimate of its memory. */
  readonly bytes: number;
  /** Compacting at this revision removes the older half of its changes. */
  readonly middle: Revision;
}

/** The history that clients can still read. Floors only rise, so sweeping to an outdated horizon is safe. */
interface Horizon {
  readonly floor: Revision;
  /** The floor for keys under `prefixes`. At most `floor`. */
  readonly extendedFloor: Revision;
  readonly prefixes: readonly ExtendedPrefix[];
}

/**
 * Removes versions that were replaced at or before their key's floor, and deletions before it. A deletion exactly at
 * the floor stays, because a watch that resumes there must see it (etcd#18089).
 */
export class Sweeper {
  readonly #keys: VersionStore;
  readonly #blocks: BlockStore;
  /** Versions of extended-retention keys that have left the store's timeline. */
  readonly #extended: RevisionTimeline;
  #extendedBytes = 0;
  /** The horizon of the current or last pass. */
  #horizon: Horizon = { floor: 0, extendedFloor: 0, prefixes: [] };
  #pass: Iterator<number, void> | null = null;

  constructor(keys: VersionStore, blocks: BlockStore) {
    this.#keys = keys;
    this.#blocks = blocks;
    this.#extended = new RevisionTimeline((version) => keys.revision(version));
  }

  get extendedHistory(): ExtendedHistory {
    const { end, start } = this.#extended;
    const middle = start === end ? 0 : this.#keys.revision(this.#extended.at(Math.floor((start + end) / 2))) + 1;
    return { bytes: this.#extendedBytes, middle: Math.min(middle, this.#horizon.floor) };
  }

  /** Continues sweeping until about `maxVersions` have been visited or removed. */
  sweep(floor: Revision, { extendedFrom, prefixes }: RetentionRecord, maxVersions: number): Sweep {
    const horizon = { floor, extendedFloor: Math.min(floor, extendedFrom), prefixes };
    let removed = 0;
    for (let visited = 0; visited < maxVersions && removed < maxVersions; visited++) {
      if (this.#pass === null && isSameHorizon(horizon, this.#horizon)) return { removed, done: true };
      this.#pass ??= this.#sweepTo(horizon);
      const { done, value } = this.#pass.next();
      if (done === true) this.#pass = null;
      else removed += value;
    }
    return { removed, done: false };
  }

  /** Yields the number of removed versions after each step. Each key's versions are removed oldest first. */
  *#sweepTo(horizon: Horizon): Generator<number, void> {
    const { extendedFloor, floor, prefixes } = horizon;
    const { timeline } = this.#keys;
    const extended = this.#extended;
    const hasNewPrefixes = prefixes !== this.#horizon.prefixes;
    this.#horizon = horizon;
    // A key may have lost its extended retention, so each deferred version goes through the queue once.
    const recheckEnd = hasNewPrefixes ? extended.end : extended.start;
    while (extended.start < recheckEnd) yield this.#expireOrDefer(this.#takeDeferred());

    const compactedEnd = timeline.find(floor);
    while (timeline.start < compactedEnd) yield this.#expireOrDefer(timeline.shift());

    const expiredEnd = extended.find(extendedFloor);
    while (extended.start < expiredEnd) yield this.#expire(this.#takeDeferred());

    // Versions exactly at a floor stay in their queue, but the versions before them can no longer be read.
    for (const version of extended.versionsOf(extendedFloor)) yield this.#removePrevious(version);
    for (const version of timeline.versionsOf(floor)) {
      const keepsHistory = extendedFloor < floor && this.#isExtended(version);
      yield keepsHistory ? 0 : this.#removePrevious(version);
    }

    for (const _ of this.#blocks.rewriteSparseBlocks()) yield slotsPerBlock;
  }

  #expireOrDefer(version: Version): number {
    if (!this.#isExtended(version)) return this.#expire(version);
    this.#extended.push(version);
    this.#extendedBytes += this.#bytesFreedBy(version);
    return 0;
  }

  #takeDeferred(): Version {
    const version = this.#extended.shift();
    this.#extendedBytes -= this.#bytesFreedBy(version);
    return version;
  }

  /** A put frees the put that it replaced, if any. A deletion also frees itself and the key's name. */
  #bytesFreedBy(version: Version): number {
    const keys = this.#keys;
    if (keys.isPut(version)) return keys.createRevision(version) === keys.revision(version) ? 0 : itemBytes.version;
    return 2 * itemBytes.version + itemBytes.key + keys.key(version).length;
  }

  /** Handles a version below its floor. A put stays until the version that replaces it reaches the floor. */
  #expire(version: Version): number {
    const removed = this.#removePrevious(version);
    if (this.#keys.isPut(version)) return removed;
    this.#keys.remove(version);
    return removed + 1;
  }

  #removePrevious(version: Version): number {
    const previous = this.#keys.previous(version);
    if (previous === null) return 0;
    this.#keys.remove(previous);
    return 1;
  }

  #isExtended(version: Version): boolean {
    return hasExtendedRetention(this.#horizon, this.#keys.key(version));
  }
}

function isSameHorizon(a: Horizon, b: Horizon): boolean {
  return a.floor === b.floor && a.extendedFloor === b.extendedFloor && a.prefixes === b.prefixes;
}
