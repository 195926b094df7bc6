import { bounds } from '../bounds.ts';
import type { Cancel, Clock, Environment } from '../environment.ts';

/** Receives how much further the wall clock advanced than the monotonic clock. */
type SleepListener = (sleptMs: number) => void;

/** Keyed by clock, because the clients of a process share their clock but not their environment. */
const detectors = new WeakMap<Clock, SleepDetector>();

/**
 * Detects that the machine was suspended. The monotonic clock may stop during that time, while the cluster's TTLs keep
 * running. The detector polls often, so all clients of a process share one.
 */
export class SleepDetector {
  readonly #environment: Environment;
  readonly #listeners = new Set<SleepListener>();
  #timer: Cancel | null = null;
  #nowMs = 0;
  #wallMs = 0;

  static of(environment: Environment): SleepDetector {
    const existing = detectors.get(environment.clock);
    if (existing !== undefined) return existing;
    const detector = new SleepDetector(environment);
    detectors.set(environment.clock, detector);
    return detector;
  }

  private constructor(environment: Environment) {
    this.#environment = environment;
  }

  subscribe(listener: SleepListener): Cancel {
    this.#listeners.add(listener);
    if (this.#timer === null) {
      this.#measureSleep();
      this.#schedule();
    }
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size > 0) return;
      this.#timer?.();
      this.#timer = null;
    };
  }

  #schedule(): void {
    this.#timer = this.#environment.timers.after(bounds.sleepCheckMs, () => {
      const sleptMs = this.#measureSleep();
      this.#schedule();
      // Smaller differences come from clock adjustments or from the time between the two readings.
      if (sleptMs >= bounds.sleepCheckMs) for (const listener of this.#listeners) listener(sleptMs);
    });
  }

  #measureSleep(): number {
    const { clock } = this.#environment;
    const [nowMs, wallMs] = [clock.nowMs(), clock.wallMs()];
    const sleptMs = wallMs - this.#wallMs - (nowMs - this.#nowMs);
    this.#nowMs = nowMs;
    this.#wallMs = wallMs;
    return sleptMs;
  }
}
