// R6: how a release may change, and who may change it.

import type { Policy } from '@conclave/config';
import {
  completionBytes,
  isOpen,
  personOf,
  type ReleaseRecord,
  releaseSettings,
  whyNotApprover,
  whyNotAuthor,
} from '@conclave/config/internal';
import { namespaceOfDocument } from '@conclave/formats';
import type { ReviewRequest } from '@conclave/member';
import { limits, type ProtocolError } from '@conclave/protocol';
import { type DocumentChanges, documentText } from './changes.ts';
import { releaseFields } from './record-shapes.ts';
import { openRelease, violation } from './violation.ts';

export type Transition = 'propose' | 'approve' | 'advance' | 'complete' | 'withdraw' | 'undo' | 'discard';

type Sender = ReviewRequest['sender'];
type Field = keyof ReleaseRecord;

/** The fields that each transition may change. A new release starts from an empty record. */
const changeable: Readonly<Record<Transition, readonly Field[]>> = {
  propose: ['state', 'documents', 'text', 'author', 'authorSub', 'applied', 'reason', 'emergency'],
  approve: ['approver', 'comment'],
  advance: ['state', 'id', 'step'],
  complete: ['state', 'id', 'text'],
  withdraw: ['state', 'outcome'],
  undo: ['state', 'outcome', 'text'],
  discard: ['documents', 'text'],
};

/** Returns the transition that the command makes, or `null` if it puts no release. Throws if it is not allowed. */
export function checkTransition(
  changes: DocumentChanges,
  all: ReadonlyMap<string, DocumentChanges>,
  sender: Sender,
): Transition | null {
  const { key, policy, release } = changes;
  const { after, before } = release;
  if (!release.isWritten || after === null) return null;
  const transition = classify(key, before, after);
  const changed = firstDifference(transition === 'propose' ? {} : (before ?? {}), after, changeable[transition]);
  if (changed !== undefined) throw refusal(key, `must not set ${changed} in this transition`, `/${changed}`);
  const left = changes.superseded?.documents.find((other) => !isEnded(all.get(other)));
  if (left !== undefined) throw refusal(key, `must end together with the release of ${left}`, '/documents');
  const siblings = siblingsOf(changes, after, all, transition);
  if (transition === 'propose') checkProposal(changes, after, siblings, sender);
  else if (transition === 'approve') checkApproval(key, after, policy.after, sender);
  else if (transition === 'advance' || transition === 'complete') checkAdvance(key, after, policy.before, sender);
  else if (after.outcome === undefined) throw refusal(key, 'needs an outcome to be rolled back', '/outcome');
  if (transition === 'complete' || transition === 'undo') checkSwap(changes, transition);
  if (transition === 'propose' && key === after.documents[0]) checkSize(key, siblings);
  return transition;
}

function isEnded(changes: DocumentChanges | undefined): boolean {
  return changes?.superseded !== undefined || changes?.release.after?.state === 'rolled-back';
}

function classify(key: string, before: ReleaseRecord | null, after: ReleaseRecord): Transition {
  if (isOpen(before)) {
    if (after.state === 'rolling') return 'advance';
    if (after.state === 'completed') return 'complete';
    if (after.state === 'rolled-back') return 'withdraw';
    if (before?.state === 'proposed' && before.approver === undefined && after.approver !== undefined) return 'approve';
    throw openRelease(key);
  }
  if (after.state === 'proposed') return 'propose';
  if (before?.state === 'completed' && after.state === 'rolled-back') return 'undo';
  const isEmptied = after.state === 'rolled-back' && after.text === '' && after.documents.length === 1;
  if (before?.state === 'rolled-back' && isEmptied) return 'discard';
  throw refusal(key, `cannot become ${after.state}, because it is not open`, '/state');
}

function firstDifference(
  a: Partial<ReleaseRecord>,
  b: Partial<ReleaseRecord>,
  except: readonly Field[],
): Field | undefined {
  const fixed = releaseFields.filter((field) => !except.includes(field));
  return fixed.find((field) => JSON.stringify(a[field]) !== JSON.stringify(b[field]));
}

/**
 * Checks that the records of a release change alike, and returns the documents that it has compared. The first document
 * is compared with all, and each other one with the first.
 */
function siblingsOf(
  { key, release }: DocumentChanges,
  after: ReleaseRecord,
  all: ReadonlyMap<string, DocumentChanges>,
  transition: Transition,
): DocumentChanges[] {
  if (!after.documents.includes(key) || new Set(after.documents).size < after.documents.length)
    throw refusal(key, 'must name each of its documents once', '/documents');
  const keys = after.documents.filter((other) => transition !== 'withdraw' || all.get(other)?.superseded === undefined);
  const compared = key === keys[0] ? keys : keys.slice(0, 1);
  return compared.map((other) => {
    const sibling = all.get(other);
    const isAlike =
      sibling?.release.isWritten === true &&
      firstDifference(sibling.release.after ?? {}, after, ['text', 'step']) === undefined &&
      (transition === 'propose' || sibling.release.revision === release.revision);
    if (isAlike) return sibling;
    throw refusal(key, `must change together with the release of ${other}`, '/documents');
  });
}

function checkProposal(
  { document, key, policy }: DocumentChanges,
  after: ReleaseRecord,
  siblings: readonly DocumentChanges[],
  sender: Sender,
): void {
  if (policy.after === null) throw refusal(key, 'needs a document that exists and has a policy');
  if (document.after === null) {
    const advice = 'An owner can restore it with `conclave config rollback`, or `conclave config set --force`';
    throw refusal(key, `needs a document that exists. ${advice}`);
  }
  if (after.author !== sender.author)
    throw refusal(key, `must have the author ${JSON.stringify(sender.author)}`, '/author');
  const problem = whyNotAuthor(policy.after, sender);
  if (problem !== null) throw violation('approval', key, `${key} requires approval, so ${problem}`);
  const person = personOf(policy.after, sender);
  if (after.authorSub !== person)
    throw refusal(key, `must have ${person === undefined ? 'no authorSub' : `the authorSub ${person}`}`, '/authorSub');
  const foreign = after.documents.find((other) => namespaceOfDocument(other) !== namespaceOfDocument(key));
  if (foreign !== undefined)
    throw refusal(key, `cannot include ${foreign}, which is in another namespace`, '/documents');
  const settings = releaseSettings(policy.after);
  const odd = siblings.find((sibling) => releaseSettings(sibling.policy.after ?? {}) !== settings);
  if (odd !== undefined)
    throw refusal(key, `cannot include ${odd.key}, whose approval or rollout differs`, '/documents');
}

/** A release that has started must be able to end. Its completion writes each candidate and each replaced value. */
function checkSize(key: string, siblings: readonly DocumentChanges[]): void {
  const sizes = siblings.map(({ document, release }) => completionBytes(release.bytes, documentText(document.after)));
  const total = sizes.reduce((sum, size) => sum + size, 0);
  if (total <= limits.maxValueBytes) return;
  throw refusal(key, `needs ${total} bytes for its old and new values, the limit is ${limits.maxValueBytes}`, '/text');
}

function checkApproval(key: string, after: ReleaseRecord, policy: Policy | null, sender: Sender): void {
  const refuse = (problem: string): ProtocolError =>
    violation('approval', key, `cannot approve the release of ${key}: ${problem}`);
  const problem = whyNotApprover(policy, after, sender);
  if (problem !== null) throw refuse(problem);
  if (after.approver !== sender.principal) throw refuse(`the approver must be the caller, ${sender.principal}`);
}

function checkAdvance(key: string, after: ReleaseRecord, policy: Policy | null, { principal }: Sender): void {
  if (principal?.startsWith('host/') !== true) throw refusal(key, 'is advanced only by the leader', '/state');
  if (after.id === undefined || (after.state === 'rolling' && after.step === undefined))
    throw refusal(key, 'needs an id and a step to start', '/id');
  if (policy?.approval !== undefined && after.approver === undefined)
    throw violation('approval', key, `the release of ${key} has not been approved`);
}

function checkSwap({ document, key, release }: DocumentChanges, transition: Transition): void {
  if (transition === 'undo' && document.revision !== release.revision)
    throw refusal(key, 'cannot be undone, because the document has changed since');
  const isSwapped =
    documentText(document.after) === release.before?.text && release.after?.text === documentText(document.before);
  if (!document.isWritten || !isSwapped) throw refusal(key, 'must swap its text with the document', '/text');
}

function refusal(key: string, problem: string, path = ''): ProtocolError {
  return violation('transition', key, `the release of ${key} ${problem}`, path);
}
