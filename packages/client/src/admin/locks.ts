import type {
  LockDescription,
  LockHolder,
  LockKind,
  LockName,
  LockRequestId,
  LockSummary,
  LockWaiter,
  PastHold,
} from '@conclave/protocol';
import {
  boolean,
  check,
  checkOptions,
  integer,
  needsValue,
  object,
  oneOf,
  type Rules,
  textOrBytes,
} from '../argument.ts';
import { type CallOptions, callRules, type WriteOptions, writeRules } from '../call.ts';
import { type Client, checkClient } from '../client.ts';
import type { Key } from '../keys/key-space.ts';
import { toBytes, toText } from '../text.ts';

export interface LockRequestInfo extends LockRequestId {
  readonly mode: 'exclusive' | 'shared' | 'permits';
  /** Permits; 1 of a lock. */
  readonly count: number;
  /** By the leader's wall clock: of the request; of a holder, of the grant. */
  readonly since: Date;
}

export interface LockWaiterInfo extends LockRequestInfo {
  /** The higher, the sooner. */
  readonly priority: number;
}

export interface LockHolderInfo extends LockRequestInfo {
  readonly fence: number;
  /** Null: it holds. Else the hold has ended in disorder, and its place is kept for so long from `since`. */
  readonly delayMs: number | null;
}

export interface PastHoldInfo extends LockRequestId {
  readonly fence: number;
  readonly since: Date;
  readonly until: Date;
  readonly end: 'released' | 'broken' | 'expired' | 'closed' | 'revoked';
}

export interface LockInfo {
  readonly kind: LockKind;
  /** The name as text. If it is not valid UTF-8, this has replacement characters: use `nameBytes`. */
  readonly name: string;
  readonly nameBytes: Uint8Array;
  /** Of a semaphore in use; else null. */
  readonly permits: number | null;
  readonly holding: number;
  /** The first thousand, by fence. */
  readonly holders: readonly LockHolderInfo[];
  readonly waiting: number;
  /** The first thousand, in the order of their turns. */
  readonly queue: readonly LockWaiterInfo[];
  /** The last eight holds that have ended, the latest first, as long as the lock is among the thousand that were used last. */
  readonly past: readonly PastHoldInfo[];
}

export interface LockListing {
  readonly kind: LockKind;
  /** As in `LockInfo`. */
  readonly name: string;
  readonly nameBytes: Uint8Array;
  readonly holder: LockHolderInfo | null;
  readonly holding: number;
  readonly waiting: number;
  readonly delayed: boolean;
}

export interface KindOptions extends CallOptions {
  /** `lock` without a word. */
  readonly kind?: LockKind;
}

export interface ListLocksOptions extends KindOptions {
  /** Only what follows this name. */
  readonly after?: Key;
}

export interface BreakOptions extends KindOptions, WriteOptions {
  /** Of the hold, as `inspectLock` shows it: a later one is not ended. */
  readonly fence: number;
  /** Of several with this fence only the one of this request. */
  readonly holder?: LockRequestId;
  /** The next one is granted at once, and only the fence protects what was held. Else the holder's ttl is waited out. */
  readonly now?: boolean;
}

const kindRules: Rules<KindOptions> = { ...callRules, kind: oneOf('lock', 'election', 'semaphore') };
const listRules: Rules<ListLocksOptions> = { ...kindRules, after: textOrBytes };
const breakRules: Rules<BreakOptions> = {
  ...kindRules,
  ...writeRules,
  fence: needsValue(integer(1)),
  holder: needsValue(object),
  now: boolean,
};

export interface Broken {
  /** False: nobody holds it under this fence. */
  readonly broken: boolean;
  /** Nobody is granted for so long. */
  readonly delayMs: number;
}

/** Who holds it, who waits, who held it before. Names are whole: a namespace adds nothing. */
export async function inspectLock(client: Client, name: Key, options: KindOptions = {}): Promise<LockInfo> {
  checkClient(client);
  checkOptions(options, kindRules);
  const { kind = 'lock', ...call } = options;
  const lockName = { kind, name: toBytes(name, 'name') };
  const { lock } = await client.perform({ type: 'lock', name: lockName }, call);
  return infoOf(lock);
}

/** Everything that is held, awaited or delayed, in the order of names; fetched a thousand at a time. */
export async function* listLocks(
  client: Client,
  options: ListLocksOptions = {},
): AsyncGenerator<LockListing, void, void> {
  checkClient(client);
  checkOptions(options, listRules);
  const { after: behind, kind = 'lock', ...call } = options;
  let after: Uint8Array | null = behind === undefined ? null : toBytes(behind, 'after');
  for (;;) {
    const operation = { type: 'locks', kind, after, limit: 0 } as const;
    const page: { readonly locks: readonly LockSummary[]; readonly more: boolean } = await client.perform(
      operation,
      call,
    );
    for (const summary of page.locks) yield listingOf(summary);
    after = page.locks.at(-1)?.name.name ?? null;
    if (!page.more || after === null) return;
  }
}

/** Ends somebody else's hold. Its holder is told, with the reason, and its signal aborts. */
export async function breakLock(client: Client, name: Key, options: BreakOptions): Promise<Broken> {
  checkClient(client);
  checkOptions(options, breakRules);
  const { fence, holder = null, kind = 'lock', now = false, ...call } = options;
  check('fence', fence, breakRules.fence);
  const lock = { kind, name: toBytes(name, 'name') };
  const { broken, delayMs } = await client.perform({ type: 'lockBreak', name: lock, fence, holder, now }, call);
  return { broken, delayMs };
}

function infoOf({ holders, holding, limit, name, past, queue, waiting }: LockDescription): LockInfo {
  return {
    ...nameOf(name),
    permits: limit,
    holding,
    holders: holders.map(holderOf),
    waiting,
    queue: queue.map((waiter) => ({ ...requestOf(waiter), priority: waiter.priority })),
    past: past.map(pastOf),
  };
}

function listingOf({ delayed, holder, holding, name, waiting }: LockSummary): LockListing {
  const first = holder === null ? null : holderOf(holder);
  return { ...nameOf(name), holder: first, holding, waiting, delayed };
}

function nameOf({ kind, name }: LockName): Pick<LockInfo, 'kind' | 'name' | 'nameBytes'> {
  return { kind, name: toText(name), nameBytes: name.slice() };
}

function holderOf({ delayMs, fence, ...waiter }: LockHolder): LockHolderInfo {
  return { ...requestOf(waiter), fence, delayMs };
}

function requestOf({ count, mode, sequence, session, sinceWallMs }: Omit<LockWaiter, 'priority'>): LockRequestInfo {
  return { session, sequence, mode, count, since: new Date(sinceWallMs) };
}

function pastOf({ end, endedWallMs, fence, sequence, session, sinceWallMs }: PastHold): PastHoldInfo {
  return { session, sequence, fence, since: new Date(sinceWallMs), until: new Date(endedWallMs), end };
}
