import type { Entry } from '@conclave/client';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Field, ReasonField, Segments, toReasonOption } from '../../design/controls.tsx';
import { Callout, Failure, notify } from '../../design/feedback.tsx';
import { formatCount, formatError } from '../../design/format.ts';
import { useSubmit } from '../../design/use-submit.ts';
import { Diff } from './diff.tsx';
import { type Editable, type Notation, toBytes, toEditable, toEditableAs } from './editable.ts';
import { replaceValue } from './queries.ts';
import { detectView, prettyJson, validateJson } from './value.ts';

export interface KeyEditorProps {
  readonly name: string;
  /** The live entry, which can change while the user types. `null` if the key does not exist. */
  readonly entry: Entry | null;
  readonly onClose: () => void;
}

/** Keys under this prefix are `client.config` documents and must be valid JSON. */
const configPrefix = 'config/';

/** Edits a value and saves it with compare-and-swap against the revision the user has seen. */
export function KeyEditor({ entry, name, onClose }: KeyEditorProps): JSX.Element {
  const [base, setBase] = useState(entry);
  const [editable, setEditable] = useState(() => toEditable(entry?.value ?? new Uint8Array(0)));
  const [reason, setReason] = useState('');
  const [refusedNotation, setRefusedNotation] = useState<Notation | null>(null);
  const { notation, text } = editable;
  const { hexError, value } = tryEncode(editable);
  const mustBeJson = name.startsWith(configPrefix) || (base !== null && detectView(base.value) === 'json');
  const jsonError = mustBeJson && value !== null ? validateJson(value) : null;
  const pretty = mustBeJson && notation === 'text' && value !== null ? prettyJson(value) : null;
  const indented = pretty === null ? text : `${pretty}${text.endsWith('\n') ? '\n' : ''}`;
  const isOutdated = (entry?.modRevision ?? 0) !== (base?.modRevision ?? 0);
  const editAs = (next: Notation): void => {
    const changed = value === null ? null : toEditableAs(value, next);
    if (changed !== null) setEditable(changed);
    setRefusedNotation(changed === null ? next : null);
  };
  const { error, isBusy, submit } = useSubmit(async () => {
    setRefusedNotation(null);
    const revision = await replaceValue(name, base, toBytes(editable), toReasonOption(reason));
    notify(`Saved ${name} at revision ${formatCount(revision)}.`);
    onClose();
  });
  return (
    <form class="stack" onSubmit={submit}>
      <Field
        label={base === null ? 'Value' : 'New value'}
        hint={notation === 'hex' ? 'Two hexadecimal digits per byte' : mustBeJson ? 'JSON' : undefined}
      >
        <textarea
          class="textarea"
          spellcheck={false}
          value={text}
          aria-invalid={hexError !== null || jsonError !== null}
          onInput={({ currentTarget }) => setEditable({ ...editable, text: currentTarget.value })}
        />
      </Field>
      <div class="toolbar">
        <Segments label="Edit as" options={{ text: 'Text', hex: 'Hex' }} value={notation} onChange={editAs} />
        {indented === text ? null : (
          <button type="button" class="button" onClick={() => setEditable({ ...editable, text: indented })}>
            Format
          </button>
        )}
      </div>
      {hexError === null ? null : <Callout tone="warn">{hexError}</Callout>}
      {jsonError === null ? null : <Callout tone="warn">This is not valid JSON: {jsonError}</Callout>}
      {isOutdated ? (
        <Callout tone="warn">
          <p>
            <strong>The key was changed while you were editing.</strong> Saving would make these changes to it:
          </p>
          <Diff before={entry?.value ?? null} after={value} />
          <button type="button" class="button" onClick={() => setBase(entry)}>
            Overwrite with my value
          </button>
        </Callout>
      ) : null}
      <ReasonField value={reason} onInput={setReason} />
      <Failure error={refusedNotation === null ? error : `This value cannot be edited as ${refusedNotation}.`} />
      <div class="toolbar">
        <button class="button primary" disabled={isBusy || value === null || jsonError !== null || isOutdated}>
          Save
        </button>
        <button type="button" class="button" onClick={onClose}>
          Cancel
        </button>
      </div>
    </form>
  );
}

function tryEncode(editable: Editable): { readonly value: Uint8Array | null; readonly hexError: string | null } {
  try {
    return { value: toBytes(editable), hexError: null };
  } catch (error) {
    return { value: null, hexError: formatError(error) };
  }
}
