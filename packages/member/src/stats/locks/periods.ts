import type { LockSpan } from '@conclave/protocol';
import { Figures } from './figures.ts';

const minuteMs = 60_000;
export const hourMs: number = 60 * minuteMs;

/** Each period is a multiple of the one before, so that periods merge without being split. */
const spans = {
  '5m': { lengthMs: 5 * minuteMs, periodMs: minuteMs },
  '1h': { lengthMs: hourMs, periodMs: 10 * minuteMs },
  '1d': { lengthMs: 24 * hourMs, periodMs: 2 * hourMs },
};
const shortestFirst: readonly LockSpan[] = ['5m', '1h', '1d'];

/** Returns the start of the oldest period that overlaps the span. */
export function startOf(span: LockSpan, nowMs: number): number {
  return roundDown(nowMs - spans[span].lengthMs, spans[span].periodMs);
}

function roundDown(ms: number, periodMs: number): number {
  return Math.floor(ms / periodMs) * periodMs;
}

/** The figures of one day, in at most 26 periods. Periods merge into longer ones as they age. */
export class Periods {
  #current = new Figures();
  #currentStartMs = Number.NEGATIVE_INFINITY;
  /** Oldest first. */
  #earlier: { readonly startMs: number; readonly figures: Figures }[] = [];
  #earlierBytes = 0;

  get bytes(): number {
    return this.#earlierBytes + this.#current.bytes;
  }

  /** Returns the figures in which to count an event of this time. */
  at(atMs: number): Figures {
    const ageMs = atMs - this.#currentStartMs;
    if (ageMs < 0 || ageMs >= minuteMs) this.#begin(roundDown(atMs, minuteMs));
    return this.#current;
  }

  sum(fromMs: number): Figures {
    const sum = new Figures();
    for (const { figures, startMs } of this.#earlier) if (startMs >= fromMs) sum.merge(figures);
    if (this.#currentStartMs >= fromMs) sum.merge(this.#current);
    return sum;
  }

  #begin(nowMs: number): void {
    const periods = [...this.#earlier, { startMs: this.#currentStartMs, figures: this.#current }];
    this.#earlier = [];
    for (const { figures, startMs } of periods) {
      const span = shortestFirst.find((candidate) => startMs >= startOf(candidate, nowMs));
      if (span === undefined) continue;
      // A period is in the future if a leader's clock was ahead.
      const mergedStartMs = roundDown(Math.min(startMs, nowMs), spans[span].periodMs);
      const previous = this.#earlier.at(-1);
      if (previous?.startMs === mergedStartMs) previous.figures.merge(figures);
      else this.#earlier.push({ startMs: mergedStartMs, figures });
    }
    this.#earlierBytes = this.#earlier.reduce((sum, { figures }) => sum + figures.bytes, 0);
    this.#current = new Figures();
    this.#currentStartMs = nowMs;
  }
}
