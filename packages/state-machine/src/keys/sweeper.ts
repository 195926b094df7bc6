import { fromLatin1 } from '@conclave/formats';
import type { Revision } from '@conclave/protocol';
import { itemBytes } from '../item-bytes.ts';
import { slotsPerBlock } from '../mvcc/block-format.ts';
import type { BlockStore } from '../mvcc/block-store.ts';
import type { Version } from '../mvcc/version.ts';
import { VersionQueue } from '../mvcc/version-queue.ts';
import type { VersionStore } from '../mvcc/version-store.ts';
import { type ExtendedPrefixes, findChangedOwners, findExtendedPrefix, floorsOfOwners } from './extended-prefixes.ts';

export interface Sweep {
  /** Work added to the next checkpoint, in versions. A rewritten block counts as a full block of versions. */
  readonly removed: number;
  /** Whether sweeping is finished until the next compaction. */
  readonly done: boolean;
}

/** The history of one owner that only its extended retention keeps. */
export interface ExtendedHistory {
  readonly owner: Uint8Array;
  /** An estimate of its memory. */
  readonly bytes: number;
  /** Compacting at this revision removes the older half of its changes. */
  readonly middle: Revision;
}

/** The history that clients can still read. Floors only rise, so sweeping to an outdated horizon is safe. */
interface Horizon {
  readonly floor: Revision;
  readonly prefixes: ExtendedPrefixes;
}

/** One owner's versions that have left the store's version queue. */
interface Deferred {
  readonly versions: VersionQueue;
  bytes: number;
}

/**
 * Removes versions that were replaced at or before their key's floor, and deletions before it. A deletion exactly at
 * the floor stays, because a watch that resumes there must see it (etcd#18089).
 */
export class Sweeper {
  readonly #keys: VersionStore;
  readonly #blocks: BlockStore;
  /** By owner. */
  readonly #deferred = new Map<string, Deferred>();
  /** The horizon of the current or last pass. */
  #horizon: Horizon = { floor: 0, prefixes: [] };
  #pass: Iterator<number, void> | null = null;

  constructor(keys: VersionStore, blocks: BlockStore) {
    this.#keys = keys;
    this.#blocks = blocks;
  }

  get extendedHistories(): ExtendedHistory[] {
    return [...this.#deferred].map(([owner, { bytes, versions }]) => {
      const { end, start } = versions;
      const middle = start === end ? 0 : this.#keys.revision(versions.at(Math.floor((start + end) / 2))) + 1;
      return { owner: fromLatin1(owner), bytes, middle };
    });
  }

  isSweptTo(floor: Revision, prefixes: ExtendedPrefixes): boolean {
    return this.#pass === null && floor === this.#horizon.floor && prefixes === this.#horizon.prefixes;
  }

  /** Continues sweeping until about `maxVersions` have been visited or removed. */
  sweep(floor: Revision, prefixes: ExtendedPrefixes, maxVersions: number): Sweep {
    const horizon = { floor, prefixes };
    let removed = 0;
    for (let visited = 0; visited < maxVersions && removed < maxVersions; visited++) {
      if (this.isSweptTo(floor, prefixes)) return { removed, done: true };
      this.#pass ??= this.#sweepTo(horizon);
      const { done, value } = this.#pass.next();
      if (done === true) this.#pass = null;
      else removed += value;
    }
    return { removed, done: false };
  }

  /** Yields the number of removed versions after each step. Each key's versions are removed oldest first. */
  *#sweepTo(horizon: Horizon): Generator<number, void> {
    const { floor, prefixes } = horizon;
    const { byRevision } = this.#keys;
    const changedOwners = findChangedOwners(this.#horizon.prefixes, prefixes);
    this.#horizon = horizon;
    yield* this.#reassign([...changedOwners]);

    const compactedEnd = byRevision.find(floor);
    while (byRevision.start < compactedEnd) yield this.#expireOrDefer(byRevision.shift());

    // Versions exactly at a floor stay in their queue, but the versions before them can no longer be read.
    const floors = floorsOfOwners(prefixes);
    for (const [owner, deferred] of this.#deferred) {
      const { versions } = deferred;
      const expiredEnd = versions.find(floors.get(owner)!);
      while (versions.start < expiredEnd) yield this.#expire(this.#take(deferred));
      for (const version of versions.versionsOf(floors.get(owner)!)) yield this.#removePrevious(version);
    }
    for (const version of byRevision.versionsOf(floor)) {
      const owner = this.#ownerOf(version);
      yield owner !== null && floors.get(owner)! < floor ? 0 : this.#removePrevious(version);
    }

    for (const _ of this.#blocks.rewriteSparseBlocks()) yield slotsPerBlock;
  }

  /** Passes the owners' deferred versions to their new owners, if any. Merging the queues keeps them in order. */
  *#reassign(owners: readonly string[]): Generator<number, void> {
    const queues = owners
      .flatMap((owner) => this.#deferred.get(owner)?.versions ?? [])
      .filter(({ end, start }) => start < end);
    for (const owner of owners) this.#deferred.delete(owner);
    const firstRevision = (queue: VersionQueue): Revision => this.#keys.revision(queue.at(queue.start));
    while (queues.length > 0) {
      const oldest = queues.reduce((a, b) => (firstRevision(a) <= firstRevision(b) ? a : b));
      yield this.#expireOrDefer(oldest.shift());
      if (oldest.start === oldest.end) queues.splice(queues.indexOf(oldest), 1);
    }
  }

  #expireOrDefer(version: Version): number {
    const owner = this.#ownerOf(version);
    if (owner === null) return this.#expire(version);
    const deferred = this.#deferred.getOrInsertComputed(owner, () => ({
      versions: new VersionQueue((item) => this.#keys.revision(item)),
      bytes: 0,
    }));
    deferred.versions.push(version);
    deferred.bytes += this.#bytesFreedBy(version);
    return 0;
  }

  #take(deferred: Deferred): Version {
    const version = deferred.versions.shift();
    deferred.bytes -= this.#bytesFreedBy(version);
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

  #ownerOf(version: Version): string | null {
    return findExtendedPrefix(this.#horizon.prefixes, this.#keys.key(version))?.owner ?? null;
  }
}
