import { assessUpgrade } from '@conclave/admin-tasks';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { latestSamples } from '../../cluster/stats.ts';
import { type ClusterStatus, status } from '../../cluster/status.ts';
import { Loading } from '../../connection-status.tsx';
import { AddButton } from '../../design/controls.tsx';
import { Cut } from '../../design/feedback.tsx';
import { formatBytes, formatCount } from '../../design/format.ts';
import { Since } from '../../design/time.tsx';
import { MemberLabel } from '../../member-label.tsx';
import { PageHead, Panel } from '../../panel.tsx';
import { hrefTo } from '../../router.ts';
import { Entries } from '../timeline/entries.tsx';
import { type LiveTimeline, useClusterTimeline } from '../timeline/queries.ts';
import { assessVoters, summarizeSamples } from './health.ts';
import { AddMember } from './member-dialogs.tsx';
import { Members } from './members.tsx';
import { Problems } from './problems.tsx';

export function ClusterPage(): JSX.Element {
  const cluster = status.value;
  const timeline = useClusterTimeline();
  const [isAdding, setAdding] = useState(false);
  return (
    <>
      <PageHead page="cluster">
        {may.value.isAdmin ? <AddButton text="Add member" class="side" onClick={() => setAdding(true)} /> : null}
      </PageHead>
      {cluster === null ? (
        <Loading />
      ) : (
        <>
          <Problems cluster={cluster} />
          <Panel title="Summary" header={null} isDirect>
            <Summary cluster={cluster} timeline={timeline} />
          </Panel>
          <Upgrade cluster={cluster} />
          <Members cluster={cluster} />
          <RecentHistory {...timeline} />
        </>
      )}
      {isAdding ? <AddMember onClose={() => setAdding(false)} /> : null}
    </>
  );
}

function Summary({
  cluster,
  timeline,
}: {
  readonly cluster: ClusterStatus;
  readonly timeline: LiveTimeline;
}): JSX.Element {
  const { leader } = cluster;
  const election = timeline.value?.entries.find(({ kind }) => kind === 'election');
  const electedMs =
    election?.target?.type === 'member' && election.target.id === leader ? election.at.getTime() : undefined;
  const { connections, fullestDisk } = summarizeSamples(cluster, latestSamples.value);
  const voters = assessVoters(cluster);
  return (
    <dl class="summary">
      <div>
        <dt>Leader</dt>
        <dd>
          {leader === null ? <span class="bad">none</span> : <MemberLabel id={leader} />}
          {leader === null || electedMs === undefined ? null : (
            <small>
              for <Since timeMs={electedMs} />
            </small>
          )}
        </dd>
      </div>
      <div>
        <dt>Voters online</dt>
        <dd class={voters.tone}>
          {voters.online}
          <small>{voters.margin}</small>
        </dd>
      </div>
      <div>
        <dt>Least free disk</dt>
        <dd class={fullestDisk?.member.diskLow ? 'warn' : ''}>
          {fullestDisk === null ? '–' : formatBytes(fullestDisk.freeBytes)}
          <small>{fullestDisk?.member.name}</small>
        </dd>
      </div>
      <div>
        <dt>Client connections</dt>
        <dd>{connections === null ? '–' : formatCount(connections)}</dd>
      </div>
    </dl>
  );
}

/** Shows the next step while an upgrade is under way. */
function Upgrade({ cluster }: { readonly cluster: ClusterStatus }): JSX.Element | null {
  const { nextStep, phase, targetLevel } = assessUpgrade(cluster);
  if (phase !== 'mixed' && targetLevel === cluster.level) return null;
  return (
    <Panel title="Upgrade in progress" isDirect>
      <p class="body">{nextStep}</p>
    </Panel>
  );
}

const maxEntries = 10;

function RecentHistory(timeline: LiveTimeline): JSX.Element {
  const entries = timeline.value?.entries;
  const link = (
    <a class="side" href={hrefTo('timeline', { show: 'week' })}>
      See all that happened
    </a>
  );
  return (
    <Panel title="Recent history" side={link} data={[timeline]} isDirect>
      <Entries folds={entries?.slice(0, maxEntries).map((entry) => [entry])} empty="No entries in the last week" />
      <Cut shown={maxEntries} total={entries?.length ?? 0} />
    </Panel>
  );
}
