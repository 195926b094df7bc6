import { keepFairShares } from '@conclave/operator';
import type { JSX } from 'preact';
import { Segments } from '../../design/controls.tsx';
import { Failure } from '../../design/feedback.tsx';
import { navigate, route } from '../../router.ts';
import { Entries } from './entries.tsx';
import { foldSimilar } from './folding.ts';
import { type Span, useTimeline } from './queries.ts';

const spans: Readonly<Record<Span, string>> = { hour: 'Last hour', day: 'Last day', week: 'Last week' };
/** Similar entries that are further apart probably have different causes. */
const maxGapMs = 600_000;
const maxRows = 500;

export function TimelinePage(): JSX.Element {
  const { show = '' } = route.value.query;
  const span = Object.hasOwn(spans, show) ? (show as Span) : 'day';
  const { error, value } = useTimeline(span);
  const folds = value && foldSimilar(value.entries, maxGapMs);
  return (
    <>
      <div class="page-head">
        <h1>Timeline</h1>
        <Segments
          label="Time range"
          options={spans}
          value={span}
          onChange={(next) => navigate('timeline', { show: next })}
        />
        <span class="side muted">Times are in {new Intl.DateTimeFormat().resolvedOptions().timeZone}</span>
      </div>
      <section class="panel" aria-label="Entries">
        <Failure error={error} />
        <Entries
          folds={folds && keepFairShares(folds, maxRows, ([newest]) => newest)}
          empty={`No entries in the last ${span}`}
        />
        {value?.more || (folds?.length ?? 0) > maxRows ? (
          <footer class="list-footer muted">
            There are too many entries to show them all. Choose a namespace or a shorter time.
          </footer>
        ) : null}
      </section>
    </>
  );
}
