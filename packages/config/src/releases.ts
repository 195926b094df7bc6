// Approving, rolling back and following releases.
import { type CallOptions, type Client, ConclaveError, type Revision, type WriteOptions } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import { beginCall, callRules, pickCallOptions, unwrap, writeRules } from '@conclave/client/internal';
import { check, checkArgumentCount, needsValue, revisionNumber } from '@conclave/formats';
import { awaitsApproval, describeApprover } from './approval.ts';
import { untilCommitted } from './conflicts.ts';
import { type Fleet, lacksLabel, type Progress, progressOf, readFleet, vacanciesOf } from './fleet.ts';
import { isOpen, type Policy, type Release, type ReleaseRecord, type ReleaseState } from './records.ts';
import { keyOf, readReleased, readStored, type StoredDocument } from './stored-document.ts';
import { endedBy, type ReleaseChange, transition } from './transition.ts';

/** Options for `approveRelease`. */
export interface ApproveOptions extends WriteOptions {
  /** The `revision` of the `ReleaseStatus` that the approver has read. It ties the approval to those exact values. */
  readonly ifRevision: Revision;
}

/** The result of a change to a release. `ok` is false if `ifRevision` did not match. */
export type ReleaseResult =
  | {
      readonly ok: true;
      readonly revision: Revision;
      /** The state of the release before the change. */
      readonly previous: ReleaseState;
      /** The whole keys of its documents. */
      readonly documents: readonly string[];
    }
  | { readonly ok: false };

/**
 * Approves the proposed release of a document, which includes all its other documents. The release keeps the
 * `reason` as its `comment`.
 * @throws `NOT_FOUND` if no release waits for approval.
 * @throws `POLICY_VIOLATION` if the caller is the author, lacks the policy's role or is not one of its `people`.
 */
export async function approveRelease(client: Client, name: string, options: ApproveOptions): Promise<ReleaseResult> {
  checkArgumentCount('approveRelease', arguments, 3);
  check('ifRevision', options?.ifRevision, revisionNumber);
  const { ifRevision, ...write } = beginCall(client, options, { ...writeRules, ifRevision: revisionNumber });
  return changeRelease(client, name, ifRevision, write, ([{ key, policy, release }], principal) => {
    // A member refuses an approval without credentials, and says why.
    if (release?.state === 'proposed' && release.approver === undefined && policy?.approval !== undefined)
      return { approver: principal ?? 'nobody', ...(write.reason ? { comment: write.reason } : {}) };
    throw new ConclaveError('NOT_FOUND', `${key} has no release that waits for approval`);
  });
}

/** Withdraws the open release of a document, or undoes its completed one, in all documents of the release. */
export async function undoRelease(
  client: Client,
  name: string,
  ifRevision: Revision | undefined,
  options: WriteOptions,
): Promise<ReleaseResult> {
  return changeRelease(client, name, ifRevision, options, (documents, principal) => {
    const author = principal ?? unwrap(client).author;
    const [{ key, release, revisions }] = documents;
    if (release === null) throw new ConclaveError('NOT_FOUND', `${key} has no release to roll back`);
    if (release.state === 'rolled-back')
      throw new ConclaveError('NOT_FOUND', `the latest release of ${key} has already ended (${release.outcome})`);
    const isIntact = (other: StoredDocument): boolean =>
      other.revisions.text === revisions.release && other.revisions.release === revisions.release;
    const changed = isOpen(release) ? undefined : documents.find((other) => !isIntact(other));
    if (changed === undefined) return endedBy(author, release, options.reason);
    const advice = `restore an earlier revision of ${key}, which may need approval or force`;
    const problem = `the release cannot be undone, because ${changed.key} has changed since`;
    throw new ConclaveError('NOT_FOUND', `${problem}: ${advice}`);
  });
}

/** `decide` gets the named document first. */
async function changeRelease(
  client: Client,
  name: string,
  ifRevision: Revision | undefined,
  given: WriteOptions,
  decide: (documents: readonly [StoredDocument, ...StoredDocument[]], principal: string | null) => ReleaseChange,
): Promise<ReleaseResult> {
  const { root } = unwrap(client);
  const { principal } = await whoami(root, pickCallOptions(given));
  return untilCommitted(client, given, async (options): Promise<ReleaseResult | null> => {
    const first = await readStored(root, keyOf(client, name), pickCallOptions(options));
    if (first.release !== null && ifRevision !== undefined && ifRevision !== first.revisions.release)
      return { ok: false };
    const all = await readReleased(root, first, pickCallOptions(options));
    const change = decide([first, ...all], principal);
    const { documents, emergency, state } = first.release as ReleaseRecord;
    const isRollback = change.state === 'rolled-back' || emergency === 'rollback';
    const write: WriteOptions = isRollback ? { ...options, emergency: 'rollback' } : options;
    const { ok, revision } = await root.txn(transition(all, change), write);
    return ok ? { ok, revision, previous: state, documents } : null;
  });
}

/** The latest release of a document. */
export interface ReleaseStatus {
  /** The revision at which the release last changed. */
  readonly revision: Revision;
  readonly release: Release;
  readonly policy: Policy | null;
  /** For a release that has ended, the documents as they were then. Empty if that revision has been compacted. */
  readonly documents: readonly ReleasedDocument[];
  /** The condition that an open release waits for, such as an approval. */
  readonly waitingFor: string | null;
}

/** One document of a release. */
export interface ReleasedDocument {
  /** The whole key. */
  readonly key: string;
  /** The value before the release. */
  readonly base: string;
  readonly candidate: string;
  /** `null` if the release has not reached a step. */
  readonly progress: Progress | null;
}

/** Options for `inspectRelease`. */
export interface InspectOptions extends CallOptions {
  /** Returns the status as it was at this revision. Default: the current one. */
  readonly revision?: Revision;
}

/** Returns the latest release of a document with the progress of its instances, or `null` if it has none. */
export async function inspectRelease(
  client: Client,
  name: string,
  options: InspectOptions = {},
): Promise<ReleaseStatus | null> {
  checkArgumentCount('inspectRelease', arguments, 3);
  const call = beginCall(client, options, { ...callRules, revision: needsValue(revisionNumber) });
  const { root } = unwrap(client);
  const current = await readStored(root, keyOf(client, name), call);
  if (current.release === null) return null;
  const { text: _, ...release } = current.release;
  const status = { revision: current.revisions.release, release, policy: current.policy };
  try {
    // Instances that stop after the end of a release must not look like its failures.
    const first = isOpen(release)
      ? current
      : await readStored(root, current.key, { ...call, revision: status.revision });
    const all = await readReleased(root, first, pickCallOptions(call));
    // A rollback may have superseded the release in some of its documents.
    const own = all.filter((other) => other.release?.state === release.state && other.release.id === release.id);
    const described = await Promise.all(
      own.map(async (stored) => describeDocument(root, stored, pickCallOptions(call))),
    );
    const documents = described.map(({ document }) => document);
    return { ...status, policy: first.policy, documents, waitingFor: waitingFor(release, first.policy, described) };
  } catch (error) {
    if (isOpen(release) || !ConclaveError.is(error, 'COMPACTED')) throw error;
    return { ...status, documents: [], waitingFor: null };
  }
}

interface Described {
  readonly document: ReleasedDocument;
  readonly fleet: Fleet | null;
}

async function describeDocument(root: Client, stored: StoredDocument, options: CallOptions): Promise<Described> {
  const { key, policy, revision, revisions } = stored;
  const { id, state, step, text } = stored.release as ReleaseRecord;
  const [base, candidate] = state === 'completed' ? [text, stored.text ?? ''] : [stored.text ?? '', text];
  if (id === undefined || step === undefined)
    return { document: { key, base, candidate, progress: null }, fleet: null };
  // If a change of the policy has ended the release, its steps lack the labels.
  const labels = [...step.labels, ...(policy?.rollout?.steps ?? [])];
  const fleet = await readFleet(root, key, id, labels, { ...options, revision });
  return { document: { key, base, candidate, progress: progressOf(fleet, step, revisions.release) }, fleet };
}

function waitingFor(release: Release, policy: Policy | null, documents: readonly Described[]): string | null {
  if (!isOpen(release)) return null;
  if (awaitsApproval(policy, release)) return `approval by ${describeApprover(policy!)}`;
  const step = policy?.rollout?.steps[release.step?.index ?? 0] ?? '';
  for (const { document, fleet } of documents) {
    const { key, progress } = document;
    if (progress === null || fleet === null) continue;
    const { live, pending, selected } = progress;
    if (pending.length === 0 && vacanciesOf(fleet, step, progress) > 0)
      return `replacements for the instances of ${key} that left`;
    if (selected === 0 || lacksLabel(fleet, step))
      return `an instance that follows ${key}${live === 0 ? '' : ` and matches ${step}`}`;
    if (pending.length > 0) return `${pending.length} of ${selected} instances of ${key} to pass`;
  }
  const hasDepartures = documents.some(({ document }) => (document.progress?.departures ?? 0) > 0);
  return hasDepartures ? 'instances that left and may be restarting' : 'the leader to advance the release';
}
