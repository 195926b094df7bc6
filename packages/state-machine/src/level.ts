// The cluster level. A command that behaves differently from some level on reads it from the state.

import { struct, uint } from '@conclave/formats/fields';
import type { ClusterLevel, ClusterLevelResult } from '@conclave/protocol';
import type { ApplyContext } from './apply-context.ts';
import type { ChangeTracker } from './checkpoint/change-tracker.ts';
import { defineTable, type StoredRecord, type Table } from './checkpoint/table.ts';
import type { Hash64 } from './encoding/hash.ts';
import { UnsupportedLevelError } from './errors.ts';

/** The record is first stored when the level rises above 1. */
export class LevelRecord implements StoredRecord {
  readonly table = 'level';
  checksum: Hash64 | null = null;
  current = 1;
}

interface LevelState {
  readonly level: LevelRecord;
  readonly tracker: ChangeTracker;
}

/** This table loads first and never changes, so that every release can tell a newer state from a damaged one. */
export const levelTable: Table<LevelState> = defineTable({
  name: 'level',
  prefix: 0x00,
  fields: struct({ current: uint }),
  load: ({ level }, row) => Object.assign(level, row),
});

/** Raises the level. The leader has checked that all members support it. */
export function clusterLevel(state: LevelState, context: ApplyContext, { level }: ClusterLevel): ClusterLevelResult {
  if (level <= state.level.current) return { type: 'clusterLevel', changed: false };
  state.level.current = level;
  state.tracker.markDirty(state.level);
  context.membersChanged = true;
  return { type: 'clusterLevel', changed: true };
}

/** Throws `UnsupportedLevelError` if `level` is above `maxLevel`. */
export function assertLevelSupported(level: number, maxLevel: number): void {
  if (level <= maxLevel) return;
  throw new UnsupportedLevelError(
    `the cluster is at level ${level}, but this release supports up to level ${maxLevel}`,
  );
}
