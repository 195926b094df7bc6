/** A power of two. The table is kept at most half full, so probe sequences stay short. */
const minSlots = 16;
/** Tables up to this size never shrink, because many of them fill and drain on every event loop turn. */
const minShrinkSlots = 1_024;
/** 2^32 divided by the golden ratio. Fibonacci hashing spreads consecutive IDs across the table. */
const hashMultiplier = 0x9e37_79b1;

/**
 * A hash table with linear probing for short-lived entries, such as in-flight requests by ID.
 *
 * Under constant insertion and deletion, V8 keeps rehashing a `Map` into a new backing table, and each old table points
 * to the next. Once one of them is promoted to the old generation, that chain keeps deleted entries alive until the
 * next major GC. In a read workload, this retained a third of a client's allocations. `IdMap` keeps no reference to a
 * deleted entry.
 *
 * The hash has no secret, so an untrusted party must not choose the IDs.
 */
export class IdMap<T> {
  /** 0 marks a free slot. */
  #ids: number[] = [];
  #values: (T | undefined)[] = [];
  #size = 0;
  #shift = 32;

  get size(): number {
    return this.#size;
  }

  get(id: number): T | undefined {
    return this.#size === 0 ? undefined : this.#values[this.#findSlot(id)];
  }

  /** `id` must be a positive integer. */
  set(id: number, value: T): void {
    if (this.#size * 2 >= this.#ids.length) this.#resize(Math.max(minSlots, this.#ids.length * 2));
    const slot = this.#findSlot(id);
    if (this.#ids[slot] === 0) this.#size++;
    this.#ids[slot] = id;
    this.#values[slot] = value;
  }

  /** Removes an entry and returns its value. */
  delete(id: number): T | undefined {
    if (this.#size === 0) return undefined;
    const slot = this.#findSlot(id);
    const value = this.#values[slot];
    if (this.#ids[slot] === 0) return undefined;
    this.#size--;
    this.#free(slot);
    // Release the memory after a burst.
    if (this.#ids.length > minShrinkSlots && this.#size * 8 < this.#ids.length) this.#resize(this.#ids.length / 2);
    return value;
  }

  /** Returns a copy of the entries, sorted by ID. Too slow for hot paths. */
  entries(): readonly (readonly [id: number, value: T])[] {
    const entries: (readonly [number, T])[] = [];
    for (const [slot, id] of this.#ids.entries()) if (id !== 0) entries.push([id, this.#values[slot] as T]);
    return entries.toSorted(([a], [b]) => a - b);
  }

  /** Returns a copy of the values, sorted by ID. */
  values(): readonly T[] {
    return this.entries().map(([, value]) => value);
  }

  /** Returns the slot that holds `id`, or the free slot where it belongs. */
  #findSlot(id: number): number {
    const ids = this.#ids;
    const mask = ids.length - 1;
    let slot = this.#homeSlot(id);
    while (ids[slot] !== id && ids[slot] !== 0) slot = (slot + 1) & mask;
    return slot;
  }

  #homeSlot(id: number): number {
    return Math.imul(id, hashMultiplier) >>> this.#shift;
  }

  /** Backward-shift deletion: moves displaced entries into the gap so that lookups still reach them. */
  #free(slot: number): void {
    const ids = this.#ids;
    const mask = ids.length - 1;
    let gap = slot;
    for (let next = (gap + 1) & mask; ids[next] !== 0; next = (next + 1) & mask) {
      const displacement = (next - this.#homeSlot(ids[next] as number)) & mask;
      if (displacement < ((next - gap) & mask)) continue;
      ids[gap] = ids[next] as number;
      this.#values[gap] = this.#values[next];
      gap = next;
    }
    ids[gap] = 0;
    this.#values[gap] = undefined;
  }

  #resize(slots: number): void {
    const ids = this.#ids;
    const values = this.#values;
    this.#ids = Array.from({ length: slots }, () => 0);
    this.#values = this.#ids.map(() => undefined);
    this.#shift = Math.clz32(slots - 1);
    this.#size = 0;
    for (const [slot, id] of ids.entries()) if (id !== 0) this.set(id, values[slot] as T);
  }
}
