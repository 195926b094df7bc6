import type { LeaseId } from '@conclave/protocol';
import { Ledger } from './checkpoint/ledger.ts';
import { PinnedHistory } from './checkpoint/pinned-history.ts';
import { Counters } from './counters.ts';
import { KeyIndex } from './keys/key-index.ts';
import { SweepCursor } from './keys/sweep-cursor.ts';
import { Timeline } from './keys/timeline.ts';
import { type ValueSource, Values } from './keys/values.ts';
import type { Lease, SessionLease } from './leases/lease.ts';
import type { Lock, LockRequest } from './locks/lock.ts';
import { PastLocks } from './locks/past.ts';
import { ClusterRecord, type MemberRecord } from './members/member-record.ts';
import { RetentionRecord } from './retention/retention-record.ts';
import { IdempotencyKeys } from './sessions/idempotency-keys.ts';
import { Shares } from './shares.ts';
import { type SortedMap, sortedMap } from './sorted-map.ts';

/** The in-memory state that all operations work on. */
export interface State {
  readonly counters: Counters;
  readonly values: Values;
  readonly keys: KeyIndex;
  readonly timeline: Timeline;
  readonly sweepCursor: SweepCursor;
  readonly retention: RetentionRecord;
  /** Changes to long-retention keys that the sweep moved out of `timeline`. */
  readonly longerTimeline: Timeline;
  readonly longerCursor: SweepCursor;
  readonly pinned: PinnedHistory;
  /** In ID order. */
  readonly leases: Map<LeaseId, Lease>;
  /** Sessions by secret hash, as a Latin-1 string. */
  readonly secrets: Map<string, SessionLease>;
  readonly locks: SortedMap<Lock>;
  /** Ended holds with a running lock delay, by `requestName`. */
  readonly delayed: Map<string, LockRequest>;
  readonly past: PastLocks;
  readonly idempotencyKeys: IdempotencyKeys;
  readonly cluster: ClusterRecord;
  /** In ID order. */
  readonly members: Map<number, MemberRecord>;
  readonly shares: Shares;
  readonly ledger: Ledger;
}

export function emptyState(source: ValueSource): State {
  return {
    counters: new Counters(),
    values: new Values(source),
    keys: new KeyIndex(),
    timeline: new Timeline(),
    sweepCursor: new SweepCursor(),
    retention: new RetentionRecord(),
    longerTimeline: new Timeline(),
    longerCursor: new SweepCursor(),
    pinned: new PinnedHistory(),
    leases: new Map(),
    secrets: new Map(),
    locks: sortedMap(),
    delayed: new Map(),
    past: new PastLocks(),
    idempotencyKeys: new IdempotencyKeys(),
    cluster: new ClusterRecord(),
    members: new Map(),
    shares: new Shares(),
    ledger: new Ledger(),
  };
}
