import type { LeaseId } from '@conclave/protocol';
import { RulesRecord } from './access/rules.ts';
import { Shares } from './bounds.ts';
import { ChangeTracker } from './checkpoint/change-tracker.ts';
import { Counters } from './counters.ts';
import { RunningDigest } from './encoding/digest.ts';
import type { IncidentsRecord } from './incidents.ts';
import { RetentionRecord } from './keys/retention.ts';
import { Sweeper } from './keys/sweeper.ts';
import { LevelRecord } from './level.ts';
import type { EpisodesRecord } from './locks/episodes.ts';
import type { Lock, LockRequest } from './locks/lock.ts';
import { LostHolds } from './locks/lost-holds.ts';
import { ClusterRecord, type MemberRecord } from './members.ts';
import { BlockStore, type ValueSource } from './mvcc/block-store.ts';
import { VersionStore } from './mvcc/version-store.ts';
import { ClusterQuotas } from './quotas/cluster-quotas.ts';
import { PrefixQuotas } from './quotas/prefix-quotas.ts';
import { PrincipalCounter, PrincipalQuotas } from './quotas/principal-quotas.ts';
import { RepairRecord } from './repair.ts';
import { IdempotencyKeys } from './sessions/idempotency-keys.ts';
import type { Lease, SessionLease } from './sessions/lease.ts';
import { type SortedMap, sortedMap } from './sorted-map.ts';

/** The in-memory state that all operations work on. */
export interface State {
  readonly level: LevelRecord;
  readonly counters: Counters;
  readonly keys: VersionStore;
  /** The stored form of `keys`. Operations do not use it. */
  readonly blocks: BlockStore;
  readonly sweeper: Sweeper;
  readonly retention: RetentionRecord;
  /** In ID order. */
  readonly leases: Map<LeaseId, Lease>;
  /** Sessions, keyed by the hash of their secret as a Latin-1 string. */
  readonly secrets: Map<string, SessionLease>;
  readonly locks: SortedMap<string, Lock>;
  /** Queued requests and upgrading holds, for metrics. The order differs between members. */
  readonly waiters: Set<LockRequest>;
  /** Ended holds that are still in their lock delay, keyed by `requestName`. */
  readonly delayed: Map<string, LockRequest>;
  readonly lostHolds: LostHolds;
  /** By namespace. */
  readonly episodes: Map<string, EpisodesRecord>;
  /** By kind. */
  readonly incidents: Map<string, IncidentsRecord>;
  readonly idempotencyKeys: IdempotencyKeys;
  readonly cluster: ClusterRecord;
  readonly rules: RulesRecord;
  /** In ID order. */
  readonly members: Map<number, MemberRecord>;
  readonly repair: RepairRecord;
  /** Per-client usage of the shared tables. */
  readonly shares: Shares;
  readonly prefixQuotas: PrefixQuotas;
  readonly principalQuotas: PrincipalQuotas;
  readonly clusterQuotas: ClusterQuotas;
  /** Usage by owner. Like `shares`, it is derived from the records. */
  readonly owned: Readonly<Record<'sessions' | 'waiters', PrincipalCounter>>;
  /** Leaves out the plain leases, which `owned.sessions` includes. */
  readonly ownedSessionsOnly: PrincipalCounter;
  readonly tracker: ChangeTracker;
}

export function emptyState(source: ValueSource): State {
  const digest = new RunningDigest();
  const blocks = new BlockStore(source);
  const keys = new VersionStore(blocks, digest, source.createCache);
  const tracker = new ChangeTracker(digest);
  const shares = new Shares();
  return {
    level: new LevelRecord(),
    counters: new Counters(),
    keys,
    blocks,
    sweeper: new Sweeper(keys, blocks),
    retention: new RetentionRecord(),
    leases: new Map(),
    secrets: new Map(),
    locks: sortedMap(),
    waiters: new Set(),
    delayed: new Map(),
    lostHolds: new LostHolds(),
    episodes: new Map(),
    incidents: new Map(),
    idempotencyKeys: new IdempotencyKeys(shares.dataMemory),
    cluster: new ClusterRecord(),
    rules: new RulesRecord(),
    members: new Map(),
    repair: new RepairRecord(),
    shares,
    prefixQuotas: new PrefixQuotas(keys, tracker),
    principalQuotas: new PrincipalQuotas(),
    clusterQuotas: new ClusterQuotas(),
    owned: { sessions: new PrincipalCounter('sessions'), waiters: new PrincipalCounter('waiters') },
    ownedSessionsOnly: new PrincipalCounter('sessions', { noun: 'sessions' }),
    tracker,
  };
}
