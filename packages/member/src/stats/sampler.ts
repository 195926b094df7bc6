import { type MemberSample, type StatsSpan, statsSpans } from '@conclave/protocol';
import { HistogramWindow, type Meters } from '../meters.ts';

/** The fields of a sample that are instantaneous values. */
export type Gauges = Omit<
  MemberSample,
  'atMs' | 'periodMs' | 'writes' | 'reads' | 'syncs' | 'refused' | 'events' | 'loopLagUs'
>;

/** Turns the cumulative meters into periodic samples for one time span. */
export class Sampler {
  readonly #meters: Meters;
  readonly #writes: HistogramWindow;
  readonly #reads: HistogramWindow;
  readonly #syncs: HistogramWindow;
  readonly #periodMs: number;
  #sinceMs: number;
  #refused = 0;
  #events = 0;
  #loopLagUs = 0;

  constructor(span: StatsSpan, meters: Meters, nowMs: number) {
    this.#meters = meters;
    this.#periodMs = statsSpans[span].periodMs;
    this.#sinceMs = nowMs;
    this.#writes = new HistogramWindow(meters.writes);
    this.#reads = new HistogramWindow(meters.reads);
    this.#syncs = new HistogramWindow(meters.syncs);
  }

  /** Returns one sample if this span's period has ended, otherwise none. Call it once per period of the finest span. */
  take(nowMs: number, wallMs: number, gauges: Gauges, loopLagUs: number): MemberSample[] {
    this.#loopLagUs = Math.max(this.#loopLagUs, loopLagUs);
    // Timers jitter, so end the period at the call that is closest to its nominal end.
    if (nowMs - this.#sinceMs < this.#periodMs - statsSpans.minutes.periodMs / 2) return [];
    const { events, refused } = this.#meters;
    const sample = {
      ...gauges,
      atMs: wallMs,
      periodMs: Math.max(1, Math.round(nowMs - this.#sinceMs)),
      writes: this.#writes.take(),
      reads: this.#reads.take(),
      syncs: this.#syncs.take(),
      refused: refused - this.#refused,
      events: events - this.#events,
      loopLagUs: this.#loopLagUs,
    };
    this.#sinceMs = nowMs;
    this.#refused = refused;
    this.#events = events;
    this.#loopLagUs = 0;
    return [sample];
  }
}
