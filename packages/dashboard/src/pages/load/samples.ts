import type { MemberSample } from '@conclave/protocol';

export type Samples = ReadonlyMap<number, readonly MemberSample[]>;

/** Merges samples in time order, removes duplicates and keeps the newest `max`. */
export function mergeSamples(
  existing: readonly MemberSample[],
  incoming: readonly MemberSample[],
  max: number,
): readonly MemberSample[] {
  const byTime = new Map([...existing, ...incoming].map((sample) => [sample.atMs, sample]));
  return [...byTime.values()].toSorted((a, b) => a.atMs - b.atMs).slice(-max);
}

/**
 * Aligned series in uPlot's format, one row per member. `null` breaks the line. `undefined` means that only other
 * members have a sample at that time, and the line continues.
 */
export interface Plot {
  /** Unix time in seconds. */
  readonly times: readonly number[];
  readonly rows: readonly (readonly (number | null | undefined)[])[];
}

/** Samples more than this many periods apart indicate downtime rather than jitter. */
const gapPeriods = 2.5;

export function buildPlot(
  samples: Samples,
  members: readonly number[],
  select: (sample: MemberSample) => number | null,
): Plot {
  const lines = members.map((member) => toSeries(samples.get(member) ?? [], select));
  const times = [...new Set(lines.flatMap((line) => [...line.keys()]))].toSorted((a, b) => a - b);
  return { times, rows: lines.map((line) => extendGaps(times.map((time) => line.get(time)))) };
}

/** Extends each gap over adjacent `undefined` values, so that no line is drawn across it. */
function extendGaps(row: (number | null | undefined)[]): readonly (number | null | undefined)[] {
  for (let start = 0; start < row.length;) {
    let end = start;
    while (end < row.length && typeof row[end] !== 'number') end++;
    if (row.slice(start, end).includes(null)) row.fill(null, start, end);
    start = end + 1;
  }
  return row;
}

function toSeries(
  samples: readonly MemberSample[],
  select: (sample: MemberSample) => number | null,
): ReadonlyMap<number, number | null> {
  const line = new Map<number, number | null>();
  let last: number | null = null;
  for (const sample of samples) {
    const { atMs, periodMs } = sample;
    if (last !== null && atMs - last > gapPeriods * periodMs) line.set((last + periodMs) / 1_000, null);
    line.set(atMs / 1_000, select(sample));
    last = atMs;
  }
  return line;
}

export interface PlotRow {
  /** Unix time in seconds. */
  readonly time: number;
  /** One value per member: `null` during a gap, `undefined` if there is no sample. */
  readonly values: readonly (number | null | undefined)[];
}

/** Converts a plot to one table row per period, newest first. */
export function toTableRows({ rows, times }: Plot, periodSeconds: number): PlotRow[] {
  const valuesByPeriod = new Map<number, (number | null | undefined)[]>();
  for (const [i, time] of times.entries()) {
    const period = Math.round(time / periodSeconds) * periodSeconds;
    const values = valuesByPeriod.get(period) ?? rows.map(() => undefined);
    valuesByPeriod.set(period, values);
    for (const [member, row] of rows.entries()) {
      const value = row[i];
      // A value takes precedence over a gap in the same period.
      if (value !== undefined && (value !== null || values[member] === undefined)) values[member] = value;
    }
  }
  return [...valuesByPeriod].map(([time, values]) => ({ time, values })).toReversed();
}

export interface LeaderChange {
  readonly leader: number;
  readonly sinceMs: number;
}

/** Returns the samples in which a member has become the leader. */
export function findLeaderChanges(
  samples: ReadonlyMap<number, readonly Pick<MemberSample, 'atMs' | 'isLeader'>[]>,
): LeaderChange[] {
  return [...samples].flatMap(([leader, own]) =>
    own
      .filter(({ isLeader }, index) => isLeader && own[index - 1]?.isLeader === false)
      .map(({ atMs }) => ({ leader, sinceMs: atMs })),
  );
}
