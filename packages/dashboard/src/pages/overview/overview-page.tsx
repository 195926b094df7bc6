import { listAuditEntries } from '@conclave/client/admin';
import { initialRevision } from '@conclave/client/internal';
import { configKeys } from '@conclave/config/internal';
import { keepFairShares } from '@conclave/operator';
import type { JSX } from 'preact';
import { may } from '../../auth/user.ts';
import { client, firstEndpoint } from '../../cluster/connection.ts';
import { useQuery } from '../../cluster/polling.ts';
import { problems, status } from '../../cluster/status.ts';
import { Callout, Failure } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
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
  const isNew = useQuery('is new', isClusterNew).value === true;
  return (
    <div class="overview">
      <div class="page-head">
        <h1>Overview</h1>
      </div>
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
    <Callout tone={tone === 'accent' || tone === 'muted' ? 'plain' : tone}>
      <strong>{tone === 'good' ? 'The cluster is healthy' : text}.</strong>{' '}
      {problems.value === null ? null : `Voters online: ${online}, ${margin}. `}
      <a href={hrefTo('cluster')}>{tone === 'good' ? 'View its members' : 'See what is wrong'}</a>
    </Callout>
  );
}

/** A cluster with more revisions than this counts as used. */
const maxSetupRevisions = 100;

/** Every write and every lock takes a revision. In a new cluster, only the audit entries of its setup have. */
async function isClusterNew(signal: AbortSignal): Promise<boolean> {
  if (!may.peek().isAdmin) return false;
  const taken = (status.peek() ?? (await client.status())).revision - initialRevision;
  if (taken > maxSetupRevisions) return false;
  return taken <= (await listAuditEntries(client, { limit: maxSetupRevisions, signal })).length;
}

function FirstStep(): JSX.Element {
  return (
    <section class="panel" aria-labelledby="first-step">
      <header>
        <h2 id="first-step">Take your first lock</h2>
      </header>
      <div class="body stack">
        <p>
          This cluster is empty. Run this command in two terminals, and watch one wait for the other on the Locks page.
        </p>
        <pre class="command">npx conclave lock deploy --hold --endpoints {firstEndpoint().replace(/\/$/, '')}</pre>
        <p>
          For settings, <a href={hrefTo('config')}>create a document</a>.
        </p>
      </div>
    </section>
  );
}

function RecentIncidents(): JSX.Element {
  const { error, value } = useTimeline('day');
  const folds = value && foldIncidents(value.entries);
  const hidden = (folds?.length ?? 0) - maxIncidents;
  return (
    <section class="panel" aria-labelledby="incidents">
      <header>
        <h2 id="incidents">Recent incidents</h2>
        <a class="side" href={hrefTo('timeline')}>
          {hidden > 0 ? `See ${formatCount(hidden)} more` : 'See all that happened'}
        </a>
      </header>
      <Failure error={error} />
      <Entries
        folds={folds && keepFairShares(folds, maxIncidents, ([newest]) => newest)}
        empty="No incidents in the last day"
      />
      {value?.more ? <footer class="list-footer muted">There are too many records to check them all.</footer> : null}
    </section>
  );
}
