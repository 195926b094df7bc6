// A later proposal overwrites the record of a completed release, which then remains only in the history.
import { type CallOptions, type Client, ConclaveError, type Revision, type WriteOptions } from '@conclave/client';
import { listKeyHistory, whoami } from '@conclave/client/admin';
import { pickCallOptions, unwrap } from '@conclave/client/internal';
import { type ReleaseRecord, releaseKey, requiresRelease } from './records.ts';
import { isAt, keyOf, readReleased, readStored, recordsUnchanged, type StoredDocument } from './stored-document.ts';
import { supersede, untilSuperseded } from './supersede.ts';
import { endedBy, transition } from './transition.ts';

/** The completed release whose values all its documents still have. */
export interface LiveRelease {
  /** The revision of its completion. */
  readonly revision: Revision;
  /** The revision that wrote the value which it replaced in the named document. */
  readonly replaced: Revision;
  /** The named document's record, whose `text` is that value. */
  readonly release: ReleaseRecord;
  /** Its documents at its completion, and now. */
  readonly completed: readonly StoredDocument[];
  readonly current: readonly StoredDocument[];
}

/** Returns `null` unless the latest change of the document is a release that the caller could undo. */
export async function findLiveRelease(client: Client, name: string, options: CallOptions): Promise<LiveRelease | null> {
  const [{ root }, key] = [unwrap(client), keyOf(client, name)];
  try {
    const stored = await readStored(root, key, options);
    if (!requiresRelease(stored.policy)) return null;
    const revision = stored.revisions.text;
    const first = await readStored(root, key, { ...options, revision });
    const { release } = first;
    if (release?.state !== 'completed' || first.revisions.release !== revision) return null;
    const now = { ...options, revision: stored.revision };
    const current = await Promise.all(release.documents.map(async (other) => readStored(root, other, now)));
    const [older] = (await listKeyHistory(root, key, { ...options, before: revision, limit: 1 })).revisions;
    if (older === undefined || current.some(({ revisions }) => revisions.text !== revision)) return null;
    const completed = await readReleased(root, first, options);
    return { revision, replaced: older.revision, release, completed, current };
  } catch (error) {
    if (ConclaveError.is(error, 'COMPACTED') || ConclaveError.is(error, 'PERMISSION_DENIED')) return null;
    throw error;
  }
}

type UndoResult =
  { readonly ok: true; readonly revision: Revision; readonly ended: readonly string[] } | { readonly ok: false };

/**
 * Undoes the release that completed at `completedAt`, if it is still live. It also ends the open releases of its
 * documents, because their candidates were made from the values that it takes back.
 */
export async function undoLiveRelease(
  client: Client,
  name: string,
  completedAt: Revision,
  given: WriteOptions,
): Promise<UndoResult> {
  const { author, root } = unwrap(client);
  const person = (await whoami(root, pickCallOptions(given))).principal ?? author;
  return untilSuperseded(client, given, async (options, ended): Promise<UndoResult | null> => {
    const live = await findLiveRelease(client, name, pickCallOptions(options));
    if (live?.revision !== completedAt) return { ok: false };
    const write: WriteOptions = { ...options, emergency: 'rollback' };
    const documents = live.completed.map((stored, i) => ({ ...stored, revisions: live.current[i]!.revisions }));
    const undo = transition(documents, endedBy(person, live.release, options.reason));
    const unchanged = documents.map(({ key }) => isAt(key, completedAt));
    try {
      const revision = await supersede(root, live.current, { ...undo, if: [...undo.if, ...unchanged] }, write, ended);
      return revision === null ? null : { ok: true, revision, ended };
    } catch (error) {
      if (ConclaveError.is(error, 'TOO_LARGE') && (await discardCandidates(root, live.current, write))) return null;
      throw error;
    }
  });
}

/**
 * The review of an undo reads each record that it replaces, and the candidates of several ended releases can exceed
 * what one review may read. They remain in the history. Returns whether there were any.
 */
async function discardCandidates(
  root: Client,
  documents: readonly StoredDocument[],
  options: WriteOptions,
): Promise<boolean> {
  const ended = documents.filter(({ release }) => release?.state === 'rolled-back' && release.text !== '');
  for (const stored of ended) {
    const value = JSON.stringify({ ...stored.release, documents: [stored.key], text: '' });
    await root.txn({ if: recordsUnchanged(stored), then: [{ put: releaseKey(stored.key), value }] }, options);
  }
  return ended.length > 0;
}
