import type { Observer } from '../observer.ts';
import { assertInvariant } from '../violation.ts';

/**
 * A read reflects every write and read that completed before it began. Since the log orders all writes, this amounts to
 * linearizability.
 */
export class FreshReads implements Observer {
  readonly name = 'reads are fresh';
  #known = 0;
  readonly #floors = new Map<number, number>();

  onWriteAcknowledged(index: number): void {
    this.#known = Math.max(this.#known, index);
  }

  onReadStart(read: number): void {
    this.#floors.set(read, this.#known);
  }

  onReadServed(read: number, appliedIndex: number): void {
    const floor = this.#floors.get(read) ?? 0;
    assertInvariant(
      appliedIndex >= floor,
      this.name,
      () => `read ${read} saw index ${appliedIndex}, but a client had already seen ${floor}`,
    );
    this.#floors.delete(read);
    this.#known = Math.max(this.#known, appliedIndex);
  }
}
