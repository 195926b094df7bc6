import type { Index, MemberId, Message as RaftMessage, Term } from '@conclave/core';
import {
  boolean,
  converted,
  type Field,
  type Fields,
  hex,
  list,
  nullable,
  object,
  oneOf,
  optional,
  pair,
  string,
  uint,
  uintBelow,
  type Variant,
  variants,
  bytes as view,
} from '@conclave/formats/fields';
import { errorCodes, limits, maxEntryCommands, type Permission, wireLimits } from '@conclave/protocol';
import { bounds } from '../settings.ts';

/** Matches a response to its request. Unique across restarts of the sender. */
export type PeerRequestId = number;

/** The reasons why a leadership transfer fails. */
export const transferFailures = {
  'not-leader': 'the member that received the request is not the leader',
  transferring: 'a leadership transfer is already in progress',
  'invalid-target': 'leadership can only be transferred to another voter that is up',
  'transfer-timeout': 'the target did not take over within an election timeout',
  'target-unreachable': 'the target is unreachable',
  'target-behind': 'the target has not received or loaded its state yet',
} as const;

export type TransferFailure = keyof typeof transferFailures;

/** The reasons why a leader transfers leadership. */
export const transferCauses = { requested: true, shutdown: true, leaving: true, diskLow: true, diskStalled: true };

export type TransferCause = keyof typeof transferCauses;

/** Bytes that are copied, so that a handler can keep them without retaining the frame. Bulk data stays a `view`. */
const bytes = converted<Uint8Array, Uint8Array>(
  view,
  (value) => value,
  (stored) => stored.slice(),
);
const keyOf = <Key extends string>(table: Readonly<Record<Key, unknown>>): Field<Key> =>
  oneOf(...(Object.keys(table) as Key[]));
const request: Field<PeerRequestId> = uint;
const member = uint as Field<MemberId>;
const term = uint as Field<Term>;
const index = uint as Field<Index>;
const members = list(member);
const position = object({ index, term });
const range = object({ key: bytes, end: nullable(bytes) });
const grant = object({ permission: string as Field<Permission>, range: nullable(range) });

const envelope = { from: member, to: member, term };

/** `@conclave/core` documents these messages. The two that are missing have a fixed layout in codec.ts. */
const raftMessage: Field<RaftMessage> = variants({
  preVote: { ...envelope, campaignTerm: term, lastIndex: index, lastTerm: term, transfer: boolean },
  preVoteResponse: { ...envelope, campaignTerm: term, granted: boolean },
  vote: { ...envelope, lastIndex: index, lastTerm: term, transfer: boolean },
  voteResponse: { ...envelope, granted: boolean },
  appendRejected: { ...envelope, rejected: index, hintIndex: index, hintTerm: term },
  heartbeat: { ...envelope, commit: index, readSequence: uint },
  heartbeatResponse: { ...envelope, readSequence: uint, canLead: boolean, hasWaiters: boolean },
  commitNotice: { ...envelope, commit: index },
  readIndexRequest: { ...envelope, request: uint },
  readIndexResponse: { ...envelope, request: uint, index },
  timeoutNow: { ...envelope, lastIndex: index },
} satisfies Record<Exclude<RaftMessage['type'], 'append' | 'appendAccepted'>, Fields>);

/** The messages between members, by type. All names are part of the wire format: never rename one. */
export const packedMessages = {
  raft: { message: raftMessage },

  /**
   * A write that a follower sends to the leader, as an encoded `Command`. The leader trusts its author and rules index,
   * because the sender is a member. The response is `proposed` or `declined`.
   */
  forward: { request, command: view },
  /** The forwarded write is in the leader's log, at this position of this entry. It may still be overwritten. */
  proposed: { request, index, term, position: uintBelow(maxEntryCommands) },
  /** This attempt of the forwarded write did not reach the log, and never will. */
  declined: { request, code: keyOf(errorCodes), message: string },

  /** The lease renewals of one client request, and the holds to check. With `isReadOnly`, it renews nothing. */
  renew: {
    request,
    isReadOnly: boolean,
    leases: list(uint),
    holds: list(object({ session: uint, sequence: uint, fence: uint })),
  },
  /** The response to `renew`. See `RenewalCallback`. */
  renewed: {
    request,
    ttlsMs: nullable(list(nullable(uint))),
    lost: list(uint),
    /** Members of level 2 omit it. */
    isReprieve: optional(boolean),
  },

  /** A member's progress, broadcast once a second so that every member can report on the whole cluster. */
  report: {
    applied: uint,
    commit: uint,
    durable: uint,
    /** Process ID, or 0 if there is none. */
    pid: uint,
    /** The sender's Conclave version, such as `1.2.0`. Empty if it has no host process. */
    release: string,
    /** The newest level that the sender supports. */
    maxLevel: uint,
    /** Free space is below the low-space watermark. */
    diskLow: boolean,
    /** Free space above that watermark, or `null` if it is unknown. Members of level 1 omit it. */
    diskRoomBytes: optional(uint),
    /** The largest state that the sender has memory for, by the estimate. */
    capacityBytes: uint,
    /** Replaces `capacityBytes` while the sender's measured memory is high. */
    loweredCapacityBytes: nullable(uint),
    /** Open connections of the client protocol. */
    connections: uint,
    /** The sender's `LockStats.sinceMs`. */
    lockStatsSinceMs: uint,
    /** The sender is about to stop. */
    isStopping: boolean,
    /** The latest digests of the sender's state, oldest first. */
    digests: list(object({ index: uint, term: uint, digest: hex(24) }), bounds.reportedDigests),
  },
  /** Asks for a `report` with a fresh digest, because a snapshot or backup is waiting for it. */
  reportRequest: {},

  /** Requests that the leader record a key whose proof the sender has verified. Repeated until the key is recorded. */
  enroll: {
    member,
    key: string,
    /** Ends with the sender's signature. */
    endorsements: list(object({ member: uint, key: string, signature: bytes }), limits.maxEndorsements),
  },
  /** The keys in the sender's member table. Sent to a peer whose `report` shows that its table is older. */
  memberKeys: {
    /** Log index of the table's last change. */
    changedAt: uint,
    keys: list(pair(member, string)),
  },

  /** A client's request to transfer leadership, forwarded to the leader. `null` selects the most up-to-date voter. */
  transferRequest: { request, to: nullable(member) },
  /** `failure` is `null` if the transfer succeeded. */
  transferResponse: { request, failure: nullable(keyOf(transferFailures)) },
  /** Accompanies each timeoutNow, so that the successor can record why it was elected. */
  transferCause: { cause: keyOf(transferCauses) },

  /** An encoded `StatsUpdate` and the sender's `QuorumReport`, broadcast once a second. */
  stats: { update: bytes, servedAtMs: uint, missed: list(uint as Field<MemberId>, wireLimits.maxMembers) },
  /** Requests the receiver's details, such as its clients and alarms. */
  inspect: { request },
  /** Requests the progress of the snapshots that the leader is sending. */
  inspectSnapshots: { request },
  /** Requests lock statistics with an encoded `StatsQuery`, for a client that has these grants. */
  inspectLocks: { request, query: bytes, principal: nullable(string), grants: list(grant) },
  /** The response to any inspection, with an encoded `StatsResult`. */
  inspected: { request, result: bytes },

  /** Offers a snapshot to a member that needs entries the leader has compacted. Safe to repeat. */
  snapshotOffer: {
    term,
    /** The cluster level. The snapshot has this level or a lower one. */
    level: uint,
    /** See `SnapshotSend`. */
    oldest: position,
    meta: object({
      id: string,
      position,
      configuration: object({
        voters: members,
        votersOutgoing: members,
        learners: members,
        learnersNext: members,
        leaseReads: boolean,
      }),
    }),
  },
  snapshotChunk: { id: string, number: uint, bytes: view },
  /** All chunks were sent. */
  snapshotEnd: { id: string, chunks: uint },
  /** The receiver's response to an offer, a chunk or the end. */
  snapshotProgress: {
    id: string,
    /** Number of the next chunk that the receiver expects. */
    next: uint,
    /** The snapshot is complete and durable, or the receiver does not need it. */
    done: boolean,
    /** The reason why the receiver gave up, or `null`. */
    failure: nullable(string),
  },
};

export type PeerMessage = Variant<typeof packedMessages>;

/** The level that introduced each message added after level 1. */
export const messageLevels: Readonly<Partial<Record<PeerMessage['type'], number>>> = {};

/** One of `packedMessages`, such as `Packed<'renew'>`. */
export type Packed<Type extends PeerMessage['type']> = Variant<typeof packedMessages, Type>;
