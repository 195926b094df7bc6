import type { Index, MemberId, Term } from '@conclave/core';
import { type ErrorCode, limits, ProtocolError } from '@conclave/protocol';
import type { MemberContext } from '../../component.ts';
import type { Clock } from '../../environment.ts';
import { broken, reportUnexpected } from '../../errors.ts';
import type { PeerMessenger } from '../../peers/messenger.ts';
import type { ShareOfRoom } from './in-flight.ts';
import type { Completion, Mutation } from './mutation.ts';
import { worstCostOf } from './worst-cost.ts';
import { WriteQueue } from './write-queue.ts';

export interface LogPlace {
  readonly index: Index;
  readonly term: Term;
  /** Which of the entry's commands it is. */
  readonly position: number;
}

interface Refusal {
  readonly code: ErrorCode;
  readonly message: string;
  readonly details?: ProtocolError['details'];
}

/** A local client's write ends once it is applied. Forwarded and internal writes end once they are in the log. */
export type Ending = Completion | LogPlace | Refusal;

export const refusals = {
  overloaded: { code: 'OVERLOADED', message: 'the leader has too many uncommitted writes' },
  lost: { code: 'OUTCOME_UNKNOWN', message: 'contact with the leader was lost before it responded' },
  stopping: { code: 'UNAVAILABLE', message: 'this member is stopping' },
  bug: { code: 'INTERNAL', message: 'the write failed because of a bug: see the logs of the members' },
  notLeader: { code: 'NOT_LEADER', message: '' },
} as const;

/** Where every write begins and ends. The roles of `WritePipeline` take writes from its queue, and bring them back. */
export class PendingWrites {
  readonly queue: WriteQueue;
  leaderId: MemberId | null = null;
  readonly #context: MemberContext;
  readonly #messenger: PeerMessenger;
  readonly #wake: () => void;
  readonly #idempotencyDeadline: IdempotencyDeadline;
  #count = 0;

  /** `wake` asks for a turn of Raft, in which the queue is served. */
  constructor(context: MemberContext, messenger: PeerMessenger, wake: () => void) {
    this.queue = new WriteQueue(context.tuning);
    this.#context = context;
    this.#messenger = messenger;
    this.#wake = wake;
    this.#idempotencyDeadline = new IdempotencyDeadline(context.clock);
  }

  /** The writes that have been submitted, and have not ended. */
  get count(): number {
    return this.#count;
  }

  /** Ensures that the write is not proposed after its idempotency key expires. Call it when the request is read. */
  limitDeadline(mutation: Mutation): void {
    if (mutation.intent.identity.by !== 'key') return;
    mutation.deadlineMs = this.#idempotencyDeadline.limit(mutation.deadlineMs);
  }

  tick(nowMs: number): void {
    this.#idempotencyDeadline.tick(nowMs);
  }

  /** If it throws, it has had no effect. */
  submit(mutation: Mutation): void {
    mutation.worstCost = worstCostOf(mutation.intent, this.#context.machine);
    this.#count++;
    this.enqueue(mutation);
  }

  enqueue(mutation: Mutation): void {
    mutation.moveTo('queued');
    mutation.trace?.enter('queue');
    this.queue.add(mutation);
    this.#wake();
  }

  /** Takes up to `max` writes from the queue, until they fill the room. */
  take(max: number, shareOfRoom: ShareOfRoom): Mutation[] {
    const nowMs = this.#context.clock.nowMs();
    const batch = this.queue.take(max, 1, shareOfRoom).filter((mutation) => {
      // After a process pause this can run before the sweep, so check the deadline here too.
      const isOverdue = mutation.deadlineMs <= nowMs;
      if (isOverdue) this.end(mutation, this.timeout);
      return !isOverdue;
    });
    this.wakeIfQueued();
    return batch;
  }

  wakeIfQueued(): void {
    if (this.queue.length > 0) this.#wake();
  }

  get timeout(): Refusal {
    const cause = this.leaderId === null ? ', because there is no leader' : '';
    return { code: 'DEADLINE_EXCEEDED', message: `the write did not complete before its deadline${cause}` };
  }

  /** Logs a bug that keeps a write out of the log. If the member stopped instead, the next one would get it. */
  reportBug(thrown: unknown): Refusal {
    reportUnexpected(this.#context, thrown, 'not-applied');
    return refusals.bug;
  }

  /** The only way in which a write ends. Its origin learns the outcome. */
  end(mutation: Mutation, ending: Ending): void {
    mutation.moveTo('ended');
    this.#count--;
    const { origin } = mutation;
    if (origin.from === 'client') {
      if ('response' in ending) return origin.respond(ending);
      if ('index' in ending) broken("a client's write ended before it was applied");
      origin.respond({ error: new ProtocolError(ending.code, ending.message, mutation.outcome, ending.details) });
    } else if ('response' in ending) broken(`a write from the ${origin.from} got a response`);
    else if (origin.from === 'peer') {
      const { peer, request } = origin;
      if ('index' in ending) this.#messenger.send(peer, { type: 'proposed', request, ...ending });
      // A follower retries its writes when it loses the connection to a leader that stops.
      else if (ending !== refusals.stopping)
        this.#messenger.send(peer, { type: 'declined', request, code: ending.code, message: ending.message });
    }
  }
}

/** Clients stop retrying within this time of their first attempt. Idempotency keys are retained twice as long. */
const maxTimeoutMs = limits.idempotencyTtlMs / 2;

/** Socket read lag up to this limit is not deducted from a request's timeout. */
const maxLagMs = limits.idempotencyTtlMs / 10;

/**
 * Limits how long a write with an idempotency key may be proposed. After the key expires, it could be applied twice.
 *
 * After a pause, a process reads old requests that their clients have since completed through another member. The
 * timeout therefore counts from the earliest time at which a request can have arrived.
 */
class IdempotencyDeadline {
  readonly #clock: Clock;
  #lastTickMs: number;
  /** All input that arrived before this time has been read. */
  #readUpToMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#lastTickMs = clock.nowMs();
    this.#readUpToMs = this.#lastTickMs;
  }

  /** Must be called from a timer. Input that had arrived at one tick has been read by the next. */
  tick(nowMs: number): void {
    this.#readUpToMs = this.#lastTickMs;
    this.#lastTickMs = nowMs;
  }

  /** Returns the safe deadline for a request that was just read. */
  limit(deadlineMs: number): number {
    const nowMs = this.#clock.nowMs();
    const timeoutMs = Math.min(deadlineMs - nowMs, maxTimeoutMs);
    return Math.min(nowMs, this.#readUpToMs + maxLagMs) + timeoutMs;
  }
}
