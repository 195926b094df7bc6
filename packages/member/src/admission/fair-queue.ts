/** Identifies a source of items, such as a connection. */
export type Source = object | string | number;

/** A queue that is FIFO within each flow and round-robin across flows, which get equal shares by count and weight. */
export class FairQueue<Item> {
  /** The first flow in the map is served next. */
  readonly #flows = new Map<Source, Item[]>();
  readonly #weightOf: (item: Item) => number;
  #length = 0;
  #weight = 0;

  constructor(weightOf: (item: Item) => number) {
    this.#weightOf = weightOf;
  }

  get length(): number {
    return this.#length;
  }

  /** Total weight of the queued items. */
  get weight(): number {
    return this.#weight;
  }

  add(flow: Source, item: Item): void {
    const queue = this.#flows.get(flow);
    if (queue === undefined) this.#flows.set(flow, [item]);
    else queue.push(item);
    this.#length++;
    this.#weight += this.#weightOf(item);
  }

  /** Takes up to `max` items and `maxWeight`. The last item may exceed the weight, so oversized items never starve. */
  take(max: number, maxWeight: number): Item[] {
    const taken: Item[] = [];
    // Limit what each flow contributes per visit, so that the first flow cannot fill the batch.
    const share = Math.max(1, Math.floor(max / this.#flows.size));
    const shareWeight = maxWeight / this.#flows.size;
    let weight = 0;
    // A flow with items left moves to the end of the map, where the loop reaches it again.
    for (const [flow, queue] of this.#flows) {
      if (taken.length >= max || weight >= maxWeight) break;
      const limit = Math.min(share, max - taken.length, queue.length);
      const weightLimit = weight + Math.min(shareWeight, maxWeight - weight);
      let count = 0;
      while (count < limit && weight < weightLimit) weight += this.#weightOf(queue[count++] as Item);
      for (const item of queue.splice(0, count)) taken.push(item);
      this.#flows.delete(flow);
      if (queue.length > 0) this.#flows.set(flow, queue);
    }
    this.#length -= taken.length;
    this.#weight -= weight;
    return taken;
  }

  *items(): Iterable<Item> {
    for (const queue of this.#flows.values()) yield* queue;
  }

  hasFlow(flow: Source): boolean {
    return this.#flows.has(flow);
  }

  removeFlow(flow: Source): Item[] {
    const items = this.#flows.get(flow) ?? [];
    this.#flows.delete(flow);
    this.#subtract(items);
    return items;
  }

  remove(matches: (item: Item) => boolean): Item[] {
    const removed: Item[] = [];
    for (const [flow, queue] of this.#flows) {
      const kept = queue.filter((item) => !matches(item));
      if (kept.length === queue.length) continue;
      for (const item of queue) if (matches(item)) removed.push(item);
      if (kept.length === 0) this.#flows.delete(flow);
      else this.#flows.set(flow, kept);
    }
    this.#subtract(removed);
    return removed;
  }

  #subtract(items: readonly Item[]): void {
    this.#length -= items.length;
    for (const item of items) this.#weight -= this.#weightOf(item);
  }
}
