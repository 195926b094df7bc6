// Signing in loads the page anew, so unsaved edits wait in sessionStorage meanwhile. They are stored only then, and
// only the principal who made them gets them back.
import { effect } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import { isRefused, user } from './user.ts';

const storageKey = 'conclave.edits';

/** The unsaved edits of this tab, as JSON values. */
export const edits: Map<string, unknown> = new Map();

let isStored = false;

/** Resolves once the user is known, and `edits` has those from before the sign-in. */
export const restored: Promise<void> = new Promise((resolve) => {
  effect(() => {
    if (user.value === null) return;
    const stored = JSON.parse(sessionStorage.getItem(storageKey) ?? '{}') as Partial<Stored>;
    sessionStorage.removeItem(storageKey);
    if (stored.principal === user.value.principal) for (const [id, edit] of stored.edits ?? []) edits.set(id, edit);
    resolve();
  });
});

interface Stored {
  readonly principal: string | null;
  readonly edits: readonly (readonly [string, unknown])[];
}

/** Stores the edits for the next page. Call it just before leaving for a sign-in. */
export function keepEdits(): void {
  const principal = user.peek()?.principal;
  if (principal === undefined || edits.size === 0) return;
  try {
    sessionStorage.setItem(storageKey, JSON.stringify({ principal, edits: [...edits] } satisfies Stored));
    isStored = true;
  } catch {
    // The edits exceed the quota, so the browser asks before it leaves.
  }
}

export function areEditsKept(): boolean {
  return isStored;
}

/** Like `useState`, but the state returns after a sign-in. `id` must be unique on the page. */
export function useEdit<T>(id: string, initial: T): [T, (value: T) => void] {
  const [value, setValue] = useState(edits.has(id) ? (edits.get(id) as T) : initial);
  useEffect(
    () => () => {
      if (!isRefused.peek()) edits.delete(id);
    },
    [id],
  );
  const set = (next: T): void => {
    edits.set(id, next);
    setValue(next);
  };
  return [value, set];
}

// A reload of the sign-in page signs in through the remembered provider.
addEventListener('beforeunload', () => {
  if (isRefused.peek()) keepEdits();
});
