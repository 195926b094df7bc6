import type { MemberId, Message as RaftMessage, SnapshotMeta, Term } from '@conclave/core';
import type { Endorsement, ErrorCode, Flow, Identity, LeaseId } from '@conclave/protocol';

/** Matches a response to its request. Unique across restarts of the sender. */
export type PeerRequestId = number;

/** A write that a follower sends to the leader. The response is `Proposed` or `Declined`. */
export interface Forward {
  readonly type: 'forward';
  readonly request: PeerRequestId;
  readonly identity: Identity;
  readonly author: string | null;
  readonly reason: string | null;
  readonly flow: Flow | null;
  /** See `Command`. The leader trusts it and the author, because the sender is a member. */
  readonly rulesIndex: number | null;
  /** The operation as the client encoded it. */
  readonly operation: Uint8Array;
}

/** The forwarded write is in the leader's log at this position. It may still be overwritten. */
export interface Proposed {
  readonly type: 'proposed';
  readonly request: PeerRequestId;
  readonly index: number;
  readonly term: number;
  /** Position of the write among the commands of the entry. */
  readonly position: number;
}

/** This attempt of the forwarded write did not reach the log, and never will. */
export interface Declined {
  readonly type: 'declined';
  readonly request: PeerRequestId;
  readonly code: ErrorCode;
}

/** A batch of lease renewals from the sender's clients. */
export interface Renew {
  readonly type: 'renew';
  readonly request: PeerRequestId;
  /** Requests the remaining times without renewing. */
  readonly isReadOnly: boolean;
  readonly leases: readonly LeaseId[];
}

/** The response to `Renew`. */
export interface Renewed {
  readonly type: 'renewed';
  readonly request: PeerRequestId;
  /** See `TtlCallback`. */
  readonly ttlsMs: readonly (number | null)[] | null;
}

/** A member's progress, broadcast once a second so that every member can report on the whole cluster. */
export interface Report {
  readonly type: 'report';
  readonly applied: number;
  readonly commit: number;
  readonly durable: number;
  /** Process ID, or 0 if there is none. */
  readonly pid: number;
  /** The highest command level that the sender supports. */
  readonly maxLevel: number;
  /** Free space is below the low-space watermark. */
  readonly diskLow: boolean;
}

/** Requests that the leader record a key whose proof the sender has verified. Repeated until the key is recorded. */
export interface Enroll {
  readonly type: 'enroll';
  readonly member: MemberId;
  readonly key: string;
  /** Ends with the sender's signature. */
  readonly endorsements: readonly Endorsement[];
}

/** The keys in the sender's member table. Sent to a peer whose `Report` shows that its table is older. */
export interface MemberKeys {
  readonly type: 'memberKeys';
  /** Log index of the table's last change. */
  readonly changedAt: number;
  readonly keys: readonly (readonly [MemberId, string])[];
}

/** The work that clients have caused on one member in about the last second. Sent ten times a second under load. */
export interface UsageReport {
  readonly type: 'usage';
  /** The client that caused the most work. */
  readonly top: string;
  /** Work of that client and of all clients, in microseconds. */
  readonly topUs: number;
  readonly totalUs: number;
  /** Up to two clients that have sent requests since the previous report. */
  readonly requesters: readonly string[];
}

/** A client's request to transfer leadership, forwarded to the leader. */
export interface TransferRequest {
  readonly type: 'transferRequest';
  readonly request: PeerRequestId;
  /** `null` selects the most up-to-date voter. */
  readonly to: MemberId | null;
}

/** The reasons why a leadership transfer fails. The numbers are part of the wire format: never renumber. */
export const transferFailures = {
  'not-leader': { number: 1, text: 'the member that received the request is not the leader' },
  transferring: { number: 2, text: 'a leadership transfer is already in progress' },
  'invalid-target': { number: 3, text: 'leadership can only be transferred to another voter that is up' },
  'transfer-timeout': { number: 4, text: 'the target did not take over within an election timeout' },
  'target-unreachable': { number: 5, text: 'the target is unreachable' },
  'target-behind': { number: 6, text: 'the target has not received or loaded its state yet' },
} as const;

export type TransferFailure = keyof typeof transferFailures;

export interface TransferResponse {
  readonly type: 'transferResponse';
  readonly request: PeerRequestId;
  /** `null` if the transfer succeeded. */
  readonly failure: TransferFailure | null;
}

/** An encoded `StatsUpdate`, broadcast once a second. */
export interface StatsReport {
  readonly type: 'stats';
  readonly update: Uint8Array;
}

/** Requests the receiver's details, such as its clients and alarms. */
export interface Inspect {
  readonly type: 'inspect';
  readonly request: PeerRequestId;
}

/** Requests the progress of the snapshots that the leader is sending. */
export interface InspectSnapshots {
  readonly type: 'inspectSnapshots';
  readonly request: PeerRequestId;
}

/** The response to either inspection, with an encoded `StatsResult`. */
export interface Inspected {
  readonly type: 'inspected';
  readonly request: PeerRequestId;
  readonly result: Uint8Array;
}

/** Offers a snapshot to a member that needs entries the leader has compacted. Safe to repeat. */
export interface SnapshotOffer {
  readonly type: 'snapshotOffer';
  readonly term: Term;
  readonly meta: SnapshotMeta;
}

export interface SnapshotChunk {
  readonly type: 'snapshotChunk';
  readonly id: string;
  readonly number: number;
  readonly bytes: Uint8Array;
}

/** All chunks were sent. */
export interface SnapshotEnd {
  readonly type: 'snapshotEnd';
  readonly id: string;
  readonly chunks: number;
}

/** The receiver's response to an offer, a chunk or the end. */
export interface SnapshotProgress {
  readonly type: 'snapshotProgress';
  readonly id: string;
  /** Number of the next chunk that the receiver expects. */
  readonly next: number;
  /** The snapshot is complete and durable, or the receiver does not need it. */
  readonly done: boolean;
  /** The reason why the receiver gave up, or `null`. */
  readonly failure: string | null;
}

export type PeerMessage =
  | { readonly type: 'raft'; readonly message: RaftMessage }
  | Forward
  | Proposed
  | Declined
  | Renew
  | Renewed
  | Report
  | Enroll
  | MemberKeys
  | UsageReport
  | TransferRequest
  | TransferResponse
  | StatsReport
  | Inspect
  | InspectSnapshots
  | Inspected
  | SnapshotOffer
  | SnapshotChunk
  | SnapshotEnd
  | SnapshotProgress;
