const slabLength = 65_536;
/** Above this size, copying costs more than allocating, so the slab gains nothing. */
const maxSliceLength = 4_096;

/**
 * A bump allocator for small encodings. In V8, allocating a typed array of more than 64 bytes takes about a
 * microsecond, which is more than encoding a request.
 *
 * One live slice retains its whole slab, so the slices of one allocator must be released at about the same time.
 */
export class SlabAllocator {
  #slab: Uint8Array = new Uint8Array(0);
  #used = 0;

  /** Returns `length` zeroed bytes. The underlying `ArrayBuffer` may be shared with other slices. */
  allocate(length: number): Uint8Array {
    if (length > maxSliceLength) return new Uint8Array(length);
    if (this.#used + length > this.#slab.length) {
      this.#slab = new Uint8Array(slabLength);
      this.#used = 0;
    }
    this.#used += length;
    return this.#slab.subarray(this.#used - length, this.#used);
  }

  copy(source: Uint8Array): Uint8Array {
    const copy = this.allocate(source.length);
    copy.set(source);
    return copy;
  }
}

/** For requests, responses and frames, which are in flight only briefly. */
export const messageSlabs: SlabAllocator = new SlabAllocator();
