// Writing documents and their policies.

import {
  type Client,
  ConclaveError,
  type Entry,
  type Revision,
  type TxnStep,
  type WriteOptions,
} from '@conclave/client';
import { type AccessInfo, whoami } from '@conclave/client/admin';
import { beginCall, pickCallOptions, unwrap, writeRules } from '@conclave/client/internal';
import {
  boolean,
  callback,
  check,
  checkArgumentCount,
  checkedLater,
  checkJsonSize,
  checkPart,
  createSizeCheck,
  documentKey,
  invalidArgument,
  mapList,
  needsValue,
  object,
  orNull,
  type Rules,
  revisionNumber,
  stringifyJson,
  toExactText,
  toValue,
} from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { personOf } from './approval.ts';
import { untilCommitted } from './conflicts.ts';
import { deleteReports } from './fleet.ts';
import { checkLoadable, checkNewValue, isJson } from './loadable.ts';
import {
  configLimits,
  instancesPrefix,
  isOpen,
  type Policy,
  policyKey,
  type ReleaseRecord,
  releaseKey,
  releaseSettings,
  requiresRelease,
} from './records.ts';
import { refusalKey } from './refusals.ts';
import { isAt, keyOf, readReleased, readStored, recordsUnchanged, type StoredDocument } from './stored-document.ts';
import { supersede, untilSuperseded } from './supersede.ts';
import { replacedBy, type Transaction, transition } from './transition.ts';

/** A new value for one document. */
export interface DocumentChange {
  /** The document is stored at `config/NAME` in the client's namespace. */
  readonly name: string;
  /** JSON, which is stored exactly as given. */
  readonly text: string;
  /** Changes nothing unless the document's `modRevision` equals this. 0 means that it must not exist. */
  readonly ifRevision?: Revision;
}

/** Options for `setConfigs`. */
export interface SetOptions extends WriteOptions {
  /**
   * For emergencies: writes at once, without approval or steps, and rolls back any open release. The schema still
   * applies. Needs the permission to write the policies. Default: `false`.
   */
  readonly force?: boolean;
}

/** The result of `setConfigs`. `ok` is false if an `ifRevision` did not match. */
export type SetResult =
  | {
      readonly ok: true;
      readonly revision: Revision;
      /** The names of the documents whose values wait in a release. All others have been written. */
      readonly proposed: readonly string[];
    }
  | { readonly ok: false };

interface Planned extends DocumentChange {
  readonly stored: StoredDocument;
}

/** The conditions and writes of one transaction. */
interface Plan extends Transaction {
  readonly proposed: readonly string[];
}

const changeRules: Rules<DocumentChange> = {
  name: checkedLater,
  text: checkedLater,
  ifRevision: needsValue(revisionNumber),
};

/**
 * Writes documents in one transaction. Those whose policy requires a release are proposed instead, in one release for
 * each group with equal `approval` and `rollout` settings.
 * @throws `POLICY_VIOLATION` if a value is not JSON, exceeds a limit or breaks its schema, or a document already has an
 * open release.
 */
export async function setConfigs(
  client: Client,
  changes: readonly DocumentChange[],
  options: SetOptions = {},
): Promise<SetResult> {
  checkArgumentCount('setConfigs', arguments, 3);
  return writeConfigs(client, changes, options, {});
}

/** Like `setConfigs`, but marks each release as `applied` from the directory with that name. */
export async function applyConfigs(
  client: Client,
  changes: readonly DocumentChange[],
  applied: string,
  options: WriteOptions,
): Promise<SetResult> {
  return writeConfigs(client, changes, options, { applied });
}

function checkChanges(changes: readonly DocumentChange[]): void {
  const names = new Set<string>();
  const addBytes = createSizeCheck('changes');
  mapList('changes', changes, limits.maxTxnOperations, (change, path) => {
    checkPart(path, change, changeRules);
    addBytes(toValue(change.text, `${path}.text`).length);
    if (names.has(change.name)) throw invalidArgument(`${path}.name`, 'unique in changes', change.name);
    names.add(change.name);
  });
}

interface PolicyCondition {
  /** The revision that the policy must still have, or 0 if there must be none. */
  readonly ifPolicy?: number | undefined;
}

async function writeConfigs(
  client: Client,
  changes: readonly DocumentChange[],
  options: SetOptions,
  { ifPolicy, ...origin }: Pick<ReleaseRecord, 'applied'> & PolicyCondition,
): Promise<SetResult> {
  const { force = false, ...call } = beginCall(client, options, { ...writeRules, force: boolean });
  checkChanges(changes);
  const checkText = call.emergency === 'rollback' ? checkLoadable : checkNewValue;
  for (const { name, text } of changes) checkText(keyOf(client, name), text);
  const write: WriteOptions = force ? { emergency: 'forced', ...call } : call;
  const { author, root } = unwrap(client);
  const conditions = changes.flatMap(({ ifRevision, name }) => [
    ...(ifRevision === undefined ? [] : [isAt(keyOf(client, name), ifRevision)]),
    ...(ifPolicy === undefined ? [] : [isAt(policyKey(keyOf(client, name)), ifPolicy)]),
  ]);
  // Trying first spares the writers of other documents the permission to read policies.
  try {
    const then = changes.map(({ name, text }) => ({ put: keyOf(client, name), value: text }));
    const { ok, revision } = await root.txn({ if: conditions, then }, write);
    return ok ? { ok, revision, proposed: [] } : { ok };
  } catch (error) {
    if (!ConclaveError.is(error, 'POLICY_VIOLATION')) throw error;
    // A refusal that is replayed after a failover names no rule. Going on gets a complete one.
    const { rule = 'release-required' } = error.details;
    if (rule !== 'release-required' && !(force && rule === 'open-release')) throw error;
  }
  const user = await whoami(root, pickCallOptions(write));
  const proposer = {
    author: user.principal ?? author,
    reason: write.reason ?? null,
    ...origin,
    ...(write.emergency === 'rollback' && { emergency: write.emergency }),
  };
  return untilCommitted(client, write, async (attempt): Promise<SetResult | null> => {
    const planned = await Promise.all(
      changes.map(async (change) => ({
        ...change,
        stored: await readStored(root, keyOf(client, change.name), pickCallOptions(attempt)),
      })),
    );
    if (planned.some(({ ifRevision, stored }) => ifRevision !== undefined && ifRevision !== stored.revisions.text))
      return { ok: false };
    if (ifPolicy !== undefined && planned.some(({ stored }) => stored.revisions.policy !== ifPolicy))
      return { ok: false };
    const { proposed, then, ...plan } = force
      ? await planForced(root, planned, attempt)
      : planReleases(planned, proposer, user);
    const unchanged = planned.flatMap(({ stored }) => recordsUnchanged(stored));
    const { ok, revision } = await root.txn({ if: [...conditions, ...unchanged, ...plan.if], then }, attempt);
    return ok ? { ok, revision, proposed } : null;
  });
}

/**
 * Like `setConfigs` for one document that must still be `base`, but keeps its lease. An ordinary key may have `config/`
 * in its name too, so it accepts any bytes as long as neither they nor `base` are JSON.
 */
export async function replaceDocument(
  client: Client,
  name: string,
  base: Entry | null,
  value: Uint8Array,
  options: SetOptions & PolicyCondition,
): Promise<SetResult> {
  const [text, ifRevision, lease] = [toExactText(value), base?.modRevision ?? 0, base?.lease ?? null];
  const { force: isForced, ifPolicy, ...write } = options;
  // A release needs a document that exists, so only an owner can undo a deletion that the policy guards.
  const force = isForced === true || (base === null && write.emergency === 'rollback');
  const isDocument = isJson(text) || (base !== null && isJson(toExactText(base.value)));
  if (isDocument && text !== null && lease === null)
    return writeConfigs(client, [{ name, text, ifRevision }], { ...write, force }, { ifPolicy });
  if (isDocument) checkLoadable(keyOf(client, name), text ?? '');
  // A managed document is always JSON and has no lease, so this write cannot become a release.
  const result = await client.put(documentKey(name), value, {
    ...write,
    ifRevision,
    ...(lease !== null && { lease }),
  });
  return result.ok ? { ok: true, revision: result.revision, proposed: [] } : { ok: false };
}

/** Writes or proposes an older value of a managed document, in the place of any open release. */
export async function restoreDocument(
  client: Client,
  change: Required<DocumentChange>,
  options: WriteOptions,
): Promise<SetResult & { readonly ended?: readonly string[] }> {
  const { author, root } = unwrap(client);
  const user = await whoami(root, pickCallOptions(options));
  const proposer = { author: user.principal ?? author, reason: options.reason ?? null, emergency: 'rollback' } as const;
  return untilSuperseded(client, options, async (attempt, ended) => {
    const stored = await readStored(root, keyOf(client, change.name), pickCallOptions(attempt));
    if (stored.revisions.text !== change.ifRevision) return { ok: false };
    const { proposed, then } = planReleases([{ ...change, stored }], proposer, user);
    const unchanged = [isAt(stored.key, change.ifRevision), ...recordsUnchanged(stored)];
    const revision = await supersede(root, [stored], { if: unchanged, then }, attempt, ended);
    return revision === null ? null : { ok: true, revision, proposed, ended };
  });
}

function planReleases(
  planned: readonly Planned[],
  proposer: Pick<ReleaseRecord, 'author' | 'reason' | 'applied' | 'emergency'>,
  user: AccessInfo,
): Plan {
  const released = planned.filter(({ stored }) => requiresRelease(stored.policy));
  const settingsOf = ({ stored }: Planned): string => releaseSettings(stored.policy ?? {});
  const then = planned.map((change) => {
    const { stored, text } = change;
    if (!released.includes(change)) return { put: stored.key, value: text };
    const documents = released
      .filter((other) => settingsOf(other) === settingsOf(change))
      .map((item) => item.stored.key);
    const record: ReleaseRecord = { state: 'proposed', documents, text, ...proposer };
    return {
      put: releaseKey(stored.key),
      value: JSON.stringify({ ...record, authorSub: personOf(stored.policy, user) }),
    };
  });
  return { if: [], then, proposed: released.map(({ name }) => name) };
}

/** A transaction that also writes the policy may change the document directly. */
async function planForced(root: Client, planned: readonly Planned[], options: WriteOptions): Promise<Plan> {
  const open = planned.filter(({ stored }) => isOpen(stored.release));
  const affected = await Promise.all(
    open.map(async ({ stored }) => readReleased(root, stored, pickCallOptions(options))),
  );
  const distinct = new Map(affected.flat().map((stored) => [stored.key, stored]));
  const rollback = transition([...distinct.values()], replacedBy('forced change'));
  const writes = planned.flatMap(({ stored: { key, policy }, text }) => [
    { put: key, value: text },
    ...(requiresRelease(policy) ? [{ put: policyKey(key), value: stringifyJson(policy) }] : []),
  ]);
  return { if: rollback.if, then: [...writes, ...rollback.then], proposed: [] };
}

/** Options for `updatePolicy`. */
export interface PolicyOptions extends WriteOptions {
  /** The value with which to create the document in the same transaction, if it does not exist. Default: none. */
  readonly initialText?: string;
}

/** The result of `updatePolicy`. */
export interface PolicyResult {
  readonly revision: Revision;
  readonly policy: Policy | null;
}

/**
 * Changes the policy of a document. `change` gets the stored policy and returns the new one, with `null` for none. It
 * runs again after a conflict with another writer.
 * @throws `POLICY_VIOLATION` if the policy is malformed or names a role that cannot approve, if its schema rejects the
 * stored value, or if a release is open.
 * @throws `TOO_LARGE` or `INVALID_ARGUMENT` if the policy is far too large, or has more than 100 levels.
 */
export async function updatePolicy(
  client: Client,
  name: string,
  change: (policy: Policy | null) => Policy | null,
  options: PolicyOptions = {},
): Promise<PolicyResult> {
  checkArgumentCount('updatePolicy', arguments, 4);
  check('change', change, callback);
  const { initialText, ...call } = beginCall(client, options, { ...writeRules, initialText: checkedLater });
  const { root } = unwrap(client);
  const key = keyOf(client, name);
  if (initialText !== undefined) {
    toValue(initialText, 'initialText');
    checkNewValue(key, initialText);
  }
  return untilCommitted(client, call, async (attempt) => {
    const stored = await readStored(root, key, pickCallOptions(attempt));
    const policy = change(stored.policy);
    check('the result of change', policy, orNull(object));
    checkJsonSize('the policy', policy, configLimits.maxPolicyBytes);
    const write = policy === null ? { delete: policyKey(key) } : { put: policyKey(key), value: stringifyJson(policy) };
    const creates = initialText !== undefined && stored.text === null;
    const { ok, revision } = await root.txn(
      {
        if: [...recordsUnchanged(stored), ...(creates ? [isAt(key, 0)] : [])],
        then: [write, ...(creates ? [{ put: key, value: initialText }] : [])],
      },
      attempt,
    );
    return ok ? { revision, policy } : null;
  });
}

/** The result of `deleteConfig`. */
export interface DeleteResult {
  readonly revision: Revision;
  readonly deleted: boolean;
}

/**
 * Deletes a document with its release and the reports of its instances. Its policy stays, and applies to the next
 * document with this name. `deleted` is false if the document did not exist.
 * @throws `POLICY_VIOLATION` if a release is open, or the document is managed and the caller may not write its policy.
 */
export async function deleteConfig(client: Client, name: string, options: WriteOptions = {}): Promise<DeleteResult> {
  checkArgumentCount('deleteConfig', arguments, 3);
  return deleteDocument(client, name, null, options);
}

/** Like `deleteConfig`. With `ifRevision`, it deletes nothing if the document or its policy has just changed. */
export async function deleteDocument(
  client: Client,
  name: string,
  ifRevision: Revision | null,
  options: WriteOptions,
): Promise<DeleteResult> {
  const call = beginCall(client, options, writeRules);
  const { root } = unwrap(client);
  const key = keyOf(client, name);
  const { allows } = await whoami(root, pickCallOptions(call));
  // Without the permission for the records, only a document that is not managed can be deleted.
  const isOwner = [policyKey(key), releaseKey(key)].every((record) => allows('keys write', record));
  const readsPolicy = isOwner && allows('keys read', policyKey(key));
  return untilCommitted(client, call, async (attempt) => {
    const policy = readsPolicy ? await root.get(policyKey(key), pickCallOptions(attempt)) : null;
    const then: TxnStep[] = (isOwner ? [key, releaseKey(key)] : [key]).map((item) => ({ delete: item }));
    if (policy !== null) {
      const { count, revision } = await root.list({ key }, { ...pickCallOptions(attempt), countOnly: true });
      if (count === 0) return { revision, deleted: false };
      // A transaction that also writes the policy may change the document directly.
      then.push({ put: policyKey(key), value: policy.value });
    }
    if (allows('keys write', refusalKey(key))) then.push({ delete: refusalKey(key) });
    const unchanged = readsPolicy ? [isAt(policyKey(key), policy?.modRevision ?? 0)] : [];
    if (ifRevision !== null) unchanged.push(isAt(key, ifRevision));
    const result = await root.txn({ if: unchanged, then }, attempt);
    if (!result.ok) return ifRevision === null ? null : { revision: result.revision, deleted: false };
    const [deleted = false, hadRelease] = result.results.map(
      (step) => step !== null && 'deleted' in step && step.deleted > 0,
    );
    // Reports that stay are deleted by the next release of a document with this name.
    const mayCleanUp = allows('keys read', instancesPrefix(key)) && allows('keys write', instancesPrefix(key));
    // An error would tell the caller that nothing was deleted.
    if (isOwner && hadRelease === true && mayCleanUp) await deleteReports(root, key, attempt).catch(() => {});
    return { revision: result.revision, deleted };
  });
}
