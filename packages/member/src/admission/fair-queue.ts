/** Identifies a source of items, such as a connection. */
export type Source = object | string | number;

/** A queue that is FIFO for each source and round-robin across sources, which get equal shares by count and weight. */
export class FairQueue<Item> {
  /** The first source in the map is served next. */
  readonly #sources = new Map<Source, Item[]>();
  readonly #weightOf: (item: Item) => number;
  #length = 0;
  #weight = 0;

  constructor(weightOf: (item: Item) => number = () => 1) {
    this.#weightOf = weightOf;
  }

  get length(): number {
    return this.#length;
  }

  /** Total weight of the queued items. */
  get weight(): number {
    return this.#weight;
  }

  /** Adds an item at `position` among those of its source, or else after them. */
  add(source: Source, item: Item, position?: number): void {
    const queue = this.#sources.get(source);
    if (queue === undefined) this.#sources.set(source, [item]);
    else if (position === undefined) queue.push(item);
    else queue.splice(position, 0, item);
    this.#length++;
    this.#weight += this.#weightOf(item);
  }

  /** Takes up to `max` items and `maxWeight`. The last item may exceed the weight, so oversized items never starve. */
  take(max: number, maxWeight: number, weightOf: (item: Item) => number = this.#weightOf): Item[] {
    const taken: Item[] = [];
    // Limit what each source contributes per visit, so that the first source cannot fill the batch.
    const share = Math.max(1, Math.floor(max / this.#sources.size));
    const shareWeight = maxWeight / this.#sources.size;
    let weight = 0;
    // A source with items left moves to the end of the map, where the loop reaches it again.
    for (const [source, queue] of this.#sources) {
      if (taken.length >= max || weight >= maxWeight) break;
      const limit = Math.min(share, max - taken.length, queue.length);
      const weightLimit = weight + Math.min(shareWeight, maxWeight - weight);
      let count = 0;
      while (count < limit && weight < weightLimit) weight += weightOf(queue[count++] as Item);
      for (const item of queue.splice(0, count)) taken.push(item);
      this.#sources.delete(source);
      if (queue.length > 0) this.#sources.set(source, queue);
    }
    this.#subtract(taken);
    return taken;
  }

  /** Takes the oldest item of the next source. Returns `null` if there is none. */
  takeOne(): Item | null {
    for (const [source, queue] of this.#sources) {
      const taken = queue.splice(0, 1);
      this.#sources.delete(source);
      if (queue.length > 0) this.#sources.set(source, queue);
      this.#subtract(taken);
      return taken[0] ?? null;
    }
    return null;
  }

  *items(): Iterable<Item> {
    for (const queue of this.#sources.values()) yield* queue;
  }

  /** Removes one item, if `source` has it. */
  delete(source: Source, item: Item): void {
    const queue = this.#sources.get(source) ?? [];
    const index = queue.indexOf(item);
    if (index === -1) return;
    this.#subtract(queue.splice(index, 1));
    if (queue.length === 0) this.#sources.delete(source);
  }

  removeSource(source: Source): Item[] {
    const items = this.#sources.get(source) ?? [];
    this.#sources.delete(source);
    this.#subtract(items);
    return items;
  }

  remove(matches: (item: Item) => boolean): Item[] {
    const removed: Item[] = [];
    for (const [source, queue] of this.#sources) {
      const kept = queue.filter((item) => !matches(item));
      if (kept.length === queue.length) continue;
      for (const item of queue) if (matches(item)) removed.push(item);
      if (kept.length === 0) this.#sources.delete(source);
      else this.#sources.set(source, kept);
    }
    this.#subtract(removed);
    return removed;
  }

  #subtract(items: readonly Item[]): void {
    this.#length -= items.length;
    for (const item of items) this.#weight -= this.#weightOf(item);
  }
}
