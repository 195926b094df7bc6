import { type MemberSample, type StatsSpan, statsSpans } from '@conclave/protocol';
import type { Meters } from '../meters.ts';
import { Gain } from './histogram.ts';

/** How a member is at one moment. */
export type Gauges = Omit<
  MemberSample,
  'atMs' | 'periodMs' | 'writes' | 'reads' | 'syncs' | 'refused' | 'events' | 'loopLagUs'
>;

/** Makes the samples of one span out of what was counted since the last one. */
export class Sampler {
  readonly #meters: Meters;
  readonly #writes: Gain;
  readonly #reads: Gain;
  readonly #syncs: Gain;
  readonly #periodMs: number;
  #sinceMs: number;
  #refused = 0;
  #events = 0;
  #loopLagUs = 0;

  constructor(span: StatsSpan, meters: Meters, nowMs: number) {
    this.#meters = meters;
    this.#periodMs = statsSpans[span].periodMs;
    this.#sinceMs = nowMs;
    this.#writes = new Gain(meters.writes);
    this.#reads = new Gain(meters.reads);
    this.#syncs = new Gain(meters.syncs);
  }

  /** To be called once a period of the finest span, with how late the event loop was in it. Empty: this span's period has not ended. */
  take(nowMs: number, wallMs: number, gauges: Gauges, loopLagUs: number): MemberSample[] {
    this.#loopLagUs = Math.max(this.#loopLagUs, loopLagUs);
    // Whoever calls is late each time a little: half a call early is nearer than half a call late.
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
