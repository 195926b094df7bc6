import type { Problem } from '@conclave/admin-tasks';
import { describeAlarm } from '@conclave/protocol';
import type { JSX } from 'preact';
import { connectedTo } from '../../cluster/freshness.ts';
import { latestSamples } from '../../cluster/stats.ts';
import { type ClusterStatus, problems } from '../../cluster/status.ts';
import { Icon } from '../../design/icon.tsx';
import { Since } from '../../design/time.tsx';
import { MemberLabel } from '../../member-label.tsx';
import { Panel } from '../../panel.tsx';
import { assessCluster, toneOf } from './health.ts';

/** Leaves out the pages that belong to no alarm. */
const runbooks = import.meta.glob<{ readonly html: string }>(
  ['../../../../../docs/operations/runbooks/*.md', '!**/{README,backup-old,quota}.md'],
  { eager: true },
);

/** Says whether anything is wrong, what it is, and what to do about it. */
export function Problems({ cluster }: { readonly cluster: ClusterStatus }): JSX.Element {
  const { text, tone } = assessCluster(cluster, problems.value);
  const verdict = (
    <div class={`verdict ${tone}`}>
      <Icon name={tone === 'good' ? 'done' : 'alarms'} />
      <h2 aria-live="polite">{text}</h2>
      <p>
        {problems.value === null
          ? 'If this lasts, run conclave check.'
          : `As seen by member ${connectedTo.value ?? '–'}`}
      </p>
    </div>
  );
  return (
    <Panel title="Health" header={null} class="problems" isDirect>
      {verdict}
      {[...Map.groupBy(problems.value ?? [], ({ kind }) => kind)].map(([kind, group]) => (
        <ProblemGroup key={kind} kind={kind} group={group} />
      ))}
    </Panel>
  );
}

interface ProblemGroupProps {
  readonly kind: string;
  readonly group: readonly Problem[];
}

/** Shows all problems of one kind with their runbook. */
function ProblemGroup({ group, kind }: ProblemGroupProps): JSX.Element {
  const { effect, remedy, runbook, title } = describeAlarm(kind);
  const page = Object.entries(runbooks).find(([path]) => path.endsWith(`/${runbook}.md`))?.[1];
  return (
    <section aria-label={title}>
      <h3 class={toneOf(group[0]!)}>{title}</h3>
      <dl class="facts">
        {group.map((problem) => (
          <Occurrence key={problem.member} {...problem} />
        ))}
        <dt>Effect</dt>
        <dd>{effect}</dd>
        <dt>First step</dt>
        <dd>
          <strong>{remedy}</strong>
        </dd>
      </dl>
      <details>
        <summary>Runbook</summary>
        <div class="runbook" dangerouslySetInnerHTML={{ __html: page?.html ?? '' }} />
      </details>
    </section>
  );
}

function Occurrence({ detail, kind, member, sinceMs }: Problem): JSX.Element {
  // The last sample dates an outage better than its alarm, which each new leader raises anew.
  const lastSeenMs = kind === 'memberDown' && member !== null ? latestSamples.value.get(member)?.atMs : undefined;
  const startMs = lastSeenMs ?? sinceMs;
  return (
    <>
      <dt>{member === null ? 'Cluster' : <MemberLabel id={member} />}</dt>
      <dd>
        {startMs === null ? null : (
          <strong>
            For <Since timeMs={startMs} />:{' '}
          </strong>
        )}
        {detail}
      </dd>
    </>
  );
}
