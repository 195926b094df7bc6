// Statistics about locks. Each member derives them from the entries that it applies. Only episodes are replicated.

import { author, count, Fence, LeaseId, wallTimeMs } from './fields.ts';
import { limits } from './limits.ts';
import { claimMode, LockName, process } from './operations/locks.ts';
import { list, nullable, struct, variantBy } from './schema/composites.ts';
import { boolean, bytes, choice, integer } from './schema/primitives.ts';
import type { Infer } from './schema/schema.ts';

export const lockStatsLimits = {
  /** With these lengths of its lists, a result fits in `wireLimits.maxStatsBytes`. */
  maxRanked: 100,
  maxHolders: 4,
  maxRequests: 50,
  maxEpisodes: 128,
  /** A wait of this length is part of an episode, even if it ends in a grant. */
  longWaitMs: 5_000,
} as const;

/** The last five minutes, hour or day. */
export type LockSpan = Infer<typeof LockSpan>;
export const LockSpan = choice({ '5m': 0, '1h': 1, '1d': 2 });

/** The holds of one process. `owner` and `process` are as in `LockWaiter`. */
export interface HolderFigures extends Infer<typeof HolderFigures> {}
export const HolderFigures = struct({ owner: author, process, holds: count, holdMs: count, maxHoldMs: count });

/**
 * Totals and maxima over a span. A wait or hold counts in full if it ended in the span. Current waits count too, and so
 * do the oldest current holds.
 */
export interface LockFigures extends Infer<typeof LockFigures> {}
export const LockFigures = struct({
  grants: count,
  /** Requests that had to queue. */
  waits: count,
  /** Requests that their client gave up. */
  timeouts: count,
  /** Holds that expired or were revoked. */
  losses: count,
  waitMs: count,
  maxWaitMs: count,
  holds: count,
  holdMs: count,
  maxHoldMs: count,
  /** The processes with the longest single holds, longest first. */
  holders: list<HolderFigures>(HolderFigures, lockStatsLimits.maxHolders),
});

/** The figures of a lock, or of all names that match a pattern. */
export interface RankedLock extends Infer<typeof RankedLock> {}
export const RankedLock = struct({ name: LockName, figures: LockFigures });

/** Why a request ended. `revoked` refers to the hold itself. `expired`, `closed` and `exited` refer to its session. */
export type LockRequestEnd = Infer<typeof LockRequestEnd>;
export const LockRequestEnd = choice({
  released: 0,
  revoked: 1,
  expired: 2,
  closed: 3,
  sessionRevoked: 4,
  'gave-up': 5,
  exited: 6,
});

/** A request that has ended. Its times are from the leader's wall clock. */
export interface EndedLockRequest extends Infer<typeof EndedLockRequest> {}
export const EndedLockRequest = struct({
  session: LeaseId,
  owner: author,
  process,
  /** `null` if the request was never granted. */
  fence: nullable(Fence),
  queuedMs: wallTimeMs,
  grantedMs: nullable(wallTimeMs),
  endedMs: wallTimeMs,
  end: LockRequestEnd,
});

/** A hold that requests waited for. `heldMs` is its age when the last of them was seen. */
export interface EpisodeHolder extends Infer<typeof EpisodeHolder> {}
export const EpisodeHolder = struct({ owner: author, process, mode: claimMode, heldMs: count });

/** A time in which requests for a lock, or for the locks of one pattern, timed out or waited for long. */
export interface ContentionEpisode extends Infer<typeof ContentionEpisode> {}
export const ContentionEpisode = struct({
  /** Unique in its namespace. */
  id: count,
  /** The lock whose requests suffered most. */
  lock: LockName,
  /** The names of all its locks, with `*` for the parts that vary. `null` if only `lock` suffered. */
  pattern: nullable(bytes(1, limits.maxLockNameBytes)),
  /** The start of its first wait, and the end of its last one so far. */
  sinceMs: wallTimeMs,
  untilMs: wallTimeMs,
  isOngoing: boolean,
  timeouts: count,
  /** Long waits that have ended, but not in a timeout. */
  longWaits: count,
  /** Long waits that had not ended at `untilMs`. */
  waiting: count,
  maxWaitMs: count,
  /** The longest hold of `lock` that a request waited for. `null` if there was none, as during a lock delay. */
  holder: nullable(EpisodeHolder),
});

const episodes = list<ContentionEpisode>(ContentionEpisode, lockStatsLimits.maxEpisodes);

/** Selects the episodes of one namespace whose locks the sender may read. An empty namespace is the root. */
export interface EpisodesQuery extends Infer<typeof EpisodesQuery> {}
export const EpisodesQuery = variantBy('about', 'episodes', 9, { namespace: bytes(0, limits.maxNamespaceBytes) });

/** Newest first. */
export interface EpisodesResult extends Infer<typeof EpisodesResult> {}
export const EpisodesResult = variantBy('about', 'episodes', 9, { episodes });

/** Selects the episodes of all namespaces that had not ended by `sinceMs`. Needs protocol version 2. */
export interface RecentEpisodesQuery extends Infer<typeof RecentEpisodesQuery> {}
export const RecentEpisodesQuery = variantBy('about', 'recentEpisodes', 10, { sinceMs: wallTimeMs });

/** Only those whose locks the sender may read. If there are too many, the namespaces get equal shares. */
export interface RecentEpisodesResult extends Infer<typeof RecentEpisodesResult> {}
export const RecentEpisodesResult = variantBy('about', 'recentEpisodes', 10, { episodes });

/** Ranks the locks and patterns that had waiters, and that the sender may read, by `waitMs`. */
export interface TopLocksQuery extends Infer<typeof TopLocksQuery> {}
export const TopLocksQuery = variantBy('about', 'topLocks', 4, {
  span: LockSpan,
  prefix: bytes(0, limits.maxLockNameBytes),
  limit: integer(1, lockStatsLimits.maxRanked),
});

export interface TopLocksResult extends Infer<typeof TopLocksResult> {}
export const TopLocksResult = variantBy('about', 'topLocks', 4, {
  /** Start of the figures. */
  sinceMs: wallTimeMs,
  locks: list<RankedLock>(RankedLock, lockStatsLimits.maxRanked),
  patterns: list<RankedLock>(RankedLock, lockStatsLimits.maxRanked),
});

/** Asks for the recent use of one lock. A lock that the sender may not read looks unused. */
export interface LockActivityQuery extends Infer<typeof LockActivityQuery> {}
export const LockActivityQuery = variantBy('about', 'lockActivity', 5, { span: LockSpan, name: LockName });

export interface LockActivityResult extends Infer<typeof LockActivityResult> {}
export const LockActivityResult = variantBy('about', 'lockActivity', 5, {
  /** Start of the figures. */
  sinceMs: wallTimeMs,
  figures: nullable(LockFigures),
  /** Newest first. */
  requests: list<EndedLockRequest>(EndedLockRequest, lockStatsLimits.maxRequests),
  /** The episodes of the lock and of its pattern, newest first. */
  episodes,
});
