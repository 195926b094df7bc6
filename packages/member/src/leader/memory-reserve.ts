import { fairShare } from '@conclave/formats';

/** What one client has taken from the reserve. */
interface Loan {
  /** The client's memory in the state before its first response was charged to the reserve. */
  baseBytes: number;
  /** All that it has taken for responses, and the part that the state still holds. */
  takenBytes: number;
  responseBytes: number;
  keyBytes: number;
}

/** Memory for the commands that the leader accepts although there is no room for them. Clients share it fairly. */
export class MemoryReserve {
  readonly #loans = new Map<string, Loan>();
  #usedBytes = 0;

  /** Returns false if the command does not fit into its client's share of `limitBytes`. */
  take(
    payer: { readonly client: string; readonly bytes: number },
    { keyBytes, responseBytes }: Pick<Loan, 'keyBytes' | 'responseBytes'>,
    limitBytes: number,
  ): boolean {
    const bytes = keyBytes + responseBytes;
    if (bytes === 0) return true;
    const loan = this.#loans.get(payer.client) ?? {
      baseBytes: payer.bytes,
      takenBytes: 0,
      responseBytes: 0,
      keyBytes: 0,
    };
    const heldBytes = loan.responseBytes + loan.keyBytes;
    const shareBytes = heldBytes === 0 ? limitBytes - this.#usedBytes : fairShare(limitBytes, this.#usedBytes);
    if (heldBytes + bytes > shareBytes) return false;
    loan.takenBytes += responseBytes;
    loan.responseBytes += responseBytes;
    loan.keyBytes += keyBytes;
    this.#loans.set(payer.client, loan);
    this.#usedBytes += bytes;
    return true;
  }

  /**
   * Returns to the reserve what the state no longer holds: responses that have expired, or that the client has paid for
   * by freeing something else. `bytesOf` returns a client's memory, or `null` if the state has room for all of it.
   */
  settle(bytesOf: (client: string) => number | null): void {
    this.#usedBytes = 0;
    for (const [client, loan] of this.#loans) {
      const bytes = bytesOf(client);
      // A response that was just taken may not be applied yet, so a loan ends only when it is empty twice in a row.
      if (bytes === null || (bytes <= loan.baseBytes && loan.responseBytes + loan.keyBytes === 0)) {
        this.#loans.delete(client);
        continue;
      }
      loan.baseBytes = Math.min(loan.baseBytes, bytes);
      loan.responseBytes = Math.min(loan.takenBytes, bytes - loan.baseBytes);
      this.#usedBytes += loan.responseBytes + loan.keyBytes;
    }
  }
}
