// Offline operations on a member's state, for the backup and restore commands.

import {
  type Configuration,
  decodeConfiguration,
  type Entry,
  EntryKind,
  type Index,
  type LogPosition,
} from '@conclave/core';
import { decodeEntryPayload, encodeEntryPayload, supportedLevels } from '@conclave/protocol';
import {
  assertLevelSupported,
  type FailedCommandError,
  isHistoryBlock,
  reincarnation,
  StateLoader,
  type StateMachine,
} from '@conclave/state-machine';
import type { SnapshotHead, StateChange, StateRecord, StateStore, Storage } from '@conclave/storage';
import { loadState, logReadBytes, readLog } from './boot.ts';
import { decodeDigest, encodeDigest } from './checkpointer.ts';

type Batches = AsyncIterable<readonly StateRecord[]>;

/** Verifies a snapshot's level and digest. Values are discarded, so the result can be summarized but not queried. */
export async function verifySnapshot({ digest, meta }: SnapshotHead, records: Batches): Promise<StateMachine> {
  const values = { read: () => undefined };
  const { maxLevel } = supportedLevels;
  const loader = new StateLoader({ values, applied: meta.position, digest: decodeDigest(digest), maxLevel });
  for await (const batch of records) loader.add(batch);
  return loader.finish();
}

/** Maximum number of records that one checkpoint deletes. */
const sweepBatchRecords = 10_000;

/** A restore writes this much in one checkpoint, which takes three syncs. It fits into one blob file. */
const restoreBatchBytes = 7_340_032;

export interface RestoreOptions {
  readonly head: SnapshotHead;
  readonly records: Batches;
  /** Must be greater than the snapshot's incarnation. */
  readonly incarnation: number;
  /** Revokes all access tokens, since the backup may contain some that were revoked later. All members must agree. */
  readonly revokeTokens?: boolean;
  /** The founding members of the new cluster. */
  readonly configuration: Configuration;
}

/**
 * Fills an empty state store from a snapshot, as the first state of a new cluster. The result is deterministic, so
 * members that are restored independently agree byte for byte.
 */
export async function restoreState(
  state: StateStore,
  { configuration, head, incarnation, records, revokeTokens = false }: RestoreOptions,
): Promise<StateMachine> {
  const { digest, meta } = head;
  const position: LogPosition = meta.position;
  for await (const changes of gatherChanges(records))
    await state.checkpoint({ position, configuration, digest, changes });
  const machine = await loadState({ state });
  machine.bypassLog(reincarnation(head.savedAtMs, incarnation, { revokeTokens }));
  await writeState(state, machine, configuration);
  // Only extended history can be read after a restore, so the rest is deleted now.
  await writeSweptState(state, machine, configuration);
  return machine;
}

async function* gatherChanges(records: Batches): AsyncGenerator<readonly StateChange[], void, void> {
  let changes: StateChange[] = [];
  let bytes = 0;
  for await (const batch of records) {
    for (const { key, value } of batch) {
      changes.push({ key, value, isBulk: isHistoryBlock(key) });
      bytes += key.length + value.length;
    }
    if (bytes < restoreBatchBytes) continue;
    yield changes;
    [changes, bytes] = [[], 0];
  }
  if (changes.length > 0) yield changes;
}

/** Like `writeState`, but first removes all compacted history. */
export async function writeSweptState(
  state: StateStore,
  machine: StateMachine,
  configuration: Configuration,
): Promise<void> {
  while (!machine.sweep(sweepBatchRecords).done) await writeState(state, machine, configuration);
  await writeState(state, machine, configuration);
}

/** The state of a stopped member. */
export interface ReplayedState {
  readonly machine: StateMachine;
  /** The configuration in effect after the last entry. */
  readonly configuration: Configuration;
}

/**
 * Loads the last checkpoint and applies the log up to `until`, without writing to the store. A checkpoint that is
 * already past `until` is returned unchanged. Rejects if the digest is wrong or entries are missing.
 */
export async function replay(
  store: Pick<Storage, 'log' | 'state'>,
  until: Index,
  onApplied?: (done: number, total: number) => void,
): Promise<ReplayedState> {
  const machine = await loadState(store);
  let { configuration } = store.log.recovered;
  const first = machine.applied.index + 1;
  for await (const entries of readLog(store.log, first as Index, until)) {
    for (const { data, index, kind, term } of entries) {
      machine.apply(index, term, kind === EntryKind.Command ? data : null);
      assertLevelSupported(machine.level, supportedLevels.maxLevel);
      if (kind === EntryKind.Configuration) configuration = decodeConfiguration(data).configuration;
    }
    onApplied?.(machine.applied.index + 1 - first, until + 1 - first);
  }
  return { machine, configuration };
}

/** Like `replay`, but ends with the last command before one that could not be applied. */
export async function replayBefore(
  store: Pick<Storage, 'log' | 'state'>,
  { index, position }: FailedCommandError,
  onApplied?: (done: number, total: number) => void,
): Promise<ReplayedState> {
  const replayed = await replay(store, (index - 1) as Index, onApplied);
  if (position === 0) return replayed;
  const [{ data, term }] = (await store.log.read(index as Index, index as Index, logReadBytes)) as [Entry];
  const payload = decodeEntryPayload(data);
  replayed.machine.apply(
    index,
    term,
    encodeEntryPayload({ ...payload, commands: payload.commands.slice(0, position) }),
  );
  return replayed;
}

/** Writes the changes of `machine` since its last checkpoint. */
async function writeState(state: StateStore, machine: StateMachine, configuration: Configuration): Promise<void> {
  const { applied, changes, digest, token } = machine.takeCheckpoint();
  await state.checkpoint({ position: applied as LogPosition, configuration, digest: encodeDigest(digest), changes });
  machine.checkpointDurable(token);
}

/** Summary counts that help an operator identify a state. */
export interface StateContents {
  /** Index of the last applied entry. */
  readonly applied: number;
  readonly revision: number;
  /** The oldest revision that can be read. */
  readonly compacted: number;
  readonly incarnation: number;
  readonly level: number;
  readonly keys: number;
  readonly leases: number;
  readonly sessions: number;
  /** Held locks, including elections. */
  readonly holds: number;
}

export function contentsOf(machine: StateMachine): StateContents {
  const { applied, compacted, counts, incarnation, level, revision } = machine;
  return { applied: applied.index, revision, compacted, incarnation, level, ...counts };
}
