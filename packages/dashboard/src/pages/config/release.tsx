import type { Entry, WriteOptions } from '@conclave/client';
import { approveRelease, inspectRelease, type Release, type ReleaseStatus, rollbackConfig } from '@conclave/config';
import { isOpen, type ReleasedDocument, reveal, whyNotApprover } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { useMemo, useRef, useState } from 'preact/hooks';
import { may, user } from '../../auth/user.ts';
import { ChangeDialog } from '../../change-dialog.tsx';
import { author, client, clientIn } from '../../cluster/connection.ts';
import { type QueryResult, useQuery } from '../../cluster/polling.ts';
import { Loading } from '../../connection-status.tsx';
import { Callout, Empty, Failure, notify } from '../../design/feedback.tsx';
import { Icon } from '../../design/icon.tsx';
import { Ago } from '../../design/time.tsx';
import { navigate } from '../../router.ts';
import { Diff } from '../keys/diff.tsx';
import { drafts, startDraft } from '../keys/drafts.ts';
import { parseKey } from '../keys/key-name.ts';
import type { LiveEntry } from '../keys/queries.ts';
import type { Document } from './document.ts';
import { InstanceProgress } from './instances.tsx';
import { StateBadge, stateBadges } from './state-badge.tsx';

const encoder = new TextEncoder();

/** A release that has ended is read only once, because its reports can take megabytes. */
function useReleaseStatus({ key, name, namespace, release }: Document): QueryResult<ReleaseStatus | null> {
  const last = useRef<ReleaseStatus | null>(null);
  return useQuery(key, async (signal) => {
    const known = last.current;
    if (known !== null && !isOpen(known.release)) {
      const record = await client.get(parseKey(release), { ifModifiedSince: known.revision, signal });
      if (record === 'unchanged') return known;
    }
    last.current = await inspectRelease(clientIn(namespace), name, { signal });
    return last.current;
  });
}

export interface LatestReleaseProps {
  readonly document: Document;
  /** The stable value. */
  readonly entry: Entry | null;
  readonly record: LiveEntry | undefined;
}

export function LatestRelease({ document, entry, record }: LatestReleaseProps): JSX.Element {
  const { error, value: status } = useReleaseStatus(document);
  if (status === undefined) return error === null ? <Loading /> : <Failure error={error} />;
  if (status === null) return <Empty title="No releases">A policy with approval or steps makes each change one.</Empty>;
  const { documents, policy, release, waitingFor } = status;
  const needsApproval = isOpen(release) && policy?.approval !== undefined && release.approver === undefined;
  const obstacle = needsApproval && user.value !== null ? whyNotApprover(policy, release, user.value) : null;
  const changedMs = record?.time?.getTime() ?? null;
  return (
    <>
      <Failure error={error} />
      <div class="toolbar">
        <output>
          <StateBadge release={release} />
        </output>
        <span class="muted release-time">{changedMs === null ? null : <Ago timeMs={changedMs} />}</span>
        {may.value.writeKey(document.key) && may.value.writeKey(document.release) ? (
          <Actions document={document} entry={entry} status={status} />
        ) : null}
      </div>
      {release.outcome === undefined ? null : <Callout tone="warn">{release.outcome}</Callout>}
      {waitingFor === null ? null : (
        <Callout tone="plain">
          Waiting for {waitingFor}.{obstacle === null ? null : <p class="muted">You cannot approve it: {obstacle}.</p>}
        </Callout>
      )}
      <dl class="facts">
        <dt>Proposed by</dt>
        <dd>
          {release.author ?? 'unknown'}
          {release.reason === null ? null : `: ${reveal(release.reason)}`}
        </dd>
        {release.approver === undefined ? null : (
          <>
            <dt>Approved by</dt>
            <dd>
              {release.approver}
              {release.comment === undefined ? null : `: ${reveal(release.comment)}`}
            </dd>
          </>
        )}
      </dl>
      <Steps status={status} />
      {documents.map((item) => (
        <div key={item.key} class="stack">
          <Change item={item} />
          {item.progress === null ? null : <InstanceProgress progress={item.progress} />}
        </div>
      ))}
      {documents.length > 0 ? null : <p class="muted">The values and reports of this release have been compacted.</p>}
    </>
  );
}

function Steps({ status: { policy, release } }: { readonly status: ReleaseStatus }): JSX.Element | null {
  if (policy?.rollout === undefined) return null;
  const reached = release.state === 'completed' ? Number.POSITIVE_INFINITY : (release.step?.index ?? -1);
  return (
    <ol class="toolbar" aria-label="Steps">
      {policy.rollout.steps.map((step, index) => {
        const tone = index < reached ? 'good' : index === reached ? stateBadges[release.state][0] : '';
        return (
          <li key={index} class={`badge ${tone}`} aria-current={index === reached ? 'step' : undefined}>
            {index > reached ? null : <Icon name={index < reached ? 'done' : isOpen(release) ? 'play' : 'close'} />}
            {step}
          </li>
        );
      })}
    </ol>
  );
}

function Change({ isUndo = false, item }: { readonly item: ReleasedDocument; readonly isUndo?: boolean }): JSX.Element {
  const [before, after] = isUndo ? [item.candidate, item.base] : [item.base, item.candidate];
  // The status is polled every second, and comparing large values is slow.
  const diff = useMemo(() => <Diff before={encoder.encode(before)} after={encoder.encode(after)} />, [before, after]);
  return (
    <>
      <h3 class="mono">{reveal(item.key)}</h3>
      {diff}
    </>
  );
}

type Decision = 'approve' | 'reject' | 'undo';

const consequences: Readonly<Partial<Record<Decision, string>>> = {
  reject: 'No application gets these values. The history keeps the proposal with your reason.',
  undo: 'Every instance that has the new values returns to the old ones at once, without approval or steps.',
};

interface ActionsProps extends Omit<LatestReleaseProps, 'record'> {
  readonly status: ReleaseStatus;
}

function Actions({ document: { key, name, namespace }, entry, status }: ActionsProps): JSX.Element {
  const [decision, setDecision] = useState<Decision | null>(null);
  /** The release as it was when the user made the decision. A newer one must not take its place. */
  const [seen, setSeen] = useState(status);
  const decide = (next: Decision): void => {
    setDecision(next);
    setSeen(status);
  };
  const { documents, policy, release, revision } = status;
  const principal = user.value?.principal;
  const isApprover = user.value !== null && whyNotApprover(policy, release, user.value) === null;
  const canUndo = entry?.modRevision === revision;
  const canRollBack = release.state === 'rolling' || (release.state === 'completed' && canUndo);
  const candidate = documents.find((item) => item.key === key)?.candidate;
  // Starting from the candidate would silently undo a later change to the document.
  const canRevise = release.state === 'rolled-back' && candidate !== undefined && (entry?.modRevision ?? 0) < revision;
  const approve = async (options: WriteOptions): Promise<void> => {
    const { ok } = await approveRelease(clientIn(namespace), name, { ...options, ifRevision: seen.revision });
    if (!ok) throw new Error('The release has changed, so nothing was approved. Cancel, and review it again.');
    notify(`Approved the release of ${key}.`);
  };
  const reject = async (options: WriteOptions): Promise<void> => {
    const { ok } = await rollbackConfig(clientIn(namespace), name, { ...options, ifRevision: seen.revision });
    if (!ok) throw new Error('The release has changed, so nothing was done. Cancel, and review it again.');
    notify(`Closed the proposal for ${key}.`);
  };
  const rejectLabel = (proposal: Release): string =>
    proposal.author === (principal ?? author) ? 'Withdraw' : 'Reject';
  const undo = async (options: WriteOptions): Promise<void> => {
    // This compares the values, because each step changes the release's revision.
    if (valuesOf(seen.documents) !== valuesOf(documents))
      throw new Error('Another release has replaced this one, so nothing was rolled back. Cancel, and review it.');
    const { ok } = await rollbackConfig(clientIn(namespace), name, { ...options, ifRevision: revision });
    if (!ok) throw new Error('The release has just changed, so nothing was rolled back. Check it, and try again.');
    notify(`Rolled back the release of ${key}.`);
  };
  const revise = (): void => {
    if (!drafts.value.has(key)) startDraft(key, entry, encoder.encode(candidate));
    navigate('config', { key });
  };
  const rejection = rejectLabel(seen.release);
  const dialogs = {
    approve: { title: 'Approve this release?', action: 'Approve', change: approve },
    reject: { title: `${rejection} this proposal?`, action: rejection, danger: true, change: reject },
    undo: { title: 'Roll back this release?', action: 'Roll back', danger: true, change: undo },
  };
  return (
    <>
      {isApprover && release.state === 'proposed' && release.approver === undefined ? (
        <button type="button" class="button primary" onClick={() => decide('approve')}>
          Approve
        </button>
      ) : null}
      {release.state === 'proposed' ? (
        <button type="button" class="button" onClick={() => decide('reject')}>
          {rejectLabel(release)}
        </button>
      ) : null}
      {canRollBack ? (
        <button type="button" class="button" onClick={() => decide('undo')}>
          Roll back
        </button>
      ) : null}
      {canRevise ? (
        <button type="button" class="button" onClick={revise}>
          Revise
        </button>
      ) : null}
      {decision === null ? null : (
        <ChangeDialog target={key} {...dialogs[decision]} onClose={() => setDecision(null)}>
          {consequences[decision] && <p>{consequences[decision]}</p>}
          {seen.documents.map((item) => (
            <Change key={item.key} item={item} isUndo={decision === 'undo'} />
          ))}
        </ChangeDialog>
      )}
    </>
  );
}

function valuesOf(documents: readonly ReleasedDocument[]): string {
  return JSON.stringify(documents.map(({ base, candidate, key }) => [key, base, candidate]));
}
