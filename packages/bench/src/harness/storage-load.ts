import { setTimeout } from 'node:timers/promises';
import type { Configuration, Entry, Index, PersistJob, Term } from '@conclave/core';
import type { LogStore, StateChange, StateStore } from '@conclave/storage';
import { percentile } from './statistics.ts';

/** Approximate size of the log entry for a 256-byte put. */
const entryBytes = 300;
const entryKind = 1;
const term = 1 as Term;

/** Typical batches for a single writer and for a busy leader. */
const batchSizes = [1, 64] as const;

export interface BatchTimes {
  readonly entries: number;
  readonly batches: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

/** Appends synced batches back to back, as a leader does. */
export class LogBatches {
  readonly #log: LogStore;
  readonly #data = new Uint8Array(entryBytes).fill(0x72);
  #tail: number;
  #sequence = 0;

  constructor(log: LogStore) {
    this.#log = log;
    this.#tail = log.tail;
  }

  /** Alternates between the batch sizes, so that background noise affects them equally. */
  async measureWhile(shouldContinue: () => boolean): Promise<readonly BatchTimes[]> {
    const times = batchSizes.map((entries) => ({ entries, ms: [] as number[] }));
    while (shouldContinue()) {
      for (const { entries, ms } of times) {
        const job = this.#createJob(entries);
        const startMs = performance.now();
        await this.#log.persist([job]);
        ms.push(performance.now() - startMs);
      }
    }
    return times.map(({ entries, ms }) => ({
      entries,
      batches: ms.length,
      p50Ms: percentile(ms, 50),
      p99Ms: percentile(ms, 99),
      maxMs: percentile(ms, 100),
    }));
  }

  #createJob(count: number): PersistJob {
    const first = this.#tail + 1;
    const entries: Entry[] = Array.from({ length: count }, (_, i) => {
      return { index: (first + i) as Index, term, kind: entryKind, data: this.#data };
    });
    this.#tail += count;
    const tail = this.#tail as Index;
    this.#sequence++;
    return {
      sequence: this.#sequence,
      hardState: { term, vote: null, commit: 0 as Index },
      acknowledged: { term, index: tail },
      snapshot: null,
      base: { index: 0 as Index, term: 0 as Term },
      entries,
      tail,
    };
  }
}

const keyBytes = 24;
const valueBytes = 256;
/** A member checkpoints after about 900 puts, each of which changes several records. */
const recordsPerCheckpoint = 2_400;
/** Equivalent to 15,000 puts per second. */
const recordsPerSecond = 40_000;
const recordsPerFill = 20_000;

/** Writes synthetic records to the state store through checkpoints. */
export class Checkpoints {
  readonly #state: StateStore;
  readonly #configuration: Configuration;
  readonly #keys: number;
  #written = 0;

  constructor(state: StateStore, configuration: Configuration, keys: number) {
    this.#state = state;
    this.#configuration = configuration;
    this.#keys = keys;
  }

  /** Writes every key once in scattered order, so that LevelDB tables overlap and need compaction. */
  async fill(): Promise<void> {
    while (this.#written < this.#keys) await this.#write(Math.min(recordsPerFill, this.#keys - this.#written));
  }

  /** Overwrites keys at `recordsPerSecond`, or as fast as the disk allows. Returns the achieved rate. */
  async paceWhile(shouldContinue: () => boolean): Promise<number> {
    const startMs = performance.now();
    let records = 0;
    while (shouldContinue()) {
      await this.#write(recordsPerCheckpoint);
      records += recordsPerCheckpoint;
      const dueMs = startMs + (records * 1_000) / recordsPerSecond;
      await setTimeout(Math.max(0, dueMs - performance.now()));
    }
    return (records * 1_000) / (performance.now() - startMs);
  }

  async #write(records: number): Promise<void> {
    const changes: StateChange[] = [];
    for (let i = 0; i < records; i++) {
      changes.push({ key: makeKey(permute(this.#written, this.#keys)), value: makeValue(this.#written) });
      this.#written++;
    }
    await this.#state.checkpoint({
      position: { index: 1 as Index, term: 1 as Term },
      configuration: this.#configuration,
      digest: new Uint8Array(),
      changes,
    });
  }
}

/** A prime above the maximum key count, so that multiplying by it permutes the keys. */
const stride = 15_485_863;

function permute(n: number, keys: number): number {
  return ((n % keys) * stride) % keys;
}

function makeKey(n: number): Uint8Array {
  return Buffer.from(`key/${n}`.padEnd(keyBytes, '.'));
}

function makeValue(n: number): Uint8Array {
  const value = new Uint8Array(valueBytes).fill(n & 0xff);
  new DataView(value.buffer).setUint32(0, n);
  return value;
}
