import type { Entry, Index } from '@conclave/core';
import type { Store } from '@conclave/member';
import type { Checkpoint, LogStore, StateStore, Storage } from '@conclave/storage';
import type { Microtasks } from './microtasks.ts';
import { trackSnapshots } from './tracked-snapshots.ts';

export interface StoreHooks {
  readonly microtasks: Microtasks;
  /** Runs an operation whose result can arrive late. */
  readonly delayed: <T>(operation: () => Promise<T>) => Promise<T>;
  readonly onCheckpoint: (checkpoint: Checkpoint) => void;
  readonly onExport: () => void;
  readonly onInstall: (index: Index) => void;
  readonly onRaise: (level: number) => void;
}

/** The store of one simulated process. It reports what the member writes, and keeps a copy of the log. */
export class TrackedStore implements Store {
  readonly log: LogStore;
  readonly snapshots: Store['snapshots'];
  /** The index just before `#entries`. */
  base: number;
  #entries: Entry[];
  readonly #storage: Storage;
  readonly #hooks: StoreHooks;
  #state: { readonly of: StateStore; readonly tracked: StateStore } | null = null;

  private constructor(storage: Storage, hooks: StoreHooks, entries: Entry[]) {
    this.#storage = storage;
    this.#hooks = hooks;
    this.#entries = entries;
    this.base = storage.log.recovered.base.index;
    this.log = this.#trackLog(storage.log);
    this.snapshots = trackSnapshots(storage.snapshots, hooks.delayed, hooks.onExport);
  }

  static async open(storage: Storage, hooks: StoreHooks): Promise<TrackedStore> {
    const { log } = storage;
    const first = (log.recovered.base.index + 1) as Index;
    const entries = log.tail < first ? [] : await log.read(first, log.tail, Number.POSITIVE_INFINITY);
    return new TrackedStore(storage, hooks, [...entries]);
  }

  /** Returns an entry after `base` that the member has passed to the log. */
  entryAt(index: number): Entry | undefined {
    return this.#entries[index - 1 - this.base];
  }

  get state(): StateStore {
    const { state } = this.#storage;
    if (this.#state?.of !== state) this.#state = { of: state, tracked: this.#trackState(state) };
    return this.#state.tracked;
  }

  get level(): number {
    return this.#storage.level;
  }

  readonly raiseLevel: Store['raiseLevel'] = async (level) => {
    this.#hooks.onRaise(level);
    await this.#hooks.delayed(async () => this.#storage.raiseLevel(level));
  };

  readonly space: Store['space'] = async () => this.#hooks.delayed(async () => this.#storage.space());

  readonly restoreReserve: Store['restoreReserve'] = async () =>
    this.#hooks.delayed(async () => this.#storage.restoreReserve());

  readonly scrub: Store['scrub'] = async (pace) => this.#hooks.delayed(async () => this.#storage.scrub(pace));

  #trackLog(log: LogStore): LogStore {
    const { delayed, microtasks, onInstall } = this.#hooks;
    return {
      recovered: log.recovered,
      get peerStores() {
        return log.peerStores;
      },
      get tail() {
        return log.tail;
      },
      persist: async (jobs) => {
        microtasks.touch();
        for (const { entries, snapshot } of jobs) {
          if (snapshot !== null) {
            onInstall(snapshot.position.index);
            this.base = snapshot.position.index;
            this.#entries = [];
          }
          const first = entries[0];
          if (first !== undefined) this.#entries.length = first.index - 1 - this.base;
          this.#entries.push(...entries);
        }
        return log.persist(jobs);
      },
      read: async (from, to, maxBytes) => delayed(async () => log.read(from, to, maxBytes)),
      notePeerStore: async (memberId, storeUuid, gone) => {
        microtasks.touch();
        return log.notePeerStore(memberId, storeUuid, gone);
      },
    };
  }

  #trackState(state: StateStore): StateStore {
    const { microtasks, onCheckpoint } = this.#hooks;
    return {
      get checkpointed() {
        return state.checkpointed;
      },
      checkpoint: async (next) => {
        microtasks.touch();
        onCheckpoint(next);
        return state.checkpoint(next);
      },
      get: (key) => state.get(key),
      scan: () => state.scan(),
    };
  }
}
