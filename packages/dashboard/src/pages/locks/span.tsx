import type { LockSpan } from '@conclave/protocol';
import type { JSX } from 'preact';
import { Segments } from '../../design/controls.tsx';
import { Clock, useNow } from '../../design/time.tsx';
import { choiceOf } from '../../router.ts';

const labels: Readonly<Record<LockSpan, string>> = { '5m': '5 minutes', '1h': 'Hour', '1d': 'Day' };
const lengthsMs: Readonly<Record<LockSpan, number>> = { '5m': 300_000, '1h': 3_600_000, '1d': 86_400_000 };
/** Absorbs the age of a response, and small clock differences between the browser and the member. */
const toleranceMs = 10_000;

/** Returns the time that the ranking and a lock's figures cover, and the control that changes it. */
export function chooseSpan(): [LockSpan, JSX.Element] {
  const [span, choose] = choiceOf('span', labels, '1h');
  return [span, <Segments key="span" label="Time span" options={labels} value={span} onChange={choose} />];
}

interface CountedSinceProps {
  readonly span: LockSpan;
  readonly since: Date | undefined;
}

/** Says so if the figures cover less than their span, because members keep them only in memory. */
export function CountedSince({ since, span }: CountedSinceProps): JSX.Element | null {
  const nowMs = useNow();
  if (since === undefined || nowMs - since.getTime() > lengthsMs[span] - toleranceMs) return null;
  return (
    <span class="muted">
      Counted since <Clock timeMs={since.getTime()} />
    </span>
  );
}
