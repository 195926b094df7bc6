import {
  boolean,
  borrowValue,
  ConclaveError,
  checkOptions,
  needsValue,
  type Rules,
  revisionNumber,
  unsupported,
} from '@conclave/formats';
import { type Delete, type Put, type Revision, rangeQuery } from '@conclave/protocol';
import { type WriteOptions, writeRules } from '../call/call.ts';
import type { ClientCore } from '../client-core.ts';
import { type Entry, toEntry, toEntryOrNull } from '../entries/entry.ts';
import { formatKey, type Key, type KeySpace, type Selector } from '../entries/key-space.ts';
import type { ResultOf } from '../exchange/exchange.ts';
import type { SessionIdentity } from '../session/identity.ts';
import { getIdentity, leaseRule, resolveLease, type Session, sessionRule } from '../session/session.ts';

/** Options for `Client.put`. */
export interface PutOptions extends WriteOptions {
  /**
   * Deletes the key when this session ends. Pass it with every update: a write without `session` or `lease` makes the
   * key permanent, even if it had one before. Default: none.
   */
  readonly session?: Session;
  /** Deletes the key when this lease ends. Pass it with every update, and never with `session`. Default: none. */
  readonly lease?: number;
  /**
   * Writes only if the key's `modRevision` equals this value. Use 0 to require that the key does not exist. Default: no
   * condition.
   */
  readonly ifRevision?: Revision;
  /** Returns the replaced entry. Default: `false`. */
  readonly previous?: boolean;
}

const noTtl = unsupported('to let a key expire, pass a session or a lease');
const noGuard = unsupported('to write under a guard, use txn()');

const putRules: Rules<PutOptions & { if: never; ttl: never; ttlMs: never }> = {
  ...writeRules,
  if: noGuard,
  ttl: noTtl,
  ttlMs: noTtl,
  session: sessionRule,
  lease: leaseRule,
  ifRevision: needsValue(revisionNumber),
  previous: boolean,
};

/** The result of a successful put. */
export interface PutDone {
  readonly ok: true;
  /** The revision of this write. */
  readonly revision: Revision;
  /** The replaced entry. `null` if the key is new or the `previous` option was not set. */
  readonly previous: Entry | null;
}

/** The result of a conditional write whose `ifRevision` did not match. Nothing was changed. */
export interface CompareFailed {
  readonly ok: false;
  /** The cluster's revision at the time of the comparison. */
  readonly revision: Revision;
  /** The current entry, or `null` if the key does not exist. */
  readonly current: Entry | null;
}

/** Options for `Client.delete`. */
export interface DeleteOptions extends WriteOptions {
  /** Deletes only if the key's `modRevision` equals this value. Requires a single key. Default: no condition. */
  readonly ifRevision?: Revision;
  /** Returns the deleted entries. Limited to deletions of up to 1,000 keys. Default: `false`. */
  readonly previous?: boolean;
}

const deleteRules: Rules<DeleteOptions & { if: never }> = {
  ...writeRules,
  if: noGuard,
  ifRevision: needsValue(revisionNumber),
  previous: boolean,
};

/** The result of a successful delete. */
export interface DeleteDone {
  readonly ok: true;
  readonly revision: Revision;
  /** Number of deleted keys. */
  readonly deleted: number;
  /** The deleted entries. Empty unless the `previous` option was set. */
  readonly previous: readonly Entry[];
}

export async function put(
  core: ClientCore,
  space: KeySpace,
  key: Key,
  value: string | Uint8Array,
  options: PutOptions,
): Promise<PutDone | CompareFailed> {
  checkOptions(options, putRules);
  const operation: Put = {
    type: 'put',
    key: space.key(key),
    value: borrowValue(value),
    lease: resolveLease(core, options),
    returnPrevious: options.previous ?? false,
  };
  const label = `put ${formatKey(key)}`;
  // A key that is attached to a session is also written under that session's identity.
  const session = options.session && getIdentity(core, options.session);
  const result = await (options.ifRevision === undefined
    ? core.mutate(label, operation, options, session)
    : mutateIf(core, space, label, operation, options.ifRevision, options, session));
  if ('ok' in result) return result;
  return { ok: true, revision: result.revision, previous: toEntryOrNull(result.previous, space) };
}

export async function deleteKeys(
  core: ClientCore,
  space: KeySpace,
  selector: Selector,
  options: DeleteOptions,
): Promise<DeleteDone | CompareFailed> {
  checkOptions(options, deleteRules);
  const { ifRevision, previous = false } = options;
  const range = space.deletedRange(selector);
  if (ifRevision !== undefined && range.end !== null) {
    throw new ConclaveError('INVALID_ARGUMENT', 'ifRevision must be used with a single key, got a range');
  }
  const operation = { type: 'delete', range, returnPrevious: previous } as const;
  const result = await (ifRevision === undefined
    ? core.mutate('delete', operation, options)
    : mutateIf(core, space, 'delete', operation, ifRevision, options));
  if ('ok' in result) return result;
  const { deleted, revision } = result;
  return { ok: true, revision, deleted, previous: result.previous.map((entry) => toEntry(entry, space)) };
}

/** Applies a write to one key in a transaction that compares its `modRevision`, and otherwise reads the key. */
async function mutateIf<O extends Put | Delete>(
  core: ClientCore,
  space: KeySpace,
  label: string,
  operation: O,
  ifRevision: Revision,
  options: WriteOptions,
  session?: SessionIdentity,
): Promise<ResultOf<O['type']> | CompareFailed> {
  const { key } = operation.type === 'put' ? operation : operation.range;
  const compares = [{ target: 'mod', key, relation: '=', operand: ifRevision }] as const;
  const txn = { type: 'txn', compares, then: [operation], else: [rangeQuery({ key, end: null })] } as const;
  const { results, revision, succeeded } = await core.mutate(label, txn, options, session);
  const [step] = results;
  if (succeeded) return { ...step, revision } as ResultOf<O['type']>;
  return { ok: false, revision, current: toEntryOrNull(step?.type === 'range' ? step.entries[0] : null, space) };
}
