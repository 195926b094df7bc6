import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { NoneFound } from '../../auth/no-permission.tsx';
import { Loading } from '../../connection-status.tsx';
import { Cut } from '../../design/feedback.tsx';
import { formatAtLeast } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { Ago } from '../../design/time.tsx';
import { Panel } from '../../panel.tsx';
import { chosenNamespace, route, setParameter } from '../../router.ts';
import { summarize } from '../keys/diff-rows.ts';
import { dismiss, inbox } from './inbox.ts';
import type { Item } from './scan.ts';

const sections: Readonly<Record<Item['section'], string>> = {
  approvals: 'Waiting for your approval',
  releases: 'Failed releases',
  jobs: 'Failing jobs',
  leaders: 'Failing leaders',
  open: 'Your open releases',
};

/** Shows what waits for the user. */
export function InboxSections(): JSX.Element {
  const { error, isPartial, items, readMs } = inbox.value;
  const isEmpty = items.every(({ section }) => section === 'open');
  const nothing = `Nothing is waiting for you${chosenNamespace.value && ` in ${chosenNamespace.value}`}`;
  return (
    <>
      {isEmpty ? (
        <Panel title="Inbox" header={null} data={[inbox.value]}>
          {error !== null ? null : readMs === null ? (
            <Loading />
          ) : (
            <NoneFound title={nothing}>
              Releases that you can approve appear here, and so do releases, jobs and leaders that have failed.
            </NoneFound>
          )}
        </Panel>
      ) : null}
      {(Object.keys(sections) as Item['section'][]).map((section) => (
        <Section key={section} section={section} />
      ))}
      {isPartial ? <p class="muted">There are too many releases or jobs to check them all.</p> : null}
    </>
  );
}

/** A long section is cut to this many rows, so that it does not push the next one out of sight. */
const previewRows = 5;

function Section({ section }: Pick<Item, 'section'>): JSX.Element | null {
  const items = inbox.value.items.filter((item) => item.section === section);
  if (items.length === 0) return null;
  const isFailure = section !== 'approvals' && section !== 'open';
  const shown = route.value.query[section] === 'all' ? items : items.slice(0, previewRows);
  const side = (
    <>
      <span class="muted">{formatAtLeast(items.length, inbox.value.isPartial)}</span>
      {isFailure && items.length > 1 ? (
        <button type="button" class="button quiet side muted" onClick={() => dismiss(items)}>
          Dismiss all
        </button>
      ) : null}
    </>
  );
  return (
    <Panel title={sections[section]} class="inbox" side={side} data={[inbox.value]}>
      <ul>
        {shown.map((item, index) => (
          <Row key={item.href} item={item} isDismissible={isFailure} isSummarized={index < previewRows} />
        ))}
      </ul>
      <Cut shown={shown.length} total={items.length}>
        <button type="button" class="link" onClick={() => setParameter(section, 'all')}>
          Show all
        </button>
      </Cut>
    </Panel>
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
