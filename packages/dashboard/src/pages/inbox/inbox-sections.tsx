import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { NoneFound } from '../../auth/no-permission.tsx';
import { Loading } from '../../connection-status.tsx';
import { Failure } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { Ago } from '../../design/time.tsx';
import { chosenNamespace } from '../../router.ts';
import { summarize } from '../keys/diff-rows.ts';
import { dismiss, inbox } from './inbox.ts';
import type { Item } from './scan.ts';

const sections: Readonly<Record<Item['section'], string>> = {
  approvals: 'Waiting for your approval',
  releases: 'Failed releases',
  jobs: 'Failing jobs',
  open: 'Your open releases',
};

/** Shows what waits for the user. */
export function InboxSections(): JSX.Element {
  const { error, isLoaded, isPartial, items } = inbox.value;
  const groups = Map.groupBy(items, ({ section }) => section);
  return (
    <div class="inbox">
      <Failure error={error} />
      {error !== null || items.some(({ section }) => section !== 'open') ? null : (
        <section class="panel">
          {isLoaded ? (
            <NoneFound title={`Nothing is waiting for you${chosenNamespace.value && ` in ${chosenNamespace.value}`}`}>
              Releases that you can approve appear here, and so do releases and jobs that have failed.
            </NoneFound>
          ) : (
            <Loading />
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
        {shown.map((item, index) => (
          <Row key={item.href} item={item} isDismissible={isFailure} isSummarized={index < previewRows} />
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

interface RowProps {
  readonly item: Item;
  readonly isDismissible: boolean;
  /** Whether to name what a release changes. Doing that for hundreds of rows could freeze the page. */
  readonly isSummarized: boolean;
}

function Row({ isDismissible, isSummarized, item }: RowProps): JSX.Element {
  const { badge, change, href, timeMs, title } = item;
  const summary = useMemo(
    () => (isSummarized ? summarize(change?.before, change?.after) : null),
    [change, isSummarized],
  );
  const lines = summary === null ? item.lines : item.lines.toSpliced(1, 0, summary);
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
