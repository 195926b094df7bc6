/** Maps between key numbers and key names for one run. */
export class Keys {
  readonly #prefix: string;
  readonly count: number;

  constructor(prefix: string, count: number) {
    this.#prefix = prefix;
    this.count = count;
  }

  /** Zero-pads the number so that names sort numerically. `name(count)` is the exclusive end of the range. */
  name(key: number): string {
    return this.#prefix + String(key).padStart(7, '0');
  }

  parse(name: string): number {
    return Number(name.slice(this.#prefix.length));
  }

  random(): number {
    return Math.floor(Math.random() * this.count);
  }

  /** Returns a random key from the worker's own partition. */
  randomOwnedBy(worker: number, workers: number): number {
    const ownedCount = Math.floor((this.count - 1 - worker) / workers) + 1;
    return worker + workers * Math.floor(Math.random() * ownedCount);
  }
}
