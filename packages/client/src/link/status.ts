import type { Revision } from '@conclave/protocol';

/**
 * The state of a client's connection. `connecting` occurs only before the first connection, and `closed` is final.
 * `reconnecting` lasts until the client has found a member with a quorum.
 */
export type ClientState = 'connecting' | 'ready' | 'reconnecting' | 'closed';

/** The cluster as one member sees it. */
export interface ClusterStatus {
  readonly clusterId: string;
  readonly term: number;
  /** The leader's member ID, or `null` if unknown. */
  readonly leader: number | null;
  readonly revision: Revision;
  /** Whether the member has had recent contact with a leader. */
  readonly hasQuorum: boolean;
  /** Increases with each restore from a backup. */
  readonly incarnation: number;
  /** The cluster level, which rises when an upgrade is finalized. */
  readonly level: number;
  /** Whether the leader serves linearizable reads from a lease. */
  readonly leaseReads: boolean;
  readonly members: readonly MemberStatus[];
}

/** The last known state of a member. Unknown values are `null`. */
export interface MemberStatus {
  readonly id: number;
  readonly name: string;
  readonly role: 'leader' | 'follower' | 'candidate' | 'learner' | 'unreachable';
  /** A `joining` member waits for its role, and does not vote yet. A `leaving` one is about to lose its vote. */
  readonly membership: 'voter' | 'learner' | 'joining' | 'leaving';
  /** Empty if the connected member has no address for it. */
  readonly clientUrl: string;
  readonly peerUrl: string;
  /** The last log indexes that it has applied, committed and synced to disk. */
  readonly applied: number | null;
  readonly commit: number | null;
  readonly durable: number | null;
  readonly pid: number | null;
  readonly diskLow: boolean | null;
  /** The Conclave version that it runs. */
  readonly release: string | null;
  /** The newest cluster level that its release supports. */
  readonly maxLevel: number | null;
}
