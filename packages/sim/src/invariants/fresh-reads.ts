import type { Observer } from '../observer.ts';
import { assertInvariant } from '../violation.ts';

/**
 * A read reflects every write and read that completed before it began. Since the log orders all writes, this amounts to
 * linearizability.
 */
export class FreshReads implements Observer {
  readonly name = 'reads are fresh';
  #highestObserved = 0;
  readonly #minIndexes = new Map<number, number>();

  onWriteAcknowledged(index: number): void {
    this.#highestObserved = Math.max(this.#highestObserved, index);
  }

  onReadStart(read: number): void {
    this.#minIndexes.set(read, this.#highestObserved);
  }

  onReadServed(read: number, appliedIndex: number): void {
    const minIndex = this.#minIndexes.get(read) ?? 0;
    assertInvariant(
      appliedIndex >= minIndex,
      this.name,
      () => `read ${read} saw index ${appliedIndex}, but a client had already seen ${minIndex}`,
    );
    this.#minIndexes.delete(read);
    this.#highestObserved = Math.max(this.#highestObserved, appliedIndex);
  }
}
