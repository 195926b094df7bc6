import type { MemberId } from '@conclave/core';
import { FairQueue } from '../../admission/fair-queue.ts';
import type { Tuning } from '../../tuning.ts';
import type { Mutation } from './mutation.ts';

/** A follower sends its window again after a reconnect, while the leader may still have the first one. */
const maxWindowsPerPeer = 2;

/** Whose writes they are: a peer's, the leader's internal commands, or those of this member's clients. */
type Lane = MemberId | 'client' | 'leader';

/**
 * The writes that wait to be proposed or forwarded.
 *
 * Lanes take turns, so that the leader's clients cannot starve a follower's, however many they are. Within their lane,
 * this member's clients take turns. A peer has already interleaved its own.
 */
export class WriteQueue {
  /** The first lane in the map is served next. */
  readonly #lanes = new Map<Lane, FairQueue<Mutation>>();
  readonly #tuning: Pick<Tuning, 'forwardWindowBytes' | 'forwardWindowRequests'>;

  constructor(tuning: Pick<Tuning, 'forwardWindowBytes' | 'forwardWindowRequests'>) {
    this.#tuning = tuning;
  }

  get length(): number {
    let length = 0;
    for (const queue of this.#lanes.values()) length += queue.length;
    return length;
  }

  get bytes(): number {
    let bytes = 0;
    for (const queue of this.#lanes.values()) bytes += queue.weight;
    return bytes;
  }

  /** Returns whether to accept another write from `peer`. No pool counts them, because their clients are elsewhere. */
  hasRoomFor(peer: MemberId): boolean {
    const { length = 0, weight = 0 } = this.#lanes.get(peer) ?? {};
    const { forwardWindowBytes, forwardWindowRequests } = this.#tuning;
    return Math.max(weight / forwardWindowBytes, length / forwardWindowRequests) < maxWindowsPerPeer;
  }

  add(mutation: Mutation): void {
    const { origin } = mutation;
    const lane = origin.from === 'peer' ? origin.peer : origin.from;
    const queue = this.#lanes.get(lane) ?? new FairQueue<Mutation>(({ bytes }) => bytes);
    this.#lanes.set(lane, queue);
    queue.add(origin.from === 'client' ? origin.client : lane, mutation);
  }

  /** Takes up to `max` writes and `maxWeight`. The last write may exceed the weight. */
  take(max: number, maxWeight: number, weightOf: (mutation: Mutation) => number): Mutation[] {
    const taken: Mutation[] = [];
    const share = Math.ceil(max / this.#lanes.size);
    const shareWeight = maxWeight / this.#lanes.size;
    let roomWeight = maxWeight;
    // A lane with writes left moves to the end of the map, where the loop reaches it again.
    for (const [lane, queue] of this.#lanes) {
      if (taken.length >= max || roomWeight <= 0) break;
      const part = queue.take(Math.min(share, max - taken.length), Math.min(shareWeight, roomWeight), weightOf);
      for (const mutation of part) {
        taken.push(mutation);
        roomWeight -= weightOf(mutation);
      }
      this.#lanes.delete(lane);
      if (queue.length > 0) this.#lanes.set(lane, queue);
    }
    return taken;
  }

  *items(): Iterable<Mutation> {
    for (const queue of this.#lanes.values()) yield* queue.items();
  }

  /** Removes the writes of one of this member's clients. */
  removeSource(client: object): Mutation[] {
    return this.#lanes.get('client')?.removeSource(client) ?? [];
  }

  remove(matches: (mutation: Mutation) => boolean): Mutation[] {
    return [...this.#lanes.values()].flatMap((queue) => queue.remove(matches));
  }
}
