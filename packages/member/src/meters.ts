import type { ErrorCode } from '@conclave/protocol';
import { Histogram } from './stats/histogram.ts';

/** What a member counts while it works: all of it since its start. Whoever reads takes differences. */
export class Meters {
  /** Mutations of this member's clients, from the arrival of the frame to the answer. */
  readonly writes: Histogram = new Histogram();
  readonly reads: Histogram = new Histogram();
  /** Synced writes of the log. */
  readonly syncs: Histogram = new Histogram();
  /** Requests that this member itself answered by an error: nobody asked the state. */
  refused = 0;
  readonly refusals: Map<ErrorCode, number> = new Map();
  /** Events sent, once for each watch. */
  events = 0;
  /** Time for which a client was held back by its quota. */
  throttledMs = 0;

  refuse(code: ErrorCode): void {
    this.refused++;
    this.refusals.set(code, (this.refusals.get(code) ?? 0) + 1);
  }
}
