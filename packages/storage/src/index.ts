export { exists } from './directory/file-system.ts';
export { isStateName, keyFileName } from './directory/layout.ts';
export { listMovedAside, moveAside } from './directory/move-aside.ts';
export { quarantineDirectory } from './directory/quarantine.ts';
export { createReadOnlyCopy } from './directory/read-only-copy.ts';
export { RepairFiles } from './directory/repair.ts';
export { findUnreadableFile, type UnreadableFile } from './directory/unreadable.ts';
export { initStorage } from './init.ts';
export { discardUnusedStorage, hasMemberFile, openStorage, readIdentity } from './open.ts';
export type { SnapshotHead } from './snapshot/chunk.ts';
export {
  openSnapshotFile,
  type SnapshotFile,
  type SnapshotSummary,
  type WrittenSnapshot,
  writeSnapshotFile,
} from './snapshot/snapshot-file.ts';
export {
  type Checkpoint,
  type Damage,
  type Identity,
  type LogStore,
  type QuarantineCause,
  type RepairMarker,
  type RepairStore,
  type RewriteRecord,
  type Roster,
  type RosterEntry,
  type SnapshotExport,
  type SnapshotStaging,
  type SnapshotStore,
  type Space,
  type StateChange,
  type StateRecord,
  type StateStore,
  type Storage,
} from './storage.ts';
export { isDiskError, StorageError, type StorageErrorCode } from './storage-error.ts';
