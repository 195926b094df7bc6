import type {
  Acknowledged,
  BootState,
  Configuration,
  Entry,
  Index,
  LogPosition,
  MemberId,
  PersistJob,
  SnapshotMeta,
} from '@conclave/core';

/** The owner of a store. Written at initialization and never changed. */
export interface Identity {
  /** Printable ASCII without spaces, at most 64 bytes. */
  readonly clusterId: string;
  readonly memberId: MemberId;
}

export interface StoreIdentity extends Identity {
  readonly storeUuid: string;
}

/**
 * The log's part of core's `BootState`, as found at startup. `configuration` is the one at the last checkpoint, where
 * replay starts, or the initial one if there is no checkpoint.
 */
export type RecoveredLog = Omit<BootState, 'applied' | 'entries'>;

/** The Raft log. A failed write poisons it: every later call rejects with the same error until it is reopened. */
export interface LogStore {
  readonly recovered: RecoveredLog;

  /** The store UUIDs recorded by `notePeerStore`. */
  readonly peerStores: ReadonlyMap<MemberId, string>;

  /** Last durable entry. */
  readonly tail: Index;

  /**
   * Writes consecutive jobs as one atomic, synced batch, then writes the anchor, then resolves.
   *
   * A job's `base` compacts the log, at most up to the last durable checkpoint. A job's `snapshot` switches to a fully
   * staged snapshot: the same batch replaces the log, `Storage.state` becomes the new state, and the old state and its
   * exports are closed.
   *
   * Rejects with `no-space` or `write-failed` if the outcome is unknown. Rejects with `misuse`, before writing, if the
   * jobs contradict the log or another `persist` is in flight.
   */
  persist(jobs: readonly PersistJob[]): Promise<void>;

  /**
   * Reads durable entries `from` to `to` inclusive, up to `maxBytes` of data but at least one entry. Each entry's data
   * is a view into a larger buffer. The result is empty only if a concurrent write removed the entries. Rejects with
   * `corrupt` on a wrong checksum, index or term.
   */
  read(from: Index, to: Index, maxBytes: number): Promise<readonly Entry[]>;

  /**
   * Durably records a peer's store UUID, and drops those of the permanently removed members in `removed`. Rejects with
   * `wrong-peer-store` if a different UUID is recorded, or with `too-many-peers`. Neither error changes the store.
   */
  notePeerStore(memberId: MemberId, storeUuid: string, removed?: readonly MemberId[]): Promise<void>;
}

/** One change in a checkpoint. A `null` value deletes the key. The last change to a key wins. */
export interface StateChange {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
  /** Size of the record that this change deletes or replaces, if known. It decides when disk space is reclaimed. */
  readonly freedBytes?: number;
  /** Marks a record that can be large and is rarely replaced, for a blob file. All changes to one key must agree. */
  readonly isBulk?: boolean;
}

/** Describes the state after applying all entries up to `position`. */
export interface Checkpoint {
  readonly position: LogPosition;
  /** The configuration in effect at `position`. */
  readonly configuration: Configuration;
  /** The state machine's digest, opaque to storage. At most 256 bytes. */
  readonly digest: Uint8Array;
}

export interface StateRecord {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** Ordered binary records. Every read is verified, and a bad checksum fails with `corrupt`. */
export interface StateStore {
  /** The last durable checkpoint, or `null` before the first. */
  readonly checkpointed: Checkpoint | null;

  /**
   * Writes the changes and the checkpoint as one synced batch. Calls must not overlap, and positions must not decrease.
   * The batch is built incrementally, so do not modify the changes until this resolves.
   */
  checkpoint(next: Checkpoint & { readonly changes: readonly StateChange[] }): Promise<void>;

  get(key: Uint8Array): Uint8Array | null;

  /** Yields bounded batches in key order, from a consistent view taken when the first batch is requested. */
  scan(): AsyncIterable<readonly StateRecord[]>;
}

/** Returns the value to export in place of a stored one. Records come in key order, and some come again. */
export type RewriteRecord = (key: Uint8Array, value: Uint8Array) => Uint8Array;

/** A consistent view of one checkpoint. Later writes do not affect it. */
export interface SnapshotExport {
  readonly meta: SnapshotMeta;

  /**
   * Yields chunks on demand, starting with chunk `from` (default 0). A chunk number always gives the same bytes, so a
   * transfer can resume, but it cannot skip chunks that were never produced. Rejects with `closed` after `release`, and
   * with `corrupt` on corrupt data.
   */
  chunks(from?: number): AsyncIterable<Uint8Array>;

  /** Returns the progress of a receiver that needs chunk `next`. Rejects with `closed` after `release`. */
  extent(next: number): Promise<SnapshotExtent>;

  /** Releases the view, so that the database can reclaim old data. Idempotent. */
  release(): Promise<void>;
}

/** Progress of a snapshot transfer, for display. */
export interface SnapshotExtent {
  /** Bytes of keys and values transferred. */
  readonly bytes: number;
  /** Estimated fraction transferred, from 0 to 1. `null` if the state is too small for an estimate. */
  readonly share: number | null;
}

/** An incoming snapshot, stored next to the current state. A restart discards it unless the log has switched to it. */
export interface SnapshotStaging {
  readonly meta: SnapshotMeta;
  /** Number of the next expected chunk. */
  readonly next: number;
  /** Whether all chunks are durable, so that a persist job may switch to this snapshot. */
  readonly finished: boolean;

  /**
   * Stores the next chunk. Calls must not overlap.
   *
   * Rejects with `bad-chunk`, changing nothing, if the chunk is corrupt, out of order or from another snapshot. A
   * failed write aborts the staging, and so does reaching the low-space watermark (`no-space`).
   */
  write(chunk: Uint8Array): Promise<void>;

  /** Makes the snapshot durable. Rejects with `bad-chunk` if chunks are missing. */
  finish(): Promise<void>;

  /** Deletes the staged data, unless a persist job has switched to it. Idempotent. */
  abort(): Promise<void>;
}

/** Exports and receives complete states. snapshot/chunk.ts describes the chunk format. */
export interface SnapshotStore {
  /** The open exports. Their receivers can catch up only if the log keeps the entries after their positions. */
  readonly exports: readonly SnapshotExport[];

  /** Exports the last durable checkpoint. Rejects with `misuse` if there is none or `maxSnapshotExports` are open. */
  export(rewrite?: RewriteRecord): Promise<SnapshotExport>;

  /** The incoming snapshot, finished or not, or `null`. */
  readonly staging: SnapshotStaging | null;

  /** Starts receiving a snapshot and aborts the previous staging. Rejects with `no-space` if disk space is low. */
  stage(meta: SnapshotMeta): Promise<SnapshotStaging>;
}

/** The reasons for a quarantine. Each is also the code of the `StorageError` with which opening then fails. */
export type QuarantineCause = 'diverged' | 'lost-acknowledged' | 'corrupt' | 'cluster-lost-writes';

/** A running member's finding that its data must not be used again. */
export interface Quarantine {
  readonly cause: QuarantineCause;
  /** One line for the operator. */
  readonly finding: string;
  /** Unix time in milliseconds. */
  readonly atMs: number;
}

export interface RosterEntry {
  readonly id: MemberId;
  readonly clientUrl: string;
  readonly peerUrl: string;
  /** `null` for a member that has not enrolled. */
  readonly key: string | null;
}

/** A copy of the member table outside the databases. With it, a damaged member still recognizes its cluster. */
export interface Roster {
  readonly clusterId: string;
  /** The member that owns the directory. */
  readonly member: MemberId;
  /** Includes that member. */
  readonly members: readonly RosterEntry[];
  /** The secret with which a repaired member joins. `null` once it has. */
  readonly joinSecret: Uint8Array | null;
  /** The cluster level. Absent at level 1. */
  readonly level?: number;
}

/** The reason why a member cannot use its data. */
export interface Damage {
  /** One line for the operator. */
  readonly problem: string;
  readonly isDiverged: boolean;
}

/** Records that a member has asked for a new ID. It must not start under the old one, which may be removed by now. */
export interface RepairMarker extends Damage {
  readonly joinSecret: Uint8Array;
  /** Unix time in milliseconds. */
  readonly atMs: number;
}

/** The steps of a repair on disk. Each is durable when it resolves, and can be repeated after a crash. */
export interface RepairStore {
  /** Resolves to the reason why there is no place to keep the damaged files, or to `null`. */
  findObstacle(): Promise<string | null>;
  saveMarker(marker: RepairMarker): Promise<void>;
  saveRoster(roster: Roster): Promise<void>;
  /** Moves the member's key and data aside, in place of the files from its last repair. */
  keepDamagedFiles(marker: RepairMarker): Promise<void>;
  removeMarker(): Promise<void>;
}

export interface Space {
  readonly freeBytes: number;
  /** The low-space watermark. */
  readonly lowBytes: number;
  /** `false` if the reserve file was deleted so that the store could open on a full disk. */
  readonly reserveIntact: boolean;
}

/** Throttles a scrub. It is awaited every few hundred kilobytes with the bytes read since the previous call. */
export type Pace = (bytes: number) => Promise<void>;

/** All durable state of one member. */
export interface Storage {
  readonly identity: Identity;
  /** Random ID assigned at initialization. Distinguishes this disk from any other with the same member ID. */
  readonly storeUuid: string;
  readonly log: LogStore;
  /** Replaced when a persist job switches to a snapshot, so do not cache it. */
  readonly state: StateStore;
  readonly snapshots: SnapshotStore;
  /** Recoverable problems found at startup, such as a torn batch. The caller should log them. */
  readonly notes: readonly string[];

  /** The highest cluster level whose data the directory may contain. Releases that do not support it refuse to open. */
  readonly level: number;

  /** Durably raises `level`, or ignores a lower one. Await it before storing a state of that level. */
  raiseLevel(level: number): Promise<void>;

  /** Rejects with `corrupt` if the directory or one of its parts has been deleted. */
  space(): Promise<Space>;

  /** Recreates a deleted reserve if it fits above the low-space watermark. Returns whether the reserve is intact. */
  restoreReserve(): Promise<boolean>;

  /** Verifies the files while they are in use. Returns a description of the first damage, or `null`. */
  scrub(pace: Pace): Promise<string | null>;

  /** Waits for in-flight writes and closes the storage. Idempotent. */
  close(): Promise<void>;
}

/** Orders acknowledgements by the term in which they were sent, then by index. */
export function compareAcknowledged(a: Acknowledged, b: Acknowledged): number {
  return a.term - b.term || a.index - b.index;
}
