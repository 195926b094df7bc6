import { deleteDocument } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { MissingGrant } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { ChangeDialog, type ChangeOptions } from '../../change-dialog.tsx';
import { client, clientIn } from '../../cluster/connection.ts';
import { ActionButton, BackLink } from '../../design/controls.tsx';
import { notify } from '../../design/feedback.tsx';
import { describeKey } from '../../design/wording.ts';
import { Panel, type PanelProps } from '../../panel.tsx';
import { hrefWith } from '../../router.ts';
import { documentAt } from '../config/document.ts';
import { drafts } from './drafts.ts';
import { parseKey } from './key-name.ts';
import { useProtection } from './protection.ts';
import type { LiveEntry } from './queries.ts';
import { changedMeanwhile } from './saving.tsx';

export interface KeyPanelProps extends Pick<PanelProps, 'title' | 'data' | 'children'> {
  /** The key that the buttons change. It is the `title`, or a record that belongs to it. */
  readonly name: string;
  readonly live: LiveEntry | undefined;
  readonly edit: { readonly label: string; readonly start: () => void };
  /** `null` offers no deletion. */
  readonly deletion: { readonly label: string; readonly consequence: string } | null;
}

/** The detail panel of the key or document `title`, with the buttons that edit and delete it. */
export function KeyPanel({ children, deletion, edit, live, name, ...panel }: KeyPanelProps): JSX.Element {
  const { title } = panel;
  const [isDeleting, setDeleting] = useState(false);
  const entry = live?.entry ?? null;
  const { fromDeletion } = useProtection(title);
  const remove = async (options: ChangeOptions): Promise<void> => {
    const [document, ifRevision] = [documentAt(name), entry?.modRevision ?? 0];
    const { deleted } = await (document === null
      ? client.delete(parseKey(name), { ...options, ifRevision }).then(({ ok }) => ({ deleted: ok }))
      : deleteDocument(clientIn(document.namespace), document.name, ifRevision, options));
    if (!deleted) throw new Error(changedMeanwhile);
    notify(`Deleted ${describeKey(name)}.`);
  };
  const header = (
    <>
      <BackLink href={hrefWith({ key: null })} />
      <h2 class="mono key-title">{title}</h2>
      {may.value.writeKey(title) && may.value.writeKey(name) ? (
        <div class="toolbar side">
          <ActionButton disabled={live === undefined || drafts.value.has(name)} onClick={edit.start}>
            {edit.label}
          </ActionButton>
          {deletion === null ? null : fromDeletion !== null && entry !== null ? (
            <span class="badge">{fromDeletion}</span>
          ) : (
            <ActionButton disabled={entry === null} onClick={() => setDeleting(true)}>
              {deletion.label}
            </ActionButton>
          )}
        </div>
      ) : (
        <span class="badge side">Read-only</span>
      )}
    </>
  );
  return (
    <Panel {...panel} header={header}>
      {may.value.readKey(title) ? (
        <div class="body stack">{children}</div>
      ) : (
        <MissingGrant needs={`keys read ${title}`} />
      )}
      {isDeleting && deletion !== null ? (
        <ChangeDialog
          target={name}
          title={`${deletion.label} ${name === title ? name : `of ${title}`}?`}
          action="Delete"
          danger
          basis={entry?.value ?? null}
          disabled={entry === null}
          change={remove}
          onClose={() => setDeleting(false)}
        >
          <p>{deletion.consequence}</p>
        </ChangeDialog>
      ) : null}
    </Panel>
  );
}
