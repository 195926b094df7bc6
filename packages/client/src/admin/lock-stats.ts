// Every member keeps the lock statistics of the whole cluster in its memory, so these calls need no quorum. They take
// whole names, and return only what the caller's grants cover.
import type { LockFigures, LockKind, LockRequestEnd, LockSpan } from '@conclave/protocol';
import type { CallOptions } from '../call/call.ts';
import { toBytes, toText } from '../call/text.ts';
import type { Client } from '../client.ts';
import type { Key } from '../keys/key-space.ts';
import { queryStats } from './stats.ts';

interface TopLocksOptions extends CallOptions {
  readonly span: LockSpan;
  readonly prefix?: Key;
  /** Length of each list, at most 100. Default: 20. */
  readonly limit?: number;
}

type Ranked = LockFigures & { readonly kind: LockKind };

export interface TopLocks {
  /** Start of the figures: a little before the span's start, or later if the member has restarted. */
  readonly since: Date;
  readonly locks: readonly (Ranked & { readonly name: string; readonly nameBytes: Uint8Array })[];
  /** Totals of the names that are equal up to their last slash. */
  readonly prefixes: readonly (Ranked & { readonly prefix: string; readonly prefixBytes: Uint8Array })[];
}

export interface LockActivity {
  /** As in `TopLocks`. It does not limit `requests`. */
  readonly since: Date;
  /** `null` if the member remembers nothing about the lock. */
  readonly figures: LockFigures | null;
  /** Requests that have ended, newest first. `inspectLock` has the current ones. */
  readonly requests: readonly {
    readonly session: number;
    readonly owner: string | null;
    readonly process: string | null;
    readonly fence: number | null;
    readonly queuedAt: Date;
    readonly grantedAt: Date | null;
    readonly endedAt: Date;
    readonly end: LockRequestEnd;
  }[];
}

/** Ranks the locks and semaphores that had waiters by the total time waited, longest first. */
export async function topLocks(client: Client, options: TopLocksOptions): Promise<TopLocks> {
  const { limit = 20, prefix = '', span, ...call } = options;
  const top = await queryStats(client, { about: 'topLocks', span, prefix: toBytes(prefix, 'prefix'), limit }, call);
  return {
    since: new Date(top.sinceMs),
    locks: top.locks.map(({ figures, name: { kind, name } }) => ({
      kind,
      name: toText(name),
      nameBytes: name.slice(),
      ...figures,
    })),
    prefixes: top.prefixes.map(({ figures, name: { kind, name } }) => ({
      kind,
      prefix: toText(name),
      prefixBytes: name.slice(),
      ...figures,
    })),
  };
}

/** Returns a lock's recent requests, and its figures for `span`, by default an hour. */
export async function inspectLockActivity(
  client: Client,
  name: Key,
  options: CallOptions & { readonly kind?: LockKind; readonly span?: LockSpan } = {},
): Promise<LockActivity> {
  const { kind = 'lock', span = '1h', ...call } = options;
  const query = { about: 'lockActivity', span, name: { kind, name: toBytes(name, 'name') } } as const;
  const { figures, requests, sinceMs } = await queryStats(client, query, call);
  return {
    since: new Date(sinceMs),
    figures,
    requests: requests.map(({ endedMs, grantedMs, queuedMs, ...request }) => ({
      ...request,
      queuedAt: new Date(queuedMs),
      grantedAt: grantedMs === null ? null : new Date(grantedMs),
      endedAt: new Date(endedMs),
    })),
  };
}
