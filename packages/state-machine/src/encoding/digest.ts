import type { Hash64 } from './hash.ts';

/** Order-independent hash of a set of records. Members at the same log index must have the same state digest. */
export interface Digest {
  /** Number of records. */
  readonly count: number;
  /** Sums of the high and low halves of the record checksums, modulo 2^32. */
  readonly high: number;
  readonly low: number;
}

/** Maintains a digest while records come and go. */
export class RunningDigest {
  #count = 0;
  #high = 0;
  #low = 0;

  constructor(start?: Digest) {
    if (start !== undefined) [this.#count, this.#high, this.#low] = [start.count, start.high | 0, start.low | 0];
  }

  get value(): Digest {
    return { count: this.#count, high: this.#high >>> 0, low: this.#low >>> 0 };
  }

  add(checksum: Hash64): void {
    this.#count += 1;
    this.#high = (this.#high + checksum.high) | 0;
    this.#low = (this.#low + checksum.low) | 0;
  }

  subtract(checksum: Hash64): void {
    this.#count -= 1;
    this.#high = (this.#high - checksum.high) | 0;
    this.#low = (this.#low - checksum.low) | 0;
  }
}

export function isSameDigest(a: Digest, b: Digest): boolean {
  return a.count === b.count && a.high === b.high && a.low === b.low;
}
