// A minimal member for tests. It feeds entries to a state machine and stores its checkpoints in memory.
import {
  type Command,
  type EntryPayload,
  encodeEntryPayload,
  encodeOperation,
  type Operation,
} from '@conclave/protocol';
import { unpack } from 'msgpackr/unpack';
import type { Applied } from '../src/apply.ts';
import { StateLoader, type StateRecord } from '../src/checkpoint/load.ts';
import { type Change, recordKey } from '../src/encoding/record.ts';
import type { ValueSource } from '../src/mvcc/block-store.ts';
import { historyTables } from '../src/mvcc/history-tables.ts';
import { ValueCache, type ValueCacheFactory } from '../src/mvcc/value-cache.ts';
import { type Checkpoint, StateMachine } from '../src/state-machine.ts';
import { hex } from './plain.ts';

export class RecordStore implements ValueSource {
  readonly records: Map<string, StateRecord> = new Map();
  reads = 0;
  cacheBytes = 67_108_864;
  readonly createCache: ValueCacheFactory = (addresses) => new ValueCache(addresses, this.cacheBytes);

  read(key: Uint8Array): Uint8Array | undefined {
    this.reads += 1;
    return this.records.get(hex(key))?.value;
  }

  write(changes: readonly Change[]): void {
    for (const { key, value } of changes) {
      if (value === null) this.records.delete(hex(key));
      else this.records.set(hex(key), { key, value: value.slice() });
    }
  }

  sorted(): StateRecord[] {
    return [...this.records.entries()].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, record]) => record);
  }

  /** Number of retained key versions. */
  get versionCount(): number {
    const record = this.records.get(hex(recordKey(historyTables.digest)));
    return record === undefined ? 0 : (unpack(record.value.subarray(1, -8)) as [number])[0];
  }

  /** Omits the records that depend on when a member checkpoints. The history digest stands in for their contents. */
  comparable(): StateRecord[] {
    return this.sorted().filter(({ key }) => key[0] !== historyTables.blocks && key[0] !== historyTables.removedSlots);
  }

  copy(): RecordStore {
    const copy = new RecordStore();
    for (const [key, record] of this.records) copy.records.set(key, record);
    return copy;
  }
}

export interface LogEntry {
  readonly term: number;
  readonly command: Uint8Array | null;
}

type Timestamps = Partial<Pick<EntryPayload, 'clusterTimeMs' | 'wallTimeMs'>>;
type Sender = Partial<Omit<Command, 'operation'>>;
export type Header = Timestamps & Sender;

export function commandOf(operation: Operation | Uint8Array, sender: Sender = {}): Command {
  return {
    identity: { by: 'none' },
    author: null,
    reason: null,
    emergency: null,
    flow: null,
    rulesIndex: null,
    review: null,
    ...sender,
    operation: operation instanceof Uint8Array ? operation : encodeOperation(operation),
  };
}

export function encodeEntry(
  commands: readonly Command[],
  { clusterTimeMs = 0, wallTimeMs = 0 }: Timestamps = {},
): Uint8Array {
  return encodeEntryPayload({ version: 1, clusterTimeMs, wallTimeMs, commands });
}

/** Encodes a log entry with one command. */
export function command(operation: Operation | Uint8Array, header: Header = {}): Uint8Array {
  return encodeEntry([commandOf(operation, header)], header);
}

export class MachineMember {
  store: RecordStore = new RecordStore();
  machine: StateMachine = new StateMachine({ values: this.store });
  /** The last checkpoint that is durable. */
  saved: Checkpoint | null = null;
  term = 1;
  #inFlight: Checkpoint | null = null;

  /** Applies an entry that has at most one command. */
  apply({ term, command: data }: LogEntry): Applied {
    const results: Applied[] = [];
    this.machine.apply(this.machine.applied.index + 1, term, data, (result) => results.push(result));
    return results[0]!;
  }

  do(operation: Operation | Uint8Array, header: Header = {}): Applied {
    return this.apply({ term: this.term, command: command(operation, header) });
  }

  /** Takes a checkpoint that becomes durable only with `finishCheckpoint`. */
  beginCheckpoint(): void {
    this.finishCheckpoint();
    this.#inFlight = this.machine.takeCheckpoint();
  }

  finishCheckpoint(): void {
    const taken = this.#inFlight;
    if (taken === null) return;
    this.#inFlight = null;
    this.store.write(taken.changes);
    this.machine.checkpointDurable(taken.token);
    this.saved = taken;
  }

  checkpoint(): Checkpoint {
    this.beginCheckpoint();
    this.finishCheckpoint();
    return this.saved!;
  }

  /** Simulates a crash by loading the last durable checkpoint. Returns that checkpoint's log index. */
  restart(batch = 7): number {
    const { saved } = this;
    this.#inFlight = null;
    if (saved === null) {
      this.machine = new StateMachine({ values: this.store });
      return 0;
    }
    const loader = new StateLoader({ values: this.store, applied: saved.applied, digest: saved.digest });
    const records = this.store.sorted();
    for (let at = 0; at < records.length; at += batch) loader.add(records.slice(at, at + batch));
    this.machine = loader.finish();
    return saved.applied.index;
  }
}
