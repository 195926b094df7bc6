import { type CallOptions, type Client, ConclaveError, type Entry, type Revision } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import { beginCall, pickCallOptions, unwrap, writeRules } from '@conclave/client/internal';
import {
  boolean,
  checkArgumentCount,
  compareBytes,
  documentKey,
  needsValue,
  type Rules,
  revisionNumber,
  toExactText,
} from '@conclave/formats';
import { readChanges } from './document-history.ts';
import { replaceDocument, restoreDocument, type SetOptions } from './documents.ts';
import { listConfigHistory } from './history.ts';
import { findLiveRelease, undoLiveRelease } from './live-release.ts';
import { isOpen, policyKey, type ReleaseState, releaseKey, requiresRelease } from './records.ts';
import { undoRelease } from './releases.ts';
import { keyOf, readStored, type StoredDocument } from './stored-document.ts';
import { untilSuperseded } from './supersede.ts';

/** Options for `rollbackConfig`. `force` requires `to`. */
export interface RollbackOptions extends SetOptions {
  /** Restores the value that the document had at this revision. Default: undoes the latest change. */
  readonly to?: Revision;
  /**
   * Changes nothing unless the change to undo is at this revision: the `revision` of `inspectRelease` for a release,
   * and otherwise the document's `modRevision`. Default: no condition.
   */
  readonly ifRevision?: Revision;
}

/** The result of `rollbackConfig`. `ok` is false if `ifRevision` did not match, or another writer came first. */
export type RollbackResult =
  | {
      readonly ok: true;
      readonly revision: Revision;
      /** `false` if the document or its open release already had the value, so nothing was written. */
      readonly changed: boolean;
      /** Whether the value waits in a release, because the document's policy requires one. */
      readonly proposed: boolean;
      /** The whole keys of the documents. Only a release can have several. */
      readonly documents: readonly string[];
      /** The revision that first wrote the restored value, or `null` if a release was rolled back. */
      readonly restored: Revision | null;
      /** The whole keys of the documents whose open release had to end. */
      readonly ended: readonly string[];
      /**
       * The state that the release was in, or `null` if a value was restored. If it was `proposed` or `rolling`, the
       * documents keep their values.
       */
      readonly previous: ReleaseState | null;
    }
  | { readonly ok: false };

const emergencyPhrases = { rollback: 'was already rolled back', forced: 'was forced' } as const;

/** A release that restores an even older value counts as an ordinary one. */
const maxConfirmingChanges = 20;

const rollbackRules: Rules<RollbackOptions> = {
  ...writeRules,
  force: boolean,
  to: needsValue(revisionNumber),
  ifRevision: needsValue(revisionNumber),
};

/**
 * Undoes the latest change of a document. A release is withdrawn or undone in all its documents, without approval or
 * steps. Any other value is restored as `setConfigs` would write it. This works when disks or quotas are full.
 *
 * A rollback never changes the policy. If that requires releases, restoring a deleted document needs the permission to
 * write the policy, as deleting it did.
 *
 * If `to` has the value before the release that is live, that release is undone at once too, even if others were
 * proposed since. With `to`, any open release that is in the way ends.
 * @throws `NOT_FOUND` if there is nothing to undo. Without `to`, that includes a rollback and a forced change.
 * @throws `COMPACTED` if the revision `to` is no longer available.
 * @throws `POLICY_VIOLATION` if a newer schema rejects the old value.
 */
export async function rollbackConfig(
  client: Client,
  name: string,
  options: RollbackOptions = {},
): Promise<RollbackResult> {
  checkArgumentCount('rollbackConfig', arguments, 3);
  const call = beginCall(client, options, rollbackRules);
  if (call.force && call.to === undefined) throw new ConclaveError('INVALID_ARGUMENT', 'force requires the option to');
  return untilSuperseded(client, call, async (attempt) => tryRollback(client, name, attempt));
}

/** Returns `null` if the leader has advanced the release to stop meanwhile. */
async function tryRollback(client: Client, name: string, options: RollbackOptions): Promise<RollbackResult | null> {
  const { force = false, ifRevision, to, ...call } = options;
  const key = keyOf(client, name);
  const stored = await readIfAllowed(client, key, pickCallOptions(call));
  const undo = async (revision: Revision | undefined): Promise<RollbackResult> => {
    const result = await undoRelease(client, name, revision, call);
    return result.ok ? { ...result, changed: true, proposed: false, restored: null, ended: [] } : result;
  };
  if (
    to === undefined &&
    stored !== null &&
    stored.text !== null &&
    stored.revisions.release >= stored.revisions.text
  ) {
    if (ifRevision === undefined) await checkNotRepeated(client, name, stored, pickCallOptions(call));
    return undo(ifRevision);
  }
  const current = await client.get(documentKey(name), pickCallOptions(call));
  if (ifRevision !== undefined && ifRevision !== (current?.modRevision ?? 0)) return { ok: false };
  const old = await (to === undefined
    ? findPrevious(client, name, pickCallOptions(call))
    : client.get(documentKey(name), { ...pickCallOptions(call), revision: to }));
  if (old === null) throw new ConclaveError('NOT_FOUND', `${key} did not exist at revision ${to}`);
  if (typeof old === 'string') throw new ConclaveError('NOT_FOUND', `${key} ${old}`);
  const { value } = old;
  const text = toExactText(value);
  const restoration = { documents: [key], restored: old.modRevision, ended: [], previous: null };
  if (to !== undefined && !force && current !== null && compareBytes(current.value, value) === 0) {
    // The document has this value, but an open release is about to replace it.
    if (stored !== null && isOpen(stored.release) && stored.release?.text !== stored.text) {
      const result = await undo(stored.revisions.release);
      return result.ok ? result : null;
    }
    return { ok: true, revision: current.modRevision, changed: false, proposed: false, ...restoration };
  }
  const live =
    force || !requiresRelease(stored?.policy ?? null)
      ? null
      : await findLiveRelease(client, name, pickCallOptions(call));
  if (live !== null && live.revision === current?.modRevision && live.release.text === text) {
    const result = await undoLiveRelease(client, name, live.revision, call);
    const undone = { documents: live.release.documents, restored: null, previous: 'completed' } as const;
    return result.ok ? { ...result, changed: true, proposed: false, ...undone } : result;
  }
  if (!force && stored?.release?.text === text && isOpen(stored.release) && stored.release.documents.length === 1)
    return { ok: true, revision: stored.revisions.release, changed: false, proposed: true, ...restoration };
  const reason = call.reason ?? `rollback to revision ${old.modRevision}`;
  const write = { ...call, reason, emergency: 'rollback' } as const;
  const result = await (force || current === null || text === null || !stored?.policy
    ? replaceDocument(client, name, current, value, { ...write, force })
    : restoreDocument(client, { name, text, ifRevision: current.modRevision }, write));
  return result.ok ? { ...restoration, ...result, changed: true, proposed: result.proposed.length > 0 } : result;
}

/** Returns `null` if the caller may not read the records. Trying it out would put a refusal into the audit log. */
async function readIfAllowed(client: Client, key: string, options: CallOptions): Promise<StoredDocument | null> {
  const { root } = unwrap(client);
  const { allows } = await whoami(root, options);
  const isAllowed = allows('keys read', policyKey(key)) && allows('keys read', releaseKey(key));
  return isAllowed ? readStored(root, key, options) : null;
}

/**
 * Throws if the latest release is itself a rollback, because undoing it would bring the bad value back. Any author can
 * mark a release as one, so the history must confirm the mark.
 */
async function checkNotRepeated(
  client: Client,
  name: string,
  { key, release }: StoredDocument,
  options: CallOptions,
): Promise<void> {
  if (release?.emergency !== 'rollback') return;
  if (release.state === 'completed' && (await hasEarlierValue(unwrap(client).root, key, options)))
    throw new ConclaveError('NOT_FOUND', `${key} is already rolled back`);
  if (!isOpen(release)) return;
  const previous = await findPrevious(client, name, options);
  if (typeof previous === 'string' || previous.text() !== release.text) return;
  const state = release.state === 'rolling' ? 'rolling out' : 'proposed';
  throw new ConclaveError('NOT_FOUND', `a rollback of ${key} is already ${state}, but is not live yet`);
}

/** Returns whether the document has a value that it had before. */
async function hasEarlierValue(root: Client, key: string, options: CallOptions): Promise<boolean> {
  let current: string | undefined;
  let searched = 0;
  for await (const { entry, previous } of readChanges(root, key, options)) {
    current ??= entry?.text() ?? '';
    if (previous === null || ++searched > maxConfirmingChanges) break;
    if (toExactText(previous.value) === current) return true;
  }
  return false;
}

/** Returns the value before the latest change, or why there is none to restore. Skips writes that changed nothing. */
async function findPrevious(client: Client, name: string, options: CallOptions): Promise<Entry | string> {
  const { revisions } = await listConfigHistory(client, name, options);
  for (const { emergency, entry, revision } of revisions) {
    if (!isSame(entry, revisions[0]?.entry ?? null)) return entry ?? `did not exist at revision ${revision}`;
    if (emergency !== null) return `${emergencyPhrases[emergency]} at revision ${revision}`;
  }
  return 'has no earlier value in its recent history';
}

function isSame(a: Entry | null, b: Entry | null): boolean {
  return a === null || b === null ? a === b : compareBytes(a.value, b.value) === 0;
}
