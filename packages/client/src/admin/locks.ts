import {
  boolean,
  check,
  checkArgumentCount,
  checkOptions,
  checkRequestId,
  integer,
  needsValue,
  object,
  oneOf,
  type Rules,
  textOrBytes,
  toText,
} from '@conclave/formats';
import type {
  LockDescription,
  LockHolder,
  LockKind,
  LockListResult,
  LockName,
  LockSummary,
  LockWaiter,
} from '@conclave/protocol';
import { type CallOptions, callRules, type WriteOptions, writeRules } from '../call/call.ts';
import type { Client } from '../client.ts';
import { getInternals } from '../client-handle.ts';
import type { Key, KeySpace } from '../entries/key-space.ts';
import { perform } from './perform.ts';

/** Identifies a lock request, and the hold that results from it. */
export interface LockRequestId {
  readonly session: number;
  readonly sequence: number;
}

/** A lock request. */
export interface LockRequestInfo extends LockRequestId {
  /** The principal of the session, or `null` if its client had no credentials. */
  readonly owner: string | null;
  /**
   * The host, PID and program that the session names. `null` if it names none, or if it is another principal's and
   * you may neither revoke the lock nor read sessions.
   */
  readonly process: string | null;
  readonly mode: 'exclusive' | 'shared' | 'permits';
  /** Number of permits. Always 1 for a lock. */
  readonly count: number;
  /** When the request was queued or, for a holder, granted, by the leader's wall clock. */
  readonly since: Date;
}

/** A queued lock request. */
export interface LockWaiterInfo extends LockRequestInfo {
  /** Higher priorities are granted first. */
  readonly priority: number;
}

/** A granted lock request. */
export interface LockHolderInfo extends LockRequestInfo {
  readonly fence: number;
  /** For a lost hold, the milliseconds from `since` until the next grant. `null` while the lock is held. */
  readonly delayMs: number | null;
  /**
   * Up to eight locks and semaphores that the holder's session is queued for, if they are in the namespace and you
   * may read them. Only `inspectLock` fills this in, for the first 16 holders.
   */
  readonly waitsFor: readonly { readonly kind: LockKind; readonly name: string }[];
}

/** The result of `inspectLock`. */
export interface LockInfo {
  readonly kind: LockKind;
  /** The name as text. If it is not valid UTF-8, this has replacement characters: use `nameBytes`. */
  readonly name: string;
  readonly nameBytes: Uint8Array;
  /** Total permits of a semaphore that is in use, otherwise `null`. */
  readonly permits: number | null;
  /** Number of holders. */
  readonly holding: number;
  /** The first 1,000 holders, ordered by fence. */
  readonly holders: readonly LockHolderInfo[];
  /** Number of waiting requests. */
  readonly waiting: number;
  /** The first 1,000 waiting requests, in queue order. */
  readonly queue: readonly LockWaiterInfo[];
}

/** A summary of one lock, from `listLocks`. */
export interface LockListing {
  readonly kind: LockKind;
  /** The name as text. If it is not valid UTF-8, this has replacement characters: use `nameBytes`. */
  readonly name: string;
  readonly nameBytes: Uint8Array;
  readonly holder: LockHolderInfo | null;
  readonly holding: number;
  readonly waiting: number;
  readonly delayed: boolean;
}

/** Options for `inspectLock`. */
export interface InspectLockOptions extends CallOptions {
  /** Whether the name is that of a `lock`, an `election` or a `semaphore`. Default: `lock`. */
  readonly kind?: LockKind;
}

/** Options for `listLocks`. */
export interface ListLocksOptions extends InspectLockOptions {
  /** Lists only names that sort after this one. Default: all names. */
  readonly after?: Key;
  /** Lists only names that start with this, so a grant on the prefix is enough. Default: all names. */
  readonly prefix?: Key;
}

/** Options for `revokeLock`. */
export interface RevokeLockOptions extends InspectLockOptions, WriteOptions {
  /** The fence of the hold to revoke, from `inspectLock`. A later hold is not affected. */
  readonly fence: number;
  /** Selects one holder if several have the same fence. By default, the fence alone selects it. */
  readonly holder?: LockRequestId;
  /**
   * Grants the lock again immediately instead of after the holder's TTL. The old holder may not know yet, so only
   * fencing protects the resource. Default: `false`.
   */
  readonly now?: boolean;
}

const kindRules: Rules<InspectLockOptions> = { ...callRules, kind: oneOf('lock', 'election', 'semaphore') };
const listRules: Rules<ListLocksOptions> = {
  ...kindRules,
  after: needsValue(textOrBytes),
  prefix: needsValue(textOrBytes),
};
const revokeRules: Rules<RevokeLockOptions> = {
  ...kindRules,
  ...writeRules,
  fence: needsValue(integer(1)),
  holder: needsValue(object),
  now: boolean,
};

/** The result of `revokeLock`. */
export interface RevokeLockResult {
  /** `false` if no hold has this fence. */
  readonly revoked: boolean;
  /** Milliseconds until the lock can be granted again. */
  readonly delayMs: number;
}

/** Returns the holders and waiters of a lock. */
export async function inspectLock(client: Client, name: Key, options: InspectLockOptions = {}): Promise<LockInfo> {
  checkArgumentCount('inspectLock', arguments, 3);
  checkOptions(options, kindRules);
  const { kind = 'lock', ...call } = options;
  const { space } = getInternals(client);
  const lockName = { kind, name: space.lockName(name) };
  const { lock } = await perform(client, { type: 'lock', name: lockName }, call);
  return toLockInfo(lock, space);
}

/** Yields every lock in the namespace that is held, awaited or delayed, in name order, fetching 1,000 at a time. */
export async function* listLocks(
  client: Client,
  options: ListLocksOptions = {},
): AsyncGenerator<LockListing, void, void> {
  checkArgumentCount('listLocks', arguments, 2);
  checkOptions(options, listRules);
  const { after: start, kind = 'lock', prefix: text = '', ...call } = options;
  const { space } = getInternals(client);
  const prefix = text.length === 0 && space.hasReservedKeys ? null : space.lockName(text, 'prefix');
  let after: Uint8Array | null = start === undefined ? null : space.lockName(start, 'after');
  for (;;) {
    const page: LockListResult = await perform(client, { type: 'locks', kind, after, limit: 0, prefix }, call);
    for (const summary of page.locks) yield toListing(summary, space);
    after = page.locks.at(-1)?.name.name ?? null;
    if (!page.more || after === null) return;
  }
}

/** Revokes a hold. The holder's signal aborts with an error that includes `reason`. */
export async function revokeLock(client: Client, name: Key, options: RevokeLockOptions): Promise<RevokeLockResult> {
  checkArgumentCount('revokeLock', arguments, 3);
  checkOptions(options, revokeRules);
  const { fence, holder = null, kind = 'lock', now = false, ...call } = options;
  check('fence', fence, revokeRules.fence);
  if (holder !== null) checkRequestId('holder', holder);
  const lock = { kind, name: getInternals(client).space.lockName(name) };
  const { revoked, delayMs } = await perform(client, { type: 'lockRevoke', name: lock, fence, holder, now }, call);
  return { revoked, delayMs };
}

function toLockInfo({ holders, holding, limit, name, queue, waiting }: LockDescription, space: KeySpace): LockInfo {
  return {
    ...toNameFields(name, space),
    permits: limit,
    holding,
    holders: holders.map((holder) => toHolder(holder, space)),
    waiting,
    queue: queue.map((waiter) => ({ ...toRequest(waiter), priority: waiter.priority })),
  };
}

function toListing({ delayed, holder, holding, name, waiting }: LockSummary, space: KeySpace): LockListing {
  const first = holder === null ? null : toHolder(holder, space);
  return { ...toNameFields(name, space), holder: first, holding, waiting, delayed };
}

export function toNameFields({ kind, name }: LockName, space: KeySpace): Pick<LockInfo, 'kind' | 'name' | 'nameBytes'> {
  const nameBytes = space.stripPrefix(name);
  return { kind, name: toText(nameBytes), nameBytes };
}

function toHolder({ delayMs, fence, waitsFor, ...waiter }: LockHolder, space: KeySpace): LockHolderInfo {
  const awaited = waitsFor
    .filter(({ name }) => space.contains(name))
    .map(({ kind, name }) => ({ kind, name: toText(space.stripPrefix(name)) }));
  return { ...toRequest(waiter), fence, delayMs, waitsFor: awaited };
}

function toRequest({
  count,
  mode,
  owner,
  process,
  sequence,
  session,
  sinceWallMs,
}: Omit<LockWaiter, 'priority'>): LockRequestInfo {
  return { session, sequence, owner, process, mode, count, since: new Date(sinceWallMs) };
}
