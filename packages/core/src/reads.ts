import { assert } from './assertion.ts';
import type { ReadRequestId, ReadSequence } from './message.ts';
import type { OutputBuilder } from './output.ts';
import { integerBetween, type Prng } from './prng.ts';
import type { Index, MemberId, Millis, ReadId } from './types.ts';

/** A batch of reads forwarded by a follower. */
interface ReadRequest {
  readonly member: MemberId;
  readonly request: ReadRequestId;
}

export interface Round {
  readonly sequence: ReadSequence;
  /** The commit index when the round began. No operation that completed earlier has seen a higher index. */
  readonly index: Index;
  readonly local: readonly ReadId[];
  readonly requests: readonly ReadRequest[];
}

/**
 * Pending ReadIndex reads (Raft §8, thesis §6.4).
 *
 * On the leader, local reads (`waiting`) and forwarded batches (`requests`) join the next heartbeat round. They are
 * confirmed when a quorum acknowledges that round or a later one. The leader numbers the rounds itself: with a client's
 * ID, a late response to an earlier attempt could confirm a retry (etcd #20418).
 *
 * A follower forwards its reads to the leader in batches.
 */
export class Reads {
  waiting: ReadId[] = [];
  requests: ReadRequest[] = [];
  readonly rounds: Round[] = [];
  /** The number of the latest heartbeat round, whether or not it carried reads. */
  sequence: ReadSequence = 0;
  /** The voters that confirmed the latest round. `null` before the first confirmation of a term. */
  fastestQuorum: readonly MemberId[] | null = null;
  /** Until this time, a round of reads goes only to `fastestQuorum` instead of all peers. */
  nextBroadcast: Millis = Number.NEGATIVE_INFINITY;

  /** Follower only: the reads for the next request to the leader. */
  unsent: ReadId[] = [];
  readonly inFlight: Map<ReadRequestId, readonly ReadId[]> = new Map();

  /** Deadline for retrying unconfirmed reads. */
  retryDeadline: Millis = Number.POSITIVE_INFINITY;
  #nextRequest: ReadRequestId;

  constructor(prng: Prng) {
    // Start at random, so that a response to a request from before a restart does not match a new request.
    this.#nextRequest = integerBetween(prng, 1, 2 ** 52);
  }

  nextRequest(): ReadRequestId {
    return this.#nextRequest++;
  }

  /** The number of this member's own reads that are not confirmed yet. */
  get localCount(): number {
    let count = this.waiting.length + this.unsent.length;
    for (const ids of this.inFlight.values()) count += ids.length;
    for (const round of this.rounds) count += round.local.length;
    return count;
  }

  get hasWaiting(): boolean {
    return this.waiting.length > 0 || this.requests.length > 0;
  }

  /**
   * Queues a follower's request, unless it is a duplicate or the queue is full. Followers retry dropped requests. The
   * limit is needed because a restarting follower leaves orphaned requests behind.
   */
  addRequest(member: MemberId, request: ReadRequestId, maxRequests: number): void {
    const isDuplicate = this.requests.some((queued) => queued.member === member && queued.request === request);
    if (!isDuplicate && this.requests.length < maxRequests) this.requests.push({ member, request });
  }

  nextSequence(): ReadSequence {
    this.sequence++;
    return this.sequence;
  }

  /** Assigns all queued reads to the heartbeat round that was just sent. */
  startRound(sequence: ReadSequence, index: Index): void {
    assert(this.hasWaiting, 'cannot start a round without reads');
    this.rounds.push({ sequence, index, ...this.takeWaiting() });
  }

  takeWaiting(): Pick<Round, 'local' | 'requests'> {
    const waiting = { local: this.waiting, requests: this.requests };
    this.waiting = [];
    this.requests = [];
    return waiting;
  }

  /** Removes and returns the requests that are confirmed without a round. */
  takeRequests(isConfirmed: (request: ReadRequest) => boolean): readonly ReadRequest[] {
    if (this.requests.length === 0) return this.requests;
    const confirmed = this.requests.filter(isConfirmed);
    this.requests = this.requests.filter((request) => !isConfirmed(request));
    return confirmed;
  }

  /** Removes and returns the rounds up to `sequence`. */
  takeConfirmed(sequence: ReadSequence): Round[] {
    const end = this.rounds.findIndex((round) => round.sequence > sequence);
    return this.rounds.splice(0, end === -1 ? this.rounds.length : end);
  }

  /** Fails all local reads after a leadership change. Followers fail their own when they notice the change. */
  failAll(outbox: OutputBuilder, leaderHint: MemberId | null): void {
    const asLeader = [...this.rounds.flatMap((round) => round.local), ...this.waiting];
    for (const id of [...asLeader, ...[...this.inFlight.values()].flat(), ...this.unsent]) {
      outbox.failed.push({ what: 'read', id, reason: 'leadership-lost', detail: null, leaderHint });
    }
    this.waiting = [];
    this.requests = [];
    this.rounds.length = 0;
    this.fastestQuorum = null;
    this.unsent = [];
    this.inFlight.clear();
    this.retryDeadline = Number.POSITIVE_INFINITY;
  }
}
