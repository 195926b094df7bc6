import type { MemberDescription } from '@conclave/protocol';

export type Role = MemberDescription['role'];

/** A member's desired role and its addresses. */
export class MemberRecord {
  readonly table = 'member';
  readonly id: number;
  role: Role;
  name: string;
  clientUrl: string;
  peerUrl: string;
  /** Hash of the secret that a joining member presents to its peers. `null` for founding and removed members. */
  joinSecretHash: Uint8Array | null;

  high = 0;
  low = 0;
  stored = false;

  constructor(
    id: number,
    role: Role,
    name: string,
    clientUrl: string,
    peerUrl: string,
    joinSecretHash: Uint8Array | null,
  ) {
    this.id = id;
    this.role = role;
    this.name = name;
    this.clientUrl = clientUrl;
    this.peerUrl = peerUrl;
    this.joinSecretHash = joinSecretHash;
  }
}

/** Cluster-wide settings. The record is first stored with the founding members. */
export class ClusterRecord {
  readonly table = 'cluster';
  /** Next member ID to assign, or 0 until the founding members are recorded. */
  nextMember = 0;
  leaseReads = false;
  /** Highest command version that may be proposed. */
  level = 1;
  /** Log index of the last change. Peers compare it to decide which member table is newer. */
  changedAt = 0;

  high = 0;
  low = 0;
  stored = false;

  get isSeeded(): boolean {
    return this.nextMember > 0;
  }
}
