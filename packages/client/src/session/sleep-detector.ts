import { bounds } from '../bounds.ts';
import type { Cancel, Clock, Environment } from '../platform/environment.ts';

/** Receives how much further the wall clock advanced than the monotonic clock, and how late the check was. */
type SleepListener = (sleptMs: number, blockedMs: number) => void;

/** Keyed by clock, because the clients of a process share their clock but not their environment. */
const detectors = new WeakMap<Clock, SleepDetector>();

/**
 * Detects that the machine was suspended or the event loop was blocked. The monotonic clock may stop during a suspend,
 * while the cluster's TTLs keep running. The detector polls often, so all clients of a process share one.
 */
export class SleepDetector {
  readonly #environment: Environment;
  readonly #listeners = new Set<SleepListener>();
  #timer: Cancel | null = null;
  #stopTurns: Cancel | undefined;
  #nowMs = 0;
  #wallMs = 0;
  #lastBlockedMs = 0;
  /** The latest blocks of the event loop, oldest first. */
  readonly #blocks: { readonly endMs: number; readonly blockedMs: number }[] = [];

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
      // An application that yields with `setImmediate` can resume before any timer has run.
      this.#stopTurns = this.#environment.timers.everyTurn?.(() => {
        if (this.#blockedMs >= bounds.sleepCheckMs) this.#check();
      });
    }
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size > 0) return;
      this.#timer?.();
      this.#timer = null;
      this.#stopTurns?.();
    };
  }

  /** How long the event loop was blocked just now or before the last check. Valid while there is a listener. */
  get lagMs(): number {
    return Math.max(this.#blockedMs, this.#lastBlockedMs);
  }

  /** Returns how long the event loop has been blocked since `sinceMs`. Valid while there is a listener. */
  blockedSince(sinceMs: number): number {
    const blocks = [...this.#blocks, { endMs: this.#environment.clock.nowMs(), blockedMs: this.#blockedMs }];
    const lengths = blocks.map(({ blockedMs, endMs }) => Math.max(0, Math.min(blockedMs, endMs - sinceMs)));
    return Math.round(lengths.reduce((sum, lengthMs) => sum + lengthMs));
  }

  get #blockedMs(): number {
    return this.#environment.clock.nowMs() - this.#nowMs - bounds.sleepCheckMs;
  }

  #schedule(): void {
    this.#timer?.();
    this.#timer = this.#environment.timers.after(bounds.sleepCheckMs, () => this.#check());
  }

  #check(): void {
    const blockedMs = this.#blockedMs;
    this.#lastBlockedMs = blockedMs;
    const sleptMs = this.#measureSleep();
    this.#schedule();
    // Smaller differences come from clock adjustments or from the time between the two readings.
    if (Math.max(sleptMs, blockedMs) < bounds.sleepCheckMs) return;
    if (this.#blocks.push({ endMs: this.#nowMs, blockedMs }) > bounds.maxRememberedBlocks) this.#blocks.shift();
    for (const listener of this.#listeners) listener(sleptMs, blockedMs);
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
