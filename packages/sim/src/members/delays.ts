import type { Timers } from '@conclave/member';
import type { Random, VirtualScheduler } from '@conclave/member/in-memory';

export interface DelaySettings {
  /** Fraction of the sites that are ever late in this run. */
  readonly siteShare: number;
  /** Mean interval between the delays at one such site. */
  readonly everyMs: number;
  readonly maxMs: number;
}

type Kind = keyof Delays['counts'];

const minDelayMs = 5;
const longDelayMs = 100;

/**
 * Makes a few callbacks very late while the rest of their process goes on, like FoundationDB's BUGGIFY. A site is a
 * kind of callback and, for a timer, the magnitude of its duration. Delays are spaced in time instead of being drawn
 * per call, so a site that rarely runs is late as often as a busy one.
 */
export class Delays {
  readonly counts = {
    memberTimers: 0,
    memberTurns: 0,
    clientTimers: 0,
    clientTurns: 0,
    logWrites: 0,
    stateWrites: 0,
    diskReads: 0,
  };
  readonly #settings: DelaySettings;
  readonly #scheduler: VirtualScheduler;
  readonly #random: Random;
  /** For each kind and magnitude, the time from which the next callback is late. */
  readonly #dueMs: Partial<Record<Kind, number[]>> = {};
  #slowUntilMs = 0;
  #isStopped = false;

  constructor(settings: DelaySettings, scheduler: VirtualScheduler, random: Random) {
    this.#settings = settings;
    this.#scheduler = scheduler;
    this.#random = random;
  }

  /** True while a long delay holds up any member. Short delays do not excuse a liveness violation. */
  get isMemberSlow(): boolean {
    return this.#scheduler.now <= this.#slowUntilMs;
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Returns how late a callback that is due now runs, which is almost always 0. */
  drawMs(kind: Kind, durationMs = 0): number {
    const { everyMs, maxMs, siteShare } = this.#settings;
    const { now } = this.#scheduler;
    const random = this.#random;
    const sites = (this.#dueMs[kind] ??= []);
    const site = 32 - Math.clz32(durationMs);
    const dueMs = (sites[site] ??= random.chance(siteShare) ? random.exponential(everyMs) : Number.POSITIVE_INFINITY);
    if (now < dueMs || this.#isStopped) return 0;
    const delayMs = minDelayMs * (maxMs / minDelayMs) ** random.next();
    sites[site] = now + delayMs + random.exponential(everyMs);
    this.counts[kind]++;
    if (delayMs > longDelayMs && !kind.startsWith('client'))
      this.#slowUntilMs = Math.max(this.#slowUntilMs, now + delayMs);
    return delayMs;
  }

  /** Returns timers that are sometimes late, and tell `onLate` by how much. Turns keep their order. */
  wrap(owner: 'member' | 'client', timers: Timers, onLate?: (delayMs: number) => void): Timers {
    if (this.#settings.siteShare === 0) return timers;
    const [timerKind, turnKind] = [`${owner}Timers`, `${owner}Turns`] as const;
    const held: (() => void)[] = [];
    return {
      after: (durationMs, run) => {
        let cancel = timers.after(durationMs, () => {
          const delayMs = this.drawMs(timerKind, durationMs);
          if (delayMs === 0) return run();
          onLate?.(delayMs);
          cancel = timers.after(delayMs, run);
        });
        return () => cancel();
      },
      soon: (run) => {
        if (held.length > 0) return void held.push(run);
        const delayMs = this.drawMs(turnKind);
        if (delayMs === 0) return timers.soon(run);
        held.push(run);
        timers.after(delayMs, () => {
          for (const next of held.splice(0)) timers.soon(next);
        });
      },
    };
  }
}
