import type { Output } from '@conclave/core';
import type { Driver } from '@conclave/core/testing/driver.ts';
import type { Ledger } from '../ledger.ts';
import type { Observer } from '../observer.ts';
import { assertInvariant } from '../violation.ts';

/** Two logs with an entry of the same index and term are equal up to it (Raft, figure 3). */
export class LogMatching implements Observer {
  readonly name = 'log matching';
  readonly #ledger: Ledger;
  /** The expected hash of the log up to each entry, by index and then by term. */
  readonly #chains: Map<number, number>[] = [];

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  onOutput(host: Driver, { persist }: Output): void {
    const chain = this.#ledger.memoryOf(host.id);
    for (const { index, term } of persist?.entries ?? []) {
      const byTerm = (this.#chains[index] ??= new Map<number, number>());
      const expected = byTerm.getOrInsert(term, chain[index] as number);
      assertInvariant(
        expected === chain[index],
        this.name,
        () => `entry ${index} of term ${term} has a different prefix on ${host.id}`,
      );
    }
  }
}

/** A leader never replaces or removes an entry of its own log (Raft, figure 3). */
export class LeaderAppendOnly implements Observer {
  readonly name = 'leader append-only';
  readonly #tails = new Map<number, number>();

  onStart(host: Driver): void {
    const { base, entries } = host.disk;
    this.#tails.set(host.id, base.index + entries.length);
  }

  onOutput(host: Driver, { persist }: Output): void {
    if (persist === null) return;
    const tail = this.#tails.get(host.id) ?? 0;
    const first = persist.entries[0]?.index ?? tail + 1;
    const isLeader = host.node?.state.role === 'leader';
    assertInvariant(
      !isLeader || first > tail,
      this.name,
      () => `leader ${host.id} overwrote entries ${first}..${tail}`,
    );
    this.#tails.set(host.id, persist.tail);
  }
}
