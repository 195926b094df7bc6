import type { BootState, Entry, Index } from '@conclave/core';
import { DamagedStateError, StateLoader, StateMachine, type ValueSource } from '@conclave/state-machine';
import type { LogStore, StateStore } from '@conclave/storage';
import type { Store, Timers } from '../environment.ts';
import { decodeDigest } from './checkpointer.ts';

/** Batch size for reading the log during recovery. */
export const logReadBytes = 8_388_608;

export interface Recovered {
  readonly machine: StateMachine;
  readonly boot: BootState;
}

/** Loads the state machine and Raft's boot state from disk. Rejects if the log and the state are inconsistent. */
export async function recover(store: Store, cacheBytes?: number): Promise<Recovered> {
  const machine = await loadState(store, cacheBytes);
  const applied = machine.applied.index as Index;
  const { recovered } = store.log;
  if (applied < recovered.base.index) {
    throw new DamagedStateError(`the state ends at ${applied}, but the log starts after ${recovered.base.index}`);
  }
  const entries = await readEntries(store.log, (applied + 1) as Index, recovered.tail);
  return { machine, boot: { ...recovered, applied, entries } };
}

/**
 * Loads the last checkpoint. Values are read through `store.state`, which changes when a snapshot is installed. A
 * running member passes `timers`, so that it keeps responding to its peers.
 */
export async function loadState(
  store: { readonly state: StateStore },
  cacheBytes?: number,
  timers?: Timers,
): Promise<StateMachine> {
  const values: ValueSource = { read: (key) => store.state.get(key) ?? undefined, cacheBytes };
  const { checkpointed } = store.state;
  if (checkpointed === null) return new StateMachine({ values });
  const { digest, position } = checkpointed;
  const loader = new StateLoader({ values, applied: position, digest: decodeDigest(digest) });
  for await (const batch of store.state.scan()) loader.add(batch);
  if (timers === undefined) return loader.finish();
  const steps = loader.finishInSteps();
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
    await new Promise<void>((resolve) => timers.soon(resolve));
  }
}

async function readEntries(log: LogStore, from: Index, to: Index): Promise<Entry[]> {
  const entries: Entry[] = [];
  for (let next = from; next <= to; next = (from + entries.length) as Index) {
    const batch = await log.read(next, to, logReadBytes);
    if (batch.length === 0) throw new Error(`log entry ${next} is missing, expected entries up to ${to}`);
    for (const entry of batch) entries.push(entry);
  }
  return entries;
}
