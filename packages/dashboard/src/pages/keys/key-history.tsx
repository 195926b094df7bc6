import type { Entry } from '@conclave/client';
import { listKeyHistory } from '@conclave/client/admin';
import {
  type DocumentHistory,
  type DocumentRevision,
  type FailedRelease,
  listDocumentHistory,
  type PolicyChange,
} from '@conclave/config/internal';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { useRead } from '../../cluster/use-read.ts';
import { Loading } from '../../connection-status.tsx';
import { ActionButton } from '../../design/controls.tsx';
import { Callout, Failure } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { Ago } from '../../design/time.tsx';
import { hrefWith, route } from '../../router.ts';
import { StateBadge } from '../config/state-badge.tsx';
import { Diff } from './diff.tsx';
import { summarize } from './diff-rows.ts';
import { parseKey, textOfName } from './key-name.ts';
import { useProtection } from './protection.ts';
import { RestoreDialog } from './saving.tsx';

const pageSize = 20;
const emergencies = { rollback: 'Rollback', forced: 'Forced' } as const;
const encoder = new TextEncoder();

export interface KeyHistoryProps {
  readonly name: string;
  readonly entry: Entry | null;
  /** Set for a document, to list its policy changes and failed releases too. Changes when either record does. */
  readonly recordRevisions?: string;
}

/** Lists the revisions of a key. Each one expands to a diff and can be restored. */
export function KeyHistory({ entry, name, recordRevisions }: KeyHistoryProps): JSX.Element {
  const [restoring, setRestoring] = useState<Entry | null>(null);
  const before = Number(/^\d{1,15}$/.exec(route.value.query['before'] ?? '')?.[0] ?? 0);
  const { fromRestoring } = useProtection(name);
  const obstacle = entry === null ? fromRestoring : null;
  const newest = entry?.modRevision ?? null;
  const { error, value: loaded } = useRead<DocumentHistory>(
    `${newest} ${recordRevisions} ${before}`,
    async (signal) => {
      const options = { limit: pageSize, signal, ...(before > 0 && { before }) };
      return recordRevisions === undefined
        ? listKeyHistory(client, parseKey(name), options)
        : listDocumentHistory(client, textOfName(name), options);
    },
  );
  if (loaded === undefined) return error === null ? <Loading /> : <Failure error={error} />;
  const written = loaded.revisions.filter((item) => 'entry' in item);
  const row = (item: Item): JSX.Element => (
    <Row
      key={`${item.revision} ${'entry' in item} ${'policy' in item}`}
      name={name}
      item={item}
      previous={written.find(({ revision }) => revision < item.revision)?.entry?.value}
      onRestore={item.revision !== newest && may.value.writeKey(name) && obstacle === null ? setRestoring : null}
    />
  );
  return (
    <div class="stack">
      <Failure error={error} />
      {obstacle === null ? null : <Callout tone="plain">{obstacle}</Callout>}
      {before > 0 ? <a href={hrefWith({ before: null })}>Show the newest revisions</a> : null}
      <ol class="history">{loaded.revisions.map(row)}</ol>
      {loaded.next === null ? null : <a href={hrefWith({ before: `${loaded.next}` })}>Show older revisions</a>}
      {loaded.compacted === null ? null : (
        <p class="muted">History before revision {formatCount(loaded.compacted)} has been compacted.</p>
      )}
      {restoring === null ? null : (
        <RestoreDialog name={name} entry={entry} older={restoring} onClose={() => setRestoring(null)} />
      )}
    </div>
  );
}

type Item = DocumentHistory['revisions'][number];

interface RowProps {
  readonly name: string;
  readonly item: Item;
  /** The value before the item. `undefined` if there was none, or it is on another page. */
  readonly previous: Uint8Array | undefined;
  readonly onRestore: ((older: Entry) => void) | null;
}

/** A write, a change of the policy or a failed release. */
function Row({ item, name, onRestore, previous }: RowProps): JSX.Element {
  const { emergency, revision, time } = item;
  const { credits, entry, policy, release }: Partial<DocumentRevision & PolicyChange & FailedRelease> = item;
  const { author, reason } = credits ?? item;
  const { approver, comment } = release ?? credits ?? {};
  const [isOpen, setOpen] = useState(false);
  const [before, after] = useMemo(() => {
    if (policy !== undefined) return [policy.before, policy.after].map((text) => encoder.encode(text ?? '{}'));
    return [previous, release === undefined ? entry?.value : encoder.encode(release.text)];
  }, [item]);
  const summary = useMemo(() => summarize(before, after), [before, after]);
  return (
    <li>
      <button type="button" class="history-row choice" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        <span class="mono">{formatCount(revision)}</span>
        <span class={isOpen ? '' : 'truncate'}>
          {entry === null ? <span class="badge bad">Deleted</span> : null}
          {policy && <span class="badge">Policy</span>}
          {release && <StateBadge release={release} />}{' '}
          {emergency === null ? null : <span class="badge warn">{emergencies[emergency]}</span>}{' '}
          {reason ?? <span class="muted">no reason given</span>}
        </span>
        <span class="muted">
          {author ?? 'unknown'}
          {credits?.approver === undefined ? null : `, approved by ${credits.approver}`}
          {time === null ? null : [' · ', <Ago key="ago" timeMs={time.getTime()} />]}
        </span>
        {summary === null || isOpen ? null : <span class="summary">{summary}</span>}
      </button>
      {isOpen ? (
        <div class="stack history-detail">
          {release && <p class="byline">{release.outcome}</p>}
          {approver && (
            <p class="byline">
              Approved by {approver}
              {comment && `: ${comment}`}
            </p>
          )}
          {policy ? (
            <Diff before={before ?? null} after={after ?? null} />
          ) : (
            <Change name={name} revision={revision} after={after ?? null} />
          )}
          {entry && onRestore && <ActionButton onClick={() => onRestore(entry)}>Restore this revision</ActionButton>}
        </div>
      ) : null}
    </li>
  );
}

interface ChangeProps {
  readonly name: string;
  readonly revision: number;
  readonly after: Uint8Array | null;
}

/** Compares a value with the one before `revision`, which may not be on a page that has been loaded. */
function Change({ after, name, revision }: ChangeProps): JSX.Element {
  const { error, value } = useRead(name, (signal) =>
    listKeyHistory(client, parseKey(name), { before: revision, limit: 1, signal }),
  );
  if (value === undefined) return error === null ? <Loading /> : <Failure error={error} />;
  return <Diff before={value.revisions[0]?.entry?.value ?? null} after={after} />;
}
