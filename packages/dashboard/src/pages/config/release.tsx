import type { Entry } from '@conclave/client';
import { approveRelease, inspectRelease, type Release, type ReleaseStatus, rollbackConfig } from '@conclave/config';
import { awaitsApproval, isOpen, type ReleasedDocument, reveal, whyNotApprover } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { may, user } from '../../auth/user.ts';
import { ChangeDialog, type ChangeOptions } from '../../change-dialog.tsx';
import { author, clientIn } from '../../cluster/connection.ts';
import type { QueryResult } from '../../cluster/polling.ts';
import { useRead } from '../../cluster/use-read.ts';
import { Loading } from '../../connection-status.tsx';
import { ActionButton } from '../../design/controls.tsx';
import { Callout, Empty, notify } from '../../design/feedback.tsx';
import { Icon } from '../../design/icon.tsx';
import { Ago } from '../../design/time.tsx';
import { setParameter } from '../../router.ts';
import { Diff } from '../keys/diff.tsx';
import { drafts, startDraft } from '../keys/drafts.ts';
import type { LiveEntry } from '../keys/queries.ts';
import { changedMeanwhile } from '../keys/saving.tsx';
import type { Document } from './document.ts';
import { InstanceProgress } from './instances.tsx';
import { Review } from './review.tsx';
import { StateBadge, stateBadges } from './state-badge.tsx';

const encoder = new TextEncoder();

/** Reads the status when its record changes, and polls it only while instances are trying the candidate. */
export function useReleaseStatus(
  { name, namespace }: Document,
  record: LiveEntry | undefined,
): QueryResult<ReleaseStatus | null | undefined> {
  const isRolling = (record?.entry?.json() as Release | undefined)?.state === 'rolling';
  const read = async (signal: AbortSignal) => record && inspectRelease(clientIn(namespace), name, { signal });
  return useRead(`${record && (record.entry?.modRevision ?? 0)}`, read, isRolling);
}

export interface LatestReleaseProps {
  readonly document: Document;
  /** The stable value. */
  readonly entry: Entry | null;
  readonly status: ReleaseStatus | null | undefined;
  /** When the release last changed. */
  readonly time: Date | null | undefined;
}

export function LatestRelease(props: LatestReleaseProps): JSX.Element {
  const { status } = props;
  const [decision, setDecision] = useState<Decision | null>(null);
  if (status === undefined) return <Loading />;
  return (
    <>
      {status === null ? (
        <Empty title="No releases">A policy with approval or steps makes each change one.</Empty>
      ) : (
        <Status {...props} status={status} onDecide={setDecision} />
      )}
      {decision === null ? null : <DecisionDialog {...props} decision={decision} onClose={() => setDecision(null)} />}
    </>
  );
}

interface StatusProps extends LatestReleaseProps {
  readonly status: ReleaseStatus;
  readonly onDecide: (decision: Decision) => void;
}

function Status({ document, entry, onDecide, status, time }: StatusProps): JSX.Element {
  const { key } = document;
  const { documents, policy, release, waitingFor } = status;
  const obstacle = awaitsApproval(policy, release) && user.value ? whyNotApprover(policy, release, user.value) : null;
  const candidate = documents.find((item) => item.key === key)?.candidate;
  // Starting from the candidate would silently undo a later change to the document.
  const canRevise =
    release.state === 'rolled-back' && candidate !== undefined && (entry?.modRevision ?? 0) < status.revision;
  const revise = (): void => {
    if (!drafts.value.has(key)) startDraft(key, entry, encoder.encode(candidate));
    setParameter('show', null);
  };
  const mayAct = may.value.writeKey(key) && may.value.writeKey(document.release);
  return (
    <>
      <div class="toolbar">
        <output>
          <StateBadge release={release} />
        </output>
        <span class="muted release-time">{time && <Ago timeMs={time.getTime()} />}</span>
        {(mayAct ? decisionsOn(status, entry) : []).map((decision) => (
          <ActionButton
            key={decision}
            class={decision === 'Approve' ? 'primary' : ''}
            onClick={() => onDecide(decision)}
          >
            {decision}
          </ActionButton>
        ))}
        {mayAct && canRevise ? <ActionButton onClick={revise}>Revise</ActionButton> : null}
      </div>
      {release.outcome === undefined ? null : <Callout tone="warn">{release.outcome}</Callout>}
      {waitingFor === null ? null : (
        <Callout tone="plain">
          Waiting for {waitingFor}.{obstacle === null ? null : <p class="muted">You cannot approve it: {obstacle}.</p>}
        </Callout>
      )}
      <dl class="facts">
        <dt>Proposed by</dt>
        <dd>{describeAuthor(release)}</dd>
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
          {item.progress === null ? null : <InstanceProgress progress={item.progress} isOpen={isOpen(release)} />}
        </div>
      ))}
      {documents.length > 0 ? null : <p class="muted">The values and reports of this release have been compacted.</p>}
    </>
  );
}

function describeAuthor(release: Release): string {
  return (release.author ?? 'unknown') + (release.reason === null ? '' : `: ${reveal(release.reason)}`);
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

const closing = 'No application gets these values. The history keeps the proposal with your reason.';
const undoing = 'Every instance that has the new values returns to the old ones at once, without approval or steps.';

/** The object, the consequence and the confirmation of each decision. */
const decisions = {
  Approve: ['release', null, 'Approved the release of'],
  Reject: ['proposal', closing, 'Closed the proposal for'],
  Withdraw: ['proposal', closing, 'Closed the proposal for'],
  'Roll back': ['release', undoing, 'Rolled back the release of'],
} as const;

type Decision = keyof typeof decisions;

function decisionsOn({ policy, release, revision }: ReleaseStatus, entry: Entry | null): Decision[] {
  const { approver, state } = release;
  if (state === 'rolling' || (state === 'completed' && entry?.modRevision === revision)) return ['Roll back'];
  if (state !== 'proposed') return [];
  const ending = release.author === (user.value?.principal ?? author) ? 'Withdraw' : 'Reject';
  const mayApprove = approver === undefined && user.value !== null && !whyNotApprover(policy, release, user.value);
  return mayApprove ? ['Approve', ending] : [ending];
}

/** Describes a release without its progress, which changes by itself. */
function basisOf({ documents, release }: ReleaseStatus): string {
  const { approver, author: proposer, outcome, reason } = release;
  return JSON.stringify([proposer, reason, approver, outcome, documents.map(({ candidate, key }) => [key, candidate])]);
}

function DecisionDialog(
  props: LatestReleaseProps & { readonly decision: Decision; readonly onClose: () => void },
): JSX.Element {
  const { decision, document, entry, onClose, status } = props;
  const [object, consequence, confirmation] = decisions[decision];
  const change = async (options: ChangeOptions): Promise<void> => {
    const decide = decision === 'Approve' ? approveRelease : rollbackConfig;
    const { ok } = await decide(clientIn(document.namespace), document.name, {
      ...options,
      ifRevision: status?.revision ?? 0,
    });
    if (!ok) throw new Error(changedMeanwhile);
    notify(`${confirmation} ${document.key}.`);
  };
  const basis = status ? basisOf(status) : null;
  const [seenBasis, setSeenBasis] = useState<string | null>(null);
  const changes = status?.documents.map((item) => (
    <Change key={item.key} item={item} isUndo={decision === 'Roll back'} />
  ));
  const isUnread = decision === 'Approve' && seenBasis !== basis;
  return (
    <ChangeDialog
      target={document.key}
      title={`${decision} this ${object}?`}
      action={decision}
      danger={decision !== 'Approve'}
      basis={basis}
      isBasisShown
      disabled={!status || isUnread || !decisionsOn(status, entry).includes(decision)}
      change={change}
      onClose={onClose}
    >
      {consequence && <p>{consequence}</p>}
      {status && (
        <p>
          By {describeAuthor(status.release)} <StateBadge release={status.release} />
        </p>
      )}
      {decision === 'Approve' ? (
        <Review key={basis} onSeen={(isComplete) => setSeenBasis(isComplete ? basis : null)}>
          {changes}
        </Review>
      ) : (
        changes
      )}
    </ChangeDialog>
  );
}
