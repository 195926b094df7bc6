import { partitionPoint } from '@conclave/formats';
import type { Revision } from '@conclave/protocol';
import type { Version } from './version.ts';

const pageLength = 4_096;

/**
 * A queue of versions in revision order, at 4 bytes each. Watches use it to resume, and compaction uses it to find
 * garbage without scanning all keys. A version keeps its position while earlier ones leave.
 */
export class VersionQueue {
  readonly #revisionOf: (version: Version) => Revision;
  readonly #pages: Int32Array[] = [];
  /** Position of the first element of the first page. */
  #base = 0;
  #start = 0;
  #end = 0;

  constructor(revisionOf: (version: Version) => Revision) {
    this.#revisionOf = revisionOf;
  }

  /** Position of the oldest version. */
  get start(): number {
    return this.#start;
  }

  /** Position after the newest version. */
  get end(): number {
    return this.#end;
  }

  at(position: number): Version {
    const index = position - this.#base;
    return this.#pages[Math.floor(index / pageLength)]![index % pageLength] as Version;
  }

  /** Returns the position of the first version at or after `revision`, or `end`. */
  find(revision: Revision): number {
    return partitionPoint(this.#start, this.#end, (position) => this.#revisionOf(this.at(position)) < revision);
  }

  /** Returns the versions of `revision`, in the order in which they were written. */
  versionsOf(revision: Revision): Version[] {
    const versions: Version[] = [];
    const [start, end] = [this.find(revision), this.find(revision + 1)];
    for (let position = start; position < end; position++) versions.push(this.at(position));
    return versions;
  }

  push(version: Version): void {
    const index = (this.#end - this.#base) % pageLength;
    if (index === 0) this.#pages.push(new Int32Array(pageLength));
    this.#pages[this.#pages.length - 1]![index] = version;
    this.#end += 1;
  }

  /** Removes and returns the oldest version, which must exist. */
  shift(): Version {
    const version = this.at(this.#start);
    this.#start += 1;
    if (this.#start - this.#base === pageLength) {
      this.#pages.shift();
      this.#base = this.#start;
    }
    return version;
  }
}
