// Size limits, batch sizes and intervals of the storage package.

const kib = 1024;
const mib = 1024 * kib;

/**
 * Entries in one write share log records up to this size. 64 entries of 280 B take 1.5 ms as separate keys and 0.45 ms
 * as one value. Larger records are no faster, and a truncation may have to rewrite one.
 */
export const maxRecordBytes: number = mib;

/** Sanity limit for one entry, far above what a client may send. */
export const maxEntryBytes: number = 64 * mib;

/** Total entry data in one `persist` call. */
export const maxPersistBytes: number = 256 * mib;

/** Members in each list of a configuration. */
export const maxMembers = 1024;

/** Peers whose store UUID is recorded. Removed members are dropped when the next peer is recorded. */
export const maxPeerStores = 1024;

/** The cluster ID has to fit in an anchor slot. */
export const maxClusterIdBytes = 64;

/** Sanity limits for the key and value of one state record. */
export const maxKeyBytes: number = 64 * kib;
export const maxValueBytes: number = 64 * mib;

/** The state machine's digest in a checkpoint. */
export const maxDigestBytes = 256;

/** A checkpoint yields to the event loop after adding this much to its batch (about 1 ms). */
export const checkpointSliceRecords = 256;
export const checkpointSliceBytes: number = mib;

/**
 * A checkpoint writes values of at least `minBlobBytes` to blob files, if it has `minBlobFileBytes` of them. A file
 * ends with the value that brings it to `maxBlobFileBytes`.
 */
export const minBlobBytes: number = 2 * kib;
export const minBlobFileBytes: number = 256 * kib;
export const maxBlobFileBytes: number = 8 * mib;

/** A scan batch ends at either limit. */
export const scanBatchRecords = 512;
export const scanBatchBytes: number = mib;

/** One snapshot chunk, including its header. */
export const maxSnapshotChunkBytes: number = 256 * kib;

export const maxSnapshotIdBytes = 64;

/** Concurrent exports: two for peers and one for a backup. Each pins old data in LevelDB. */
export const maxSnapshotExports = 3;

/** An incoming snapshot is synced in batches of this size, so dirty pages do not pile up. */
export const stagingBatchBytes: number = mib;

/** Bytes of an incoming snapshot between checks of free disk space. */
export const stagingSpaceCheckBytes: number = 4 * mib;

/** Compacted log records deleted per batch. Piggybacking on normal writes avoids a second writer. */
export const sweptRecordsPerBatch = 128;

/**
 * Memtable size, and so the maximum size of a `.log` file, before `staggerWriteBuffer`. Writes slow down while a
 * memtable is flushed: by up to 70 ms with 32 MiB and 150 ms with 64 MiB (three members on one disk).
 */
export const logWriteBufferBytes: number = 32 * mib;
export const stateWriteBufferBytes: number = 16 * mib;

/**
 * Bytes of deleted records that trigger a compaction. A compaction flushes the memtable, which can delay a log write.
 * The log's threshold is higher because LevelDB frees three quarters of its garbage by itself.
 */
export const logGarbageBytes: number = 256 * mib;
export const stateGarbageBytes: number = 64 * mib;

/** LevelDB makes two system calls per table block. Tables are memory-mapped, so a read does not copy its block. */
export const tableBlockBytes: number = 64 * kib;

/** LevelDB's block caches can be small: only lagging followers read the log, and the state machine caches values. */
export const logBlockCacheBytes: number = 8 * mib;
export const stateBlockCacheBytes: number = 32 * mib;

/** Interval between syncs of the anchor while term and vote are unchanged. */
export const anchorSyncPeriodMs = 1000;

/** Enough space to open on a full disk: both databases rewrite their write-ahead logs as tables. */
export const defaultReserveBytes: number = 96 * mib;

/** The low-space watermark. It is high enough for the cluster to react long before a write fails. */
export const defaultLowSpaceBytes: number = 256 * mib;

/** A repair does not delete the files that the last one kept before they have this age: one day. */
export const minKeptCopyAgeMs = 86_400_000;

/** Tables that are read concurrently while they are verified at startup. */
export const tableReaders = 4;
