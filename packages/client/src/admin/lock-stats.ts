// Every member keeps the lock statistics of the whole cluster in its memory, so these calls need no quorum. They take
// whole names, and return only what the caller's grants cover.

import { ConclaveError, toBytes, toText } from '@conclave/formats';
import type {
  ContentionEpisode,
  LockFigures,
  LockKind,
  LockRequestEnd,
  LockSpan,
  RankedLock,
} from '@conclave/protocol';
import type { CallOptions } from '../call/call.ts';
import type { Client } from '../client.ts';
import type { Key } from '../entries/key-space.ts';
import { listNamespaces } from './namespaces.ts';
import { queryStats } from './stats.ts';

interface TopLocksOptions extends CallOptions {
  readonly span: LockSpan;
  readonly prefix?: Key;
  /** Length of each list, at most 100. Default: 20. */
  readonly limit?: number;
}

type Ranked = LockFigures & { readonly kind: LockKind };

export interface TopLocks {
  /** Start of the figures: a little before the span's start, or later if all members have restarted. */
  readonly since: Date;
  readonly locks: readonly (Ranked & { readonly name: string; readonly nameBytes: Uint8Array })[];
  /** Totals of the names that differ only in their IDs, for which a pattern has `*`. */
  readonly patterns: TopLocks['locks'];
}

/** A time in which requests timed out or waited for long. `name` is the lock whose requests suffered most. */
export interface Episode extends Omit<ContentionEpisode, 'id' | 'lock' | 'pattern' | 'sinceMs' | 'untilMs'> {
  readonly kind: LockKind;
  readonly name: string;
  /** `null` if no other lock suffered. */
  readonly pattern: string | null;
  readonly since: Date;
  /** The end of the last wait so far. */
  readonly until: Date;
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
  /** The episodes of the lock and of its pattern, newest first. */
  readonly episodes: readonly Episode[];
}

/** Ranks the locks and semaphores that had waiters by the total time waited, longest first. */
export async function topLocks(client: Client, options: TopLocksOptions): Promise<TopLocks> {
  const { limit = 20, prefix = '', span, ...call } = options;
  const top = await queryStats(client, { about: 'topLocks', span, prefix: toBytes(prefix, 'prefix'), limit }, call);
  return { since: new Date(top.sinceMs), locks: top.locks.map(toRanked), patterns: top.patterns.map(toRanked) };
}

/** Returns a lock's recent requests, and its figures for `span`, by default an hour. */
export async function inspectLockActivity(
  client: Client,
  name: Key,
  options: CallOptions & { readonly kind?: LockKind; readonly span?: LockSpan } = {},
): Promise<LockActivity> {
  const { kind = 'lock', span = '1h', ...call } = options;
  const query = { about: 'lockActivity', span, name: { kind, name: toBytes(name, 'name') } } as const;
  const { episodes, figures, requests, sinceMs } = await queryStats(client, query, call);
  return {
    since: new Date(sinceMs),
    figures,
    requests: requests.map(({ endedMs, grantedMs, queuedMs, ...request }) => ({
      ...request,
      queuedAt: new Date(queuedMs),
      grantedAt: grantedMs === null ? null : new Date(grantedMs),
      endedAt: new Date(endedMs),
    })),
    episodes: episodes.map(toEpisode),
  };
}

/** Returns the recorded episodes of a namespace, newest first. An empty string selects the root. */
export async function listEpisodes(client: Client, namespace: string, options: CallOptions = {}): Promise<Episode[]> {
  const query = { about: 'episodes', namespace: toBytes(namespace, 'namespace') } as const;
  return (await queryStats(client, query, options)).episodes.map(toEpisode);
}

/** Returns the episodes of all namespaces that had not ended by `since`, up to `lockStatsLimits.maxEpisodes`. */
export async function listRecentEpisodes(client: Client, since: Date, options: CallOptions = {}): Promise<Episode[]> {
  try {
    const query = { about: 'recentEpisodes', sinceMs: Math.max(0, since.getTime()) } as const;
    return (await queryStats(client, query, options)).episodes.map(toEpisode);
  } catch (error) {
    if (!ConclaveError.is(error, 'INVALID_ARGUMENT')) throw error;
    // A member that speaks protocol version 1 lacks the query.
    const created = await listNamespaces(client, { ...options, consistency: 'local' });
    const prefixes = ['', ...created.map(({ prefix }) => prefix)];
    const lists = await Promise.all(prefixes.map(async (prefix) => listEpisodes(client, prefix, options)));
    return lists.flat().filter(({ isOngoing, until }) => isOngoing || until >= since);
  }
}

function toRanked({ figures, name: { kind, name } }: RankedLock): TopLocks['locks'][number] {
  return { kind, name: toText(name), nameBytes: name.slice(), ...figures };
}

function toEpisode({ id: _id, lock, pattern, sinceMs, untilMs, ...figures }: ContentionEpisode): Episode {
  const names = { kind: lock.kind, name: toText(lock.name), pattern: pattern && toText(pattern) };
  return { ...names, since: new Date(sinceMs), until: new Date(untilMs), ...figures };
}
