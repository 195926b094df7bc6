import type { AppendAccepted, Message, Vote, VoteResponse } from '@conclave/core';
import type { Driver } from '@conclave/core/testing/driver.ts';
import type { Ledger } from '../ledger.ts';
import type { Observer } from '../observer.ts';
import { assertInvariant } from '../violation.ts';

interface Reported {
  term: number;
  acknowledgedTerm: number;
  acknowledgedIndex: number;
}

/**
 * Checks that a vote or acknowledgement is on the sender's disk when it is sent, and survives a crash. Modeled on
 * TigerBeetle's simulator.
 */
export class DurableBeforeSent implements Observer {
  readonly name = 'durable before sent';
  readonly #ledger: Ledger;
  readonly #reported = new Map<number, Reported>();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  onStart(host: Driver): void {
    const reported = this.#reportedBy(host);
    const { acknowledged, hardState } = host.disk;
    assertInvariant(
      hardState.term >= reported.term,
      this.name,
      () => `${host.id} restarted in a term before ${reported.term}`,
    );
    const isRetained =
      acknowledged.term > reported.acknowledgedTerm ||
      (acknowledged.term === reported.acknowledgedTerm && acknowledged.index >= reported.acknowledgedIndex);
    assertInvariant(
      isRetained,
      this.name,
      () => `${host.id} lost acknowledged state in a crash: ${JSON.stringify(reported)}`,
    );
  }

  onSend(host: Driver, message: Message): void {
    if (message.type === 'vote' || message.type === 'voteResponse') this.#checkVote(host, message);
    else if (message.type === 'appendAccepted') this.#checkAcknowledgement(host, message);
    else if (message.type === 'appendRejected' || message.type === 'preVoteResponse') this.#checkTerm(host, message);
  }

  #checkVote(host: Driver, message: Vote | VoteResponse): void {
    this.#checkTerm(host, message);
    const { hardState } = host.disk;
    const candidate = message.type === 'vote' ? host.id : message.to;
    const castsVote = message.type === 'vote' || message.granted;
    const durable = hardState.term === message.term && hardState.vote === candidate;
    assertInvariant(
      !castsVote || durable,
      this.name,
      () => `${host.id} sent an unsynced vote for ${candidate} in term ${message.term}`,
    );
    if (message.type === 'vote') this.#checkLastEntry(host, message);
  }

  #checkAcknowledgement(host: Driver, message: AppendAccepted): void {
    this.#checkTerm(host, message);
    this.#checkMatch(host, message);
    const reported = this.#reportedBy(host);
    if (message.term > reported.acknowledgedTerm || message.match > reported.acknowledgedIndex) {
      reported.acknowledgedTerm = message.term;
      reported.acknowledgedIndex = message.match;
    }
  }

  #checkTerm(host: Driver, message: Message): void {
    const { term } = host.disk.hardState;
    assertInvariant(
      term >= message.term,
      this.name,
      () => `${host.id} sent ${message.type} in term ${message.term}, but its disk has term ${term}`,
    );
    const reported = this.#reportedBy(host);
    reported.term = Math.max(reported.term, message.term);
  }

  #checkLastEntry(host: Driver, { lastIndex, lastTerm }: Vote): void {
    const { base, entries } = host.disk;
    const term = lastIndex === base.index ? base.term : entries[lastIndex - base.index - 1]?.term;
    assertInvariant(
      term === lastTerm,
      this.name,
      () => `${host.id} requested votes before its last entry ${lastIndex} was durable`,
    );
  }

  #checkMatch(host: Driver, { match, term }: AppendAccepted): void {
    const disk = this.#ledger.diskOf(host.id)[match];
    // A newer leader may have overwritten the entry in memory later in the same batch.
    const expected = host.node?.state.term === term ? this.#ledger.memoryOf(host.id)[match] : disk;
    assertInvariant(
      disk !== undefined && disk === expected,
      this.name,
      () => `${host.id} acknowledged unsynced entry ${match}`,
    );
  }

  #reportedBy(host: Driver): Reported {
    return this.#reported.getOrInsertComputed(host.id, () => ({ term: 0, acknowledgedTerm: 0, acknowledgedIndex: 0 }));
  }
}
