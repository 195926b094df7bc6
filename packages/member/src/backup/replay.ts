import { type Configuration, decodeConfiguration, EntryKind, type Index, type LogPosition } from '@conclave/core';
import type { StateMachine } from '@conclave/state-machine';
import type { StateStore, Storage } from '@conclave/storage';
import { loadState } from '../replication/boot.ts';
import { encodeDigest } from '../replication/checkpointer.ts';

/** Read from the log at once. */
const readBytes = 8_388_608;

/** What a member that does not run holds. */
export interface Replayed {
  readonly machine: StateMachine;
  /** In force behind the last entry. */
  readonly configuration: Configuration;
}

/**
 * The state as it is behind entry `until`: loaded from the last checkpoint, its digest verified, and the log applied to it. Rejects when
 * something does not fit together, and does nothing to the store. A checkpoint that is further along stays so. `onApplied` is told how many entries
 * have been applied, and how many will be.
 */
export async function replay(
  store: Pick<Storage, 'log' | 'state'>,
  until: Index,
  onApplied?: (done: number, total: number) => void,
): Promise<Replayed> {
  const machine = await loadState(store);
  let { configuration } = store.log.recovered;
  const first = machine.applied.index + 1;
  let next = first;
  while (next <= until) {
    const entries = await store.log.read(next as Index, until, readBytes);
    if (entries.length === 0) throw new Error(`the log gave nothing at ${next}, and goes on to ${until}`);
    for (const { data, index, kind, term } of entries) {
      machine.apply(index, term, kind === EntryKind.Command ? data : null);
      if (kind === EntryKind.Configuration) configuration = decodeConfiguration(data).configuration;
    }
    next += entries.length;
    onApplied?.(next - first, until + 1 - first);
  }
  return { machine, configuration };
}

/** Writes what `machine` has beyond the last checkpoint of the state that it was loaded from. */
export async function writeState(
  state: StateStore,
  machine: StateMachine,
  configuration: Configuration,
): Promise<void> {
  const { applied, changes, digest, token } = machine.takeCheckpoint();
  await state.checkpoint({ position: applied as LogPosition, configuration, digest: encodeDigest(digest), changes });
  machine.checkpointDurable(token);
}
