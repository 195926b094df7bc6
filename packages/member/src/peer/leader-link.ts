import type { Cancel, Channel, Timers } from '../environment.ts';
import type { Renewals } from '../gateway/sessions/renewals.ts';
import type { Mutations } from '../gateway/writes/write-pipeline.ts';

/** What waits for the leader while messages to it are lost: tried again a heartbeat later, since at once they would be lost again. */
export class LeaderLink {
  readonly #timers: Timers;
  readonly #heartbeatMs: number;
  readonly #mutations: Mutations;
  readonly #renewals: Renewals;
  #timer: Cancel | null = null;

  constructor(timers: Timers, heartbeatMs: number, mutations: Mutations, renewals: Renewals) {
    this.#timers = timers;
    this.#heartbeatMs = heartbeatMs;
    this.#mutations = mutations;
    this.#renewals = renewals;
  }

  /** What was sent in one channel is not lost with another. */
  lost(channel: Channel): void {
    if (channel === 'control') this.#renewals.linkToLeaderLost();
    if (channel !== 'bulk') return;
    this.#mutations.linkToLeaderLost();
    this.#timer ??= this.#timers.after(this.#heartbeatMs, () => {
      this.#timer = null;
      this.#mutations.linkMayBeBack();
    });
  }

  stop(): void {
    this.#timer?.();
  }
}
