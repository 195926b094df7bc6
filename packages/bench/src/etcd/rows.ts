import { median } from '../harness/statistics.ts';

/** A metric and its target ratio of Conclave to etcd. */
export interface Criterion<M> {
  readonly work: string;
  readonly better: 'higher' | 'lower';
  /** A minimum if higher is better, otherwise a maximum. `null` if there is none. */
  readonly target: number | null;
  readonly select: (measured: M) => number;
  /** The metric is already a ratio, so the target applies to it directly. etcd's value is only informational. */
  readonly isRatio?: true;
}

export interface Row {
  readonly work: string;
  readonly ours: number;
  readonly etcd: number;
  /** Conclave's median divided by etcd's. */
  readonly ratio: number;
  /** The range of the ratio across paired runs. */
  readonly min: number;
  readonly max: number;
  readonly target: number | null;
  readonly better: 'higher' | 'lower';
  readonly met: boolean;
}

export function atLeast<M>(work: string, target: number | null, select: Criterion<M>['select']): Criterion<M> {
  return { work, better: 'higher', target, select };
}

export function atMost<M>(work: string, target: number | null, select: Criterion<M>['select']): Criterion<M> {
  return { work, better: 'lower', target, select };
}

/** Evaluates each criterion. `ours[n]` and `etcd[n]` must come from back-to-back runs. */
export function evaluate<M>(criteria: readonly Criterion<M>[], ours: readonly M[], etcd: readonly M[]): Row[] {
  return criteria.map(({ better, isRatio = false, select, target, work }) => {
    const conclaveValues = ours.map(select);
    const etcdValues = etcd.map(select);
    const ratios = isRatio ? conclaveValues : conclaveValues.map((value, i) => value / (etcdValues[i] ?? Number.NaN));
    const ratio = isRatio ? median(conclaveValues) : median(conclaveValues) / median(etcdValues);
    return {
      work,
      ours: round(median(conclaveValues)),
      etcd: round(median(etcdValues)),
      ratio: round(ratio),
      min: round(Math.min(...ratios)),
      max: round(Math.max(...ratios)),
      target,
      better,
      met: target === null || (better === 'higher' ? ratio >= target : ratio <= target),
    };
  });
}

function round(value: number): number {
  return Math.round(value * 1_000) / 1_000;
}
