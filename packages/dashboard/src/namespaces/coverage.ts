// A page covers the chosen namespace, or else everything.
import { listNamespaces, listNamespacesInUse } from '@conclave/client/internal';
import type { NamespaceContent } from '@conclave/protocol';
import { effect, type ReadonlySignal, signal } from '@preact/signals';
import { user } from '../auth/user.ts';
import { client } from '../cluster/connection.ts';
import { poll } from '../cluster/polling.ts';
import { chosenNamespace } from '../router.ts';
import { startsWith } from './ownership.ts';

const latest = signal<readonly string[] | null>(null);

/** The namespaces that the user may see, in order. `null` before the first response. */
export const namespaces: ReadonlySignal<readonly string[] | null> = latest;

async function refreshNamespaces(stopped: AbortSignal): Promise<void> {
  const next = (await listNamespaces(client, { consistency: 'local', signal: stopped })).map(({ prefix }) => prefix);
  if (next.join() !== latest.peek()?.join()) latest.value = next;
}

effect(() => (user.value === null ? undefined : poll(refreshNamespaces, { idleMs: 3_000 })));

/** Returns whether the page covers a key, a lock or a whole prefix. */
export function isCovered(name: string): boolean {
  return startsWith(name, chosenNamespace.peek());
}

/** Returns the part of a prefix that the page covers, or `null` if there is none. */
export function coveredPart(prefix: string): string | null {
  if (isCovered(prefix)) return prefix;
  return startsWith(chosenNamespace.peek(), prefix) ? chosenNamespace.peek() : null;
}

/** Returns the covered namespaces, created or not, that have documents or jobs which the user may read, in order. */
export async function findNamespacesInUse(content: NamespaceContent, abort: AbortSignal): Promise<string[]> {
  const used = await listNamespacesInUse(client, content, { consistency: 'local', signal: abort });
  return used.namespaces.filter(isCovered).toSorted();
}
