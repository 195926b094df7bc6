import { ProtocolError, type Review } from '@conclave/protocol';
import type { Admission } from '../../admission/admission.ts';
import type { MemberContext } from '../../component.ts';
import { type CommitListener, CommitWaiters } from './commit-waiters.ts';
import { clientOf, type Mutation, type Writer } from './mutation.ts';
import { type Ending, type LogPlace, type PendingWrites, refusals } from './pending-writes.ts';
import { Reviews } from './reviews.ts';

/**
 * The role of the member that has the client, whether it leads or not: waits for the write's entry, and tries again if
 * that has had no effect.
 */
export class ClientWrites implements CommitListener {
  readonly waiters: CommitWaiters = new CommitWaiters(this);
  readonly reviews: Reviews;
  readonly #pending: PendingWrites;

  constructor(context: MemberContext, admission: Admission, pending: PendingWrites) {
    this.reviews = new Reviews(context, admission, (mutation, outcome) => this.#reviewed(mutation, outcome));
    this.#pending = pending;
  }

  awaitCommit(mutation: Mutation, place: LogPlace): void {
    mutation.moveTo('logged');
    this.waiters.add(mutation, place);
  }

  end(mutation: Mutation, ending: Ending): void {
    this.#pending.end(mutation, ending);
  }

  overwritten(mutation: Mutation): void {
    mutation.ruleOutAttempt();
    this.#pending.enqueue(mutation);
  }

  /** This member has applied the revocation by now, so it can decide by the new rules. */
  outdated(mutation: Mutation): void {
    const { intent } = mutation;
    const { caller } = clientOf(mutation);
    mutation.ruleOutAttempt();
    const refusal = caller.reauthorize(intent.operation, intent.identity);
    if (refusal !== null) return this.end(mutation, refusal);
    // The verdict of a review depends on the caller's roles too.
    mutation.intent = { ...intent, rulesIndex: caller.rulesIndex, review: null };
    this.#pending.enqueue(mutation);
  }

  /** A review can take seconds, during which the write must not keep others out of the log. */
  unreviewed(mutation: Mutation): void {
    const { client, window } = clientOf(mutation);
    mutation.ruleOutAttempt();
    mutation.moveTo('reviewing');
    window.leave();
    this.reviews.add(mutation, client);
  }

  #reviewed(mutation: Mutation, outcome: Review | ProtocolError | null): void {
    if (outcome instanceof ProtocolError) return this.end(mutation, outcome);
    mutation.intent = { ...mutation.intent, review: outcome };
    this.#pending.enqueue(mutation);
  }

  /** Drops the waiting writes of a closed client. Writes that are already in flight continue. */
  clientClosed(client: Writer): void {
    for (const stage of [this.#pending.queue, this.reviews])
      for (const mutation of stage.removeSource(client)) this.end(mutation, refusals.stopping);
  }
}
