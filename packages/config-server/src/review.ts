// The rules for writes to managed documents, policies and releases. R1 to R8 are listed in
// docs/internals/configuration.md.

import type { Schema } from '@conclave/config';
import { isOpen, policyKey, releaseKey, requiresRelease, whyNotApprovalRole } from '@conclave/config/internal';
import { findPlaintext, marksOf, suggestName } from '@conclave/formats';
import type { ReviewRequest } from '@conclave/member';
import { describeGrant, limits, type Permission, Permissions, ProtocolError } from '@conclave/protocol';
import { bytesOf, changesOf, type DocumentChanges } from './changes.ts';
import { checkTransition, type Transition } from './transitions.ts';
import { openRelease, violation } from './violation.ts';

/** A value to check against a schema. Without a value, only the schema is checked. Without a schema, only the JSON. */
export interface Validation {
  readonly schema: Schema | null;
  readonly value: Uint8Array | null;
  /** The whole key of the document, for which its secrets must have been encrypted. */
  readonly key?: string;
  readonly recipients?: readonly string[] | undefined;
  /** The value that `value` replaces. Its secrets may stay, even if they are for other recipients. */
  readonly previous?: Uint8Array | null;
}

/** The result of a failed validation. */
export interface Problem {
  readonly in: 'schema' | 'value';
  readonly rule: 'json' | 'schema' | 'plaintext' | 'secret';
  /** A JSON Pointer. */
  readonly path: string;
  /** Completes a sentence whose subject is the schema or the value. It never quotes the value. */
  readonly message: string;
}

/** Rejects with LIMIT_EXCEEDED if the validation takes too much, and with other errors if it could not be tried. */
export type Validate = (validation: Validation, request: ReviewRequest) => Promise<Problem | null>;

interface Checked {
  readonly changes: DocumentChanges;
  readonly transition: Transition | null;
}

/** Errors that another attempt with the same state would get again. */
const refusalCodes: ReadonlySet<string> = new Set(['POLICY_VIOLATION', 'PERMISSION_DENIED', 'LIMIT_EXCEEDED']);

/** Implements `Environment.review` of a member. */
export async function review(request: ReviewRequest, validate: Validate): Promise<ProtocolError | null> {
  try {
    const documents = await changesOf(request, (key) => authorize(request.sender, key));
    for (const changes of documents.values())
      if (changes.policy.after?.recipients !== undefined) await request.inTurn(() => checkPlaintext(changes));
    const check = (changes: DocumentChanges): Checked => {
      checkLifetime(changes, request);
      checkSize(changes);
      const transition = checkTransition(changes, documents, request.sender);
      checkPath(changes, transition);
      checkApprovers(changes, request);
      return { changes, transition };
    };
    const checked = await request.inTurn(() => [...documents.values()].map(check));
    for (const { changes, transition } of checked) await checkValue(changes, transition, request, validate);
    return null;
  } catch (error) {
    if (error instanceof ProtocolError && refusalCodes.has(error.code)) return error;
    throw error;
  }
}

/** R3. Otherwise a release could write a document, and a schema could probe one, for someone without access to it. */
function authorize({ permissions, principal }: ReviewRequest['sender'], key: Uint8Array): void {
  const range = { key, end: null };
  for (const permission of ['keys read', 'keys write'] as const) {
    if (permissions.allows(permission, range)) continue;
    const message = `${principal} lacks the permission ${describeGrant({ permission, range })}, which its policy and release need too`;
    throw new ProtocolError('PERMISSION_DENIED', message, 'not-applied', { permission });
  }
}

/** R7. Repeats the member's check with the current policy. It runs first, so that no other error hides a leak. */
function checkPlaintext({ document, key, policy, release }: DocumentChanges): void {
  const values = [document.isWritten && document.after, release.isWritten && bytesOf(release.after?.text ?? '')];
  const [found] = values.flatMap((value) => (value && findPlaintext(marksOf(policy.after?.schema), value)) || []);
  if (found === undefined) return;
  const advice = 'The policy changed during the write, so the value has reached the disks: change the secret';
  throw violation('plaintext', key, `the new value of ${key} ${found.message}. ${advice}`, found.path);
}

/** R2. Nothing that is managed can disappear by itself. */
function checkLifetime({ document, key, policy, release }: DocumentChanges, request: ReviewRequest): void {
  const isManaged = policy.after !== null;
  if (policy.hasLease || release.hasLease || (isManaged && document.hasLease))
    throw violation('lease', key, `the managed document ${key} and its records must not have a lease or a session`);
  const deletesRelease = release.isWritten && release.after === null;
  if (deletesRelease && isOpen(release.before)) throw openRelease(key);
  const deletesDocument = document.isWritten && document.after === null;
  if (deletesDocument && document.before !== null && policy.before !== null && !isManaged)
    throw violation(
      'delete',
      key,
      `a policy outlives its document, so remove the policy of ${key} in a separate write`,
    );
  // A principal that may compact may also delete an ended release whose earlier history is compacted.
  const endsHistory =
    deletesRelease &&
    release.before !== null &&
    request.sender.permissions.allows('cluster operate', null) &&
    release.revision <= request.oldestRevisionOf(bytesOf(releaseKey(key)));
  // Writing the policy as it is proves that the sender is an owner.
  if (isManaged && ((deletesRelease && !endsHistory) || deletesDocument) && !(deletesDocument && policy.isWritten))
    throw violation(
      'delete',
      key,
      `${key} is managed: \`conclave config delete\` removes it, and needs keys write on "${policyKey(key)}"`,
    );
}

/** R2. The etcd API can write larger values, but later reviews could not read them, nor a rollback restore them. */
function checkSize({ document, key, policy, release }: DocumentChanges): void {
  const bytes = Math.max(policy.after === null ? 0 : document.bytes, release.bytes);
  if (bytes > limits.maxValueBytes)
    throw violation('record', key, `${key} or its release has ${bytes} bytes, the limit is ${limits.maxValueBytes}`);
}

/** R4 and R5. A document that requires releases changes only by one, or together with its policy. */
function checkPath({ document, key, policy, release }: DocumentChanges, transition: Transition | null): void {
  if ((document.isWritten || policy.isWritten) && isOpen(release.after)) throw openRelease(key);
  if (!requiresRelease(policy.after)) return;
  if (document.after === null && !requiresRelease(policy.before))
    throw violation('record', key, `${key} must exist before it can require approval or a rollout`);
  if (document.isWritten && !policy.isWritten && transition !== 'complete' && transition !== 'undo')
    throw violation(
      'release-required',
      key,
      `${key} changes only through releases: propose one with \`conclave config set\``,
    );
}

/** R8. A setting that stays as it is passes, so that a deleted role does not block a forced change. */
function checkApprovers({ key, policy }: DocumentChanges, { findRole, hasIssuer, sender }: ReviewRequest): void {
  const { approval, people } = policy.after ?? {};
  const refuse = (path: string, problem: string): ProtocolError =>
    violation('approval', key, `the policy of ${key} cannot work: ${problem}`, path);
  if (approval !== undefined && approval !== policy.before?.approval) {
    const grants = findRole(approval)?.grants;
    if (grants === undefined)
      throw refuse('/approval', `there is no role ${approval}${suggestName(approval, sender.roles)}`);
    const permissions = new Permissions(grants);
    const allows = (permission: Permission, name: string): boolean =>
      permissions.covers(permission, bytesOf(name), null);
    const problem = whyNotApprovalRole(key, approval, { grants, allows });
    if (problem !== null) throw refuse('/approval', problem);
  }
  if (people !== undefined && people !== policy.before?.people && !hasIssuer(people))
    throw refuse('/people', `there is no issuer ${people}`);
}

/** R1. A value that this policy has accepted before skips it, so that a rollback does not wait for the validator. */
async function checkValue(
  { document, key, policy, release }: DocumentChanges,
  transition: Transition | null,
  request: ReviewRequest,
  validate: Validate,
): Promise<void> {
  const { isEmergency, storedValue } = request;
  const wasAccepted = transition === 'complete' || (transition === 'undo' && policy.revision < release.revision);
  const isNew = policy.isWritten || (document.isWritten && !wasAccepted);
  if (policy.after === null || !(isNew || transition === 'propose')) return;
  const value = transition === 'propose' ? bytesOf(release.after?.text ?? '') : document.after;
  const rules = policy.after;
  const { recipients } = rules;
  // A rollback may bring back secrets for earlier recipients.
  const previous = recipients && (isEmergency || transition === 'undo' ? value : storedValue(bytesOf(key)));
  const validation = {
    // The schema stays unparsed while the validation waits for its turn.
    get schema() {
      return rules.schema ?? null;
    },
    value,
    key,
    recipients,
    previous: previous ?? null,
  };
  const problem = await validate(validation, request);
  if (problem === null) return;
  const { message, path, rule } = problem;
  if (problem.in === 'schema') throw violation('record', key, `the schema of ${key} ${message}`, `/schema${path}`);
  if (transition === 'undo') {
    const advice = 'The schema is newer than the release: force a value that it accepts';
    throw violation(rule, key, `the earlier value of ${key} ${message}. ${advice}`, path);
  }
  const subject = document.isWritten || transition === 'propose' ? 'new' : 'stored';
  const advice = rule === 'plaintext' ? '. Encrypt it with `conclave config schema --encrypt`' : '';
  throw violation(rule, key, `the ${subject} value of ${key} ${message}${advice}`, path);
}
