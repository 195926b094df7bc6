import type { Flow, LeaseId } from '@conclave/protocol';
import type { StoredRecord } from '../encoding/tables.ts';
import type { LockRequest } from '../locks/lock.ts';
import type { Version } from '../mvcc/version.ts';
import { type SortedMap, sortedMap } from '../sorted-map.ts';
import { ResponseRing } from './response-ring.ts';

/** A replicated TTL that keys can be attached to. A session is a lease with lock requests and cached responses. */
export class Lease implements StoredRecord {
  readonly table = 'lease';
  readonly id: LeaseId;
  readonly ttlMs: number;
  /** `leaseExpire` must match this number. Currently always 1. */
  readonly generation: number;
  /**
   * Checkpointed time left, from which a new leader starts its timer. `null` means the full TTL. The leader resets it
   * to `null` before confirming a renewal (docs/decisions/lease-checkpoints.md).
   */
  remainingMs: number | null;
  /** The client that created the lease. The lease and its lock requests count against this client's quotas. */
  readonly flow: Flow;
  /** The principal that created the lease, or `null` if the client had no credentials. Once set, it never changes. */
  owner: string | null = null;
  /** `null` for a plain lease. */
  readonly session: Session | null;

  /** Current puts of the attached keys. Election keys are not included, because they belong to the leader's hold. */
  readonly keys: Set<Version> = new Set();
  /** Total size of the events that deleting `keys` would produce. */
  keyEventBytes = 0;

  high = 0;
  low = 0;
  stored = false;

  constructor(
    id: LeaseId,
    ttlMs: number,
    generation: number,
    remainingMs: number | null,
    flow: Flow,
    session: Session | null,
  ) {
    this.id = id;
    this.ttlMs = ttlMs;
    this.generation = generation;
    this.remainingMs = remainingMs;
    this.flow = flow;
    this.session = session;
  }
}

export class Session {
  readonly secretHash: Uint8Array;
  readonly metadata: Readonly<Record<string, string>>;
  /** Epoch of the last resumption, initially 0. New commands with an older epoch are rejected. */
  epoch: number;

  /**
   * Waiting and granted lock requests, by sequence number. The client chooses those numbers, and could make all of them
   * collide in an `IdMap` or a `Map`.
   */
  readonly requests: SortedMap<number, LockRequest> = sortedMap();
  /** Upper bounds on the changes and event bytes needed to end all `requests`. */
  requestWeight = 0;
  requestEventBytes = 0;
  /** Number of queued or upgrading requests. */
  waiting = 0;

  readonly responses: ResponseRing;
  cachedBytes = 0;

  constructor(
    secretHash: Uint8Array,
    metadata: Readonly<Record<string, string>>,
    acknowledgedBelow: number,
    epoch: number,
  ) {
    this.secretHash = secretHash;
    this.metadata = metadata;
    this.responses = new ResponseRing(acknowledgedBelow);
    this.epoch = epoch;
  }

  /** The client will not retry lower sequence numbers, so their responses are no longer cached. */
  get acknowledgedBelow(): number {
    return this.responses.start;
  }
}

/** A lease that is known to be a session. */
export type SessionLease = Lease & { readonly session: Session };

export function isSession(lease: Lease | undefined | null): lease is SessionLease {
  return lease !== undefined && lease !== null && lease.session !== null;
}
