import type { Entry, Index, Term } from '@conclave/core';
import { IdMap } from '@conclave/formats';
import type { Applied } from '@conclave/state-machine';
import { broken } from '../../errors.ts';
import type { RequestTrace } from '../request-trace.ts';
import type { Completion, Mutation } from './mutation.ts';
import type { Ending, LogPlace } from './pending-writes.ts';

/** The writes that wait for one entry. */
interface AwaitedEntry {
  readonly term: Term;
  /** The waiting writes, indexed by their position in the entry. Positions without a local waiter are empty. */
  readonly writes: (Mutation | undefined)[];
  count: number;
}

export interface CommitListener {
  end(mutation: Mutation, ending: Ending): void;
  /** Another leader's entry replaced this attempt, so it will never be applied. */
  overwritten(mutation: Mutation): void;
  /** A revocation overtook this attempt, so it had no effect. */
  outdated(mutation: Mutation): void;
  /** This attempt had no effect, because it lacks a current review. */
  unreviewed(mutation: Mutation): void;
}

/**
 * Writes that are in the leader's log and wait to be committed and applied.
 *
 * A write waits on the member that its client is connected to, whether that member leads or not. Index and term
 * identify its entry (Raft §5.3), so the response comes from the local state machine and not from the leader.
 */
export class CommitWaiters {
  readonly #listener: CommitListener;
  /** One index can have entries from several terms. */
  readonly #byIndex = new IdMap<AwaitedEntry[]>();
  readonly #uncommittedTraces = new Map<RequestTrace, Index>();
  #appliedTerm = 0;

  constructor(listener: CommitListener) {
    this.#listener = listener;
  }

  add(mutation: Mutation, { index, position, term }: LogPlace): void {
    const entries = this.#byIndex.get(index) ?? [];
    let entry = entries.find((other) => other.term === term);
    if (entry === undefined) {
      entry = { term, writes: [], count: 0 };
      this.#byIndex.set(index, [...entries, entry]);
    }
    if (entry.writes[position] !== undefined) broken(`two writes wait for command ${position} of entry ${index}`);
    entry.writes[position] = mutation;
    entry.count++;
    if (mutation.trace === null) return;
    mutation.trace.enter('commit');
    this.#uncommittedTraces.set(mutation.trace, index);
  }

  /** Completes the write that waits for the command at `position` in this entry. */
  applied(entry: Entry, { action, repeated, response, review }: Applied, position: number): void {
    if (position === 0) this.#dropOverwritten(entry);
    const awaited = this.#byIndex.get(entry.index)?.[0];
    const mutation = awaited?.writes[position];
    if (awaited === undefined || mutation === undefined) return;
    awaited.writes[position] = undefined;
    if (--awaited.count === 0) this.#byIndex.delete(entry.index);
    if (review === 'needed') return this.#listener.unreviewed(mutation);
    if (response === null) broken(`entry ${entry.index} produced no response for its waiting client`);
    this.#settle(mutation, { response, repeated }, action);
  }

  #settle(mutation: Mutation, result: Completion, action: Applied['action']): void {
    const { origin } = mutation;
    if (action !== null && origin.from === 'client') origin.caller.audit('action', action.action, action.details);
    const { response } = result;
    if (response.type === 'error' && response.code === 'UNAUTHENTICATED') this.#listener.outdated(mutation);
    else this.#listener.end(mutation, result);
  }

  /** Retries the writes whose entries conflict with this committed one. Terms never decrease along the log. */
  #dropOverwritten({ index, term }: Entry): void {
    const hasConflict = this.#byIndex.get(index)?.some((awaited) => awaited.term !== term) ?? false;
    if (term === this.#appliedTerm && !hasConflict) return;
    this.#appliedTerm = term;
    const overwritten = this.remove((_, i, awaitedTerm) =>
      i === index ? awaitedTerm !== term : i > index && awaitedTerm < term,
    );
    for (const mutation of overwritten) this.#listener.overwritten(mutation);
  }

  /** Fails the writes up to `index`, which a snapshot covers. Their clients can retry to learn the outcome. */
  skipTo(index: Index): void {
    const message = 'this member installed a snapshot before it saw the result of the write';
    for (const mutation of this.remove((_, i) => i <= index))
      this.#listener.end(mutation, { code: 'OUTCOME_UNKNOWN', message });
  }

  /** Moves the traces of committed writes to their next phase. */
  traceCommit(commitIndex: Index): void {
    if (this.#uncommittedTraces.size === 0) return;
    for (const [trace, index] of this.#uncommittedTraces) {
      if (index > commitIndex) continue;
      this.#uncommittedTraces.delete(trace);
      trace.enter('apply');
    }
  }

  *items(): Iterable<Mutation> {
    for (const { writes } of this.#byIndex.values().flat()) yield* writes.filter((write) => write !== undefined);
  }

  remove(matches: (mutation: Mutation, index: number, term: Term) => boolean): Mutation[] {
    const removed: Mutation[] = [];
    for (const [index, entries] of this.#byIndex.entries()) {
      for (const entry of entries) {
        for (const [position, mutation] of entry.writes.entries()) {
          if (mutation === undefined || !matches(mutation, index, entry.term)) continue;
          removed.push(mutation);
          entry.writes[position] = undefined;
          entry.count--;
        }
      }
      const kept = entries.filter(({ count }) => count > 0);
      if (kept.length === 0) this.#byIndex.delete(index);
      else this.#byIndex.set(index, kept);
    }
    return removed;
  }
}
