import { limits } from '@conclave/protocol';

/** About how much memory a member needs to cache a result, apart from the result's own bytes. */
const resultOverheadBytes = 512;
/** A session may leave this much in the cluster. Acknowledging less would not be worth a write. */
export const maxKeptBytes = 4_096;

/**
 * Numbers a session's mutations, and tracks which of their results the cluster still caches for retries. The open
 * numbers span at most `maxSessionWindow`.
 */
export class SequenceLedger {
  #next = 1;
  #oldest = 1;
  readonly #open = new Set<number>();
  /** The memory of each result that the cluster has not dropped yet, by settled number. */
  readonly #kept = new Map<number, number>();
  #keptBytes = 0;
  #droppedBelow = 1;

  /** The cluster may forget all results below this sequence number. Never decreases. */
  get acknowledgedBelow(): number {
    while (this.#oldest < this.#next && !this.#open.has(this.#oldest)) this.#oldest++;
    return this.#oldest;
  }

  /** Whether another number fits in the window. */
  get hasRoom(): boolean {
    return this.#next < this.acknowledgedBelow + limits.maxSessionWindow;
  }

  /** Whether the cluster keeps more than `maxKeptBytes`, and could drop some of it. */
  get owesAcknowledgement(): boolean {
    return this.#keptBytes > maxKeptBytes && this.acknowledgedBelow > this.#droppedBelow;
  }

  take(): number {
    const sequence = this.#next++;
    this.#open.add(sequence);
    return sequence;
  }

  /** Records that the mutation will not be sent under this number again. Ignores a number that is not open. */
  settle(sequence: number, resultBytes: number): void {
    if (!this.#open.delete(sequence)) return;
    this.#kept.set(sequence, resultOverheadBytes + resultBytes);
    this.#keptBytes += resultOverheadBytes + resultBytes;
  }

  /** Records that the cluster has applied a mutation with this `acknowledgedBelow`. */
  dropped(below: number): void {
    for (; this.#droppedBelow < below; this.#droppedBelow++) {
      this.#keptBytes -= this.#kept.get(this.#droppedBelow) ?? 0;
      this.#kept.delete(this.#droppedBelow);
    }
  }
}
