// Rebuilds the state from records, in batches so that the member can serve its peers in between. The loader verifies
// each record's checksum, the digest of the history, and finally the digest of the state.
import { compareBytes } from '@conclave/formats';
import { type Digest, isSameDigest } from '../encoding/digest.ts';
import { decodeRecord } from '../encoding/record.ts';
import { checkIntact, DamagedStateError, damagedRecord } from '../errors.ts';
import { assertLevelSupported } from '../level.ts';
import type { ValueSource } from '../mvcc/block-store.ts';
import { emptyState, type State } from '../state.ts';
import { type AppliedPosition, StateMachine } from '../state-machine.ts';
import { runToCompletion, type Steps } from '../steps.ts';
import { keyOf, type StoredRecord } from './table.ts';
import { tables } from './tables.ts';

export interface StateRecord {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export interface LoadOptions {
  readonly values: ValueSource;
  /** The position and digest that were saved with the checkpoint. */
  readonly applied: AppliedPosition;
  readonly digest: Digest;
  /** Refuses a state of a higher level with `UnsupportedLevelError`, for records that may come from any release. */
  readonly maxLevel?: number;
}

/** Throws `DamagedStateError` at the first inconsistency, and `UnknownFormatError` at a record of another release. */
export class StateLoader {
  readonly #state: State;
  readonly #options: LoadOptions;
  /** Each table with the records that it has loaded, by prefix. */
  readonly #loaded = new Map(tables.map((table) => [table.prefix, { table, records: [] as StoredRecord[] }]));
  #lastKey: Uint8Array = new Uint8Array(0);

  constructor(options: LoadOptions) {
    this.#options = options;
    this.#state = emptyState(options.values);
  }

  /** The state that the machine of `finish` works on. Only a migration may change it. */
  get state(): State {
    return this.#state;
  }

  /** Adds the next batch. Records must arrive in key order. */
  add(records: Iterable<StateRecord>): void {
    for (const { key, value } of records) {
      checkIntact(compareBytes(key, this.#lastKey) > 0, 'records are not in order');
      this.#lastKey = key;
      this.#addRecord(key, value);
      assertLevelSupported(this.#state.level.current, this.#options.maxLevel ?? Number.POSITIVE_INFINITY);
    }
  }

  /** The approximate share of the state that has been added, from 0 to 1. */
  get progress(): number {
    const { blocks, keys, tracker } = this.#state;
    return (tracker.digest.count + keys.byRevision.end) / (this.#options.digest.count + blocks.storedVersions);
  }

  /** A migration passes the digest that the records have after its changes. */
  finish(digest?: Digest): StateMachine {
    return runToCompletion(this.finishInSteps(digest));
  }

  /** Incremental `finish`. The longest steps make one pass over all keys. */
  *finishInSteps(digest: Digest = this.#options.digest): Steps<StateMachine> {
    const state = this.#state;
    checkIntact(state.counters.checksum !== null, 'the counters record is missing');
    yield* state.keys.finishLoading();
    for (const { records, table } of this.#loaded.values()) table.restore?.(state, records);
    const { applied } = this.#options;
    const actual = state.tracker.digest;
    if (!isSameDigest(actual, digest)) {
      throw new DamagedStateError(
        `digest mismatch: loaded ${actual.count} records, the checkpoint has ${digest.count}`,
      );
    }
    return new StateMachine({ values: this.#options.values }, { state, applied });
  }

  #addRecord(key: Uint8Array, value: Uint8Array): void {
    const state = this.#state;
    const loaded = this.#loaded.get(key[0]!);
    if (loaded === undefined) return state.keys.load(key, value);
    const { records, table } = loaded;
    const { checksum, row } = decodeRecord(key, table.fields, value);
    if (compareBytes(key, keyOf(table, row)) !== 0) throw damagedRecord(key, 'the fields belong to another key');
    try {
      const record = table.load(state, row);
      state.tracker.markStored(record, checksum);
      records.push(record);
    } catch (cause) {
      throw damagedRecord(key, (cause as Error).message, { cause });
    }
  }
}
