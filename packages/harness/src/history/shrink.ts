// Shrinks a failing history to a few operations that still show the violation.
import type { HistoryRecord } from './record.ts';

type Timed = Extract<HistoryRecord, { call_ns: number }>;

/** Limits the shrinking effort. It affects only the size of the report, never the verdict. */
const maxAttempts = 200;

/** Returns the shortest failing prefix. Operations still in flight at its end get an unknown outcome. */
export function shortestFailingPrefix<R extends Timed>(
  records: readonly R[],
  fails: (records: readonly R[]) => boolean,
): R[] {
  const returns = records
    .flatMap((record) => ('out' in record && record.return_ns !== undefined ? [record.return_ns] : []))
    .toSorted((a, b) => a - b);
  let passing = -1;
  let failing = returns.length - 1;
  while (failing - passing > 1) {
    const middle = (failing + passing) >> 1;
    if (fails(truncateAt(records, returns[middle] as number))) failing = middle;
    else passing = middle;
  }
  return truncateAt(records, returns[failing] ?? Number.POSITIVE_INFINITY);
}

function truncateAt<R extends Timed>(records: readonly R[], ns: number): R[] {
  return records
    .filter((record) => record.call_ns <= ns)
    .map((record) => {
      if (!('out' in record) || record.return_ns === undefined || record.return_ns <= ns) return record;
      const { out: _, ...rest } = record;
      return { ...rest, status: 'unknown' };
    }) as R[];
}

/** Returns the shortest failing suffix that starts when no successful operation was in flight. */
export function shortestFailingSuffix<R extends Timed>(
  records: readonly R[],
  fails: (records: readonly R[]) => boolean,
): R[] {
  const successful = records.filter((record) => 'out' in record).toSorted((a, b) => a.call_ns - b.call_ns);
  const idleTimesNs: number[] = [];
  let lastReturnNs = Number.NEGATIVE_INFINITY;
  for (const record of successful) {
    if (record.call_ns > lastReturnNs) idleTimesNs.push(record.call_ns);
    if ('return_ns' in record) lastReturnNs = Math.max(lastReturnNs, record.return_ns ?? lastReturnNs);
  }
  const suffixFrom = (ns: number): R[] => records.filter((record) => !('out' in record) || record.call_ns >= ns);
  let failing = -1;
  let passing = idleTimesNs.length;
  while (passing - failing > 1) {
    const middle = (failing + passing) >> 1;
    if (fails(suffixFrom(idleTimesNs[middle] as number))) failing = middle;
    else passing = middle;
  }
  return failing < 0 ? [...records] : suffixFrom(idleTimesNs[failing] as number);
}

/** Removes as many groups as possible while the rest still fails, large chunks first (delta debugging). */
export function shrink<G>(groups: readonly G[], fails: (groups: readonly G[]) => boolean): G[] {
  let remaining = [...groups];
  let chunkSize = remaining.length >> 1;
  let attempts = 0;
  while (chunkSize >= 1) {
    let start = 0;
    while (start < remaining.length && attempts < maxAttempts) {
      const without = [...remaining.slice(0, start), ...remaining.slice(start + chunkSize)];
      attempts++;
      if (fails(without)) remaining = without;
      else start += chunkSize;
    }
    chunkSize >>= 1;
  }
  return remaining;
}
