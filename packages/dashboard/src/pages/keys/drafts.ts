// Unsaved edits live outside the editor, so they survive a visit to another key or page. They are never stored in the
// browser, because a value can be a secret.
import type { Entry } from '@conclave/client';
import { type ReadonlySignal, signal } from '@preact/signals';
import { type Editable, toEditable } from './editable.ts';

export interface Draft {
  /** The entry that the user has seen and means to replace. */
  readonly base: Entry | null;
  readonly editable: Editable;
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
  setDraft(name, { base, editable: toEditable(value), reason: '' });
}

/** `null` discards the draft. */
export function setDraft(name: string, draft: Draft | null): void {
  const next = new Map(current.value);
  if (draft === null) next.delete(name);
  else next.set(name, draft);
  current.value = next;
}

addEventListener('beforeunload', (event) => {
  const isChanged = ({ editable }: Draft): boolean => editable.text !== toEditable(editable.original).text;
  if ([...current.value.values()].some(isChanged)) event.preventDefault();
});
