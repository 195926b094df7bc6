import type { Entry } from '@conclave/client';
import { configKeys, secretPaths } from '@conclave/formats';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { Conflict } from '../../change-dialog.tsx';
import { CodeEditor } from '../../design/code-editor.tsx';
import { Field, ReasonField, Segments, toReasonOption } from '../../design/controls.tsx';
import { Callout } from '../../design/feedback.tsx';
import { formatError } from '../../design/format.ts';
import { describeKey } from '../../design/wording.ts';
import { TargetNamespace } from '../../namespaces/target-namespace.tsx';
import { useChange } from '../../use-change.tsx';
import { documentAt } from '../config/document.ts';
import { PolicyFields } from '../config/policy-fields.tsx';
import { toPolicy } from '../config/policy-settings.ts';
import { isDocument } from '../config/recognition.ts';
import { type Draft, setDraft } from './drafts.ts';
import { type Editable, type Notation, toBytes, toEditableAs } from './editable.ts';
import { locateRefusal } from './refusal.ts';
import { saveAndEncrypt, useSaving } from './saving.tsx';
import { detectView, prettyJson, validateJson } from './value.ts';

export interface KeyEditorProps {
  readonly name: string;
  readonly draft: Draft;
  /** The live entry, which can change while the user types. `null` if the key does not exist. */
  readonly entry: Entry | null;
  /** Accepts only JSON, and offers no hexadecimal notation. */
  readonly isJsonOnly?: boolean;
}

const schemaHint =
  'A JSON Schema that every value must match, such as {"type": "object"}. Mark a secret with "writeOnly": true. ' +
  'Before you require a new field, add it to the value.';

/** Edits the key's draft, and saves it with compare-and-swap against the revision the user has seen. */
export function KeyEditor({ draft, entry, isJsonOnly = false, name }: KeyEditorProps): JSX.Element {
  const { base, editable, reason, settings } = draft;
  const update = (change: Partial<Draft>): void => setDraft(name, { ...draft, ...change });
  const setText = (next: string): void => update({ editable: { ...editable, text: next } });
  const { action, isBlocked, isManaged, notice, save, warning } = useSaving(name, 'Save');
  const [encrypts, setEncrypts] = useState(false);
  const [submittedText, setSubmittedText] = useState<string | null>(null);
  const { notation, text } = editable;
  const { hexError, value } = tryEncode(editable);
  const isPolicy = name.startsWith(configKeys.policy);
  const wasJson = useMemo(() => base !== null && validateJson(base.value) === null, [base]);
  const mustBeJson = isJsonOnly || isPolicy || isManaged || isDocument(documentAt(name), wasJson);
  const isJson = notation === 'text' && (mustBeJson || (base !== null && detectView(base.value) === 'json'));
  const isEmptySchema = settings !== undefined && text.trim() === '';
  const jsonError = (mustBeJson || isJson) && value !== null && !isEmptySchema ? validateJson(value) : null;
  const pretty = isJson && value !== null ? prettyJson(value) : null;
  const indented = pretty === null ? text : `${pretty}${text.endsWith('\n') ? '\n' : ''}`;
  const hasNotations = !isJsonOnly || notation === 'hex';
  const isOutdated = (entry?.modRevision ?? 0) !== (base?.modRevision ?? 0);
  const [refused, setRefused] = useState<Editable | null>(null);
  const editAs = (next: Notation): void => {
    const changed = value === null ? null : toEditableAs(value, next);
    if (changed === null) setRefused(editable);
    else update({ editable: changed });
  };
  const hasSecrets =
    settings !== undefined && jsonError === null && secretPaths(JSON.parse(text.trim() || '{}')).length > 0;
  const close = (): void => setDraft(name, null);
  const write = async (signal: AbortSignal): Promise<void> => {
    setSubmittedText(text);
    const store = encrypts && hasSecrets ? saveAndEncrypt.bind(null, name) : save;
    await store(base, settings ? toPolicy(settings, text) : toBytes(editable), { signal, ...toReasonOption(reason) });
    close();
  };
  const change = useChange(`${action} ${describeKey(name)}`, write, close);
  const { canSubmit, cancel, clearError, error, feedback, isBusy, isOver, submit } = change;
  const accept = (): void => {
    update({ base: entry });
    clearError();
  };
  const label = settings ? 'Schema' : base === null ? 'Value' : 'New value';
  const hint = notation === 'hex' ? 'Two hexadecimal digits per byte' : mustBeJson ? 'JSON' : undefined;
  const isLocatable = isJson && jsonError === null && text === submittedText && settings === undefined;
  const refusal = useMemo(() => (isLocatable ? locateRefusal(error, text, isPolicy) : null), [error, text]);
  const problem = hexError ?? (refused === editable ? 'This value cannot be edited as text.' : null);
  const isValid = value !== null && (jsonError === null || !mustBeJson);
  return (
    <form class="stack" onSubmit={submit}>
      {warning}
      {settings && <PolicyFields value={settings} onChange={(next) => update({ settings: next })} />}
      <Field isGroup label={label} hint={settings ? schemaHint : hint}>
        <CodeEditor
          label={label}
          text={text}
          isJson={isJson}
          problem={isJson && jsonError !== null ? 'syntax' : refusal}
          onInput={setText}
        />
      </Field>
      <div class="toolbar">
        {hasNotations ? (
          <Segments label="Edit as" options={{ text: 'Text', hex: 'Hex' }} value={notation} onChange={editAs} />
        ) : null}
        {indented === text ? null : (
          <button type="button" class="button" onClick={() => setText(indented)}>
            Format
          </button>
        )}
      </div>
      {hasSecrets ? (
        <label class="check">
          <input type="checkbox" checked={encrypts} onChange={() => setEncrypts(!encrypts)} />
          <span>
            Encrypt the stored values of the secret fields. This changes the document at once, without a release.
          </span>
        </label>
      ) : null}
      {problem === null ? null : <Callout tone="warn">{problem}</Callout>}
      {jsonError === null ? null : (
        <Callout tone="warn">
          This is not valid JSON{isValid && ', and will be saved as text'}: {jsonError}
        </Callout>
      )}
      {isOutdated && !isBusy && !isOver ? (
        <Conflict diff={{ before: base?.value ?? null, after: entry?.value ?? null }} onAccept={accept}>
          If you continue, your value replaces that change.
        </Conflict>
      ) : (
        feedback
      )}
      <TargetNamespace target={name} />
      {notice}
      <ReasonField value={reason} onInput={(next) => update({ reason: next })} />
      <div class="toolbar">
        <button class="button primary" disabled={!canSubmit || isBlocked || !isValid || isOutdated}>
          {isBusy ? 'Working…' : action}
        </button>
        <button type="button" class="button" onClick={cancel}>
          {isOver ? 'Close' : 'Cancel'}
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
