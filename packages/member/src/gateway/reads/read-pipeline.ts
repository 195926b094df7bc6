import { IdMap, ProtocolError } from '@conclave/protocol';
import { owned } from '../../copy-views.ts';
import type { Barrier } from '../../replication/read-barrier.ts';
import { bounds } from '../../settings.ts';
import type { RequestScheduler } from '../request-scheduler.ts';
import { type ReadRequest, type ReadServices, ScheduledRead } from './scheduled-read.ts';

export interface PendingRead extends ReadRequest {
  /** Identifies it among those that wait. Set by `submit`. */
  number: number;
  query: ReadRequest['query'];
  /** The answer must not be of an older revision. */
  readonly minRevision: number;
}

/**
 * Reads, until they can be answered: linearizable ones wait for a barrier, and all of them until the state is as new as
 * their client has seen it elsewhere. Small reads are then answered at once, if there is time, and the others by the
 * scheduler.
 */
export class Queries {
  readonly #services: ReadServices;
  readonly #barrier: Barrier;
  readonly #scheduler: Pick<RequestScheduler, 'submit'>;
  /** Core refused them because there was no leader. They are repeated when there is one. */
  #homeless: PendingRead[] = [];
  /** Confirmed, or local, and waiting for `minRevision`. */
  #early: PendingRead[] = [];
  #pending = new IdMap<PendingRead>();
  #next = 1;
  /** Those with smaller numbers waited at the last look already, and those below `#lookedTwice` at the one before. */
  #looked = 1;
  #lookedTwice = 1;
  #hasLeader = false;

  constructor(services: ReadServices, barrier: Barrier, scheduler: Pick<RequestScheduler, 'submit'>) {
    this.#services = services;
    this.#barrier = barrier;
    this.#scheduler = scheduler;
  }

  submit(pending: PendingRead): void {
    pending.number = this.#next++;
    this.#pending.set(pending.number, pending);
    if (pending.consistency === 'local') this.#run(pending);
    else this.#confirm(pending);
  }

  #confirm(pending: PendingRead): void {
    if (!this.#hasLeader) {
      this.#homeless.push(pending);
      return;
    }
    this.#barrier.wait((confirmed) => {
      if (confirmed) this.#run(pending);
      else if (this.#isPending(pending)) this.#homeless.push(pending);
    });
  }

  #isPending({ number }: PendingRead): boolean {
    return this.#pending.get(number) !== undefined;
  }

  #run(pending: PendingRead): void {
    if (!this.#isPending(pending)) return;
    if (this.#services.machine.revision < pending.minRevision) {
      this.#early.push(pending);
      return;
    }
    this.#pending.delete(pending.number);
    if (!pending.outbox.isClosed) this.#answer(pending);
  }

  #answer(request: ReadRequest): void {
    const { consistency, outbox, query, settle } = request;
    const { machine, stalenessMs } = this.#services;
    // Most reads are of one key. Its value may be large, but to read it takes no long time.
    const isOfOneKey = query.type === 'range' && query.range.end === null;
    const answerBytes = isOfOneKey ? 0 : machine.answerBytes(query);
    if (answerBytes <= bounds.smallAnswerBytes && outbox.takeSlot()) {
      const response = machine.query(query);
      settle({ response, stalenessMs: consistency === 'local' ? stalenessMs() : null });
      return;
    }
    const bytes = isOfOneKey ? machine.answerBytes(query) : answerBytes;
    const read = new ScheduledRead(this.#services, request, bytes);
    this.#scheduler.submit(read, isOfOneKey || bytes <= bounds.smallAnswerBytes ? 'small' : 'large');
  }

  /** The state has moved on. */
  advanced(): void {
    if (this.#early.length === 0) return;
    const early = this.#early;
    this.#early = [];
    for (const pending of early) this.#run(pending);
  }

  leadership(hasLeader: boolean): void {
    this.#hasLeader = hasLeader;
    if (!hasLeader) return;
    const homeless = this.#homeless;
    this.#homeless = [];
    for (const pending of homeless) this.#confirm(pending);
  }

  /** Reads that core refused although there is a leader (it changed, or was overloaded) are asked again a little later. */
  retry(): void {
    if (this.#hasLeader) this.leadership(true);
  }

  /** Called regularly: ends the reads whose deadline has passed, and forgets those whose client is gone. */
  expire(nowMs: number): void {
    for (const pending of this.#pending.values()) {
      const { deadlineMs, outbox, settle } = pending;
      if (!outbox.isClosed && deadlineMs > nowMs) {
        // It may wait for long, so it should not keep the frame that it came in.
        if (pending.number >= this.#lookedTwice && pending.number < this.#looked) pending.query = owned(pending.query);
        continue;
      }
      // Its client may be gone because of the last answer.
      if (this.#pending.delete(pending.number) === undefined || outbox.isClosed) continue;
      const message = this.#hasLeader ? 'it could not be confirmed within its time' : 'there is no leader';
      settle({ error: new ProtocolError(this.#hasLeader ? 'DEADLINE_EXCEEDED' : 'UNAVAILABLE', message) });
    }
    this.#lookedTwice = this.#looked;
    this.#looked = this.#next;
    this.#dropSettled();
  }

  #dropSettled(): void {
    this.#homeless = this.#homeless.filter((pending) => this.#isPending(pending));
    this.#early = this.#early.filter((pending) => this.#isPending(pending));
  }

  abandon(): void {
    for (const { settle } of this.#pending.values())
      settle({ error: new ProtocolError('UNAVAILABLE', 'this member is stopping') });
    this.#pending = new IdMap();
    this.#homeless = [];
    this.#early = [];
  }
}
