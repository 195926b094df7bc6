import type { Entry, Index, Term } from '@conclave/core';
import { IdMap } from '@conclave/protocol';
import type { Applied } from '@conclave/state-machine';
import type { RequestTrace } from '../request-trace.ts';
import type { Mutation, MutationResult } from './mutation.ts';

interface Waiter {
  readonly term: Term;
  readonly mutation: Mutation;
}

export interface CommitListener {
  complete(mutation: Mutation, result: MutationResult): void;
  /** Another leader's entry replaced this attempt, so it will never be applied. */
  overwritten(mutation: Mutation): void;
  /** A revocation overtook this attempt, so it had no effect. */
  outdated(mutation: Mutation): void;
}

/**
 * Writes that are in the leader's log and wait to be committed and applied.
 *
 * A write waits on the member that its client is connected to, whether that member leads or not. Index and term
 * identify its entry (Raft §5.3), so the response comes from the local state machine and not from the leader.
 */
export class CommitWaiters {
  readonly #listener: CommitListener;
  /** One index can have waiters from several terms. */
  readonly #byIndex = new IdMap<Waiter[]>();
  readonly #uncommittedTraces = new Map<Index, RequestTrace>();
  #appliedTerm = 0;

  constructor(listener: CommitListener) {
    this.#listener = listener;
  }

  add(mutation: Mutation, index: Index, term: Term): void {
    const waiters = this.#byIndex.get(index);
    if (waiters === undefined) this.#byIndex.set(index, [{ mutation, term }]);
    else waiters.push({ mutation, term });
    if (mutation.trace === null) return;
    mutation.trace.enter('commit');
    this.#uncommittedTraces.set(index, mutation.trace);
  }

  /** Completes the writes that wait for this entry's index. */
  applied(entry: Entry, { action, repeated, response }: Applied): void {
    if (entry.term > this.#appliedTerm) {
      this.#appliedTerm = entry.term;
      this.#dropOlderTerms(entry);
    }
    const waiters = this.#byIndex.delete(entry.index);
    if (waiters === undefined) return;
    for (const { mutation, term } of waiters) {
      if (term === entry.term) {
        if (response === null) throw new Error(`entry ${entry.index} produced no response for its waiting client`);
        this.#settle(mutation, { response, repeated }, action);
      } else {
        this.#listener.overwritten(mutation);
      }
    }
  }

  #settle(mutation: Mutation, result: Extract<MutationResult, { repeated: boolean }>, action: Applied['action']): void {
    const { origin } = mutation;
    if (action !== null && origin.from === 'client') origin.caller.audit('action', action.action, action.details);
    const { response } = result;
    if (response.type === 'error' && response.code === 'UNAUTHENTICATED') this.#listener.outdated(mutation);
    else this.#listener.complete(mutation, result);
  }

  /** Terms never decrease along the log, so no entry of an older term can commit at or after `index`. */
  #dropOlderTerms({ index, term }: Entry): void {
    for (const mutation of this.#removeWhere((waiter, i) => i >= index && waiter.term < term)) {
      this.#listener.overwritten(mutation);
    }
  }

  /** Fails the writes up to `index`, which a snapshot covers. Their clients can retry to learn the outcome. */
  skipTo(index: Index): void {
    for (const mutation of this.#removeWhere((_, i) => i <= index)) {
      const message = 'this member installed a snapshot before it saw the result of the write';
      this.#listener.complete(mutation, mutation.failure('OUTCOME_UNKNOWN', message));
    }
  }

  /** Moves the traces of committed writes to their next phase. */
  traceCommit(entries: readonly Entry[]): void {
    if (this.#uncommittedTraces.size === 0) return;
    const commitIndex = entries.at(-1)?.index ?? 0;
    for (const [index, trace] of this.#uncommittedTraces) {
      if (index > commitIndex) continue;
      this.#uncommittedTraces.delete(index);
      trace.enter('apply');
    }
  }

  *items(): Iterable<Mutation> {
    for (const waiters of this.#byIndex.values()) for (const { mutation } of waiters) yield mutation;
  }

  remove(matches: (mutation: Mutation) => boolean): Mutation[] {
    return this.#removeWhere(({ mutation }) => matches(mutation));
  }

  #removeWhere(matches: (waiter: Waiter, index: number) => boolean): Mutation[] {
    const removed: Mutation[] = [];
    for (const [index, waiters] of this.#byIndex.entries()) {
      const kept: Waiter[] = [];
      for (const waiter of waiters) {
        if (matches(waiter, index)) removed.push(waiter.mutation);
        else kept.push(waiter);
      }
      if (kept.length === 0) this.#byIndex.delete(index);
      else if (kept.length < waiters.length) this.#byIndex.set(index, kept);
    }
    return removed;
  }
}
