import { type CallOptions, type Client, ConclaveError, type Entry, type Revision } from '@conclave/client';
import { type HistoryOptions, type KeyHistory, listKeyHistory } from '@conclave/client/admin';
import { beginCall, callRules } from '@conclave/client/internal';
import {
  checkArgumentCount,
  documentKey,
  needsValue,
  type Rules,
  revisionNumber,
  toExactText,
} from '@conclave/formats';
import { type Difference, differences } from './difference.ts';

/** Returns the history of a document's value, newest first. It leaves out the policy and failed releases. */
export async function listConfigHistory(
  client: Client,
  name: string,
  options: HistoryOptions = {},
): Promise<KeyHistory> {
  checkArgumentCount('listConfigHistory', arguments, 3);
  return listKeyHistory(client, documentKey(name), options);
}

/** Options for `diffConfig`. */
export interface DiffOptions extends CallOptions {
  /** The older revision. Default: the revision just before the version at `to` was written. */
  readonly from?: Revision;
  /** The newer revision. Default: the current one. */
  readonly to?: Revision;
}

const diffRules: Rules<DiffOptions> = {
  ...callRules,
  from: needsValue(revisionNumber),
  to: needsValue(revisionNumber),
};

/** The result of `diffConfig`. */
export interface DocumentDiff {
  /** The revisions that wrote the two versions. `null` where the document did not exist. */
  readonly from: Revision | null;
  readonly to: Revision | null;
  /** Ignores formatting, field order and number notation. Invalid JSON is compared as a whole. */
  readonly differences: readonly Difference[];
}

/**
 * Compares a document at two revisions.
 * @throws `COMPACTED` if one of the revisions is no longer available.
 * @throws `NOT_FOUND` if the document existed at neither.
 */
export async function diffConfig(client: Client, name: string, options: DiffOptions = {}): Promise<DocumentDiff> {
  checkArgumentCount('diffConfig', arguments, 3);
  const { after, before, from, to } = await readVersions(client, name, options);
  return { from, to, differences: differences(before, after) };
}

/** The two texts that `diffConfig` compares. */
export interface Versions extends Omit<DocumentDiff, 'differences'> {
  readonly before: string | null;
  readonly after: string | null;
}

export async function readVersions(client: Client, name: string, options: DiffOptions): Promise<Versions> {
  const { from, to, ...call } = beginCall(client, options, diffRules);
  const key = documentKey(name);
  const readAt = async (revision: Revision | undefined): Promise<Entry | null> => {
    if (revision === 0) return null;
    return client.get(key, revision === undefined ? call : { ...call, revision });
  };
  const after = await readAt(to);
  if (after === null && from === undefined)
    throw new ConclaveError('NOT_FOUND', `config ${name}: there is no document`);
  const before = await readAt(from ?? (after?.modRevision ?? 1) - 1);
  if (after === null && before === null) throw new ConclaveError('NOT_FOUND', `config ${name}: there was no document`);
  const texts = { before: toComparableText(before), after: toComparableText(after) };
  return { from: before?.modRevision ?? null, to: after?.modRevision ?? null, ...texts };
}

/** Values that are not valid UTF-8 are compared as `data:` URLs (RFC 2397). */
function toComparableText(entry: Entry | null): string | null {
  if (entry === null) return null;
  const { value } = entry;
  return toExactText(value) ?? `data:;base64,${value.toBase64()}`;
}
