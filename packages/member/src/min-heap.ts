/** A binary heap whose first item is the one that `isBefore` all others. */
export class MinHeap<Item> {
  readonly #isBefore: (a: Item, b: Item) => boolean;
  #items: Item[] = [];

  constructor(isBefore: (a: Item, b: Item) => boolean) {
    this.#isBefore = isBefore;
  }

  get size(): number {
    return this.#items.length;
  }

  get first(): Item | undefined {
    return this.#items[0];
  }

  push(item: Item): void {
    const items = this.#items;
    let position = items.length;
    while (position > 0) {
      const parent = (position - 1) >>> 1;
      if (!this.#isBefore(item, items[parent]!)) break;
      items[position] = items[parent]!;
      position = parent;
    }
    items[position] = item;
  }

  removeFirst(): void {
    const items = this.#items;
    const last = items.pop()!;
    if (items.length === 0) return;
    let position = 0;
    for (let child = 1; child < items.length; child = 2 * position + 1) {
      if (child + 1 < items.length && this.#isBefore(items[child + 1]!, items[child]!)) child++;
      if (!this.#isBefore(items[child]!, last)) break;
      items[position] = items[child]!;
      position = child;
    }
    items[position] = last;
  }

  /** Removes all items, and returns them in no particular order. */
  takeAll(): Item[] {
    const items = this.#items;
    this.#items = [];
    return items;
  }
}
