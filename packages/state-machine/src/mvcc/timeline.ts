import type { Revision } from '@conclave/protocol';
import type { KeyNode } from './key-version.ts';

/** The segment length is a power of two, so that indexing is a shift and a mask. */
const segmentBits = 12;
const segmentLength = 2 ** segmentBits;
const segmentMask = segmentLength - 1;

/** Up to `segmentLength` changes. */
interface Segment {
  readonly revisions: Revision[];
  readonly nodes: KeyNode[];
}

/**
 * Key changes in revision order, at 16 bytes each. Watches use it to resume, and compaction uses it to find garbage
 * without scanning all keys. It is segmented because copying one large array would pause the member for tens of
 * milliseconds.
 */
export class Timeline {
  #segments: Segment[] = [];
  /** Number of changes dropped from the first segment. */
  #start = 0;
  #length = 0;

  /** Number of changes. */
  get length(): number {
    return this.#length;
  }

  append(revision: Revision, node: KeyNode): void {
    let last = this.#segments.at(-1);
    if (last === undefined || last.revisions.length === segmentLength) {
      last = { revisions: [], nodes: [] };
      this.#segments.push(last);
    }
    last.revisions.push(revision);
    last.nodes.push(node);
    this.#length += 1;
  }

  revision(index: number): Revision {
    const position = this.#start + index;
    return this.#segments[position >>> segmentBits]!.revisions[position & segmentMask]!;
  }

  node(index: number): KeyNode {
    const position = this.#start + index;
    return this.#segments[position >>> segmentBits]!.nodes[position & segmentMask]!;
  }

  /** Returns the index of the first change at or after `revision`. */
  find(revision: Revision): number {
    let low = 0;
    let high = this.#length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.revision(middle) < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Moves all changes from `earlier` to the front. They must precede this timeline's changes. */
  prepend(earlier: Timeline): void {
    if (earlier.length === 0) return;
    const merged = new Timeline();
    for (const source of [earlier, this])
      for (let i = 0; i < source.length; i++) merged.append(source.revision(i), source.node(i));
    this.#segments = merged.#segments;
    this.#start = 0;
    this.#length = merged.#length;
    earlier.drop(earlier.length);
  }

  /** Removes the first `count` changes. */
  drop(count: number): void {
    this.#start += count;
    this.#length -= count;
    const emptySegments = this.#start >>> segmentBits;
    if (emptySegments === 0) return;
    this.#segments.splice(0, emptySegments);
    this.#start &= segmentMask;
  }
}

/**
 * The sweep's progress within the compacted revision. That revision's changes stay in the timeline for watches, so
 * `handled` counts how many of them the sweep can skip.
 */
export class SweepCursor {
  revision: Revision = 0;
  handled = 0;

  moveTo(revision: Revision): void {
    if (revision === this.revision) return;
    this.revision = revision;
    this.handled = 0;
  }
}
