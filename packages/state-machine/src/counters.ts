import { struct, uint } from '@conclave/formats/fields';
import { initialRevision, type LeaseId, type Revision } from '@conclave/protocol';
import { defineTable, type StoredRecord, type Table } from './checkpoint/table.ts';
import type { Hash64 } from './encoding/hash.ts';

export class Counters implements StoredRecord {
  readonly table = 'counters';
  checksum: Hash64 | null = null;
  revision: Revision = initialRevision;
  /** Oldest readable revision, or 0 if nothing has been compacted. */
  compacted: Revision = 0;
  clusterTimeMs = 0;
  nextLease: LeaseId = 1;
  /** Increases with each restore from a backup. History does not continue across incarnations. */
  incarnation = 1;
  /** Running total of the bytes that have become history. Compaction does not reduce it. */
  historyBytes = 0;
  /** Cluster time at which the budget for long deadlock searches is full again. */
  deadlockBudgetFullAtMs = 0;
  /** Sum of the checksums of all versions ever written. A wrong write stays in the digest after it is overwritten. */
  writesChecksum = 0;
  /** The leader's wall-clock time of the last command. */
  wallTimeMs = 0;
}

export const countersTable: Table<{ readonly counters: Counters }> = defineTable({
  name: 'counters',
  prefix: 0x01,
  fields: struct({
    revision: uint,
    compacted: uint,
    clusterTimeMs: uint,
    nextLease: uint,
    incarnation: uint,
    historyBytes: uint,
    deadlockBudgetFullAtMs: uint,
    writesChecksum: uint,
    wallTimeMs: uint,
  }),
  load: ({ counters }, row) => Object.assign(counters, row),
});
