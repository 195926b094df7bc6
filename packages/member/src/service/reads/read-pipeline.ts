import { IdMap, ProtocolError } from '@conclave/protocol';
import type { Leadership, MemberContext } from '../../component.ts';
import type { ReadBarrier } from '../../replication/read-barrier.ts';
import { type ClientLink, closedError } from '../client-link.ts';
import type { Job } from '../job.ts';

interface PendingRead {
  readonly id: number;
  readonly link: ClientLink;
  readonly job: Job;
}

/**
 * Holds each read until this member's state is recent enough, and then passes it to its link.
 *
 * A linearizable read first passes the read barrier. Every read then waits until the state has reached `minRevision`.
 */
export class ReadPipeline {
  readonly #context: MemberContext;
  readonly #barrier: ReadBarrier;
  readonly #pending = new IdMap<PendingRead>();
  /** Reads without a confirmed barrier. They are retried when a leader is elected, and on each sweep. */
  #unconfirmed: PendingRead[] = [];
  #awaitingRevision: PendingRead[] = [];
  #nextId = 1;
  #hasLeader = false;

  constructor(context: MemberContext, barrier: ReadBarrier) {
    this.#context = context;
    this.#barrier = barrier;
  }

  wait(link: ClientLink, job: Job): void {
    const read = { id: this.#nextId++, link, job };
    this.#pending.set(read.id, read);
    if (job.consistency === 'local') this.#release(read);
    else this.#confirm(read);
  }

  #confirm(read: PendingRead): void {
    if (!this.#hasLeader) this.#unconfirmed.push(read);
    else this.#barrier.wait((confirmed) => (confirmed ? this.#release(read) : void this.#unconfirmed.push(read)));
  }

  #release(read: PendingRead): void {
    const { id, job, link } = read;
    if (this.#context.machine.revision < (job.minRevision ?? 0)) this.#awaitingRevision.push(read);
    else if (this.#pending.delete(id) !== undefined) link.admit(job);
  }

  stateAdvanced(): void {
    if (this.#awaitingRevision.length > 0) for (const read of this.#awaitingRevision.splice(0)) this.#release(read);
  }

  leadershipChanged({ leaderId }: Leadership): void {
    this.#hasLeader = leaderId !== null;
    this.#retryUnconfirmed();
  }

  #retryUnconfirmed(): void {
    if (this.#hasLeader) for (const read of this.#unconfirmed.splice(0)) this.#confirm(read);
  }

  /** Fails overdue reads, drops those of closed links, and retries the unconfirmed ones. */
  sweep(nowMs: number): void {
    for (const { id, job, link } of this.#pending.values()) {
      if (!link.isClosed && job.request.deadlineMs > nowMs) job.onSweep?.();
      else if (this.#pending.delete(id) !== undefined) job.request.fail(link.isClosed ? closedError : this.#timedOut());
    }
    const isPending = ({ id }: PendingRead): boolean => this.#pending.get(id) !== undefined;
    this.#unconfirmed = this.#unconfirmed.filter(isPending);
    this.#awaitingRevision = this.#awaitingRevision.filter(isPending);
    this.#retryUnconfirmed();
  }

  #timedOut(): ProtocolError {
    if (!this.#hasLeader) return new ProtocolError('UNAVAILABLE', 'there is no leader');
    return new ProtocolError('DEADLINE_EXCEEDED', 'the read was not confirmed before its deadline');
  }

  stop(): void {
    const error = new ProtocolError('UNAVAILABLE', 'this member is stopping');
    for (const { id, job } of this.#pending.values())
      if (this.#pending.delete(id) !== undefined) job.request.fail(error);
  }
}
