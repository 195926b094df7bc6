// Unsaved edits live outside the editor, so they survive a visit to another key or page. Those of documents and
// policies also survive a sign-in. Others are never stored in the browser, because their values can be secrets.
import type { Entry } from '@conclave/client';
import { configKeys } from '@conclave/formats';
import { type ReadonlySignal, signal } from '@preact/signals';
import { areEditsKept, edits, restored } from '../../auth/kept-edits.ts';
import { client } from '../../cluster/connection.ts';
import type { Settings } from '../config/policy-settings.ts';
import { type Editable, toEditable, toIndented } from './editable.ts';
import { parseKey } from './key-name.ts';

export interface Draft {
  /** The entry that the user has seen and means to replace. */
  readonly base: Entry | null;
  readonly editable: Editable;
  /** The text that the editor started with. */
  readonly initialText: string;
  readonly reason: string;
  /** Set for the form of a policy. `editable` is then only its schema. */
  readonly settings?: Settings | undefined;
}

const current = signal<ReadonlyMap<string, Draft>>(new Map());

/** The open edits, by key name. */
export const drafts: ReadonlySignal<ReadonlyMap<string, Draft>> = current;

export function startDraft(
  name: string,
  base: Entry | null,
  value: Uint8Array = base?.value ?? new Uint8Array(0),
  settings?: Settings,
): void {
  // The key of a policy contains the key of its document.
  const editable = name.includes(configKeys.document) ? toIndented(value) : toEditable(value);
  setDraft(name, { base, editable, initialText: editable.text, reason: '', settings });
}

/** `null` discards the draft. */
export function setDraft(name: string, draft: Draft | null): void {
  const next = new Map(current.value);
  if (draft === null) next.delete(name);
  else next.set(name, draft);
  current.value = next;
  if (draft?.editable.notation === 'text' && name.includes(configKeys.document)) {
    const { base, editable, ...rest } = draft;
    edits.set(editPrefix + name, {
      ...rest,
      revision: base?.modRevision ?? 0,
      text: editable.text,
    } satisfies KeptDraft);
  } else edits.delete(editPrefix + name);
}

const editPrefix = 'draft ';

interface KeptDraft extends Omit<Draft, 'base' | 'editable'> {
  readonly revision: number;
  readonly text: string;
}

async function restoreDraft(name: string, { revision, text, ...rest }: KeptDraft): Promise<void> {
  const entry = await client.get(parseKey(name)).catch(() => null);
  const editable = toIndented(entry?.value ?? new Uint8Array(0));
  // Without a base, the editor warns that the key has changed.
  const base = entry?.modRevision === revision ? entry : null;
  setDraft(name, { ...rest, base, editable: { ...editable, notation: 'text', text } });
}

void restored.then(() => {
  for (const [id, kept] of edits)
    if (id.startsWith(editPrefix)) void restoreDraft(id.slice(editPrefix.length), kept as KeptDraft);
});

addEventListener('beforeunload', (event) => {
  const isLost = ([name, { editable, initialText, settings }]: [string, Draft]): boolean =>
    (editable.text !== initialText || settings !== undefined) && !(areEditsKept() && edits.has(editPrefix + name));
  if ([...current.value].some(isLost)) event.preventDefault();
});
