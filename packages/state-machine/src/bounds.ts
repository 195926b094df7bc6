// Limits and per-client quotas of the replicated state, in addition to the protocol's `limits`. They affect the result
// of applying an entry, so changing one requires a new command version.

import { FairShare, FlowShare } from '@conclave/formats';
import { type Flow, limits, ProtocolError } from '@conclave/protocol';

/** Upper bound on the encoded size of an entry, event or result, excluding keys and values. */
export const overheadBytes = 64;

/**
 * Maximum size of an election value. When a session ends, one entry publishes the successor's value for every election
 * that the session led, so these values must be small.
 */
export const maxElectionValueBytes = 4_096;

/** Maximum total size of the previous entries in one response. A single entry may exceed it. */
export const maxPreviousBytes = 1_638_400;

/**
 * Budget for the ranges and previous entries of one transaction. A range that exceeds it reports `more`. The first
 * entry may exceed it, so that every value can be read.
 */
export const maxTxnResponseBytes = 2_031_616;

/** Upper bound on the encoded size of a deletion event, excluding its key and the previous entry. */
export const deletionOverheadBytes = 8;

/**
 * Events of a revision, with their previous entries, that a member handles in one step. More are read in parts. That
 * step makes about seven copies, and no measurement of memory can interrupt it.
 */
export const maxWholeRevisionBytes = 4_194_304;

/** Previous entries of such a revision. Reading one can take a whole history block from disk. */
export const maxWholeRevisionReads = 1_024;

/** Maximum value bytes that one transaction's compares may read. Reading 1 MiB takes a few milliseconds. */
export const maxComparedBytes: number = limits.maxRaisedValueBytes;

/** Size of the stored documents, policies and releases that the review of one command reads. */
export const maxReviewedBytes = 4_194_304;

/** Size of the largest response that is cached for retries. */
export const maxCachedResponseBytes = 65_536;

/** Responses up to this size are always cached. The session window bounds their number. */
export const smallResponseBytes = 256;

/** Response cache budget per session. Beyond it, only a command's revision is cached. */
export const maxCachedBytesPerSession = 1_048_576;

/** Holders of one lock that get a `waitsFor`. Each costs a pass over the requests of its session. */
export const maxExplainedHolders = 16;

/** Lock requests of one session that can wait at a time. */
export const maxWaitingRequestsPerSession = 4_096;

/** The shortest lock delay after a process has exited. Its requests to other systems may still land. */
export const exitDelayMs = 500;

/** Holds in a lock delay. A revocation that would exceed this is rejected. */
const maxDelayedHolds = 100_000;

export const lostHoldBounds = {
  /** A week of cluster time. */
  ageMs: 604_800_000,
  /** The memory of a record with its explanation, and of each of its locks, apart from names and other texts. */
  recordBytes: 768,
  lockBytes: 256,
  /** A record counts as more than 1 KiB, so a namespace has fewer than 512. */
  namespaceBytes: 524_288,
  /** The principal that must give way first loses the records of its sessions that have more than this. */
  sessionBytes: 32_768,
  /** A record that is larger than this takes several turns when namespaces share a list. */
  turnBytes: 4_096,
  /** Beyond this, the largest namespace gives way. It is small enough for `estimateMemory` to leave it out. */
  totalBytes: 4_194_304,
  /** A session that loses more holds at once gets records for its oldest ones. */
  perCommand: 256,
} as const;

export const episodeBounds = {
  /** The size of an episode, apart from its names. */
  episodeBytes: 256,
  /** A namespace has about 100 episodes, and fewer than `lockStatsLimits.maxEpisodes`. */
  namespaceBytes: 32_768,
} as const;

/** Largest response that is cached in full for an idempotency key. */
export const maxIdempotentResponseBytes = 4_096;

/** How far emergency writes, such as rollbacks, can take a prefix beyond its quota. */
export const emergencyOverdraft = { keys: 128, bytes: 4_194_304 } as const;

/** Additional idempotency keys for operator commands, such as a revocation, a rollback or a compaction. */
export const reservedIdempotencyKeys = 1_024;

/** Maximum number of expired idempotency keys that one entry evicts. This takes about a millisecond. */
export const maxEvictionsPerEntry = 512;

/**
 * Cost of a lock claim against its session's `limits.maxLeaseChanges`. Ending a hold takes twice as long as deleting
 * a key, and an election also writes a key.
 */
export const lockWeight = 2;
export const electionWeight = 3;

/** Encoded size of all access rules together, except for blocks. */
export const maxRulesBytes = 1_048_576;

/** Existing keys that one `quotaSet` counts for new prefix quotas. */
export const keysCountedPerQuotaSet = 10_000;

/** Every command also counts this many, so that the count completes even if the admin's client has disconnected. */
export const keysCountedPerCommand = 64;

/** A lock with more holders than this sends no `contended` notifications. */
export const maxContendedNotifications = 64;

/** Maximum number of claims, holders and edges that the deadlock detector examines for one entry. */
export const maxDeadlockSteps = 10_000;

/** A search may always take this many steps. Further steps come out of a budget that all clients share. */
export const minDeadlockSteps = 256;

/** Refill rate of the shared budget. Searching at this rate takes about 5% of a core. */
export const deadlockStepsPerMs = 50;

/** Time that an empty budget takes to refill. */
export const deadlockBudgetMs = 1_000;

/**
 * How far a restore advances the revision. It exceeds what the old cluster can have used after the backup, and a safe
 * integer has room for about 8,000 restores.
 */
export const revisionsPerIncarnation: number = 2 ** 40;

/** Per-client usage of the shared tables. It is derived from the records, so it is the same on every member. */
export class Shares {
  readonly sessions: FlowShare = new FlowShare(limits.maxSessions);
  readonly leases: FlowShare = new FlowShare(limits.maxLeases);
  /** Requests that wait for locks. */
  readonly waiting: FlowShare = new FlowShare(limits.maxWaitingRequests);
  /** Revoked holds with a running lock delay, charged to the client that revoked them. */
  readonly delayed: FlowShare = new FlowShare(maxDelayedHolds);
  /** Estimated memory of sessions, their locks and their results. Only the leader limits it, before it proposes. */
  readonly sessionMemory: FairShare = new FairShare(Number.POSITIVE_INFINITY);
  /** The same for plain leases and idempotency keys. */
  readonly dataMemory: FairShare = new FairShare(Number.POSITIVE_INFINITY);
}

/** Ends every error that refuses a plain lease for lack of room. */
export const leaseAdvice =
  'Each key with a TTL takes a lease, so let keys that expire at about the same time share one';

/** Placeholder for commands without a client. Members always set the client on commands that use a quota. */
export const unknownFlow: Flow = { client: '', connection: 0 };

/** Throws LIMIT_EXCEEDED if the client has used up its share. `resource` is a plural noun for the error message. */
export function checkShare(share: FlowShare, flow: Flow, resource: string, slots = 1): void {
  if (share.hasRoom(flow, slots)) return;
  const { limit } = share;
  const message = `client ${flow.client} has used up its share of the ${limit} ${resource}`;
  throw new ProtocolError('LIMIT_EXCEEDED', message, 'not-applied', { limit });
}

/** The unreleased revoked holds that a session remembers. No quota counts them, so they must be few. */
export const maxRevokedHoldsPerSession = 16;
