import type { MemberContext } from '../../component.ts';
import { broken } from '../../errors.ts';
import type { Mutation } from './mutation.ts';

type Load = Pick<Mutation, 'bytes' | 'worstCost'>;

/** Returns the share of the free room that a write takes. The last write of a batch may exceed the room. */
export type ShareOfRoom = (write: Load) => number;

/** The writes of one log entry, or one forwarded write. */
export interface Flight {
  readonly bytes: number;
  readonly workMs: number;
  readonly memoryBytes: number;
  readonly sentMs: number;
  /** The undelivered bytes and the work in flight once these writes were sent, including them. */
  readonly backlogBytes: number;
  readonly backlogMs: number;
  deliveredMs: number | null;
  hasLeft: boolean;
}

/** A small backlog says little about a large one, because networks let short bursts pass at a higher rate. */
const maxGrowth = 2;
/** A shorter delay says nothing about the estimate, because a garbage collection can cause it. */
const minMeasuredMs = 100;
const slowdownHalfLifeMs = 10_000;

/**
 * The writes that have left the queue, and all limits on them. Such a write cannot be taken back, and everything after
 * it waits for it. One that is still queued is dropped when it times out or its client leaves.
 *
 * The pool `writes` cannot bound them. Each member estimates a write from the state that it has applied, and a write
 * returns its room when it times out or its client leaves.
 *
 * ```text
 *            add ───────────► deliver ───────────► remove
 * leader     proposed         committed            applied
 * follower   forwarded        the leader has responded
 *            ╰─ send window ─╯
 *            ╰──────── work, memory and count ─────────╯
 * ```
 */
export class InFlight {
  readonly #context: Pick<MemberContext, 'clock' | 'settings' | 'tuning'>;
  #count = 0;
  #bytes = 0;
  #undeliveredBytes = 0;
  #workMs = 0;
  #memoryBytes = 0;
  /** The most that the network has proven to deliver in time, and when. It halves with each election timeout. */
  #peakDelivery = { bytes: 0, atMs: Number.NEGATIVE_INFINITY };
  /** The highest ratio of measured to estimated time, and when it was measured. It decays from there. */
  #peakSlowdown = { ratio: 1, atMs: 0 };

  constructor(context: Pick<MemberContext, 'clock' | 'settings' | 'tuning'>) {
    this.#context = context;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Takes what the next checkpoint and the state's memory can still hold. Returns `null` if there is no room. */
  roomToPropose(checkpointBytes: number, memoryBytes: number): ShareOfRoom | null {
    const workMs = this.#context.tuning.maxUnappliedMs / this.#slowdown;
    return this.#room(workMs, checkpointBytes, memoryBytes);
  }

  /** Takes the bytes that wait in the socket to the leader. Returns `null` if there is no room. */
  roomToForward(bufferedBytes: number): ShareOfRoom | null {
    const { forwardWindowMs, forwardWindowRequests, sendWindowBytes } = this.#context.tuning;
    // Requests that count as lost may still fill the socket buffer, and the transport would drop frames behind them.
    if (bufferedBytes > sendWindowBytes.max || this.#count >= forwardWindowRequests) return null;
    // The leader serves a follower's writes in order, so their work is also what a newcomer must wait for.
    return this.#room(forwardWindowMs, Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY);
  }

  #room(maxWorkMs: number, maxBytes: number, maxMemoryBytes: number): ShareOfRoom | null {
    const roomMs = maxWorkMs - this.#workMs;
    const roomBytes = Math.min(this.#sendWindowBytes - this.#undeliveredBytes, maxBytes - this.#bytes);
    const roomMemoryBytes = maxMemoryBytes - this.#memoryBytes;
    if (Math.min(roomMs, roomBytes, roomMemoryBytes) <= 0) return null;
    return ({ bytes, worstCost }) =>
      Math.max(bytes / roomBytes, worstCost.workMs / roomMs, worstCost.memoryBytes / roomMemoryBytes);
  }

  /** The bytes that the network can deliver in one election timeout (docs/decisions/send-window.md). */
  get #sendWindowBytes(): number {
    const { max, min } = this.#context.tuning.sendWindowBytes;
    return Math.min(min + this.#provenBytes, max);
  }

  get #provenBytes(): number {
    const { clock, settings } = this.#context;
    return this.#peakDelivery.bytes / 2 ** ((clock.nowMs() - this.#peakDelivery.atMs) / settings.electionMs);
  }

  get #slowdown(): number {
    const { atMs, ratio } = this.#peakSlowdown;
    return ratio === 1 ? 1 : Math.max(1, ratio / 2 ** ((this.#context.clock.nowMs() - atMs) / slowdownHalfLifeMs));
  }

  add(writes: readonly Load[]): Flight {
    let [bytes, workMs, memoryBytes] = [0, 0, 0];
    for (const write of writes) {
      bytes += write.bytes;
      workMs += write.worstCost.workMs;
      memoryBytes += write.worstCost.memoryBytes;
    }
    this.#count++;
    this.#bytes += bytes;
    this.#memoryBytes += memoryBytes;
    const [backlogBytes, backlogMs] = [(this.#undeliveredBytes += bytes), (this.#workMs += workMs)];
    const sentMs = this.#context.clock.nowMs();
    return { bytes, workMs, memoryBytes, sentMs, backlogBytes, backlogMs, deliveredMs: null, hasLeft: false };
  }

  /** Frees the send window, which learns from the time that the writes took. */
  deliver(flight: Flight): void {
    if (flight.deliveredMs !== null || flight.hasLeft) broken('writes were delivered that were not on their way');
    const atMs = this.#context.clock.nowMs();
    flight.deliveredMs = atMs;
    this.#undeliveredBytes -= flight.bytes;
    const bytes = flight.backlogBytes * Math.min(maxGrowth, this.#context.settings.electionMs / (atMs - flight.sentMs));
    if (bytes > this.#provenBytes) this.#peakDelivery = { bytes, atMs };
  }

  /** Frees all room of writes that have been applied, answered or lost. */
  remove(flight: Flight): void {
    if (flight.hasLeft) broken('writes have left the window twice');
    flight.hasLeft = true;
    if (flight.deliveredMs === null) this.#undeliveredBytes -= flight.bytes;
    this.#bytes -= flight.bytes;
    this.#workMs -= flight.workMs;
    this.#memoryBytes -= flight.memoryBytes;
    const isBalanced = --this.#count > 0 ? this.#undeliveredBytes >= 0 : this.#count === 0 && this.#bytes === 0;
    if (!isBalanced) broken(`the window counts ${this.#count} flights with ${this.#bytes} bytes`);
  }

  /**
   * Call it for the last of the entries that were just applied. The worst cost is only a formula, and the machine may
   * be slow or busy. If committed entries wait for longer than estimated, there is less room for a while.
   */
  measureApplying({ backlogMs, deliveredMs }: Flight): void {
    const atMs = this.#context.clock.nowMs();
    const ratio = (atMs - (deliveredMs ?? atMs)) / Math.max(backlogMs, minMeasuredMs);
    if (ratio > this.#slowdown) this.#peakSlowdown = { ratio, atMs };
  }
}
