// A rollback ends the open releases in its way in the same transaction. With two, an editor could always propose
// again in between.
import { type CallOptions, type Client, ConclaveError, type Revision, type WriteOptions } from '@conclave/client';
import { pickCallOptions } from '@conclave/client/internal';
import { withUnknownOutcome } from '@conclave/formats';
import { untilCommitted } from './conflicts.ts';
import { isOpen, releaseKey } from './records.ts';
import { readReleased, type StoredDocument } from './stored-document.ts';
import { replacedBy, type Transaction, transition } from './transition.ts';

/**
 * Like `untilCommitted`, for attempts that call `supersede`. Once that has added to `ended`, an error no longer says
 * that nothing was applied.
 */
export async function untilSuperseded<Result, Options extends CallOptions>(
  client: Client,
  options: Options,
  attempt: (options: Options, ended: string[]) => Promise<Result | null>,
): Promise<Result> {
  const ended: string[] = [];
  const advice = 'If an editor keeps rewriting the release, block that principal first';
  return untilCommitted(client, options, async (left) => attempt(left, ended), advice).catch((error: unknown) => {
    throw ended.length > 0 ? withUnknownOutcome(error) : error;
  });
}

/**
 * Commits `request`, and rolls back the open releases of `documents` in all records that it does not write itself. Adds
 * the keys of their documents to `ended`. Returns `null` if the caller must read again and retry.
 */
export async function supersede(
  root: Client,
  documents: readonly StoredDocument[],
  request: Transaction,
  options: WriteOptions,
  ended: string[],
): Promise<Revision | null> {
  const open = documents.filter(({ release }) => isOpen(release));
  // Documents that share a release name the same first document.
  const distinct = [...new Map(open.map((stored) => [stored.release?.documents[0], stored])).values()];
  const releases = await Promise.all(
    distinct.map(async (stored) => readReleased(root, stored, pickCallOptions(options))),
  );
  const written = new Set(request.then.map((step) => ('put' in step ? step.put : null)));
  const ending = replacedBy('rollback');
  const rest = transition(
    releases.flat().filter(({ key }) => !written.has(releaseKey(key))),
    ending,
  );
  const commit = async (txn: Transaction, ends: readonly StoredDocument[]): Promise<Revision | null> => {
    const { ok, revision } = await root.txn(txn, options);
    if (ok) ended.push(...ends.map(({ key }) => key));
    return ok ? revision : null;
  };
  try {
    return await commit({ if: [...request.if, ...rest.if], then: [...request.then, ...rest.then] }, releases.flat());
  } catch (error) {
    if (!ConclaveError.is(error, 'TOO_LARGE') || releases.length === 0) throw error;
    // Each release is small enough to end in a write of its own.
    for (const released of releases) await commit(transition(released, ending), released);
    return null;
  }
}
