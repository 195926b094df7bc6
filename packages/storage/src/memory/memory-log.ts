import type { Entry, Index, MemberId, PersistJob } from '@conclave/core';
import { type LogHead, type LogWrite, mergeJobs, type StateSwitch, withPeerStore } from '../log/changes.ts';
import { SerialQueue } from '../serial-queue.ts';
import type { LogStore, RecoveredLog } from '../storage.ts';
import { assertUse, Poison, StorageError } from '../storage-error.ts';
import type { MemoryDisk, StateImage } from './memory-disk.ts';
import type { MemoryState } from './memory-state.ts';

export class MemoryLog implements LogStore {
  readonly recovered: RecoveredLog;
  readonly #disk: MemoryDisk;
  readonly #alive: () => boolean;
  readonly #stateSwitch: StateSwitch<MemoryState>;
  readonly #queue = new SerialQueue();
  readonly #poison = new Poison();
  #head: LogHead;
  #persisting = false;

  constructor(disk: MemoryDisk, alive: () => boolean, recovered: RecoveredLog, stateSwitch: StateSwitch<MemoryState>) {
    this.#disk = disk;
    this.#stateSwitch = stateSwitch;
    this.#alive = alive;
    this.#head = { ...recovered };
    this.recovered = recovered;
  }

  get tail(): Index {
    return this.#head.tail;
  }

  get peerStores(): ReadonlyMap<MemberId, string> {
    return this.#disk.image.log.peerStores;
  }

  async persist(jobs: readonly PersistJob[]): Promise<void> {
    this.#assertOpen();
    assertUse(!this.#persisting, 'another persist is in flight');
    const write = mergeJobs(this.#head, this.#stateSwitch.checkpointed, jobs);
    const state = write.snapshot === null ? null : this.#stateSwitch.claim(write.snapshot).image;
    this.#persisting = true;
    try {
      await this.#queue.run(async () => {
        await this.#poison.guard('the log', async () => this.#disk.write('log', () => this.#apply(write, state)));
        this.#head = write.head;
        if (state !== null) this.#stateSwitch.adopt();
      });
    } finally {
      this.#persisting = false;
    }
  }

  async read(from: Index, to: Index, maxBytes: number): Promise<readonly Entry[]> {
    this.#assertOpen();
    const { base, tail } = this.#head;
    assertUse(
      base.index < from && from <= to && to <= tail,
      `cannot read entries ${from} to ${to}, the log has ${base.index + 1} to ${tail}`,
    );
    const entries: Entry[] = [];
    let bytesLeft = maxBytes;
    // The disk may already contain a write that `#head` does not reflect yet.
    const { log } = this.#disk.image;
    if (from <= log.base.index) return [];
    for (const entry of log.entries.slice(from - log.base.index - 1, to - log.base.index)) {
      bytesLeft -= entry.data.length;
      if (bytesLeft < 0 && entries.length > 0) break;
      entries.push(entry);
    }
    return entries;
  }

  async notePeerStore(memberId: MemberId, storeUuid: string, removed: readonly MemberId[] = []): Promise<void> {
    this.#assertOpen();
    await this.#queue.run(async () => {
      const peerStores = withPeerStore(this.peerStores, memberId, storeUuid, removed);
      if (peerStores === this.peerStores) return;
      const { log } = this.#disk.image;
      await this.#poison.guard('the log', async () =>
        this.#disk.write('log', () => {
          log.peerStores.clear();
          for (const [id, store] of peerStores) log.peerStores.set(id, store);
        }),
      );
    });
  }

  async idle(): Promise<void> {
    await this.#queue.idle();
  }

  /** Applies a write to the disk image: the log, the anchor and, with a snapshot, the new state. */
  #apply({ head, from, entries, snapshot }: LogWrite, state: StateImage | null): void {
    const { image } = this.#disk;
    const { hardState, acknowledged, base, tail } = head;
    const { log } = image;
    if (snapshot !== null && state !== null) {
      const { position, configuration } = snapshot;
      Object.assign(log, { base: position, entries: [], configuration, stateGeneration: state.generation });
      image.state = state;
    }
    if (from !== null) {
      log.entries.length = from - log.base.index - 1;
      for (const entry of entries) log.entries.push(entry);
    }
    log.entries.splice(0, base.index - log.base.index);
    Object.assign(log, { hardState, acknowledged, base, tail });
    image.anchor = { term: hardState.term, vote: hardState.vote, acknowledged };
  }

  #assertOpen(): void {
    if (!this.#alive()) throw new StorageError('closed', 'The log is closed');
    this.#poison.check();
  }
}
