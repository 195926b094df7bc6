import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import { ConclaveError, type ConclaveErrorCode } from '@conclave/client';
import { AbsentError, absentCode, isNotApplied } from './workloads.ts';

/** Accumulates the statistics of one run. */
export class Measurement {
  readonly latency: LatencyHistogram = new LatencyHistogram();
  readonly gap: GapTracker = new GapTracker();
  readonly errorsByCode: Map<string, number> = new Map();
  /** Operations acknowledged during the whole run. */
  acknowledged = 0;
  /** Operations acknowledged within the measurement window. */
  measured = 0;
  errors = 0;
  unknown = 0;
  #fromMs: number;
  #untilMs = Number.POSITIVE_INFINITY;

  /** @param fromMs Start of the measurement window. */
  constructor(fromMs: number) {
    this.#fromMs = fromMs;
  }

  get fromMs(): number {
    return this.#fromMs;
  }

  end(untilMs: number): void {
    this.#untilMs = untilMs;
  }

  /**
   * Throughput counts operations that finish within the window. Latency counts those that start within it, so that slow
   * operations still in flight at the end are not omitted.
   */
  recordSuccess(intendedMs: number, nowMs: number): void {
    this.acknowledged++;
    this.gap.acknowledge(nowMs);
    if (nowMs >= this.#fromMs && nowMs <= this.#untilMs) this.measured++;
    if (intendedMs >= this.#fromMs) this.latency.record(nowMs - intendedMs);
  }

  /** Counts an operational error, and rethrows a fatal one. */
  recordFailure(error: unknown): void {
    const code = classifyError(error);
    if (code === null) throw error;
    this.errors++;
    this.errorsByCode.set(code, (this.errorsByCode.get(code) ?? 0) + 1);
    if (code !== absentCode && !isNotApplied(error)) this.unknown++;
  }
}

/** These errors come from invalid options and would recur on every attempt. */
const fatalCodes: ReadonlySet<string> = new Set<ConclaveErrorCode>(['INVALID_ARGUMENT', 'TOO_LARGE']);

/** Returns the code to count the error under, or `null` if the error is fatal. */
function classifyError(error: unknown): string | null {
  if (error instanceof AbsentError) return absentCode;
  if (!ConclaveError.is(error) || fatalCodes.has(error.code)) return null;
  return error.code;
}

/** A fixed-size latency histogram with three significant digits. */
export class LatencyHistogram {
  readonly #histogram: RecordableHistogram = createHistogram();

  get count(): number {
    return this.#histogram.count;
  }

  record(ms: number): void {
    // The histogram accepts only positive integers, so record microseconds.
    this.#histogram.record(Math.max(1, Math.round(ms * 1_000)));
  }

  /** Returns 0 if the histogram is empty. */
  percentileMs(percent: number): number {
    return this.count === 0 ? 0 : this.#histogram.percentile(percent) / 1_000;
  }

  get maxMs(): number {
    return this.count === 0 ? 0 : this.#histogram.max / 1_000;
  }
}

/** Tracks the longest time between acknowledgements, which is the downtime that clients observe. */
export class GapTracker {
  #lastMs: number | null = null;
  #longestMs = 0;

  acknowledge(nowMs: number): void {
    if (this.#lastMs !== null && nowMs - this.#lastMs > this.#longestMs) this.#longestMs = nowMs - this.#lastMs;
    this.#lastMs = nowMs;
  }

  /** Includes a gap that is still open at `endMs`. */
  longestMs(startMs: number, endMs: number): number {
    return Math.max(this.#longestMs, endMs - (this.#lastMs ?? startMs));
  }
}
