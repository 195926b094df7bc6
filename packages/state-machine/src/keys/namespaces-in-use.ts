// An application can use any prefix as its namespace, without creating it. This index finds the prefixes that have
// documents or jobs. It is derived from the keys, so it is not stored, and it works at every level.

import { configKeys, documentPrefixOf, fromLatin1, jobPrefixOf, toLatin1 } from '@conclave/formats';
import { limits, type NamespaceContent, type NamespacesInUse, type NamespacesInUseResult } from '@conclave/protocol';
import { type SortedMap, sortedMap } from '../sorted-map.ts';
import type { Steps } from '../steps.ts';

/** A member adds `mayRead` to the query, so that hidden namespaces do not count against its limit. */
export interface RestrictedNamespacesInUse extends NamespacesInUse {
  readonly mayRead?: (namespace: Uint8Array) => boolean;
}

/** A new document has a policy and a proposal before it has a value. */
const recordPrefix = new RegExp(`^(?:${configKeys.policy}|${configKeys.release})`);

const namespacesPerStep = 1_024;

export class NamespaceIndex {
  /** The number of keys of each kind, by namespace. */
  readonly #counts: Record<NamespaceContent, SortedMap<string, number>> = { documents: sortedMap(), jobs: sortedMap() };

  get size(): number {
    return this.#counts.documents.size + this.#counts.jobs.size;
  }

  /** Records that a key was created (1) or deleted (-1). */
  count(key: string, change: 1 | -1): void {
    if (key.includes(configKeys.document))
      this.#add('documents', documentPrefixOf(key.replace(recordPrefix, '')), change);
    if (key.includes('jobs/')) this.#add('jobs', jobPrefixOf(key), change);
  }

  #add(content: NamespaceContent, namespace: string | null, change: number): void {
    if (namespace === null) return;
    const counts = this.#counts[content];
    const count = (counts.get(namespace) ?? 0) + change;
    if (count === 0) counts.delete(namespace);
    else counts.set(namespace, count);
  }

  *listInSteps({ after, content, mayRead }: RestrictedNamespacesInUse): Steps<NamespacesInUseResult> {
    const counts = this.#counts[content];
    const prefixes: Uint8Array[] = [];
    let next = after === null ? counts.minKey() : counts.nextHigherKey(toLatin1(after));
    for (let visited = 1, bytes = 0; next !== undefined; next = counts.nextHigherKey(next), visited++) {
      const prefix = fromLatin1(next);
      if (mayRead?.(prefix) ?? true) {
        bytes += prefix.length;
        if (prefixes.length === limits.maxListEntries || bytes > limits.maxRangeBytes) break;
        prefixes.push(prefix);
      }
      if (visited % namespacesPerStep === 0) yield;
    }
    return { type: 'namespacesInUse', prefixes, more: next !== undefined };
  }
}
