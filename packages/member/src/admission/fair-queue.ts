type Lane = object | string;

/** First in, first out within each lane. The lanes take turns, and get equal shares by number and by weight. */
export class FairQueue<Item> {
  /** In the order of their turns. */
  readonly #lanes = new Map<Lane, Item[]>();
  readonly #weightOf: (item: Item) => number;
  #length = 0;

  constructor(weightOf: (item: Item) => number) {
    this.#weightOf = weightOf;
  }

  get length(): number {
    return this.#length;
  }

  add(lane: Lane, item: Item): void {
    const queue = this.#lanes.get(lane);
    if (queue === undefined) this.#lanes.set(lane, [item]);
    else queue.push(item);
    this.#length++;
  }

  /** Takes up to `max` items and `maxWeight`. The last item may exceed the weight, so that none is too large. */
  take(max: number, maxWeight: number): Item[] {
    const taken: Item[] = [];
    // What one lane may give at a time, so that a turn ends with the lanes as even as they began.
    const share = Math.max(1, Math.floor(max / this.#lanes.size));
    const shareWeight = maxWeight / this.#lanes.size;
    let weight = 0;
    // A lane that has given goes to the end of the round, or out of it.
    for (const [lane, queue] of this.#lanes) {
      if (taken.length >= max || weight >= maxWeight) break;
      const most = Math.min(share, max - taken.length, queue.length);
      const upTo = weight + Math.min(shareWeight, maxWeight - weight);
      let given = 0;
      while (given < most && weight < upTo) weight += this.#weightOf(queue[given++] as Item);
      for (const item of queue.splice(0, given)) taken.push(item);
      this.#lanes.delete(lane);
      if (queue.length > 0) this.#lanes.set(lane, queue);
    }
    this.#length -= taken.length;
    return taken;
  }

  *items(): Iterable<Item> {
    for (const queue of this.#lanes.values()) yield* queue;
  }

  hasLane(lane: Lane): boolean {
    return this.#lanes.has(lane);
  }

  removeLane(lane: Lane): Item[] {
    const items = this.#lanes.get(lane) ?? [];
    this.#lanes.delete(lane);
    this.#length -= items.length;
    return items;
  }

  remove(unwanted: (item: Item) => boolean): Item[] {
    const removed: Item[] = [];
    for (const [lane, queue] of this.#lanes) {
      const kept = queue.filter((item) => !unwanted(item));
      if (kept.length === queue.length) continue;
      for (const item of queue) if (unwanted(item)) removed.push(item);
      if (kept.length === 0) this.#lanes.delete(lane);
      else this.#lanes.set(lane, kept);
    }
    this.#length -= removed.length;
    return removed;
  }
}
