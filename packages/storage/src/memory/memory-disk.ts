// A simulated disk for tests and browsers. It outlives the stores opened on it, controls when writes become durable,
// and injects faults. This folder must not import Node.js modules, even indirectly (portable.test.ts).
import type { Acknowledged, Configuration, Entry, HardState, Index, LogPosition, MemberId } from '@conclave/core';
import type { VotingState } from '../log/voting-state.ts';
import type { Checkpoint, Quarantine, Space, StoreIdentity } from '../storage.ts';
import { StorageError } from '../storage-error.ts';

/** The target of a write. `staging` is an incoming snapshot, which never survives a crash. */
export type StoreName = 'log' | 'state' | 'staging';

/** An atomic batch that stays in flight until `complete`, `fail` or a crash. */
export interface PendingWrite {
  readonly store: StoreName;
  /** Makes the write durable and resolves it. */
  complete(): void;
  /** Rejects the write. With `reached`, the data becomes durable anyway, as can happen on a real disk. */
  fail(error: Error, reached?: boolean): void;
}

export interface MemoryDiskOptions {
  /** Receives each write and decides when and how it ends. By default, writes complete immediately. */
  readonly onWrite?: (write: PendingWrite) => void;
}

/** Number of pending writes per store, oldest first, that survive a crash. */
export interface Cut {
  readonly log?: number;
  readonly state?: number;
}

/** The durable contents of the disk. @internal */
export interface DiskImage {
  readonly owner: StoreIdentity;
  level: number;
  readonly log: LogImage;
  /** Replaced when the log switches to a snapshot. */
  state: StateImage;
  anchor: VotingState;
}

/** @internal */
export interface LogImage {
  hardState: HardState;
  acknowledged: Acknowledged;
  base: LogPosition;
  configuration: Configuration;
  stateGeneration: number;
  tail: Index;
  /** The entries after `base`. */
  entries: Entry[];
  peerStores: Map<MemberId, string>;
}

/** @internal */
export interface StateImage {
  readonly generation: number;
  checkpoint: Checkpoint | null;
  /** Keyed by `toBinaryString(key)`. */
  records: Map<string, Uint8Array>;
}

interface UnfinishedWrite extends PendingWrite {
  readonly apply: () => void;
}

export class MemoryDisk {
  /** The result of `Storage.space()`. */
  space: Space = { freeBytes: Number.MAX_SAFE_INTEGER, lowBytes: 0, reserveIntact: true };
  /** The result of `Storage.scrub()`. */
  latentDamage: string | null = null;
  /** Set it to make `openMemoryStorage` reject, like `quarantineDirectory`. */
  quarantine: Quarantine | null = null;
  readonly #onWrite: ((write: PendingWrite) => void) | null;
  #image: DiskImage | null = null;
  #pending: UnfinishedWrite[] = [];
  #crashes = 0;
  #snapshots = 0;
  #inUse = false;

  constructor({ onWrite }: MemoryDiskOptions = {}) {
    this.#onWrite = onWrite ?? null;
  }

  /** In-flight writes, oldest first. A correct store has at most one. */
  get pending(): readonly PendingWrite[] {
    return this.#pending;
  }

  /** Simulates a crash. Open stores are closed and pending writes never settle. `cut` selects those that survive. */
  crash(cut: Cut = {}): void {
    const survivorsLeft = { log: cut.log ?? 0, state: cut.state ?? 0, staging: 0 };
    for (const write of this.#pending) {
      if (survivorsLeft[write.store]-- > 0) write.apply();
    }
    this.#pending = [];
    this.#crashes++;
    this.#inUse = false;
  }

  /** Returns a copy of the durable contents. */
  clone(options: MemoryDiskOptions = {}): MemoryDisk {
    const copy = new MemoryDisk(options);
    copy.#image = this.#image === null ? null : copyImage(this.#image);
    copy.quarantine = this.quarantine;
    return copy;
  }

  /** Simulates an operator overwriting the log or the state with an older copy. The disk must not be in use. */
  restoreFrom(part: 'log' | 'state', older: MemoryDisk): void {
    if (this.#inUse) throw new StorageError('locked', 'The memory disk is in use');
    const from = copyImage(older.image);
    this.#image = { ...this.image, [part]: from[part] };
  }

  /** Returns a unique ID without using randomness, to keep simulations deterministic. @internal */
  nextSnapshotId(): string {
    this.#snapshots++;
    return `${this.image.owner.storeUuid}/${this.#snapshots}`;
  }

  /** @internal */
  get image(): DiskImage {
    if (this.#image === null) throw new StorageError('not-initialized', 'The memory disk is empty');
    return this.#image;
  }

  /** @internal */
  initialize(image: DiskImage): void {
    if (this.#image !== null)
      throw new StorageError('already-initialized', 'The memory disk already belongs to a member');
    this.#image = image;
  }

  /** Locks the disk until `release` or the next crash. @internal */
  hold(): { readonly alive: () => boolean; readonly release: () => void } {
    if (this.#inUse) throw new StorageError('locked', 'The memory disk is in use');
    this.#inUse = true;
    const crashesAtOpen = this.#crashes;
    const alive = (): boolean => this.#crashes === crashesAtOpen;
    return {
      alive,
      release: () => {
        if (alive()) this.#inUse = false;
      },
    };
  }

  /** @internal */
  async write(store: StoreName, apply: () => void): Promise<void> {
    return new Promise<void>((resolve, reject) => {
      const settle = (reached: boolean, end: () => void): void => {
        if (!this.#pending.includes(write)) return;
        this.#pending = this.#pending.filter((other) => other !== write);
        if (reached) apply();
        end();
      };
      const write: UnfinishedWrite = {
        store,
        apply,
        complete: () => settle(true, resolve),
        fail: (error, reached = false) => settle(reached, () => reject(error)),
      };
      this.#pending.push(write);
      if (this.#onWrite === null) write.complete();
      else this.#onWrite(write);
    });
  }
}

function copyImage({ owner, level, log, state, anchor }: DiskImage): DiskImage {
  return {
    owner,
    level,
    log: { ...log, entries: [...log.entries], peerStores: new Map(log.peerStores) },
    state: { ...state, records: new Map(state.records) },
    anchor,
  };
}

/** Converts bytes to a string with one code unit per byte, which works as a Map key and sorts like the bytes. */
export function toBinaryString(bytes: Uint8Array): string {
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  return text;
}

export function fromBinaryString(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}
