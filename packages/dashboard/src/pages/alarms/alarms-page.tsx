import { type Alarm, type AlarmKind, alarmDescriptions } from '@conclave/client/admin';
import type { JSX } from 'preact';
import { activeAlarms } from '../../cluster/stats.ts';
import { Empty } from '../../design/feedback.tsx';
import { Icon } from '../../design/icon.tsx';
import { Since } from '../../design/time.tsx';
import { MemberLabel } from '../../member-label.tsx';

const runbooks = import.meta.glob<{ readonly html: string }>('../../../../../docs/operations/runbooks/*.md', {
  eager: true,
});

/** Alarms that mean an outage or lost redundancy. */
const severe: ReadonlySet<AlarmKind> = new Set(['noLeader', 'writesRefused', 'memberDown', 'dataLost']);

export function AlarmsPage(): JSX.Element {
  const kinds = [...Map.groupBy(activeAlarms.value, ({ kind }) => kind)];
  const worstFirst = kinds.toSorted(([a], [b]) => Number(severe.has(b)) - Number(severe.has(a)));
  return (
    <>
      <div class="page-head">
        <h1>Alarms</h1>
      </div>
      {worstFirst.length === 0 ? (
        <section class="panel">
          <Empty title="No active alarms">Alarms appear here and clear automatically.</Empty>
        </section>
      ) : (
        worstFirst.map(([kind, alarms]) => <AlarmPanel key={kind} kind={kind} alarms={alarms} />)
      )}
    </>
  );
}

interface AlarmPanelProps {
  readonly kind: AlarmKind;
  readonly alarms: readonly Alarm[];
}

/** Groups all alarms of one kind with their runbook. */
function AlarmPanel({ alarms, kind }: AlarmPanelProps): JSX.Element {
  const { summary, runbook, remedy } = alarmDescriptions[kind];
  const page = Object.entries(runbooks).find(([path]) => path.endsWith(`/${runbook}.md`))?.[1];
  return (
    <section class={`panel alarm ${severe.has(kind) ? 'severe' : ''}`} aria-label={summary}>
      <header>
        <Icon name="alarms" />
        <h2>{summary}</h2>
      </header>
      <div class="body stack">
        <ul class="rows">
          {alarms.map(({ detail, member, sinceMs }) => (
            <li key={member}>
              <MemberLabel id={member} />
              <div>{detail}</div>
              <span class="muted">
                for <Since timeMs={sinceMs} />
              </span>
            </li>
          ))}
        </ul>
        <p>
          <strong>{remedy}</strong>
        </p>
        {page === undefined ? null : <div class="runbook" dangerouslySetInnerHTML={{ __html: page.html }} />}
      </div>
    </section>
  );
}
