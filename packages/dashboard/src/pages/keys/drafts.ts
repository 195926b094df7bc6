// Unsaved edits live outside the editor, so they survive a visit to another key or page. They are never stored in the
// browser, because a value can be a secret.
import type { Entry } from '@conclave/client';
import { configKeys } from '@conclave/config/internal';
import { type ReadonlySignal, signal } from '@preact/signals';
import { type Editable, toEditable, toIndented } from './editable.ts';

export interface Draft {
  /** The entry that the user has seen and means to replace. */
  readonly base: Entry | null;
  readonly editable: Editable;
  /** The text that the editor started with. */
  readonly initialText: string;
  readonly reason: string;
}

const current = signal<ReadonlyMap<string, Draft>>(new Map());

/** The open edits, by key name. */
export const drafts: ReadonlySignal<ReadonlyMap<string, Draft>> = current;

export function startDraft(
  name: string,
  base: Entry | null,
  value: Uint8Array = base?.value ?? new Uint8Array(0),
): void {
  // The key of a policy contains the key of its document.
  const editable = name.includes(configKeys.document) ? toIndented(value) : toEditable(value);
  setDraft(name, { base, editable, initialText: editable.text, reason: '' });
}

/** `null` discards the draft. */
export function setDraft(name: string, draft: Draft | null): void {
  const next = new Map(current.value);
  if (draft === null) next.delete(name);
  else next.set(name, draft);
  current.value = next;
}

addEventListener('beforeunload', (event) => {
  const isChanged = ({ editable, initialText }: Draft): boolean => editable.text !== initialText;
  if ([...current.value.values()].some(isChanged)) event.preventDefault();
});
