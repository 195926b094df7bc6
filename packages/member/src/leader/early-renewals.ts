import type { MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';

/** From this level on, every leader confirms its leadership before it ends a lock delay. */
const reprieveLevel = 3;

interface EarlyRenewal {
  readonly arrivedMs: number;
  readonly retry: () => void;
  readonly reprieve: () => void;
}

/**
 * Holds the renewals that reach a new leader before it has applied its first entry. That entry commits behind all the
 * data that a follower lacks, which can take longer than a TTL.
 *
 * A renewal that has waited for long gets a reprieve: a quorum has confirmed this leader since it arrived, and no timer
 * of this term runs yet. docs/internals/lock-safety.md says what a client may conclude from that.
 */
export class EarlyRenewals {
  readonly #context: MemberContext;
  /** `null` once the leader has started or stepped down. */
  #held: EarlyRenewal[] | null = [];
  #timer: Cancel | null = null;

  constructor(context: MemberContext) {
    this.#context = context;
  }

  /** Returns false if the renewal must take the usual way. Otherwise calls one of the two functions later. */
  hold(retry: () => void, reprieve: () => void): boolean {
    if (this.#held === null) return false;
    const { clock, machine, tuning } = this.#context;
    // A reprieve is void for a lease with checkpoints, and a client cannot know whether its default TTL has grown.
    if (machine.level < reprieveLevel || tuning.defaultTtl.longMs > tuning.leaseCheckpoints.aboveTtlMs) return false;
    this.#held.push({ arrivedMs: clock.nowMs(), retry, reprieve });
    this.#schedule();
    return true;
  }

  release(): void {
    const held = this.#held ?? [];
    this.#held = null;
    this.#timer?.();
    for (const { retry } of held) retry();
  }

  #schedule(): void {
    const { settings, timers } = this.#context;
    this.#timer ??= timers.after(settings.heartbeatMs, () => {
      this.#timer = null;
      this.#reprieveDue();
    });
  }

  #reprieveDue(): void {
    const { clock, raft, tuning } = this.#context;
    const beforeMs = Math.min(raft.status().confirmedAt, clock.nowMs() - tuning.reprieveAfterMs);
    const held = this.#held ?? [];
    const due = held.splice(0, held.findLastIndex(({ arrivedMs }) => arrivedMs < beforeMs) + 1);
    if (held.length > 0) this.#schedule();
    for (const { reprieve } of due) reprieve();
  }
}
