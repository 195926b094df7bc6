import type { LockSpan } from '@conclave/client/internal';
import { type ReadonlySignal, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { Segments } from '../../design/controls.tsx';
import { Clock, nowMs } from '../../design/time.tsx';

const labels: Readonly<Record<LockSpan, string>> = { '5m': '5 minutes', '1h': 'Hour', '1d': 'Day' };
const lengthsMs: Readonly<Record<LockSpan, number>> = { '5m': 300_000, '1h': 3_600_000, '1d': 86_400_000 };
/** Absorbs the age of a response, and small clock differences between the browser and the member. */
const toleranceMs = 10_000;

const chosen = signal<LockSpan>('1h');

/** The time that the ranking and a lock's figures cover. */
export const chosenSpan: ReadonlySignal<LockSpan> = chosen;

export function SpanPicker(): JSX.Element {
  const choose = (span: LockSpan): void => {
    chosen.value = span;
  };
  return <Segments label="Time span" options={labels} value={chosen.value} onChange={choose} />;
}

interface CountedSinceProps {
  readonly span: LockSpan;
  readonly since: Date | undefined;
}

/** Says so if the figures cover less than their span, because members keep them only in memory. */
export function CountedSince({ since, span }: CountedSinceProps): JSX.Element | null {
  if (since === undefined || nowMs.peek() - since.getTime() > lengthsMs[span] - toleranceMs) return null;
  return (
    <span class="muted counted-since">
      Counted since <Clock timeMs={since.getTime()} />
    </span>
  );
}
