import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { NoneFound } from '../../auth/no-permission.tsx';
import { problems, status } from '../../cluster/status.ts';
import { Callout, Empty, Failure } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { Ago } from '../../design/time.tsx';
import { chosenNamespace, hrefTo } from '../../router.ts';
import { assessCluster } from '../cluster/health.ts';
import { dismiss, inbox } from './inbox.ts';
import type { Item } from './scan.ts';

const sections: Readonly<Record<Item['section'], string>> = {
  approvals: 'Waiting for your approval',
  releases: 'Failed releases',
  jobs: 'Failing jobs',
  open: 'Your open releases',
};

export function InboxPage(): JSX.Element {
  const { error, isLoaded, isPartial, items } = inbox.value;
  const groups = Map.groupBy(items, ({ section }) => section);
  return (
    <div class="inbox">
      <div class="page-head">
        <h1>Inbox</h1>
      </div>
      <ClusterHealth />
      <Failure error={error} />
      {error !== null || items.some(({ section }) => section !== 'open') ? null : (
        <section class="panel">
          {isLoaded ? (
            <NoneFound title={`Nothing is waiting for you${chosenNamespace.value && ` in ${chosenNamespace.value}`}`}>
              Releases that you can approve appear here, and so do releases and jobs that have failed.
            </NoneFound>
          ) : (
            <Empty title="Loading…" />
          )}
        </section>
      )}
      {(Object.keys(sections) as Item['section'][]).map((section) => (
        <Section key={section} section={section} items={groups.get(section) ?? []} />
      ))}
      {isPartial ? <p class="muted">There are too many releases or jobs to check them all.</p> : null}
    </div>
  );
}

function ClusterHealth(): JSX.Element | null {
  if (status.value === null) return null;
  const { text, tone } = assessCluster(status.value, problems.value);
  return (
    <Callout tone={tone === 'accent' || tone === 'muted' ? 'plain' : tone}>
      <strong>{tone === 'good' ? 'The cluster is healthy' : text}.</strong>{' '}
      <a href={hrefTo('cluster')}>{tone === 'good' ? 'View its members' : 'See what is wrong'}</a>
    </Callout>
  );
}

/** A long section is cut to this many rows, so that it does not push the next one out of sight. */
const previewRows = 5;

interface SectionProps {
  readonly section: Item['section'];
  readonly items: readonly Item[];
}

function Section({ items, section }: SectionProps): JSX.Element | null {
  const [isExpanded, setExpanded] = useState(false);
  if (items.length === 0) return null;
  const isFailure = section === 'releases' || section === 'jobs';
  const shown = isExpanded ? items : items.slice(0, previewRows);
  return (
    <section class="panel" aria-label={sections[section]}>
      <header>
        <h2>{sections[section]}</h2>
        <span class="muted">{formatCount(items.length)}</span>
        {isFailure && items.length > 1 ? (
          <button type="button" class="button quiet side muted" onClick={() => dismiss(items)}>
            Dismiss all
          </button>
        ) : null}
      </header>
      <ul>
        {shown.map((item) => (
          <Row key={item.href} item={item} isDismissible={isFailure} />
        ))}
      </ul>
      {shown.length < items.length ? (
        <footer class="list-footer">
          <button type="button" class="link" onClick={() => setExpanded(true)}>
            Show {formatCount(items.length - shown.length)} more
          </button>
        </footer>
      ) : null}
    </section>
  );
}

function Row({ isDismissible, item }: { readonly item: Item; readonly isDismissible: boolean }): JSX.Element {
  const { badge, href, lines, timeMs, title } = item;
  return (
    <li>
      <a href={href}>
        <span class="toolbar">
          <strong class="mono">{title}</strong>
          <span class={`badge ${badge.tone}`}>{badge.text}</span>
        </span>
        <span class="muted">{timeMs === null ? null : <Ago timeMs={timeMs} />}</span>
        {lines.map((line, index) => (
          <p key={index} class={index === 0 ? '' : 'muted'}>
            {line}
          </p>
        ))}
      </a>
      {isDismissible ? (
        <button
          type="button"
          class="button quiet icon-only muted"
          title="Dismiss"
          aria-label={`Dismiss: ${title}`}
          onClick={() => dismiss([item])}
        >
          <Icon name="close" />
        </button>
      ) : null}
    </li>
  );
}
