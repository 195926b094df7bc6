import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { SessionLink } from '../../cluster/sessions.tsx';
import { Loading } from '../../connection-status.tsx';
import { Segments } from '../../design/controls.tsx';
import { Empty } from '../../design/feedback.tsx';
import { formatBytes, formatCount } from '../../design/format.ts';
import { DateTime } from '../../design/time.tsx';
import { choiceOf } from '../../router.ts';
import { drafts, startDraft } from './drafts.ts';
import { KeyEditor } from './key-editor.tsx';
import { KeyHistory } from './key-history.tsx';
import { KeyPanel } from './key-panel.tsx';
import { type LiveEntry, useEntry } from './queries.ts';
import { detectView, formatValue } from './value.ts';

const sections = { value: 'Value', history: 'History' } as const;
const deletion = { label: 'Delete', consequence: 'You can restore the key from its history until that is compacted.' };

export function KeyDetail({ name }: { readonly name: string }): JSX.Element {
  const live = useEntry(name);
  const [section, setSection] = choiceOf('show', sections);
  const draft = drafts.value.get(name);
  const entry = live?.entry ?? null;
  const edit = { label: entry === null ? 'Create' : 'Edit', start: () => startDraft(name, entry) };
  return (
    <KeyPanel title={name} name={name} live={live} edit={edit} deletion={deletion}>
      {live === undefined ? (
        <Loading />
      ) : draft !== undefined ? (
        <KeyEditor name={name} draft={draft} entry={entry} />
      ) : (
        <>
          <Segments label="Section" options={sections} value={section} onChange={setSection} />
          {section === 'history' ? <KeyHistory name={name} entry={entry} /> : <Value live={live} />}
        </>
      )}
    </KeyPanel>
  );
}

/** Stands in for the value of a key that does not exist. */
export function NotFound({ author, title }: { readonly title: string; readonly author: string | null }): JSX.Element {
  return <Empty title={title}>{author === null ? undefined : `Deleted by ${author}. Restore it under History.`}</Empty>;
}

/** Longer values are truncated until the user expands them, because rendering a megabyte is slow. */
const previewLength = 65_536;

/** Shows the text of a value, and highlights it briefly when `revision` changes. */
export function ValueText({ revision, text }: { readonly revision: number; readonly text: string }): JSX.Element {
  const [isExpanded, setExpanded] = useState(false);
  return (
    <div class="value fresh" key={revision}>
      <pre tabIndex={0} aria-label="Value">
        {isExpanded ? text : text.slice(0, previewLength)}
      </pre>
      {text.length > previewLength && !isExpanded ? (
        <button type="button" class="button" onClick={() => setExpanded(true)}>
          Show all {formatBytes(text.length)}
        </button>
      ) : null}
    </div>
  );
}

const views = { json: 'JSON', text: 'Text', hex: 'Hex' } as const;

function Value({ live: { author, entry, reason, time } }: { readonly live: LiveEntry }): JSX.Element {
  if (entry === null) return <NotFound title="Key not found" author={author} />;
  const { createRevision, lease, modRevision, value, version } = entry;
  const [view, setView] = choiceOf('view', views, detectView(value));
  return (
    <>
      <ValueText revision={modRevision} text={formatValue(value, view)} />
      <div class="toolbar">
        <Segments label="View" options={views} value={view} onChange={setView} />
        <span class="muted">{formatBytes(value.length)}</span>
      </div>
      <dl class="facts">
        <dt>Modified at</dt>
        <dd>
          {time === null ? 'an unknown time' : <DateTime timeMs={time.getTime()} />}, revision{' '}
          {formatCount(modRevision)}
          {author === null ? null : ` by ${author}${reason === null ? '' : `: ${reason}`}`}
        </dd>
        <dt>Created</dt>
        <dd>
          in revision {formatCount(createRevision)} (now version {formatCount(version)})
        </dd>
        <dt>Lease</dt>
        <dd>{lease === null ? 'none' : <SessionLink id={lease} />}</dd>
      </dl>
    </>
  );
}
