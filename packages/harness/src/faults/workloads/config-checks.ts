// Compares what the subscribers of a document observed with what was written. Times are from CLOCK_MONOTONIC.
import { percentile } from '../checks.ts';

export interface Version {
  /** The document, or `null` for a deletion. */
  readonly text: string | null;
  readonly isValid: boolean;
}

/** A version that the cluster has acknowledged. */
export interface Write extends Version {
  readonly revision: number;
  readonly sentNs: number;
}

export interface Observation {
  /** `valid` and `invalid` are notifications. `polled` means that the value changed without one. */
  readonly kind: 'valid' | 'invalid' | 'polled';
  /** Revision of the latest notification. */
  readonly revision: number;
  /** `config.value` at that moment, as JSON. */
  readonly value: string;
  readonly atNs: number;
}

/**
 * Returns the violations in the observations of one subscriber. It must see each version once and in order, and its
 * value must always be the latest valid version.
 */
export function checkObservations(writes: readonly Write[], observations: readonly Observation[]): string[] {
  const violations: string[] = [];
  const indexes = new Map(writes.map(({ revision }, index) => [revision, index]));
  let last = -1;
  for (const { kind, revision, value } of observations) {
    const index = indexes.get(revision);
    if (index === undefined) {
      violations.push(`revision ${revision} was never written`);
      continue;
    }
    if (kind !== 'polled') {
      if (index <= last) violations.push(`revision ${revision} arrived after revision ${writes[last]?.revision}`);
      violations.push(...describeMissed(writes.slice(last + 1, index)));
      if ((kind === 'valid') !== writes[index]?.isValid)
        violations.push(`revision ${revision} was reported as ${kind}`);
      last = Math.max(last, index);
    }
    const expected = writes.slice(0, index + 1).findLast(({ isValid }) => isValid)?.text;
    if (value !== expected) violations.push(`the value at revision ${revision} was ${value}, expected ${expected}`);
  }
  return [...violations, ...describeMissed(writes.slice(last + 1))];
}

function describeMissed(writes: readonly Write[]): string[] {
  return writes.map(({ revision }) => `revision ${revision} was missed`);
}

export interface Interval {
  readonly fromNs: number;
  readonly toNs: number;
}

export interface Latency {
  readonly count: number;
  readonly medianMs: number;
  readonly p99Ms: number;
  /** Median of the slowest subscriber. */
  readonly worstMedianMs: number;
}

/** Measures the time from sending a write to each notification, for the writes sent within the intervals. */
export function measureLatency(
  writes: readonly Write[],
  subscribers: readonly (readonly Observation[])[],
  intervals: readonly Interval[],
): Latency {
  const sendTimes = new Map(
    writes
      .filter(({ sentNs }) => intervals.some(({ fromNs, toNs }) => fromNs <= sentNs && sentNs < toNs))
      .map(({ revision, sentNs }) => [revision, sentNs]),
  );
  const bySubscriber = subscribers.map((observations) =>
    observations.flatMap(({ atNs, kind, revision }) => {
      const sentNs = sendTimes.get(revision);
      return sentNs === undefined || kind === 'polled' ? [] : [(atNs - sentNs) / 1e6];
    }),
  );
  const latenciesMs = bySubscriber.flat();
  return {
    count: latenciesMs.length,
    medianMs: percentile(latenciesMs, 50),
    p99Ms: percentile(latenciesMs, 99),
    worstMedianMs: Math.max(...bySubscriber.map((latencies) => percentile(latencies, 50))),
  };
}
