import type { Driver } from '@conclave/core/testing/driver.ts';
import type { Ledger } from '../ledger.ts';
import type { Observer } from '../observer.ts';
import { assertInvariant } from '../violation.ts';

/** After the cluster heals, every acknowledged write is on every member's disk. */
export class DurableAcknowledgements implements Observer {
  readonly name = 'acknowledged writes are durable';
  readonly #ledger: Ledger;
  readonly #acknowledged = new Map<number, number>();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  onWriteAcknowledged(index: number): void {
    const chain = this.#ledger.committed[index]?.chain;
    assertInvariant(chain !== undefined, this.name, () => `${index} was acknowledged but never committed`);
    this.#acknowledged.set(index, chain as number);
  }

  onEnd(members: readonly Driver[]): void {
    for (const [index, chain] of this.#acknowledged) {
      for (const host of members) {
        const isOnDisk = this.#ledger.diskOf(host.id)[index] === chain;
        assertInvariant(isOnDisk, this.name, () => `write ${index} is missing on the disk of ${host.id}`);
      }
    }
  }
}
