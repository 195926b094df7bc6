import { compareBytes, emergencyReason, type Revision } from '@conclave/protocol';
import { check, checkOptions, needsValue, object, type Rules, revisionNumber } from '../argument.ts';
import { type CallOptions, callRules, type WriteOptions, writeRules } from '../call.ts';
import type { Client } from '../client.ts';
import { checkClient } from '../client-handle.ts';
import { documentKey, formatIssues, readDocument, standardSchema } from '../config/document.ts';
import type { Validates } from '../config/standard-schema.ts';
import { ConclaveError } from '../error.ts';
import type { Entry } from '../keys/entry.ts';
import type { CompareFailed } from '../keys/write.ts';
import { toExactText } from '../text.ts';
import { type Difference, differences } from './difference.ts';
import { type HistoryOptions, type KeyHistory, keyHistory } from './key-history.ts';

/** Returns the history of the document that `client.config(name)` loads, newest first. */
export async function configHistory(client: Client, name: string, options: HistoryOptions = {}): Promise<KeyHistory> {
  return keyHistory(client, documentKey(name), options);
}

/** Options for `configDiff`. */
export interface ConfigDiffOptions extends CallOptions {
  /** The older revision. Default: the revision just before the version at `to` was written. */
  readonly from?: Revision;
  /** The newer revision. Default: the current one. */
  readonly to?: Revision;
}

const diffRules: Rules<ConfigDiffOptions> = {
  ...callRules,
  from: needsValue(revisionNumber),
  to: needsValue(revisionNumber),
};

/** The result of `configDiff`. */
export interface ConfigDiff {
  /** The revisions that wrote the two versions. `null` where the document did not exist. */
  readonly from: Revision | null;
  readonly to: Revision | null;
  /** Empty if both have the same content. See `differences`. */
  readonly differences: readonly Difference[];
}

/**
 * Compares a document at two revisions.
 * @throws `COMPACTED` if one of the revisions is no longer available.
 * @throws `NOT_FOUND` if the document existed at neither.
 */
export async function configDiff(client: Client, name: string, options: ConfigDiffOptions = {}): Promise<ConfigDiff> {
  checkClient(client);
  checkOptions(options, diffRules);
  const { from, to, ...call } = options;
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
  const changes = differences(toComparableText(before), toComparableText(after));
  return { from: before?.modRevision ?? null, to: after?.modRevision ?? null, differences: changes };
}

/** Values that are not valid UTF-8 are compared as `data:` URLs (RFC 2397). */
function toComparableText(entry: Entry | null): string | null {
  if (entry === null) return null;
  const { value } = entry;
  return toExactText(value) ?? `data:;base64,${btoa(Array.from(value, (byte) => String.fromCharCode(byte)).join(''))}`;
}

/** Options for `rollbackConfig`. */
export interface RollbackOptions extends WriteOptions {
  /** The revision whose version to restore. */
  readonly to: Revision;
  /** If set, the old version must be valid under this schema. Default: no validation. */
  readonly schema?: Validates<unknown>;
}

const rollbackRules: Rules<RollbackOptions> = {
  ...writeRules,
  to: needsValue(revisionNumber),
  schema: standardSchema,
};

/** The result of a successful rollback. */
export interface RolledBack {
  readonly ok: true;
  /** The document's current revision. */
  readonly revision: Revision;
  /** The revision that originally wrote the restored version. */
  readonly restored: Revision;
  /** `false` if the document already had that content, so nothing was written. */
  readonly changed: boolean;
}

/**
 * Writes an earlier version of a document as a new revision. Returns `{ ok: false }` if a concurrent write wins.
 * @throws `NOT_FOUND` if the document did not exist at that revision.
 * @throws `COMPACTED` if the revision is no longer available.
 * @throws `INVALID_ARGUMENT` if the old version does not match `schema`.
 */
export async function rollbackConfig(
  client: Client,
  name: string,
  options: RollbackOptions,
): Promise<RolledBack | CompareFailed> {
  checkClient(client);
  check('options', options, object);
  // Without a revision, the call would restore the current version and report success.
  check('to', options.to, revisionNumber);
  checkOptions(options, rollbackRules);
  const { schema, to, ...write } = options;
  const { reason: _reason, ...call } = write;
  const key = documentKey(name);
  const [old, current] = await Promise.all([client.get(key, { ...call, revision: to }), client.get(key, call)]);
  if (old === null) throw new ConclaveError('NOT_FOUND', `config ${name}: there was no document at revision ${to}`);
  const restored = old.modRevision;
  if (schema !== undefined) {
    const { issues } = await readDocument(old.value, { name, key, schema, fallback: null });
    if (issues !== null)
      throw new ConclaveError('INVALID_ARGUMENT', `config ${name} at revision ${to}: ${formatIssues(issues)}`);
  }
  if (current !== null && compareBytes(current.value, old.value) === 0)
    return { ok: true, revision: current.modRevision, restored, changed: false };
  const reason = emergencyReason(`rollback to revision ${restored}`, write.reason);
  // Keep the document attached to its lease or session.
  const lease = current === null || current.lease === null ? {} : { lease: current.lease };
  const written = await client.put(key, old.value, {
    ...call,
    ...lease,
    reason,
    ifRevision: current?.modRevision ?? 0,
  });
  return written.ok ? { ok: true, revision: written.revision, restored, changed: true } : written;
}
