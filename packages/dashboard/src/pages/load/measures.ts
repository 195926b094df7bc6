import type { MemberSample, Timings } from '@conclave/client/internal';
import { formatBytes, formatCompact, formatLatency } from '../../design/format.ts';

/** Defines one chart on the Load page. */
export interface Measure {
  readonly title: string;
  readonly select: (sample: MemberSample) => number | null;
  /** An optional p50 series, drawn as a dotted line. */
  readonly median?: (sample: MemberSample) => number | null;
  readonly format: (value: number) => string;
}

type TimingName = 'writes' | 'reads' | 'syncs';

function rate(count: (sample: MemberSample) => number): Measure['select'] {
  return (sample) => (count(sample) * 1_000) / sample.periodMs;
}

function perSecond(value: number): string {
  return `${formatCompact(value)}/s`;
}

function latency(name: TimingName): Pick<Measure, 'select' | 'median' | 'format'> {
  const part = (field: keyof Timings) => (sample: MemberSample) => sample[name][field];
  return { select: part('p99Us'), median: part('p50Us'), format: formatLatency };
}

export const measures: readonly Measure[] = [
  { title: 'Writes', select: rate(({ writes }) => writes.count), format: perSecond },
  { title: 'Write latency', ...latency('writes') },
  { title: 'Reads', select: rate(({ reads }) => reads.count), format: perSecond },
  { title: 'Read latency', ...latency('reads') },
  { title: 'Disk sync', ...latency('syncs') },
  { title: 'Events delivered', select: rate(({ events }) => events), format: perSecond },
  { title: 'Requests rejected', select: rate(({ refused }) => refused), format: perSecond },
  { title: 'Event loop lag', select: ({ loopLagUs }) => loopLagUs, format: formatLatency },
  { title: 'Memory', select: ({ memoryBytes }) => memoryBytes, format: formatBytes },
  { title: 'Connections', select: ({ connections }) => connections, format: formatCompact },
];
