// R6: how a release may change, and who may change it.
import type { Policy } from '@conclave/config';
import {
  completionBytes,
  isOpen,
  namespaceOfDocument,
  personOf,
  type ReleaseRecord,
  releaseSettings,
  whyNotApprover,
  whyNotAuthor,
} from '@conclave/config/internal';
import type { ReviewRequest } from '@conclave/member';
import { limits, type ProtocolError } from '@conclave/protocol';
import { type DocumentChanges, documentText } from './changes.ts';
import { violation } from './violation.ts';

export type Transition =
  | 'propose'
  | 'approve'
  | 'advance'
  | 'complete'
  | 'withdraw'
  | 'undo'
  | 'switch-off'
  | 'amend'
  | 'stop'
  | 'discard';

type Sender = ReviewRequest['sender'];
type Field = keyof ReleaseRecord;

const fields: readonly Field[] = [
  'state',
  'documents',
  'text',
  'author',
  'authorSub',
  'applied',
  'reason',
  'emergency',
  'switchedOff',
  'approver',
  'comment',
  'id',
  'step',
  'outcome',
];

/** The fields that each transition may change. A new release starts from an empty record. */
const changeable: Readonly<Record<Transition, readonly Field[]>> = {
  propose: ['state', 'documents', 'text', 'author', 'authorSub', 'applied', 'reason', 'emergency'],
  approve: ['approver', 'comment'],
  advance: ['state', 'id', 'step'],
  complete: ['state', 'id', 'text'],
  withdraw: ['state', 'outcome'],
  undo: ['state', 'outcome', 'text'],
  'switch-off': ['state', 'documents', 'text', 'author', 'reason', 'emergency', 'switchedOff'],
  amend: ['state', 'id', 'step', 'text', 'switchedOff'],
  stop: ['state', 'outcome', 'switchedOff'],
  discard: ['documents', 'text'],
};

/** Returns the transition that the command makes, or `null` if it puts no release. Throws if it is not allowed. */
export function checkTransition(
  changes: DocumentChanges,
  all: ReadonlyMap<string, DocumentChanges>,
  { isKillSwitch, sender }: Pick<ReviewRequest, 'isKillSwitch' | 'sender'>,
): Transition | null {
  const { key, policy, release } = changes;
  const { after, before } = release;
  if (!release.isWritten || after === null) return null;
  const transition = isKillSwitch ? classifyKillSwitch(before, after) : classify(key, before, after);
  const isNew = transition === 'propose' || transition === 'switch-off';
  const changed = firstDifference(isNew ? {} : (before ?? {}), after, changeable[transition]);
  if (changed !== undefined) throw refusal(key, `must not set ${changed} in this transition`, `/${changed}`);
  const left = changes.superseded?.documents.find((other) => !isEnded(all.get(other)));
  if (left !== undefined) throw refusal(key, `must end together with the release of ${left}`, '/documents');
  const siblings = siblingsOf(changes, after, all, transition);
  if (transition === 'propose') checkProposal(changes, after, siblings, sender);
  else if (transition === 'switch-off') checkSwitchOff(changes, after, sender);
  else if (transition === 'amend') checkRestart(key, after);
  else if (transition === 'approve') checkApproval(key, after, policy.after, sender);
  else if (transition === 'advance' || transition === 'complete') checkAdvance(key, after, policy.before, sender);
  else if (after.outcome === undefined) throw refusal(key, 'needs an outcome to be rolled back', '/outcome');
  if (transition === 'amend' || transition === 'stop') checkBystander(changes, after, all);
  if (transition === 'complete' || transition === 'undo') checkSwap(changes, transition);
  if ((transition === 'propose' || transition === 'amend') && key === after.documents[0]) checkSize(key, siblings);
  return transition;
}

function isEnded(changes: DocumentChanges | undefined): boolean {
  return changes?.superseded !== undefined || changes?.release.after?.state === 'rolled-back';
}

function classifyKillSwitch(before: ReleaseRecord | null, after: ReleaseRecord): Transition {
  if (!isOpen(before)) return 'switch-off';
  return after.state === 'rolled-back' ? 'stop' : 'amend';
}

function classify(key: string, before: ReleaseRecord | null, after: ReleaseRecord): Transition {
  if (isOpen(before)) {
    if (after.state === 'rolling') return 'advance';
    if (after.state === 'completed') return 'complete';
    if (after.state === 'rolled-back') return 'withdraw';
    if (before?.state === 'proposed' && before.approver === undefined && after.approver !== undefined) return 'approve';
    throw violation('open-release', key, `${key} has an open release: wait for its end, or roll it back`);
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
  return fields.find((field) => !except.includes(field) && JSON.stringify(a[field]) !== JSON.stringify(b[field]));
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
      firstDifference(sibling.release.after ?? {}, after, ['text', 'step', 'switchedOff']) === undefined &&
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
  if (policy.after === null || document.after === null)
    throw refusal(key, 'needs a document that exists and has a policy');
  if (after.author !== sender.author)
    throw refusal(key, `must have the author ${JSON.stringify(sender.author)}`, '/author');
  if (after.emergency === 'kill-switch') throw refusal(key, 'cannot be proposed as a kill switch', '/emergency');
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

/** A kill switch without an open release leaves a completed one. R8 checks the document. */
function checkSwitchOff({ document, key }: DocumentChanges, after: ReleaseRecord, sender: Sender): void {
  if (after.state !== 'completed' || after.emergency !== 'kill-switch' || after.documents.length > 1)
    throw refusal(key, 'must be a completed kill switch of this document alone', '/state');
  if (after.author !== sender.author)
    throw refusal(key, `must have the author ${JSON.stringify(sender.author)}`, '/author');
  if (!document.isWritten || after.text !== documentText(document.before))
    throw refusal(key, 'must keep the value that the kill switch replaces', '/text');
}

function checkRestart(key: string, after: ReleaseRecord): void {
  if (after.state !== 'proposed' || after.id !== undefined || after.step !== undefined)
    throw refusal(key, 'must start again after a kill switch', '/state');
}

/** R8 checks each document that a kill switch writes. This checks the other documents of the open release. */
function checkBystander(
  { document, key, release }: DocumentChanges,
  after: ReleaseRecord,
  all: ReadonlyMap<string, DocumentChanges>,
): void {
  if (document.isWritten) return;
  const isBystander = after.documents.some((other) => all.get(other)?.document.isWritten === true);
  if (!isBystander || after.text !== release.before?.text || after.switchedOff !== undefined)
    throw refusal(key, 'can change only together with the document whose flag is switched off', '/text');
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
  if (release.before?.emergency === 'kill-switch') throw refusal(key, 'is a kill switch, and cannot be undone');
  if (transition === 'undo' && document.revision !== release.revision)
    throw refusal(key, 'cannot be undone, because the document has changed since');
  const isSwapped =
    documentText(document.after) === release.before?.text && release.after?.text === documentText(document.before);
  if (!document.isWritten || !isSwapped) throw refusal(key, 'must swap its text with the document', '/text');
}

function refusal(key: string, problem: string, path = ''): ProtocolError {
  return violation('transition', key, `the release of ${key} ${problem}`, path);
}
