import type { Flow, LeaseId } from '@conclave/protocol';
import type { StoredRecord } from '../checkpoint/table.ts';
import type { Hash64 } from '../encoding/hash.ts';
import { itemBytes } from '../item-bytes.ts';
import { SessionLocks } from '../locks/lock.ts';
import type { Version } from '../mvcc/version.ts';
import { ResponseRing } from './response-ring.ts';

/** A replicated TTL that keys can be attached to. A session is a lease with lock requests and cached responses. */
export class Lease implements StoredRecord {
  readonly table = 'leases';
  checksum: Hash64 | null = null;
  readonly id: LeaseId;
  /** Only `sessionExtend` changes it, and it never shrinks. */
  ttlMs: number;
  /**
   * Checkpointed time left, from which a new leader starts its timer. `null` means the full TTL. The leader resets it
   * to `null` before confirming a renewal (docs/decisions/lease-checkpoints.md).
   */
  remainingMs: number | null;
  /** The client that created the lease. The lease and its lock requests count against this client's quotas. */
  readonly flow: Flow;
  /** The principal that created the lease, or `null` if the client had no credentials. Once set, it never changes. */
  owner: string | null;
  /** `null` for a plain lease. */
  readonly session: Session | null;

  /** Current puts of the attached keys. Election keys are not included, because they belong to the leader's hold. */
  readonly keys: Set<Version> = new Set();
  /** Total size of the events that deleting `keys` would produce. */
  keyEventBytes = 0;

  constructor(lease: LeaseFields) {
    this.id = lease.id;
    this.ttlMs = lease.ttlMs;
    this.remainingMs = lease.remainingMs;
    this.flow = lease.flow;
    this.owner = lease.owner;
    this.session = lease.session === null ? null : new Session(lease.id, lease.session);
  }
}

interface LeaseFields extends Omit<Lease, keyof StoredRecord | 'session' | 'keys' | 'keyEventBytes'> {
  readonly session: SessionFields | null;
}

export type SessionFields = Pick<Session, 'secretHash' | 'metadata' | 'epoch' | 'cutOff' | 'revoked'>;

export class Session extends SessionLocks {
  readonly secretHash: Uint8Array;
  /** The encoded labels, with one character per byte. */
  readonly metadata: string;
  /** Epoch of the last resumption, initially 0. New commands with an older epoch are rejected. */
  epoch: number;
  /** Why a member has cut the client off. `null` if none has since the last resumption. */
  cutOff: string | null;
  /** Sequence numbers of the latest holds that were revoked, and that the client has not released. `null` if none. */
  revoked: readonly number[] | null;
  readonly responses: ResponseRing;
  cachedBytes = 0;

  constructor(id: LeaseId, { cutOff, epoch, metadata, revoked, secretHash }: SessionFields) {
    super();
    this.secretHash = secretHash;
    this.metadata = metadata;
    this.responses = new ResponseRing(id);
    this.epoch = epoch;
    this.cutOff = cutOff;
    this.revoked = revoked;
  }

  /** The client will not retry lower sequence numbers, so their responses are no longer cached. */
  get acknowledgedBelow(): number {
    return this.responses.start;
  }
}

/**
 * A session pays in advance for the responses to its first so many unacknowledged commands. It can therefore always
 * delete, even if its client or the cluster has no memory left.
 */
export const prepaidResponses = 4;

/** Estimates the memory of a lease or session, without its keys, its locks and the responses that are not prepaid. */
export function bytesOfLease({ flow, session }: Lease): number {
  // The owner's name is about as long as the client's.
  const bytes = itemBytes.lease + 2 * flow.client.length;
  if (session === null) return bytes;
  const responseBytes = prepaidResponses * itemBytes.response + session.responses.capacity * itemBytes.responseSlot;
  return bytes + itemBytes.lease + session.metadata.length + responseBytes;
}

/** A lease that is known to be a session. */
export type SessionLease = Lease & { readonly session: Session };

export function isSession(lease: Lease | undefined | null): lease is SessionLease {
  return lease !== undefined && lease !== null && lease.session !== null;
}
