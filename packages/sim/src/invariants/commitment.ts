import type { Configuration, Entry, Index, Output } from '@conclave/core';
import type { Driver } from '@conclave/core/testing/driver.ts';
import type { Ledger } from '../ledger.ts';
import type { Observer } from '../observer.ts';
import { assertInvariant } from '../violation.ts';
import { isQuorum } from './quorum.ts';

/**
 * All members commit the same entries (State Machine Safety, Raft figure 3), and each entry is on a quorum of disks
 * when it is first committed.
 */
export class Commitment implements Observer {
  readonly name = 'commitment';
  readonly #ledger: Ledger;
  readonly #checkedIndexes = new Map<number, number>();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  onStart(host: Driver): void {
    this.#checkedIndexes.set(host.id, 0);
  }

  /** Checks after every input, because the next one may change the configuration that the leader used. */
  onStep(host: Driver): void {
    const state = host.node?.state;
    if (state?.role !== 'leader') return;
    const { committed } = this.#ledger;
    while (committed.length <= state.log.committed) this.#recordCommit(host, committed.length, state.configuration);
  }

  onOutput(host: Driver): void {
    const state = host.node?.state;
    if (state === undefined) return;
    const chain = this.#ledger.memoryOf(host.id);
    const { committed } = this.#ledger;
    for (let index = (this.#checkedIndexes.get(host.id) ?? 0) + 1; index <= state.log.committed; index++) {
      const hash = chain[index];
      assertInvariant(
        committed[index]?.chain === hash,
        this.name,
        () => `${host.id} committed a conflicting entry at ${index}`,
      );
    }
    this.#checkedIndexes.set(host.id, state.log.committed);
  }

  #recordCommit(host: Driver, index: number, configuration: Configuration): void {
    const chain = this.#ledger.memoryOf(host.id)[index] as number;
    const state = host.node?.state;
    const inTerm = state?.term ?? 0;
    const holders = [...this.#ledger.disk].filter(([, disk]) => disk[index] === chain).map(([member]) => member);
    assertInvariant(
      chain !== undefined && isQuorum(configuration, new Set(holders)),
      'committed on a durable majority',
      () =>
        `${host.id} committed ${index} in term ${inTerm}, on ${holders.join(', ')} of ${JSON.stringify(configuration)}`,
    );
    this.#ledger.committed[index] = { chain, inTerm, term: state?.log.termAt(index as Index) ?? 0 };
  }
}

/** A leader's log holds every entry committed in an earlier term (Raft, figure 3). */
export class LeaderCompleteness implements Observer {
  readonly name = 'leader completeness';
  readonly #ledger: Ledger;

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  onOutput(host: Driver, { leadership }: Output): void {
    if (leadership?.role !== 'leader') return;
    const { committed } = this.#ledger;
    // Delayed votes can elect a leader in an old term. It may lack entries that were committed in newer terms.
    let index = committed.length - 1;
    while (index > 0 && (committed[index]?.inTerm ?? 0) >= leadership.term) index--;
    const chain = this.#ledger.memoryOf(host.id);
    assertInvariant(
      chain[index] === committed[index]?.chain,
      this.name,
      () =>
        `${host.id} leads term ${leadership.term} without entry ${index}, committed in term ${committed[index]?.inTerm}`,
    );
  }
}

/** A member applies only committed, locally durable entries, in order and without gaps. */
export class AppliedInOrder implements Observer {
  readonly name = 'applied in order';
  readonly #ledger: Ledger;

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  onApply(host: Driver, entry: Entry): void {
    const { index } = entry;
    assertInvariant(
      index === host.appliedIndex + 1,
      this.name,
      () => `${host.id} applied ${index} after ${host.appliedIndex}`,
    );
    const chain = this.#ledger.memoryOf(host.id)[index];
    assertInvariant(
      chain === this.#ledger.committed[index]?.chain,
      this.name,
      () => `${host.id} applied ${index}, uncommitted`,
    );
    const disk = this.#ledger.diskOf(host.id)[index];
    assertInvariant(chain === disk, this.name, () => `${host.id} applied ${index} before it was durable there`);
  }
}
