import { perform } from '@conclave/client/internal';
import { findNamespaceProblem } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { client } from '../../cluster/connection.ts';
import { useScan } from '../../cluster/polling.ts';
import { Callout } from '../../design/feedback.tsx';
import { formatDuration } from '../../design/format.ts';
import { namespaces } from '../../namespaces/coverage.ts';
import { ownerOf } from '../../namespaces/ownership.ts';
import { parseKey } from '../keys/key-name.ts';
import type { Document } from './document.ts';

/** Warns about a document whose history is compacted as early as that of any other key. */
export function ShortHistory({ document: { key, namespace } }: { readonly document: Document }): JSX.Element | null {
  async function* findAgeMs(signal: AbortSignal): AsyncGenerator<number, void, void> {
    const query = { type: 'history', key: parseKey(key), before: null, limit: 1 } as const;
    const { retention } = await perform(client, query, { signal });
    if (retention.extendedPrefixes.length === 0) yield retention.ageMs;
  }
  const known = namespaces.value ?? [];
  // An operator can also extend the history of a plain prefix, so only the cluster can tell.
  const isPlain = namespace !== '' && !known.includes(namespace);
  const [ageMs] = useScan(isPlain ? key : null, findAgeMs, () => true, { once: true }).found;
  if (ageMs === undefined) return null;
  const canBeCreated = findNamespaceProblem(namespace) === null && !ownerOf(key, known).isNamespace;
  return (
    <Callout tone="warn">
      The history of this document lasts {formatDuration(ageMs)} at most, because <code>{namespace}</code> is not a
      namespace.{' '}
      {canBeCreated && (
        <>
          An admin can run <code>conclave namespace create {namespace}</code>
        </>
      )}
    </Callout>
  );
}
