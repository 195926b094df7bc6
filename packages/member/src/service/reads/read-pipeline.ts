import { IdMap } from '@conclave/formats';
import { ProtocolError } from '@conclave/protocol';
import type { Leadership, MemberContext } from '../../component.ts';
import type { ReadBarrier } from '../../replication/read-barrier.ts';
import { bounds } from '../../settings.ts';
import type { Job } from '../job.ts';
import { closedError, type ServiceClient } from '../service-client.ts';

/** Consecutive reads of one client that wait for the same state. */
interface Batch {
  readonly id: number;
  readonly client: ServiceClient;
  readonly minRevision: number;
  jobs: Job[];
  /** The round of the barrier that it last joined. */
  round: object | null;
}

/**
 * Holds each read until this member's state is recent enough, and then passes it to its client.
 *
 * A linearizable read first passes the read barrier. Every read then waits until the state has reached `minRevision`.
 */
export class ReadPipeline {
  readonly #context: MemberContext;
  readonly #barrier: ReadBarrier;
  /** A `Set` kept completed reads alive until the next major GC, which cost a sixth of the throughput. */
  #pending = new IdMap<Batch>();
  #nextId = 1;
  /** Batches without a confirmed barrier. They are retried when a leader is elected, and on each sweep. */
  #unconfirmed: Batch[] = [];
  #awaitingRevision: Batch[] = [];
  #latest: Batch | null = null;
  #hasLeader = false;

  constructor(context: MemberContext, barrier: ReadBarrier) {
    this.#context = context;
    this.#barrier = barrier;
  }

  wait(client: ServiceClient, job: Job): void {
    const { consistency, minRevision = 0 } = job;
    const latest = this.#latest;
    // A read may join only a round that has not started, or it could miss a newer write.
    const isOpen = latest !== null && latest.round !== null && latest.round === this.#barrier.openRound;
    if (isOpen && consistency !== 'local' && latest.client === client && latest.minRevision === minRevision) {
      latest.jobs.push(job);
      return;
    }
    const batch = { id: this.#nextId++, client, minRevision, jobs: [job], round: null };
    this.#pending.set(batch.id, batch);
    if (consistency === 'local') this.#release(batch);
    else this.#confirm(batch);
  }

  #confirm(batch: Batch): void {
    // Its reads may have timed out during the last round. A read that joined it now would never be answered.
    if (!this.#isPending(batch)) return;
    if (!this.#hasLeader) return void this.#unconfirmed.push(batch);
    this.#barrier.wait((confirmed) => (confirmed ? this.#release(batch) : void this.#unconfirmed.push(batch)));
    batch.round = this.#barrier.openRound;
    this.#latest = batch;
  }

  #release(batch: Batch): void {
    if (this.#context.machine.revision < batch.minRevision) this.#awaitingRevision.push(batch);
    else if (this.#pending.delete(batch.id) !== undefined) batch.client.admitReads(batch.jobs);
  }

  stateAdvanced(): void {
    if (this.#awaitingRevision.length > 0) for (const batch of this.#awaitingRevision.splice(0)) this.#release(batch);
  }

  leadershipChanged({ leaderId }: Leadership): void {
    this.#hasLeader = leaderId !== null;
    this.#retryUnconfirmed();
  }

  #retryUnconfirmed(): void {
    if (this.#hasLeader) for (const batch of this.#unconfirmed.splice(0)) this.#confirm(batch);
  }

  /** Fails overdue reads, drops those of closed clients, and retries the unconfirmed ones. */
  sweep(nowMs: number): void {
    this.#latest = null;
    for (const batch of this.#pending.values()) {
      if (this.#context.clock.nowMs() > nowMs + bounds.maxSweepMs) break;
      const { jobs, client } = batch;
      const isDue = ({ request }: Job): boolean => client.isClosed || request.deadlineMs <= nowMs;
      const due = jobs.filter(isDue);
      batch.jobs = jobs.filter((job) => !isDue(job));
      if (batch.jobs.length === 0) this.#pending.delete(batch.id);
      for (const job of batch.jobs) job.onSweep?.();
      for (const { request } of due) request.fail(client.isClosed ? closedError : this.#timedOut());
    }
    this.#unconfirmed = this.#unconfirmed.filter(this.#isPending);
    this.#awaitingRevision = this.#awaitingRevision.filter(this.#isPending);
    this.#retryUnconfirmed();
  }

  readonly #isPending = ({ id }: Batch): boolean => this.#pending.get(id) !== undefined;

  #timedOut(): ProtocolError {
    if (!this.#hasLeader) return new ProtocolError('UNAVAILABLE', 'there is no leader');
    return new ProtocolError('DEADLINE_EXCEEDED', 'the read was not confirmed before its deadline');
  }

  stop(): void {
    const error = new ProtocolError('UNAVAILABLE', 'this member is stopping');
    const jobs = this.#pending.values().flatMap((batch) => batch.jobs);
    this.#pending = new IdMap();
    for (const { request } of jobs) request.fail(error);
  }
}
