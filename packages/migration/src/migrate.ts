import { decodeConfiguration, EntryKind, type Index, type LogPosition } from '@conclave/core';
import { decodeDigest, encodeDigest, readLog } from '@conclave/member';
import { StateLoader, type StateRecord } from '@conclave/state-machine';
import { checksumOf, RunningDigest, recordKey, tables } from '@conclave/state-machine/records';
import type { Checkpoint, StateChange, StateStore, Storage } from '@conclave/storage';
import { convertHistory } from './rc3/history.ts';
import { convertRecord, readNamespaces } from './rc3/layouts.ts';
import { type Rc3State, replayEntry } from './rc3/replay.ts';
import { deriveNamespaceRoles } from './rc3/roles.ts';
import { createScratch, type Scratch } from './scratch.ts';

export interface Migrated extends Scratch {
  /** The changes that an operator should know about. */
  readonly notes: readonly string[];
}

const tablePrefixes: ReadonlySet<number> = new Set(tables.map(({ prefix }) => prefix));
const quotasKey = recordKey(0x0c);
const recordsPerBatch = 10_000;

/**
 * Converts the state of rc.3 and its log up to `until` into a temporary store, and leaves `source` unchanged. The same
 * input always gives the same state. Rejects with `DamagedStateError` if the source is damaged.
 *
 * The conversion takes one log index, as an entry would. No member can then mistake its old state for the new one.
 */
export async function migrate(source: Storage, until: Index = source.log.tail): Promise<Migrated> {
  const { old, records } = await load(source.state);
  const { machine, state } = old;
  let { configuration } = source.log.recovered;
  for await (const entries of readLog(source.log, (machine.applied.index + 1) as Index, until)) {
    for (const entry of entries) {
      replayEntry(old, entry);
      if (entry.kind === EntryKind.Configuration) configuration = decodeConfiguration(entry.data).configuration;
    }
  }
  const renamedRoles = deriveNamespaceRoles(state, old.namespaces);
  const position = { ...machine.applied, index: machine.applied.index + 1 } as LogPosition;
  const scratch = await createScratch(source.identity.clusterId, { position, configuration }, async (target) => {
    const digest = new RunningDigest();
    const write = async (changes: readonly StateChange[]): Promise<void> =>
      target.checkpoint({ position, configuration, digest: encodeDigest(digest.value), changes });
    const history = convertHistory(state, renamedRoles);
    let step = history.next();
    for (; step.done !== true; step = history.next()) await write(step.value);
    for (const checksum of step.value) digest.add(checksum);

    for (const { key, value } of machine.takeCheckpoint().changes) {
      if (value === null) records.delete(idOf(key));
      else if (tablePrefixes.has(key[0]!)) records.set(idOf(key), { key, value });
    }
    const all = [...records.values()];
    for (const { value } of all) digest.add(checksumOf(value));
    for (let i = 0; i < all.length; i += recordsPerBatch) await write(all.slice(i, i + recordsPerBatch));
  });
  const notes = [...renamedRoles].map(
    ([before, after]) => `the role ${before} had been changed, so it is now ${after}, for all who had it`,
  );
  return { ...scratch, notes };
}

/** Loads and verifies the checkpoint. Also returns the converted records of all tables but the history. */
async function load(store: StateStore): Promise<{ old: Rc3State; records: Map<string, StateRecord> }> {
  const { digest, position } = store.checkpointed as Checkpoint;
  const records = new Map<string, StateRecord>();
  const expected = new RunningDigest(decodeDigest(digest));
  const values = { read: (key: Uint8Array) => store.get(key) ?? undefined };
  const loader = new StateLoader({ values, applied: position, digest: expected.value });
  for await (const batch of store.scan()) {
    for (const stored of batch) {
      const record = convertRecord(stored);
      loader.add([record]);
      if (!tablePrefixes.has(record.key[0]!)) continue;
      records.set(idOf(record.key), record);
      expected.subtract(checksumOf(stored.value));
      expected.add(checksumOf(record.value));
    }
  }
  const quotas = store.get(quotasKey);
  const namespaces = quotas === null ? [] : readNamespaces({ key: quotasKey, value: quotas });
  return { old: { machine: loader.finish(expected.value), state: loader.state, namespaces }, records };
}

function idOf(key: Uint8Array): string {
  return Buffer.from(key).toString('latin1');
}
