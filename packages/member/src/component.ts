import type { Entry, Index, MemberId, Leadership as RaftLeadership, RaftNode, Term } from '@conclave/core';
import type {
  Command,
  EntryPayload,
  LeaseId,
  LevelRange,
  MemberEnroll,
  MemberRoleChange,
  Operation,
  ProtocolError,
} from '@conclave/protocol';
import type { Applied, StateMachine } from '@conclave/state-machine';
import type { Channel, Environment } from './environment.ts';
import type { Meters } from './meters.ts';
import type { MemberSettings } from './settings.ts';
import type { Tuning } from './tuning.ts';

/** A major part of a member. `Member` calls each hook on every component that implements it, in a fixed order. */
export interface Component {
  start?(): void;
  leadershipChanged?(leadership: Leadership): void;
  /** Called after each command is applied, with its position in the entry, and after each entry without commands. */
  applied?(entry: Entry, result: Applied, position: number): void;
  /** Called after a batch of entries is applied. Work that need not be done per command belongs here. */
  appliedUpTo?(index: Index): void;
  /** Called when a snapshot has replaced the state. */
  snapshotInstalled?(index: Index): void;
  /** Called when the member table or the Raft configuration may have changed. */
  membersChanged?(): void;
  /** Called every `sweepMs` to enforce deadlines, which is cheaper than a timer for each. */
  sweep?(nowMs: number): void;
  /** Cancels timers and fails pending requests. `reason` is the error to send to clients. */
  stop?(reason: ProtocolError): void;
}

/** The environment and the state that all components share. */
export interface MemberContext extends Omit<Environment, 'onFatal'> {
  readonly settings: MemberSettings;
  readonly tuning: Tuning;
  /** The levels that this release supports. The cluster's own level is `machine.level`. */
  readonly levels: LevelRange;
  readonly machine: StateMachine;
  /** Read-only view of the Raft node. Only `RaftDriver` steps it. */
  readonly raft: Pick<RaftNode, 'configurationAt' | 'state' | 'status'>;
  readonly meters: Meters;
  readonly events: MemberEvents;
}

/** Events that components report to `Member`. They let a lower layer reach a higher one without importing it. */
export interface MemberEvents {
  leadershipChanged(leadership: RaftLeadership): void;
  applied(entry: Entry, result: Applied, position: number): void;
  appliedUpTo(index: Index): void;
  /** A snapshot replaced the state. Entries up to `index` will not be reported through `applied`. */
  snapshotInstalled(index: Index): void;
  /** Messages sent to `peer` on `channel` may not have arrived. */
  messagesLost(peer: MemberId, channel: Channel): void;
  /** This member cannot serve its clients, so they must move to another one. */
  unavailable(reason: string): void;
  /** A bug, corruption or a disk failure makes it unsafe to continue. Stops the member. */
  failed(error: unknown): void;
}

export interface Leadership {
  readonly term: Term;
  /** `null` if no leader is known. */
  readonly leaderId: MemberId | null;
  /** `null` unless this member is the leader. */
  readonly local: LocalLeader | null;
}

/** The services that the leader offers to other components of the same member. Valid for one term. */
export interface LocalLeader {
  readonly clock: { stamp(): Timestamps };
  readonly lessor: {
    renew(leases: readonly LeaseId[], done: TtlCallback, reprieve?: () => void): void;
    timeToLive(leases: readonly LeaseId[], done: TtlCallback): void;
    touch(lease: LeaseId): void;
  };
  readonly reconciler: {
    enroll(request: Omit<MemberEnroll, 'type'>): void;
    refusal(change: MemberRoleChange): string | null;
  };
  readonly levelGuard: { refusal(level: number): string | null };
  readonly space: { readonly headroomBytes: number; refusal(command: Command): string | null };
}

export type Timestamps = Pick<EntryPayload, 'clusterTimeMs' | 'wallTimeMs'>;

/**
 * Receives one TTL per lease, in request order, with `null` for a lease that no longer exists. The whole list is `null`
 * if leadership could not be confirmed.
 */
export type TtlCallback = (ttlsMs: readonly (number | null)[] | null) => void;

export function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}

export interface InternalProposer {
  /**
   * Queues one of the leader's own commands. It has no response and is never forwarded. `build` runs just before each
   * attempt, so it can account for all earlier proposals. It can return `null` to drop the command.
   */
  proposeInternal(build: () => Operation | null): void;
}
