import type { Entry } from '@conclave/client';
import { listKeyHistory } from '@conclave/client/admin';
import {
  type DocumentHistory,
  type DocumentRevision,
  type FailedRelease,
  listDocumentHistory,
  type PolicyChange,
} from '@conclave/config/internal';
import type { ComponentChildren, JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { useRead } from '../../cluster/use-read.ts';
import { Loading } from '../../connection-status.tsx';
import { ActionButton } from '../../design/controls.tsx';
import { Failure } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { Ago } from '../../design/time.tsx';
import { hrefWith, route } from '../../router.ts';
import { StateBadge } from '../config/state-badge.tsx';
import { Diff } from './diff.tsx';
import { summarize } from './diff-rows.ts';
import { parseKey } from './key-name.ts';
import { RestoreDialog } from './saving.tsx';

const pageSize = 20;
const emergencies = { rollback: 'Rollback', forced: 'Forced' } as const;
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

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
  const newest = entry?.modRevision ?? null;
  const { error, value: loaded } = useRead<DocumentHistory>(
    `${newest} ${recordRevisions} ${before}`,
    async (signal) => {
      const options = { limit: pageSize, signal, ...(before > 0 && { before }) };
      return recordRevisions === undefined
        ? listKeyHistory(client, parseKey(name), options)
        : listDocumentHistory(client, decoder.decode(parseKey(name)), options);
    },
  );
  if (loaded === undefined) return error === null ? <Loading /> : <Failure error={error} />;
  const written = loaded.revisions.filter((item) => 'entry' in item);
  const valueBefore = (item: { readonly revision: number }): Uint8Array | undefined =>
    written.find(({ revision }) => revision < item.revision)?.entry?.value;
  return (
    <div class="stack">
      <Failure error={error} />
      {before > 0 ? <a href={hrefWith({ before: null })}>Show the newest revisions</a> : null}
      <ol class="history">
        {loaded.revisions.map((item) =>
          'policy' in item ? (
            <PolicyRow key={`policy ${item.revision}`} item={item} />
          ) : 'release' in item ? (
            <FailedRow key={`release ${item.revision}`} name={name} item={item} before={valueBefore(item)} />
          ) : (
            <Row
              key={item.revision}
              item={item}
              before={valueBefore(item)}
              after={item.entry?.value}
              badge={item.entry === null && <span class="badge bad">Deleted</span>}
            >
              <Change name={name} revision={item.revision} after={item.entry?.value ?? null} />
              {item.entry === null || item.revision === newest || !may.value.writeKey(name) ? null : (
                <ActionButton onClick={() => setRestoring(item.entry)}>Restore this revision</ActionButton>
              )}
            </Row>
          ),
        )}
      </ol>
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

interface RowProps {
  readonly item: Omit<DocumentRevision, 'entry'>;
  /** `undefined` if there was no value, or it has not been loaded. */
  readonly before: Uint8Array | undefined;
  readonly after: Uint8Array | undefined;
  readonly badge: ComponentChildren;
  /** Shown while the row is expanded. */
  readonly children: ComponentChildren;
}

function Row({ after, badge, before, children, item }: RowProps): JSX.Element {
  const { credits, emergency, revision, time } = item;
  const { author, reason } = credits ?? item;
  const [isOpen, setOpen] = useState(false);
  const summary = useMemo(() => summarize(before, after), [before, after]);
  return (
    <li>
      <button type="button" class="history-row choice" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        <span class="mono">{formatCount(revision)}</span>
        <span class={isOpen ? '' : 'truncate'}>
          {badge} {emergency === null ? null : <span class="badge warn">{emergencies[emergency]}</span>}{' '}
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
          {credits?.comment === undefined ? null : (
            <p class="byline">
              Approved by {credits.approver}: {credits.comment}
            </p>
          )}
          {children}
        </div>
      ) : null}
    </li>
  );
}

function PolicyRow({ item }: { readonly item: PolicyChange }): JSX.Element {
  const { policy } = item;
  const [before, after] = useMemo(
    () => [policy.before, policy.after].map((text) => new TextEncoder().encode(text ?? '{}')),
    [policy],
  );
  return (
    <Row item={item} before={before} after={after} badge={<span class="badge">Policy</span>}>
      <Diff before={before ?? null} after={after ?? null} />
    </Row>
  );
}

interface FailedRowProps extends Pick<RowProps, 'before'> {
  readonly name: string;
  readonly item: FailedRelease;
}

function FailedRow({ before, item, name }: FailedRowProps): JSX.Element {
  const { approver, comment, outcome, text } = item.release;
  const after = useMemo(() => new TextEncoder().encode(text), [text]);
  return (
    <Row item={item} before={before} after={after} badge={<StateBadge release={item.release} />}>
      <dl class="facts">
        <dt>Outcome</dt>
        <dd>{outcome}</dd>
        <dt>Approved by</dt>
        <dd>
          {approver ?? 'nobody'}
          {comment === undefined ? null : `: ${comment}`}
        </dd>
      </dl>
      <Change name={name} revision={item.revision} after={after} />
    </Row>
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
