import type { BootState, Entry, Index } from '@conclave/core';
import { DamagedStateError, StateLoader, StateMachine, type ValueSource } from '@conclave/state-machine';
import type { LogStore, StateStore } from '@conclave/storage';
import type { Environment, HostMemory, Store, Timers } from '../environment.ts';
import type { MemberSettings } from '../settings.ts';
import { decodeDigest } from './checkpointer.ts';
import { configuredCapacity, heapShares } from './state-capacity.ts';

/** Batch size for reading the log during recovery. */
export const logReadBytes = 8_388_608;

/**
 * Memory is measured after this many stored bytes, and after each batch. A request for many locks with short names
 * takes a hundred times its stored size.
 */
const bytesPerCheck = 16_384;
/** Even the smallest record counts as this much. */
const minRecordBytes = 512;

export interface Recovered {
  readonly machine: StateMachine;
  readonly boot: BootState;
}

/** The stored state does not fit into the memory of the process. */
export class StateTooLargeError extends Error {
  override readonly name = 'StateTooLargeError';
  /** The memory that the process needs to run with the state, as a multiple of what it has. */
  readonly factor: number;

  constructor(factor: number) {
    super("the state does not fit into this member's memory. After a snapshot, a restart frees the old state");
    this.factor = factor;
  }
}

interface LoadOptions {
  readonly createCache?: ValueSource['createCache'];
  /** Makes a state that does not fit fail with `StateTooLargeError`, before it kills the process. */
  readonly memory?: HostMemory | undefined;
  /** A running member passes its timers, so that it keeps responding to its peers. */
  readonly timers?: Timers;
}

/** The value cache comes on top of the capacity. This share makes it smaller on members with less than 1 GiB. */
const cacheShare = 1 / 3;

export function loadOptions(
  settings: MemberSettings,
  { memory, ValueCache }: Pick<Environment, 'memory' | 'ValueCache'>,
): LoadOptions {
  const cacheBytes = Math.floor(configuredCapacity(settings) * cacheShare);
  return { createCache: ValueCache && ((addresses) => new ValueCache(addresses, cacheBytes)), memory };
}

/** Loads the state machine and Raft's boot state from disk. Rejects if the log and the state are inconsistent. */
export async function recover(store: Store, options: LoadOptions): Promise<Recovered> {
  const machine = await loadState(store, options);
  const applied = machine.applied.index as Index;
  const { recovered } = store.log;
  if (applied < recovered.base.index) {
    throw new DamagedStateError(`the state ends at ${applied}, but the log starts after ${recovered.base.index}`);
  }
  const entries: Entry[] = [];
  for await (const batch of readLog(store.log, (applied + 1) as Index, recovered.tail))
    for (const entry of batch) entries.push(entry);
  return { machine, boot: { ...recovered, applied, entries } };
}

/** Loads the last checkpoint. Values are read through `store.state`, which changes when a snapshot is installed. */
export async function loadState(
  store: { readonly state: StateStore },
  { createCache, memory, timers }: LoadOptions = {},
): Promise<StateMachine> {
  const values: ValueSource = { read: (key) => store.state.get(key) ?? undefined, createCache };
  const { checkpointed } = store.state;
  if (checkpointed === null) return new StateMachine({ values });
  const { digest, position } = checkpointed;
  const loader = new StateLoader({ values, applied: position, digest: decodeDigest(digest) });
  const { high, max, step } = heapShares;
  const emptyShare = memory?.usedShare() ?? 0;
  for await (const batch of store.state.scan()) {
    let uncheckedBytes = 0;
    for (const record of batch) {
      loader.add([record]);
      uncheckedBytes += Math.max(record.value.length, minRecordBytes);
      if (uncheckedBytes < bytesPerCheck && record !== batch.at(-1)) continue;
      uncheckedBytes = 0;
      // The young objects of a load survive, and a collection that has no room for them ends the process.
      if (memory === undefined || memory.usedShare('with young objects') < max + step) continue;
      const share = await memory.collect('urgent');
      if (share >= max) throw new StateTooLargeError((emptyShare + (share - emptyShare) / loader.progress) / high);
    }
  }
  if (timers === undefined) return loader.finish();
  const steps = loader.finishInSteps();
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
    await new Promise<void>((resolve) => timers.soon(resolve));
  }
}

/** Yields the entries `from` to `to` inclusive, in batches. */
export async function* readLog(log: LogStore, from: Index, to: Index): AsyncGenerator<readonly Entry[]> {
  for (let next = from; next <= to;) {
    const batch = await log.read(next, to, logReadBytes);
    if (batch.length === 0) throw new Error(`log entry ${next} is missing, expected entries up to ${to}`);
    yield batch;
    next = (next + batch.length) as Index;
  }
}
