import type { Index, MemberId, Message as RaftMessage, Term } from '@conclave/core';
import { errorCodes, limits, maxEntryCommands, type Permission, wireLimits } from '@conclave/protocol';
import { bounds } from '../settings.ts';
import {
  boolean,
  bytes,
  type Fields,
  hex,
  integer,
  integerBelow,
  keyOf,
  list,
  nullable,
  object,
  optional,
  pair,
  type Shape,
  string,
  union,
  type Variant,
  view,
} from './shape.ts';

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

const request: Shape<PeerRequestId> = integer;
const member = integer as Shape<MemberId>;
const term = integer as Shape<Term>;
const index = integer as Shape<Index>;
const members = list(member);
const position = object({ index, term });
const range = object({ key: bytes, end: nullable(bytes) });
const grant = object({ permission: string as Shape<Permission>, range: nullable(range) });

const envelope = { from: member, to: member, term };

/** `@conclave/core` documents these messages. The two that are missing have a fixed layout in codec.ts. */
const raftMessage: Shape<RaftMessage> = union({
  preVote: { ...envelope, campaignTerm: term, lastIndex: index, lastTerm: term, transfer: boolean },
  preVoteResponse: { ...envelope, campaignTerm: term, granted: boolean },
  vote: { ...envelope, lastIndex: index, lastTerm: term, transfer: boolean },
  voteResponse: { ...envelope, granted: boolean },
  appendRejected: { ...envelope, rejected: index, hintIndex: index, hintTerm: term },
  heartbeat: { ...envelope, commit: index, readSequence: integer },
  heartbeatResponse: { ...envelope, readSequence: integer, canLead: boolean, hasWaiters: boolean },
  commitNotice: { ...envelope, commit: index },
  readIndexRequest: { ...envelope, request: integer },
  readIndexResponse: { ...envelope, request: integer, index },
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
  proposed: { request, index, term, position: integerBelow(maxEntryCommands) },
  /** This attempt of the forwarded write did not reach the log, and never will. */
  declined: { request, code: keyOf(errorCodes), message: string },

  /** The lease renewals of one client request, and the holds to check. With `isReadOnly`, it renews nothing. */
  renew: {
    request,
    isReadOnly: boolean,
    leases: list(integer),
    holds: list(object({ session: integer, sequence: integer, fence: integer })),
  },
  /** The response to `renew`. See `RenewalCallback`. */
  renewed: {
    request,
    ttlsMs: nullable(list(nullable(integer))),
    lost: list(integer),
    /** Members of level 2 omit it. */
    isReprieve: optional(boolean),
  },

  /** A member's progress, broadcast once a second so that every member can report on the whole cluster. */
  report: {
    applied: integer,
    commit: integer,
    durable: integer,
    /** Process ID, or 0 if there is none. */
    pid: integer,
    /** The sender's Conclave version, such as `1.2.0`. Empty if it has no host process. */
    release: string,
    /** The newest level that the sender supports. */
    maxLevel: integer,
    /** Free space is below the low-space watermark. */
    diskLow: boolean,
    /** Free space above that watermark, or `null` if it is unknown. Members of level 1 omit it. */
    diskRoomBytes: optional(integer),
    /** The largest state that the sender has memory for, by the estimate. */
    capacityBytes: integer,
    /** Replaces `capacityBytes` while the sender's measured memory is high. */
    loweredCapacityBytes: nullable(integer),
    /** Open connections of the client protocol. */
    connections: integer,
    /** The sender's `LockStats.sinceMs`. */
    lockStatsSinceMs: integer,
    /** The sender is about to stop. */
    isStopping: boolean,
    /** The latest digests of the sender's state, oldest first. */
    digests: list(object({ index: integer, term: integer, digest: hex(24) }), bounds.reportedDigests),
  },
  /** Asks for a `report` with a fresh digest, because a snapshot or backup is waiting for it. */
  reportRequest: {},

  /** Requests that the leader record a key whose proof the sender has verified. Repeated until the key is recorded. */
  enroll: {
    member,
    key: string,
    /** Ends with the sender's signature. */
    endorsements: list(object({ member: integer, key: string, signature: bytes }), limits.maxEndorsements),
  },
  /** The keys in the sender's member table. Sent to a peer whose `report` shows that its table is older. */
  memberKeys: {
    /** Log index of the table's last change. */
    changedAt: integer,
    keys: list(pair(member, string)),
  },

  /** A client's request to transfer leadership, forwarded to the leader. `null` selects the most up-to-date voter. */
  transferRequest: { request, to: nullable(member) },
  /** `failure` is `null` if the transfer succeeded. */
  transferResponse: { request, failure: nullable(keyOf(transferFailures)) },
  /** Accompanies each timeoutNow, so that the successor can record why it was elected. */
  transferCause: { cause: keyOf(transferCauses) },

  /** An encoded `StatsUpdate` and the sender's `QuorumReport`, broadcast once a second. */
  stats: { update: bytes, servedAtMs: integer, missed: list(integer as Shape<MemberId>, wireLimits.maxMembers) },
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
    level: integer,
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
  snapshotChunk: { id: string, number: integer, bytes: view },
  /** All chunks were sent. */
  snapshotEnd: { id: string, chunks: integer },
  /** The receiver's response to an offer, a chunk or the end. */
  snapshotProgress: {
    id: string,
    /** Number of the next chunk that the receiver expects. */
    next: integer,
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
