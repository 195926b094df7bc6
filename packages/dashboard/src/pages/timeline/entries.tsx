import type { TimelineEntry } from '@conclave/admin-tasks';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { NoneFound } from '../../auth/no-permission.tsx';
import { sanitizeLabel } from '../../cluster/sessions.tsx';
import { Loading } from '../../connection-status.tsx';
import { Cut } from '../../design/feedback.tsx';
import { formatCount, formatDuration } from '../../design/format.ts';
import { DateTime, formatTime, Since } from '../../design/time.tsx';
import { hrefTo } from '../../router.ts';
import { type Fold, topicOf } from './folding.ts';

const maxUnfolded = 200;
/** Applications write these texts. The linked page shows all of one. */
const maxDetailLength = 600;

interface EntriesProps {
  /** `undefined` while loading. */
  readonly folds: readonly Fold[] | undefined;
  /** The title to show if there are none. */
  readonly empty: string;
}

export function Entries({ empty, folds }: EntriesProps): JSX.Element {
  if (folds === undefined) return <Loading />;
  if (folds.length === 0) return <NoneFound title={empty} />;
  return (
    <ol class="entries">
      {folds.map((fold) => (
        <FoldedEntries key={`${topicOf(fold[0])} ${fold.at(-1)?.at.getTime()}`} fold={fold} />
      ))}
    </ol>
  );
}

function FoldedEntries({ fold: [newest, ...older] }: { readonly fold: Fold }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const oldest = older.at(-1);
  const members = new Set([newest, ...older].flatMap(({ target }) => (target?.type === 'member' ? target.id : [])));
  return (
    <li>
      <Entry entry={newest} />
      {oldest && (
        <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
          <summary class="muted">
            {formatCount(older.length)} similar since <DateTime timeMs={oldest.at.getTime()} />
            {members.size > 1 ? `, on ${members.size} members in all` : ''}
          </summary>
          {isOpen ? older.slice(0, maxUnfolded).map((entry, index) => <Entry key={index} entry={entry} />) : null}
          <Cut shown={maxUnfolded} total={older.length} />
        </details>
      )}
    </li>
  );
}

function Entry({ entry }: { readonly entry: TimelineEntry }): JSX.Element {
  const { at, detail, isOngoing, kind, namespace, title, tone, until } = entry;
  const length = until && formatDuration(until.getTime() - at.getTime());
  // Red asks for action, so an incident that is over is not red, unless it stopped every application.
  const dot = tone === '' ? 'routine' : isOngoing || kind === 'outage' ? tone : 'warn';
  return (
    <div class="entry">
      <span class={`status-dot ${dot}`} />
      <div>
        <a href={hrefOf(entry)}>{sanitizeLabel(title)}</a>{' '}
        {namespace && !title.includes(namespace) ? <span class="muted">in {namespace} </span> : null}
        {isOngoing ? <span class={`badge ${tone}`}>{length ?? <Since timeMs={at.getTime()} />} so far</span> : null}
        {!isOngoing && length !== null ? <span class="badge">for {length}</span> : null}
        {!isOngoing && until !== null ? <span class="muted"> until {formatTime(until.getTime())}</span> : null}
        <p class="muted">
          {sanitizeLabel(detail.slice(0, maxDetailLength).replaceAll('\n', ' '))}
          {detail.length > maxDetailLength ? '…' : null}
        </p>
      </div>
      <DateTime timeMs={at.getTime()} />
    </div>
  );
}

function hrefOf({ target }: TimelineEntry): string {
  if (target?.type === 'lock') return hrefTo('locks', { kind: target.kind, lock: target.name });
  if (target?.type === 'job') return hrefTo('jobs', { show: target.kind, prefix: target.namespace, job: target.name });
  if (target?.type === 'document') return hrefTo('config', { key: target.key, show: 'history' });
  return hrefTo('cluster', { member: target && `${target.id}` });
}
