import type { Entry } from '@conclave/client';
import { type KeyRevision, listKeyHistory } from '@conclave/client/history';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { Failure } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { Ago } from '../../design/time.tsx';
import { Diff } from './diff.tsx';
import { parseKey } from './key-name.ts';
import { SaveDialog } from './saving.tsx';

interface HistoryPage {
  readonly revisions: readonly KeyRevision[];
  readonly next: number | null;
  readonly compacted: number | null;
}

const pageSize = 20;

/** Lists the revisions of a key. Each one expands to a diff and can be restored. */
export function KeyHistory({ entry, name }: { readonly name: string; readonly entry: Entry | null }): JSX.Element {
  const [loaded, setLoaded] = useState<HistoryPage | null>(null);
  const [failure, setFailure] = useState<unknown>(null);
  const [open, setOpen] = useState<number | null>(null);
  const [restoring, setRestoring] = useState<KeyRevision | null>(null);
  const newest = entry?.modRevision ?? null;
  const read = async (before: HistoryPage | null, signal?: AbortSignal): Promise<void> => {
    const from = before?.next ?? undefined;
    const options = { limit: pageSize, ...(from === undefined ? {} : { before: from }), ...(signal ? { signal } : {}) };
    try {
      const { compacted, next, revisions } = await listKeyHistory(client, parseKey(name), options);
      setLoaded({ revisions: [...(before?.revisions ?? []), ...revisions], next, compacted });
      setFailure(null);
    } catch (error) {
      if (signal?.aborted !== true) setFailure(error);
    }
  };
  useEffect(() => {
    const abort = new AbortController();
    void read(null, abort.signal);
    return () => abort.abort();
  }, [name, newest]);
  if (failure !== null) return <Failure error={failure} />;
  if (loaded === null) return <p class="muted">Loading…</p>;
  return (
    <div class="stack">
      <ol class="history">
        {loaded.revisions.map((item, index) => (
          <li key={item.revision}>
            <button
              type="button"
              class="history-row"
              aria-expanded={open === item.revision}
              onClick={() => setOpen(open === item.revision ? null : item.revision)}
            >
              <span class="mono">{formatCount(item.revision)}</span>
              <span class="truncate">
                {item.entry === null ? <span class="bad">deleted </span> : null}
                {item.reason ?? <span class="muted">no reason given</span>}
              </span>
              <span class="muted truncate">
                {item.author ?? 'unknown'}
                {item.time === null ? null : [' · ', <Ago key="ago" timeMs={item.time.getTime()} />]}
              </span>
            </button>
            {open === item.revision ? (
              <div class="stack history-detail">
                <Diff before={loaded.revisions[index + 1]?.entry?.value ?? null} after={item.entry?.value ?? null} />
                {item.entry === null || item.revision === newest || !may.value.writeKey(name) ? null : (
                  <button type="button" class="button" onClick={() => setRestoring(item)}>
                    Restore this revision
                  </button>
                )}
              </div>
            ) : null}
          </li>
        ))}
      </ol>
      {loaded.next === null ? null : (
        <button type="button" class="button" onClick={() => void read(loaded)}>
          Load more
        </button>
      )}
      {loaded.compacted === null ? null : (
        <p class="muted">History before revision {formatCount(loaded.compacted)} has been compacted.</p>
      )}
      {restoring === null ? null : (
        <SaveDialog
          title="Restore this value?"
          action="Restore"
          name={name}
          entry={entry}
          value={restoring.entry?.value ?? new Uint8Array(0)}
          restores={restoring.revision}
          onClose={() => setRestoring(null)}
        >
          <p>This writes a new revision. The current value stays in the history.</p>
        </SaveDialog>
      )}
    </div>
  );
}
