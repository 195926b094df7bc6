import { keepFairShares } from '@conclave/admin-tasks';
import { listAuditEntries } from '@conclave/client/admin';
import { configKeys } from '@conclave/formats';
import { initialRevision } from '@conclave/protocol';
import type { JSX } from 'preact';
import { may } from '../../auth/user.ts';
import { client, firstEndpoint } from '../../cluster/connection.ts';
import { useQuery } from '../../cluster/polling.ts';
import { problems, status } from '../../cluster/status.ts';
import { Callout, Cut } from '../../design/feedback.tsx';
import { PageHead, Panel } from '../../panel.tsx';
import { hrefTo } from '../../router.ts';
import { assessCluster, assessVoters } from '../cluster/health.ts';
import { InboxSections } from '../inbox/inbox-sections.tsx';
import { TopContention } from '../locks/contention.tsx';
import { Entries } from '../timeline/entries.tsx';
import { foldIncidents } from '../timeline/folding.ts';
import { useTimeline } from '../timeline/queries.ts';

const maxLocks = 5;
const maxIncidents = 8;

export function OverviewPage(): JSX.Element {
  const { jobNamespaces, readsAnyLocks } = may.value;
  const hasInbox = may.value.writeUnder(configKeys.release) || jobNamespaces.length > 0;
  const isNew = useQuery('is new', isClusterNew, { idleMs: 3_000 }).value === true;
  return (
    <div class="overview">
      <PageHead page="overview" />
      <ClusterHealth />
      {isNew ? <FirstStep /> : null}
      {hasInbox && !isNew ? <InboxSections /> : null}
      {readsAnyLocks && !isNew ? <TopContention limit={maxLocks} /> : null}
      <RecentIncidents />
    </div>
  );
}

function ClusterHealth(): JSX.Element | null {
  if (status.value === null) return null;
  const { text, tone } = assessCluster(status.value, problems.value);
  const { margin, online } = assessVoters(status.value);
  return (
    <Panel title="Health" header={null} isDirect>
      <Callout tone={tone === 'accent' || tone === 'muted' ? 'plain' : tone}>
        <strong>{tone === 'good' ? 'The cluster is healthy' : text}.</strong>{' '}
        {problems.value === null ? null : `Voters online: ${online}, ${margin}. `}
        <a href={hrefTo('cluster')}>{tone === 'good' ? 'View its members' : 'See what is wrong'}</a>
      </Callout>
    </Panel>
  );
}

/** A cluster with more revisions than this counts as used. */
const maxSetupRevisions = 100;

/** Every write and every lock takes a revision. In a new cluster, only the audit entries of its setup have. */
async function isClusterNew(signal: AbortSignal): Promise<boolean> {
  if (!may.peek().isAdmin) return false;
  const taken = (status.peek() ?? (await client.status({ signal }))).revision - initialRevision;
  if (taken > maxSetupRevisions) return false;
  return taken <= (await listAuditEntries(client, { limit: maxSetupRevisions, signal })).length;
}

function FirstStep(): JSX.Element {
  return (
    <Panel title="Take your first lock">
      <div class="body stack">
        <p>
          This cluster is empty. Run this command in two terminals, and watch one wait for the other on the Locks page.
        </p>
        <pre class="command">npx conclave lock deploy --hold --endpoints {firstEndpoint().replace(/\/$/, '')}</pre>
        <p>
          For settings, <a href={hrefTo('config')}>create a document</a>.
        </p>
      </div>
    </Panel>
  );
}

function RecentIncidents(): JSX.Element {
  const timeline = useTimeline('day');
  const folds = timeline.value && foldIncidents(timeline.value.entries);
  const shown = folds && keepFairShares(folds, maxIncidents, ([newest]) => newest);
  const link = (
    <a class="side" href={hrefTo('timeline')}>
      See all that happened
    </a>
  );
  return (
    <Panel title="Recent incidents" side={link} data={[timeline]} isDirect>
      <Entries folds={shown} empty="No incidents in the last day" />
      <Cut shown={shown?.length ?? 0} total={folds?.length ?? 0} more={timeline.value?.more === true} />
    </Panel>
  );
}
