import type { Entry, WriteOptions } from '@conclave/client';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { ChangeDialog } from '../../change-dialog.tsx';
import { client } from '../../cluster/connection.ts';
import { SessionLink } from '../../cluster/sessions.tsx';
import { Loading } from '../../connection-status.tsx';
import { BackLink, Segments } from '../../design/controls.tsx';
import { Empty, notify } from '../../design/feedback.tsx';
import { formatBytes, formatCount } from '../../design/format.ts';
import { DateTime } from '../../design/time.tsx';
import { drafts, startDraft } from './drafts.ts';
import { KeyEditor } from './key-editor.tsx';
import { KeyHistory } from './key-history.tsx';
import { parseKey } from './key-name.ts';
import { type LiveEntry, useEntry } from './queries.ts';
import { detectView, formatValue, type View } from './value.ts';

type Tab = 'value' | 'history';

export function KeyDetail({ back, name }: { readonly name: string; readonly back: string }): JSX.Element {
  const live = useEntry(name);
  const [tab, setTab] = useState<Tab>('value');
  const draft = drafts.value.get(name);
  const isEditing = live !== undefined && draft !== undefined;
  const [isDeleting, setDeleting] = useState(false);
  const entry = live?.entry ?? null;
  return (
    <section class="panel" aria-labelledby="key">
      <header>
        <BackLink href={back} />
        <h2 id="key" class="mono key-title">
          {name}
        </h2>
        {may.value.writeKey(name) ? (
          <div class="toolbar side">
            <button
              type="button"
              class="button"
              disabled={live === undefined || isEditing}
              onClick={() => startDraft(name, entry)}
            >
              {entry === null ? 'Create' : 'Edit'}
            </button>
            <button type="button" class="button" disabled={entry === null} onClick={() => setDeleting(true)}>
              Delete
            </button>
          </div>
        ) : (
          <span class="badge side">Read-only</span>
        )}
      </header>
      <div class="body stack">
        {isEditing ? (
          <KeyEditor name={name} draft={draft} entry={entry} />
        ) : (
          <>
            <Segments label="Section" options={{ value: 'Value', history: 'History' }} value={tab} onChange={setTab} />
            {tab === 'history' ? <KeyHistory name={name} entry={entry} /> : <Value live={live} />}
          </>
        )}
      </div>
      {isDeleting && entry !== null ? <DeleteKey name={name} entry={entry} onClose={() => setDeleting(false)} /> : null}
    </section>
  );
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

function Value({ live }: { readonly live: LiveEntry | undefined }): JSX.Element {
  const [selected, setSelected] = useState<View | null>(null);
  if (live === undefined) return <Loading />;
  const { author, entry, reason, time } = live;
  if (entry === null) {
    return <Empty title="Key not found">{author === null ? undefined : `Deleted by ${author}.`}</Empty>;
  }
  const { createRevision, lease, modRevision, value, version } = entry;
  const view = selected ?? detectView(value);
  return (
    <>
      <ValueText revision={modRevision} text={formatValue(value, view)} />
      <div class="toolbar">
        <Segments
          label="View"
          options={{ json: 'JSON', text: 'Text', hex: 'Hex' }}
          value={view}
          onChange={setSelected}
        />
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

interface DeleteKeyProps {
  readonly name: string;
  readonly entry: Entry;
  readonly onClose: () => void;
}

function DeleteKey({ entry, name, onClose }: DeleteKeyProps): JSX.Element {
  const remove = async (options: WriteOptions): Promise<void> => {
    const result = await client.delete(parseKey(name), { ifRevision: entry.modRevision, ...options });
    if (!result.ok) throw new Error('The key was just changed by another client. Review the new value and try again.');
    notify(`Deleted ${name}.`);
  };
  return (
    <ChangeDialog target={name} title={`Delete ${name}?`} action="Delete" danger onClose={onClose} change={remove}>
      <p>You can restore the key from its history until that is compacted.</p>
    </ChangeDialog>
  );
}
