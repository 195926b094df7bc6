import type { Configuration, Index, Term, TermRun } from '@conclave/core';
import { assertIdentity, describeIdentity, isUuid, sameIdentity } from '../identity.ts';
import { runsWith } from '../log/changes.ts';
import { initialVotingState } from '../log/voting-state.ts';
import { checkAgainstAnchor, reconcile } from '../recovery.ts';
import { Snapshots } from '../snapshot/snapshots.ts';
import type { Identity, Pace, Space, Storage } from '../storage.ts';
import { assertUse, StorageError } from '../storage-error.ts';
import type { MemoryDisk } from './memory-disk.ts';
import { MemoryLog } from './memory-log.ts';
import { memoryBackend } from './memory-snapshots.ts';
import { MemoryState } from './memory-state.ts';

export { MemoryDisk, type PendingWrite } from './memory-disk.ts';

export interface MemoryInitOptions extends Identity {
  /** Supplied by the caller, so that simulations stay deterministic. */
  readonly storeUuid: string;
  /** The initial configuration. */
  readonly configuration: Configuration;
}

/** Like `initStorage`, for a memory disk. Throws `already-initialized`. */
export function initMemoryStorage(disk: MemoryDisk, options: MemoryInitOptions): void {
  assertIdentity(options);
  assertUse(isUuid(options.storeUuid), `invalid store UUID ${JSON.stringify(options.storeUuid)}`);
  const { clusterId, memberId, storeUuid, configuration } = options;
  disk.initialize({
    owner: { clusterId, memberId, storeUuid },
    level: 1,
    log: {
      hardState: { term: initialVotingState.term, vote: initialVotingState.vote, commit: 0 as Index },
      acknowledged: initialVotingState.acknowledged,
      base: { index: 0 as Index, term: 0 as Term },
      configuration,
      stateGeneration: 0,
      tail: 0 as Index,
      entries: [],
      peerStores: new Map(),
    },
    state: { generation: 0, checkpoint: null, records: new Map() },
    anchor: initialVotingState,
  });
}

/** Like `openStorage`, for a memory disk. Runs the same consistency checks on log, state and anchor. */
export async function openMemoryStorage(disk: MemoryDisk, identity: Identity): Promise<Storage> {
  assertIdentity(identity);
  const { owner, log, state, anchor } = disk.image;
  if (!sameIdentity(owner, identity)) {
    throw new StorageError(
      'wrong-member',
      `The memory disk belongs to ${describeIdentity(owner)}, not to ${describeIdentity(identity)}`,
    );
  }
  const { quarantine } = disk;
  if (quarantine !== null)
    throw new StorageError(quarantine.cause, `The memory disk is quarantined: ${quarantine.finding}`);
  const hold = disk.hold();
  try {
    checkAgainstAnchor(log, anchor);
    disk.image.anchor = { term: log.hardState.term, vote: log.hardState.vote, acknowledged: log.acknowledged };
    const noRuns: readonly TermRun[] = [];
    const record = { storeUuid: owner.storeUuid, generation: state.generation, checkpoint: state.checkpoint };
    const recovered = reconcile(log, runsWith(noRuns, log.entries), record, owner);
    return new MemoryStorage(disk, hold, recovered);
  } catch (error) {
    hold.release();
    throw error;
  }
}

class MemoryStorage implements Storage {
  readonly identity: Identity;
  readonly storeUuid: string;
  readonly log: MemoryLog;
  readonly snapshots: Snapshots<MemoryState>;
  readonly notes: readonly string[] = [];
  readonly #disk: MemoryDisk;
  readonly #release: () => void;
  readonly #processAlive: () => boolean;
  #closed = false;

  constructor(disk: MemoryDisk, hold: ReturnType<MemoryDisk['hold']>, recovered: MemoryLog['recovered']) {
    const { clusterId, memberId, storeUuid } = disk.image.owner;
    this.identity = { clusterId, memberId };
    this.storeUuid = storeUuid;
    this.#disk = disk;
    this.#release = hold.release;
    this.#processAlive = hold.alive;
    const alive = (): boolean => !this.#closed && hold.alive();
    this.snapshots = new Snapshots(memoryBackend(disk, alive), new MemoryState(disk, disk.image.state, alive));
    this.log = new MemoryLog(disk, alive, recovered, this.snapshots);
  }

  get state(): MemoryState {
    return this.snapshots.state;
  }

  get level(): number {
    return this.#disk.image.level;
  }

  async raiseLevel(level: number): Promise<void> {
    if (this.#closed || !this.#processAlive()) throw new StorageError('closed', 'The storage is closed');
    this.#disk.image.level = Math.max(this.level, level);
  }

  async space(): Promise<Space> {
    return this.#disk.space;
  }

  async restoreReserve(): Promise<boolean> {
    return this.#disk.space.reserveIntact;
  }

  async scrub(pace: Pace): Promise<string | null> {
    await pace(0);
    return this.#disk.latentDamage;
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    // After a crash, pending writes never settle and the disk is already unlocked.
    if (!this.#processAlive()) return;
    await this.log.idle();
    await this.snapshots.close();
    this.#release();
  }
}
