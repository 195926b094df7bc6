import type { MemberId } from '@conclave/core';
import type { Flow } from '@conclave/protocol';
import { FairQueue } from '../../admission/fair-queue.ts';
import { broken } from '../../errors.ts';
import type { Tuning } from '../../tuning.ts';
import type { Mutation, Origin, Writer } from './mutation.ts';

/** A follower sends its window again after a reconnect, while the leader may still have the first one. */
const maxWindowsPerPeer = 2;

/** Whose writes they are: a peer's, a client's of this member, or the leader's own (`null`). */
type Lane = MemberId | Flow['client'] | null;

/**
 * The writes that wait to be proposed or forwarded.
 *
 * Lanes take turns, so a client gains nothing from more connections. Those take turns within its lane. A peer has
 * already interleaved its own clients. The leader's lane gets every other turn, so that the expiry of a lease does not
 * wait for a write of every client.
 */
export class WriteQueue {
  length = 0;
  bytes = 0;
  /** The first lane in the map is served next. */
  readonly #lanes = new Map<Lane, FairQueue<Mutation>>();
  readonly #tuning: Pick<Tuning, 'forwardWindowRequests' | 'sendWindowBytes'>;
  /** The leader's own commands that were put back since the last `take`. */
  #commandsPutBack = 0;
  /** True if the last turn went to another lane while one of the leader's commands was waiting. */
  #isLeaderNext = false;

  constructor(tuning: Pick<Tuning, 'forwardWindowRequests' | 'sendWindowBytes'>) {
    this.#tuning = tuning;
  }

  /** Returns whether to accept another write from `peer`. No pool counts them, because their clients are elsewhere. */
  hasRoomFor(peer: MemberId): boolean {
    const { length = 0, weight = 0 } = this.#lanes.get(peer) ?? {};
    const { forwardWindowRequests, sendWindowBytes } = this.#tuning;
    return Math.max(weight / sendWindowBytes.max, length / forwardWindowRequests) < maxWindowsPerPeer;
  }

  /** Requeues a write from the last `take`. The leader's commands stay in order, because later ones depend on them. */
  putBack(mutation: Mutation): void {
    this.add(mutation, mutation.origin.from === 'leader' ? this.#commandsPutBack++ : undefined);
  }

  /** Adds a write at `position` among those of its source, or else after them. */
  add(mutation: Mutation, position?: number): void {
    const { origin } = mutation;
    const lane = laneOf(origin);
    const queue = this.#lanes.getOrInsertComputed(lane, () => new FairQueue<Mutation>(({ bytes }) => bytes));
    queue.add(origin.from === 'client' ? origin.client : origin.from, mutation, position);
    this.length++;
    this.bytes += mutation.bytes;
  }

  /** Takes up to `max` writes and `maxWeight`. The last write may exceed the weight. */
  take(max: number, maxWeight: number, weightOf: (mutation: Mutation) => number): Mutation[] {
    this.#commandsPutBack = 0;
    const taken: Mutation[] = [];
    const share = Math.ceil(max / this.#lanes.size);
    const shareWeight = maxWeight / this.#lanes.size;
    let roomWeight = maxWeight;
    for (const [lane, queue] of this.#turns()) {
      if (taken.length >= max || roomWeight <= 0) break;
      this.#isLeaderNext = lane !== null && this.#lanes.has(null);
      const part = queue.take(Math.min(share, max - taken.length), Math.min(shareWeight, roomWeight), weightOf);
      for (const mutation of part) {
        taken.push(mutation);
        roomWeight -= weightOf(mutation);
      }
      // A lane with writes left moves to the end of the map, where the loop reaches it again.
      this.#lanes.delete(lane);
      if (queue.length > 0) this.#lanes.set(lane, queue);
    }
    return this.#subtract(taken);
  }

  *#turns(): Iterable<readonly [Lane, FairQueue<Mutation>]> {
    for (const [lane, queue] of this.#lanes) {
      const commands = this.#lanes.get(null);
      if (this.#isLeaderNext && commands !== undefined && lane !== null) yield [null, commands];
      yield [lane, queue];
    }
  }

  *items(): Iterable<Mutation> {
    for (const queue of this.#lanes.values()) yield* queue.items();
  }

  removeSource(client: Writer): Mutation[] {
    return this.#removeFrom(client.flow.client, (queue) => queue.removeSource(client));
  }

  remove(matches: (mutation: Mutation) => boolean): Mutation[] {
    return [...this.#lanes.keys()].flatMap((lane) => this.#removeFrom(lane, (queue) => queue.remove(matches)));
  }

  #removeFrom(lane: Lane, remove: (queue: FairQueue<Mutation>) => Mutation[]): Mutation[] {
    const queue = this.#lanes.get(lane);
    if (queue === undefined) return [];
    const removed = remove(queue);
    if (queue.length === 0) this.#lanes.delete(lane);
    return this.#subtract(removed);
  }

  #subtract(mutations: Mutation[]): Mutation[] {
    this.length -= mutations.length;
    for (const { bytes } of mutations) this.bytes -= bytes;
    const isEmpty = this.#lanes.size === 0;
    if (isEmpty ? this.length !== 0 || this.bytes !== 0 : this.length <= 0)
      broken(`${this.#lanes.size} lanes count as ${this.length} writes with ${this.bytes} bytes`);
    return mutations;
  }
}

function laneOf(origin: Origin): Lane {
  if (origin.from === 'client') return origin.client.flow.client;
  return origin.from === 'peer' ? origin.peer : null;
}
