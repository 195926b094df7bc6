import { IdMap, ProtocolError } from '@conclave/protocol';
import type { Leadership, MemberContext } from '../../component.ts';
import { copyViews } from '../../copy-views.ts';
import type { ReadBarrier } from '../../replication/read-barrier.ts';
import { bounds } from '../../settings.ts';
import type { RequestScheduler } from '../request-scheduler.ts';
import { type ReadRequest, ScheduledRead } from './scheduled-read.ts';
import type { Staleness } from './staleness.ts';

export interface PendingRead extends ReadRequest {
  /** Assigned by `submit`. */
  sequence: number;
  /** The oldest revision that the read may see. */
  readonly minRevision: number;
}

/**
 * Carries each read from its arrival to its response.
 *
 * A linearizable read first passes the read barrier. Every read then waits until the state has reached `minRevision`.
 * Small reads are served immediately if the turn has time left, and the others go to the scheduler.
 */
export class ReadPipeline {
  readonly #context: MemberContext;
  readonly #staleness: Staleness;
  readonly #barrier: ReadBarrier;
  readonly #scheduler: Pick<RequestScheduler, 'submit'>;
  /** Reads without a confirmed barrier. They are retried when a leader is elected, and on each sweep. */
  #unconfirmed: PendingRead[] = [];
  /** Reads that are waiting for the state to reach their `minRevision`. */
  #awaitingRevision: PendingRead[] = [];
  #pending = new IdMap<PendingRead>();
  #nextSequence = 1;
  /** The value of `#nextSequence` at the last sweep, and at the sweep before it. */
  #sequenceAtLastSweep = 1;
  #sequenceAtPriorSweep = 1;
  #hasLeader = false;

  constructor(context: MemberContext, barrier: ReadBarrier, staleness: Staleness, scheduler: RequestScheduler) {
    this.#context = context;
    this.#staleness = staleness;
    this.#barrier = barrier;
    this.#scheduler = scheduler;
  }

  submit(pending: PendingRead): void {
    pending.sequence = this.#nextSequence++;
    this.#pending.set(pending.sequence, pending);
    if (pending.consistency === 'local') this.#run(pending);
    else this.#confirm(pending);
  }

  #confirm(pending: PendingRead): void {
    if (!this.#hasLeader) {
      this.#unconfirmed.push(pending);
      return;
    }
    this.#barrier.wait((confirmed) => {
      if (confirmed) this.#run(pending);
      else if (this.#isPending(pending)) this.#unconfirmed.push(pending);
    });
  }

  #isPending({ sequence }: PendingRead): boolean {
    return this.#pending.get(sequence) !== undefined;
  }

  #run(pending: PendingRead): void {
    if (!this.#isPending(pending)) return;
    if (this.#context.machine.revision < pending.minRevision) {
      this.#awaitingRevision.push(pending);
      return;
    }
    this.#pending.delete(pending.sequence);
    if (!pending.outbox.isClosed) this.#evaluate(pending);
  }

  #evaluate(request: ReadRequest): void {
    const { consistency, outbox, query, respond } = request;
    const { machine } = this.#context;
    if (query instanceof Uint8Array) {
      // One revision can release thousands of reads, so decoding them must wait for the scheduler's time slices.
      return this.#scheduler.submit(new ScheduledRead(this.#context, this.#staleness, request, null), 'large');
    }
    // Most reads are for a single key. They are fast even if the value is large, so skip the estimate.
    const isSingleKey = query.type === 'range' && query.range.end === null;
    const responseBytes = isSingleKey ? 0 : machine.estimateResponseBytes(query);
    if (responseBytes <= bounds.smallResponseBytes && outbox.tryFastPath()) {
      const response = machine.query(query);
      respond({ response, stalenessMs: consistency === 'local' ? this.#staleness.boundMs() : null });
      return;
    }
    const bytes = isSingleKey ? machine.estimateResponseBytes(query) : responseBytes;
    const read = new ScheduledRead(this.#context, this.#staleness, request, bytes);
    this.#scheduler.submit(read, isSingleKey || bytes <= bounds.smallResponseBytes ? 'small' : 'large');
  }

  stateAdvanced(): void {
    if (this.#awaitingRevision.length === 0) return;
    const waiting = this.#awaitingRevision;
    this.#awaitingRevision = [];
    for (const pending of waiting) this.#run(pending);
  }

  leadershipChanged({ leaderId }: Leadership): void {
    this.#hasLeader = leaderId !== null;
    this.#retryUnconfirmed();
  }

  #retryUnconfirmed(): void {
    if (!this.#hasLeader) return;
    const unconfirmed = this.#unconfirmed;
    this.#unconfirmed = [];
    for (const pending of unconfirmed) this.#confirm(pending);
  }

  /** Fails overdue reads, drops those of closed connections, and retries the unconfirmed ones. */
  sweep(nowMs: number): void {
    for (const pending of this.#pending.values()) {
      const { deadlineMs, outbox, respond } = pending;
      if (!outbox.isClosed && deadlineMs > nowMs) {
        // On its second sweep, a read stops pinning the frame that it arrived in.
        if (pending.sequence >= this.#sequenceAtPriorSweep && pending.sequence < this.#sequenceAtLastSweep)
          pending.query = copyViews(pending.query);
        continue;
      }
      // An earlier response in this loop may have closed the connection.
      if (this.#pending.delete(pending.sequence) === undefined || outbox.isClosed) continue;
      const message = this.#hasLeader ? 'the read was not confirmed before its deadline' : 'there is no leader';
      respond({ error: new ProtocolError(this.#hasLeader ? 'DEADLINE_EXCEEDED' : 'UNAVAILABLE', message) });
    }
    this.#sequenceAtPriorSweep = this.#sequenceAtLastSweep;
    this.#sequenceAtLastSweep = this.#nextSequence;
    this.#dropSettled();
    this.#retryUnconfirmed();
  }

  #dropSettled(): void {
    this.#unconfirmed = this.#unconfirmed.filter((pending) => this.#isPending(pending));
    this.#awaitingRevision = this.#awaitingRevision.filter((pending) => this.#isPending(pending));
  }

  stop(): void {
    for (const { respond } of this.#pending.values())
      respond({ error: new ProtocolError('UNAVAILABLE', 'this member is stopping') });
    this.#pending = new IdMap();
    this.#unconfirmed = [];
    this.#awaitingRevision = [];
  }
}
