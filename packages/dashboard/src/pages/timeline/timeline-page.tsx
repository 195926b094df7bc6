import { keepFairShares } from '@conclave/admin-tasks';
import type { JSX } from 'preact';
import { Segments } from '../../design/controls.tsx';
import { Cut } from '../../design/feedback.tsx';
import { PageHead, Panel } from '../../panel.tsx';
import { choiceOf } from '../../router.ts';
import { Entries } from './entries.tsx';
import { foldSimilar } from './folding.ts';
import { type Span, useTimeline } from './queries.ts';

const spans: Readonly<Record<Span, string>> = { hour: 'Last hour', day: 'Last day', week: 'Last week' };
/** Similar entries that are further apart probably have different causes. */
const maxGapMs = 600_000;
const maxRows = 500;

export function TimelinePage(): JSX.Element {
  const [span, setSpan] = choiceOf('show', spans, 'day');
  const timeline = useTimeline(span);
  const folds = timeline.value && foldSimilar(timeline.value.entries, maxGapMs);
  const shown = folds && keepFairShares(folds, maxRows, ([newest]) => newest);
  return (
    <>
      <PageHead page="timeline">
        <Segments label="Time range" options={spans} value={span} onChange={setSpan} />
        <span class="side muted">Times are in {new Intl.DateTimeFormat().resolvedOptions().timeZone}</span>
      </PageHead>
      <Panel title="Entries" header={null} data={[timeline]} isDirect>
        <Entries folds={shown} empty={`No entries in the last ${span}`} />
        <Cut shown={shown?.length ?? 0} total={folds?.length ?? 0} more={timeline.value?.more === true}>
          Choose a namespace or a shorter time.
        </Cut>
      </Panel>
    </>
  );
}
