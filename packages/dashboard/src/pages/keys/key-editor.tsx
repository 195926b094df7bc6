import type { Entry } from '@conclave/client';
import { configKeys } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { CodeEditor } from '../../design/code-editor.tsx';
import { Field, ReasonField, Segments, toReasonOption } from '../../design/controls.tsx';
import { Callout, Failure } from '../../design/feedback.tsx';
import { formatError } from '../../design/format.ts';
import { useSubmit } from '../../design/use-submit.ts';
import { TargetNamespace } from '../../namespaces/target-namespace.tsx';
import { Diff } from './diff.tsx';
import { type Draft, setDraft } from './drafts.ts';
import { type Editable, type Notation, toBytes, toEditableAs } from './editable.ts';
import { locateRefusal } from './refusal.ts';
import { useSaving } from './saving.tsx';
import { detectView, prettyJson, validateJson } from './value.ts';

export interface KeyEditorProps {
  readonly name: string;
  readonly draft: Draft;
  /** The live entry, which can change while the user types. `null` if the key does not exist. */
  readonly entry: Entry | null;
  /** Accepts only JSON, and offers no hexadecimal notation. */
  readonly isJsonOnly?: boolean;
}

/** Edits the key's draft, and saves it with compare-and-swap against the revision the user has seen. */
export function KeyEditor({ draft, entry, isJsonOnly = false, name }: KeyEditorProps): JSX.Element {
  const { base, editable, reason } = draft;
  const update = (change: Partial<Draft>): void => setDraft(name, { ...draft, ...change });
  const setEditable = (next: Editable): void => update({ editable: next });
  const { action, isBlocked, isManaged, notice, save, warning } = useSaving(name, 'Save');
  const [submittedText, setSubmittedText] = useState<string | null>(null);
  const [refusedNotation, setRefusedNotation] = useState<Notation | null>(null);
  const { notation, text } = editable;
  const { hexError, value } = tryEncode(editable);
  const isPolicy = name.startsWith(configKeys.policy);
  const wasJson = base !== null && detectView(base.value) === 'json';
  const mustBeJson = isJsonOnly || isPolicy || isManaged || wasJson || name.startsWith(configKeys.document);
  const jsonError = mustBeJson && value !== null ? validateJson(value) : null;
  const pretty = mustBeJson && notation === 'text' && value !== null ? prettyJson(value) : null;
  const indented = pretty === null ? text : `${pretty}${text.endsWith('\n') ? '\n' : ''}`;
  const hasNotations = !isJsonOnly || notation === 'hex';
  const isOutdated = (entry?.modRevision ?? 0) !== (base?.modRevision ?? 0);
  const editAs = (next: Notation): void => {
    const changed = value === null ? null : toEditableAs(value, next);
    if (changed !== null) setEditable(changed);
    setRefusedNotation(changed === null ? next : null);
  };
  const { error, isBusy, submit } = useSubmit(async () => {
    setRefusedNotation(null);
    setSubmittedText(text);
    await save(base, toBytes(editable), toReasonOption(reason));
    setDraft(name, null);
  });
  const label = base === null ? 'Value' : 'New value';
  const isJson = mustBeJson && notation === 'text';
  const refusal = useMemo(
    () => (isJson && jsonError === null && text === submittedText ? locateRefusal(error, text, isPolicy) : null),
    [error, text],
  );
  return (
    <form class="stack" onSubmit={submit}>
      {warning}
      <Field
        isGroup
        label={label}
        hint={notation === 'hex' ? 'Two hexadecimal digits per byte' : mustBeJson ? 'JSON' : undefined}
      >
        <CodeEditor
          label={label}
          text={text}
          isJson={isJson}
          problem={isJson && jsonError !== null ? 'syntax' : refusal}
          onInput={(next) => setEditable({ ...editable, text: next })}
        />
      </Field>
      <Failure error={refusedNotation === null ? error : `This value cannot be edited as ${refusedNotation}.`} />
      {hasNotations || indented !== text ? (
        <div class="toolbar">
          {hasNotations ? (
            <Segments label="Edit as" options={{ text: 'Text', hex: 'Hex' }} value={notation} onChange={editAs} />
          ) : null}
          {indented === text ? null : (
            <button type="button" class="button" onClick={() => setEditable({ ...editable, text: indented })}>
              Format
            </button>
          )}
        </div>
      ) : null}
      {hexError === null ? null : <Callout tone="warn">{hexError}</Callout>}
      {jsonError === null ? null : <Callout tone="warn">This is not valid JSON: {jsonError}</Callout>}
      {isOutdated ? (
        <Callout tone="warn">
          <p>
            <strong>The key was changed while you were editing.</strong> Saving would make these changes to it:
          </p>
          <Diff before={entry?.value ?? null} after={value} />
          <button type="button" class="button" onClick={() => update({ base: entry })}>
            Overwrite with my value
          </button>
        </Callout>
      ) : null}
      <TargetNamespace target={name} />
      {notice}
      <ReasonField value={reason} onInput={(next) => update({ reason: next })} />
      <div class="toolbar">
        <button
          class="button primary"
          disabled={isBusy || isBlocked || value === null || jsonError !== null || isOutdated}
        >
          {action}
        </button>
        <button type="button" class="button" onClick={() => setDraft(name, null)}>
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
