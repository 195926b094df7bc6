import type { Timestamps } from '../component.ts';
import type { Clock } from '../environment.ts';

/** Timestamps commands. Cluster time continues from the last applied command, on the leader's monotonic clock. */
export class ClusterClock {
  readonly #clock: Clock;
  #base: { readonly clusterTimeMs: number; readonly atMs: number };

  constructor(clock: Clock, clusterTimeMs: number) {
    this.#clock = clock;
    this.#base = { clusterTimeMs, atMs: clock.nowMs() };
  }

  /** Moves cluster time forward to `clusterTimeMs`, unless it is already past it. */
  advanceTo(clusterTimeMs: number): void {
    if (this.stamp().clusterTimeMs < clusterTimeMs) this.#base = { clusterTimeMs, atMs: this.#clock.nowMs() };
  }

  stamp(): Timestamps {
    const { atMs, clusterTimeMs } = this.#base;
    const elapsedMs = this.#clock.nowMs() - atMs;
    return { clusterTimeMs: Math.floor(clusterTimeMs + elapsedMs), wallTimeMs: Math.floor(this.#clock.wallMs()) };
  }
}

/** Measures terms in cluster time, so that a new leader knows whether leadership has been stable. */
export class TermDurations {
  /** Duration of the previous term. It is a lower bound, because only commands advance cluster time. */
  previousMs = 0;
  #current: { readonly term: number; readonly sinceMs: number } | null = null;

  /** Records an applied entry. Returns true if it is the first one observed in its term. */
  observe(term: number, clusterTimeMs: number): boolean {
    if (this.#current?.term === term) return false;
    this.previousMs = this.#current === null ? 0 : clusterTimeMs - this.#current.sinceMs;
    this.#current = { term, sinceMs: clusterTimeMs };
    return true;
  }
}
