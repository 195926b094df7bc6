const slabBytes = 262_144;
/** Enough for the checkpoint in flight and the next one, even under a load of large values. */
const maxFreeSlabs = 32;

/**
 * Reuses the buffers of one `BinaryWriter`. They live until a checkpoint is durable, which is long enough to reach V8's
 * old generation, and every 64 MB of such buffers cause a full garbage collection.
 */
export class SlabPool {
  readonly #free: Uint8Array[] = [];
  /** Oldest first. The writer is filling the last one. */
  readonly #used: Uint8Array[] = [];
  #released = 0;

  /** The sequence number of the slab that is being filled, or -1 before the first. */
  get current(): number {
    return this.#released + this.#used.length - 1;
  }

  /** Returns a slab with arbitrary contents. An oversized one has room to spare, so that its record can grow. */
  allocate(minBytes: number): Uint8Array {
    const slab =
      minBytes > slabBytes ? new Uint8Array(minBytes + slabBytes) : (this.#free.pop() ?? new Uint8Array(slabBytes));
    this.#used.push(slab);
    return slab;
  }

  /** Allows the slabs before an earlier value of `current` to be overwritten. */
  releaseBefore(sequence: number): void {
    for (const slab of this.#used.splice(0, sequence - this.#released)) {
      this.#released += 1;
      if (slab.length === slabBytes && this.#free.length < maxFreeSlabs) this.#free.push(slab);
    }
  }
}
