import type { MemberContext } from '../../component.ts';
import type { Cancel, Clock, Timers } from '../../environment.ts';
import type { ReadBarrier } from '../../replication/read-barrier.ts';

/** Refresh interval while clients are connected, so that even their first local read has a useful bound. */
const refreshMs = 1_000;

/**
 * Bounds the staleness of local reads: the time since the start of the last read barrier that this member passed.
 *
 * The time since the last heartbeat would not be a valid bound. A heartbeat can wait in a socket, come from a deposed
 * leader, or overtake entries that wait for the disk.
 */
export class Staleness {
  readonly #barrier: ReadBarrier;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #heartbeatMs: number;
  #refreshTimer: Cancel | null = null;

  constructor({ clock, settings, timers }: MemberContext, barrier: ReadBarrier) {
    this.#barrier = barrier;
    this.#clock = clock;
    this.#timers = timers;
    this.#heartbeatMs = settings.heartbeatMs;
  }

  start(): void {
    this.#refreshIfOlderThan(refreshMs);
    this.#refreshTimer = this.#timers.after(refreshMs, () => this.start());
  }

  stop(): void {
    this.#refreshTimer?.();
    this.#refreshTimer = null;
  }

  /** Returns the bound, or `Number.MAX_SAFE_INTEGER` if there is none yet. Also refreshes it for later reads. */
  boundMs(): number {
    this.#refreshIfOlderThan(this.#heartbeatMs);
    return Math.min(Math.ceil(this.#clock.nowMs() - this.#barrier.confirmedMs), Number.MAX_SAFE_INTEGER);
  }

  #refreshIfOlderThan(ageMs: number): void {
    if (this.#clock.nowMs() - this.#barrier.lastRoundMs >= ageMs) this.#barrier.wait(() => {});
  }
}
