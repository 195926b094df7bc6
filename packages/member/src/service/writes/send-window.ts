import type { MemberContext } from '../../component.ts';

/** A small backlog says little about a large one, because networks let short bursts pass at a higher rate. */
const maxGrowth = 2;

/** Writes that are on their way to other members. */
export interface Sent {
  readonly bytes: number;
  /** The bytes in flight once these were sent, including them. */
  readonly backlogBytes: number;
  readonly atMs: number;
}

/**
 * Limits the bytes that a member has sent to what the network delivers in one election timeout
 * (docs/decisions/send-window.md).
 *
 * A write that has been sent cannot be taken back, and everything after it waits for it. One that is still queued is
 * dropped when it times out or its client leaves.
 */
export class SendWindow {
  bytes = 0;
  readonly #context: Pick<MemberContext, 'clock' | 'settings' | 'tuning'>;
  /** The most that the network has proven to deliver in time, and when. It halves with each election timeout. */
  #peak = { bytes: 0, atMs: Number.NEGATIVE_INFINITY };

  constructor(context: Pick<MemberContext, 'clock' | 'settings' | 'tuning'>) {
    this.#context = context;
  }

  /** It can be negative, because the last write may exceed the window. */
  get roomBytes(): number {
    const { max, min } = this.#context.tuning.sendWindowBytes;
    return Math.min(min + this.#provenBytes, max) - this.bytes;
  }

  get #provenBytes(): number {
    const { clock, settings } = this.#context;
    return this.#peak.bytes / 2 ** ((clock.nowMs() - this.#peak.atMs) / settings.electionMs);
  }

  add(bytes: number): Sent {
    this.bytes += bytes;
    return { bytes, backlogBytes: this.bytes, atMs: this.#context.clock.nowMs() };
  }

  /** Learns from the time that writes took. Call it when they have been confirmed. */
  measure(sent: Sent): void {
    const atMs = this.#context.clock.nowMs();
    const bytes = sent.backlogBytes * Math.min(maxGrowth, this.#context.settings.electionMs / (atMs - sent.atMs));
    if (bytes > this.#provenBytes) this.#peak = { bytes, atMs };
  }

  remove({ bytes }: Sent): void {
    this.bytes -= bytes;
  }
}
