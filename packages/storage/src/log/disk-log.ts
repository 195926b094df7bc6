import type { Entry, Index, MemberId, PersistJob, SnapshotMeta } from '@conclave/core';
import { anchorSyncPeriodMs, logGarbageBytes, sweptRecordsPerBatch } from '../bounds.ts';
import type { Database } from '../leveldb/database.ts';
import { SpaceReclaimer } from '../leveldb/space-reclaimer.ts';
import { SerialQueue } from '../serial-queue.ts';
import type { StateGeneration } from '../snapshot/snapshots.ts';
import type { LogStore, RecoveredLog } from '../storage.ts';
import { asStorageError, assertUse, Poison, StorageError } from '../storage-error.ts';
import type { AnchorFile } from './anchor.ts';
import { type LogHead, type LogWrite, mergeJobs, type StateSwitch, withPeerStore } from './changes.ts';
import { advanceMeta, chainAfterSnapshot, encodeMeta, type LogMeta } from './meta.ts';
import { readEntries } from './read.ts';
import { metaKey, type PackedRecord, packEntries, recordKey } from './record.ts';
import { chainAt, RecordIndex, type Truncation, takeRecordsPast, truncate } from './truncate.ts';

interface Operation {
  readonly key: Buffer;
  /** `null` deletes the key. */
  readonly value: Buffer | null;
}

export interface DiskLogParts {
  readonly db: Database;
  readonly anchor: AnchorFile;
  readonly meta: LogMeta;
  readonly recovered: RecoveredLog;
  /** First index of each stored record. */
  readonly firstIndexes: readonly Index[];
  readonly stateSwitch: StateSwitch<StateGeneration>;
}

/** The Raft log in LevelDB, together with its anchor. */
export class DiskLog implements LogStore {
  readonly recovered: RecoveredLog;
  readonly #db: Database;
  readonly #anchor: AnchorFile;
  readonly #stateSwitch: StateSwitch<StateGeneration>;
  readonly #records: RecordIndex;
  readonly #reclaimer: SpaceReclaimer;
  readonly #queue = new SerialQueue();
  readonly #poison = new Poison();
  #meta: LogMeta;
  #head: LogHead;
  /** The bytes appended and the last record swept since the last report to the reclaimer. */
  #appendedBytes = 0;
  #lastSwept: Index | null = null;
  #persisting = false;
  #truncating: Promise<unknown> | null = null;
  #closed = false;
  #anchorTimer: NodeJS.Timeout | null = null;

  constructor({ db, anchor, meta, recovered, firstIndexes, stateSwitch }: DiskLogParts) {
    this.#db = db;
    this.#anchor = anchor;
    this.#stateSwitch = stateSwitch;
    this.#records = new RecordIndex(firstIndexes);
    this.#reclaimer = new SpaceReclaimer(db, logGarbageBytes);
    this.#meta = meta;
    this.#head = { ...recovered };
    this.recovered = recovered;
  }

  get tail(): Index {
    return this.#head.tail;
  }

  get peerStores(): ReadonlyMap<MemberId, string> {
    return this.#meta.peerStores;
  }

  async persist(jobs: readonly PersistJob[]): Promise<void> {
    this.#assertOpen();
    assertUse(!this.#persisting, 'another persist is in flight');
    const write = mergeJobs(this.#head, this.#stateSwitch.checkpointed, jobs);
    // This must be the last check: a claimed snapshot can no longer be aborted.
    const generation = write.snapshot === null ? null : this.#stateSwitch.claim(write.snapshot).generation;
    this.#persisting = true;
    const done = this.#queue.run(async () => this.#poison.guard('the log', async () => this.#write(write, generation)));
    if (removesEntries(this.#head, write)) this.#truncating = done.catch(() => undefined);
    try {
      await done;
    } finally {
      this.#persisting = false;
      this.#truncating = null;
    }
  }

  async read(from: Index, to: Index, maxBytes: number): Promise<readonly Entry[]> {
    this.#assertOpen();
    const { base, tail } = this.#head;
    assertUse(
      base.index < from && from <= to && to <= tail,
      `cannot read entries ${from} to ${to}, the log has ${base.index + 1} to ${tail}`,
    );
    if (this.#truncating !== null) {
      // LevelDB may expose the truncation before `#head` reflects it. Reading now could report false corruption.
      await this.#truncating;
      this.#assertOpen();
    }
    const last = Math.min(to, this.#head.tail) as Index;
    if (from > last || from <= this.#head.base.index) return [];
    return readEntries(this.#db, from, last, maxBytes).catch((error: unknown) => {
      throw asStorageError(error, 'Reading the log failed');
    });
  }

  async notePeerStore(memberId: MemberId, storeUuid: string, removed: readonly MemberId[] = []): Promise<void> {
    this.#assertOpen();
    await this.#queue.run(async () => {
      const peerStores = withPeerStore(this.peerStores, memberId, storeUuid, removed);
      if (peerStores === this.peerStores) return;
      const meta = { ...this.#meta, peerStores };
      await this.#poison.guard('the log', async () => this.#commit([], meta));
    });
  }

  /** Waits for in-flight writes, and syncs the anchor unless a write failed. */
  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    if (this.#anchorTimer !== null) clearTimeout(this.#anchorTimer);
    await this.#queue.idle();
    try {
      if (!this.#poison.poisoned) await this.#anchor.sync();
    } finally {
      await this.#anchor.close();
      await this.#reclaimer.stop();
      await this.#db.close();
    }
  }

  /**
   * Syncs the batch, then writes the anchor, then resolves. In any other order, a crash could leave the anchor ahead of
   * the log, or an acknowledgement ahead of the anchor.
   */
  async #write(write: LogWrite, generation: number | null): Promise<void> {
    const { head, from, entries, snapshot } = write;
    const { hardState, acknowledged, base } = head;
    const previousMeta =
      snapshot === null || generation === null ? this.#meta : this.#metaAfterSnapshot(snapshot, generation);
    const chainAtBase =
      base.index === previousMeta.base.index ? previousMeta.chainAtBase : await chainAt(this.#db, this.#records, base);
    const replaced = snapshot === null ? [] : takeRecordsPast(this.#records, previousMeta.base.index);
    // A write that only appends needs no read, and reaches LevelDB before `persist` returns.
    const truncation: Truncation =
      from === null || from > previousMeta.tail
        ? { remove: replaced, rewrite: [], chain: previousMeta.chainAtTail }
        : await truncate(this.#db, this.#records, previousMeta, from);
    const { records, chain } = packEntries(entries, truncation.chain);
    for (const { first } of records) this.#records.append(first);
    const operations: Operation[] = [];
    const swept = this.#sweep(base.index);
    for (const first of [...truncation.remove, ...swept]) {
      operations.push({ key: recordKey(first), value: null });
    }
    for (const { first, value } of [...truncation.rewrite, ...records]) {
      operations.push({ key: recordKey(first), value });
    }
    await this.#commit(operations, advanceMeta(previousMeta, head, chainAtBase, chain));
    this.#head = head;
    if (generation !== null) this.#stateSwitch.adopt();
    await this.#anchor.write({ term: hardState.term, vote: hardState.vote, acknowledged });
    this.#syncAnchorLater();
    this.#reportGarbage(records, swept);
  }

  /** Reports a finished sweep. The sizes of its records are unknown, so the appended bytes serve as an estimate. */
  #reportGarbage(appended: readonly PackedRecord[], swept: readonly Index[]): void {
    for (const { value } of appended) this.#appendedBytes += value.length;
    this.#lastSwept = swept.at(-1) ?? this.#lastSwept;
    if (this.#lastSwept === null || swept.length === sweptRecordsPerBatch) return;
    this.#reclaimer.addGarbage(this.#appendedBytes, recordKey(this.#lastSwept));
    this.#appendedBytes = 0;
    this.#lastSwept = null;
  }

  /** Returns the meta record of an empty log that starts after a snapshot. */
  #metaAfterSnapshot({ position, configuration }: SnapshotMeta, stateGeneration: number): LogMeta {
    const chain = chainAfterSnapshot(this.#meta.storeUuid, stateGeneration, position);
    const empty = { base: position, chainAtBase: chain, tail: position.index, chainAtTail: chain };
    return { ...this.#meta, ...empty, configuration, stateGeneration };
  }

  /**
   * Picks compacted records to delete with this batch. The limit exceeds what a typical batch adds, so none pile up.
   */
  #sweep(base: Index): Index[] {
    const firstNeeded = this.#records.atOrBefore((base + 1) as Index);
    return firstNeeded === null ? [] : this.#records.takeBefore(firstNeeded, sweptRecordsPerBatch);
  }

  /**
   * Writes one synced batch. The meta record goes first because it contains the store UUID, which `readBlockLog` looks
   * for at the start of a batch. A chained batch takes 15 µs less event loop time than an array of operations.
   */
  async #commit(operations: readonly Operation[], meta: LogMeta): Promise<void> {
    const batch = this.#db.batch().put(metaKey, encodeMeta(meta));
    for (const { key, value } of operations) {
      if (value === null) batch.del(key);
      else batch.put(key, value);
    }
    await batch.write({ sync: true });
    this.#meta = meta;
  }

  /** Syncs the anchor within `anchorSyncPeriodMs` of a write, after that write was acknowledged. */
  #syncAnchorLater(): void {
    if (!this.#anchor.dirty || this.#anchorTimer !== null) return;
    this.#anchorTimer = setTimeout(() => {
      this.#anchorTimer = null;
      // A failure poisons the store: the next persist reports it.
      this.#queue
        .run(async () => this.#poison.guard('the anchor', async () => this.#anchor.sync()))
        .catch(() => undefined);
    }, anchorSyncPeriodMs).unref();
  }

  #assertOpen(): void {
    if (this.#closed) throw new StorageError('closed', 'The log is closed');
    this.#poison.check();
  }
}

/** Returns whether the write removes entries that a concurrent read may expect. */
function removesEntries(head: LogHead, { head: next, from }: LogWrite): boolean {
  return (from !== null && from <= head.tail) || next.base.index > head.base.index;
}
