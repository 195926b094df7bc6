import { randomUUID } from 'node:crypto';
import { chmod, mkdir, realpath, rm, writeFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import type { Configuration, Index, LogPosition, Term } from '@conclave/core';
import { makeDirectory, renameDurably, syncDirectory } from '@conclave/files/output';
import { defaultReserveBytes } from './bounds.ts';
import { assertOwnDirectory, directoryMode, fileMode, lockDirectory } from './directory/file-system.ts';
import { classifyDirectory, encodeMemberFile, type Layout, layoutOf, stateDatabase } from './directory/layout.ts';
import { fillReserve } from './directory/reserve.ts';
import { assertIdentity } from './identity.ts';
import { assertUnlocked, createDatabase, type Database, type DatabaseOptions } from './leveldb/database.ts';
import { createAnchor } from './log/anchor.ts';
import { chainAfterSnapshot, encodeMeta, initialChain } from './log/meta.ts';
import { metaKey } from './log/record.ts';
import { initialVotingState } from './log/voting-state.ts';
import { encodeCheckpoint } from './state/checkpoint-record.ts';
import { DiskState } from './state/disk-state.ts';
import { checkpointKey } from './state/keys.ts';
import type { Identity, StateStore, StoreIdentity } from './storage.ts';
import { asStorageError, assertUse, StorageError } from './storage-error.ts';

export interface InitOptions extends Identity {
  /** Created with mode 0700 if absent. Must be empty, except for leftovers of an interrupted initialization. */
  readonly directory: string;
  /** The initial configuration: the founding members, or empty for a member that joins a cluster. */
  readonly configuration: Configuration;
  /** See {@link OpenOptions}. */
  readonly reserveBytes?: number;
  /** Tolerates files that are not member data, such as those that a repair leaves behind. */
  readonly allowOtherFiles?: boolean;
  /** Initial state, when restoring a backup. */
  readonly restored?: RestoredState;
}

export interface RestoredState {
  /** Last entry included in the state. The log starts after it. */
  readonly position: LogPosition;
  /** The cluster level of the state. */
  readonly level: number;
  /** Writes the state. Its last checkpoint must be at `position` and carry the initial configuration. */
  readonly writeInto: (state: StateStore) => Promise<void>;
}

/**
 * Creates the data directory of a new member.
 *
 * The last step renames a marker file to `member.json`. A crash before that leaves the marker, and the next call starts
 * over. An interrupted restore can only be followed by another restore, so that an empty member never takes its place.
 *
 * Rejects with `already-initialized`, `foreign-directory`, `wrong-owner`, `half-restored`, `locked`, `corrupt` or
 * `no-space`.
 */
export async function initStorage(options: InitOptions): Promise<void> {
  assertIdentity(options);
  const layout = layoutOf(resolve(options.directory));
  let release: (() => void) | null = null;
  try {
    const firstCreated = await makeDirectory(layout.directory);
    await assertOwnDirectory(layout.directory);
    release = await lockDirectory(layout.directory);
    const { restored } = options;
    await prepareDirectory(layout, options);
    const marker = restored === undefined ? layout.initializing : layout.restoring;
    const member = { clusterId: options.clusterId, memberId: options.memberId, storeUuid: randomUUID() };
    await writeFile(marker, encodeMemberFile({ ...member, level: restored?.level ?? 1 }), {
      mode: fileMode,
      flush: true,
    });
    await syncDirectory(layout.directory);
    await syncParents(await realpath(layout.directory), firstCreated);
    await createStores(layout, member, options.configuration, restored);
    await createAnchor(layout.anchor, member);
    if (!(await fillReserve(layout.reserve, options.reserveBytes ?? defaultReserveBytes))) {
      throw new StorageError('no-space', `Not enough space for the reserve file in ${layout.directory}`);
    }
    await syncDirectory(layout.directory);
    await renameDurably(marker, layout.memberFile);
  } catch (error) {
    throw asStorageError(error, `Initializing ${layout.directory} failed`);
  } finally {
    release?.();
  }
}

/** Clears the leftovers of an interrupted attempt. Rejects if the directory contains anything else. */
async function prepareDirectory(layout: Layout, { allowOtherFiles, restored }: InitOptions): Promise<void> {
  const status = await classifyDirectory(layout);
  switch (status.kind) {
    case 'initialized':
      throw new StorageError('already-initialized', `${layout.directory} already belongs to a member`);
    case 'no-member-file':
      throw new StorageError('corrupt', `${layout.directory} holds ${status.found.join(', ')} but no member.json`);
    case 'foreign':
      if (allowOtherFiles === true) break;
      throw new StorageError(
        'foreign-directory',
        `${layout.directory} contains unrelated files: ${summarizeNames(status.found)}`,
      );
    case 'half-restored':
      if (restored === undefined)
        throw new StorageError('half-restored', `The restore of ${layout.directory} was interrupted`);
      await discard(layout);
      break;
    case 'interrupted':
      await discard(layout);
      break;
    case 'absent':
    case 'empty':
      break;
  }
  await chmod(layout.directory, directoryMode);
}

const maxListedNames = 5;

function summarizeNames(names: readonly string[]): string {
  const omitted = names.length - maxListedNames;
  return names.slice(0, maxListedNames).join(', ') + (omitted > 0 ? ` and ${omitted} more` : '');
}

/** Deletes an unfinished initialization. Rejects with `locked` if another process is still working on it. */
async function discard(layout: Layout): Promise<void> {
  for (const db of [layout.log, stateDatabase(layout, 0)]) {
    try {
      await assertUnlocked(db);
    } catch (error) {
      if (!(error instanceof StorageError) || error.code !== 'corrupt') throw error;
      // This database had not been created yet.
    }
    await rm(db.directory, { recursive: true, force: true });
  }
  // Delete the markers last, so that the leftovers are still recognized after another crash.
  for (const file of [layout.anchor, layout.reserve, layout.initializing, layout.restoring]) {
    await rm(file, { force: true });
  }
}

async function createStores(
  layout: Layout,
  member: StoreIdentity,
  configuration: Configuration,
  restored: RestoredState | undefined,
): Promise<void> {
  const base = restored?.position ?? { index: 0 as Index, term: 0 as Term };
  const chain = restored === undefined ? initialChain(member.storeUuid) : chainAfterSnapshot(member.storeUuid, 0, base);
  const meta = encodeMeta({
    ...member,
    // Starting at the base term makes the first election use a higher term than any in the restored state.
    hardState: { term: base.term, vote: initialVotingState.vote, commit: base.index },
    acknowledged: initialVotingState.acknowledged,
    base,
    chainAtBase: chain,
    tail: base.index,
    chainAtTail: chain,
    configuration,
    stateGeneration: 0,
    peerStores: new Map(),
  });
  await createStore(layout.log, metaKey, meta);
  const record = { storeUuid: member.storeUuid, generation: 0, checkpoint: null };
  await createStore(stateDatabase(layout, 0), checkpointKey, encodeCheckpoint(record), async (db) => {
    if (restored === undefined) return;
    const state = new DiskState(db, record);
    try {
      await restored.writeInto(state);
    } finally {
      // Closing waits for the state's work in the background.
      await state.close();
    }
    const { index, term } = state.checkpointed?.position ?? {};
    assertUse(
      index === base.index && term === base.term,
      `restored state is at index ${index}, expected ${base.index}`,
    );
  });
}

/** Creates a database that survives a power loss. That takes one synced write and a sync of its directory. */
async function createStore(
  options: DatabaseOptions,
  key: Buffer,
  value: Buffer,
  fill?: (db: Database) => Promise<void>,
): Promise<void> {
  await mkdir(options.directory, { mode: directoryMode });
  const db = await createDatabase(options);
  try {
    await db.put(key, value, { sync: true });
    await fill?.(db);
  } finally {
    await db.close();
  }
  await syncDirectory(options.directory);
}

/** Syncs the parent of each newly created directory. */
async function syncParents(directory: string, firstCreated: string | undefined): Promise<void> {
  if (firstCreated === undefined) return;
  for (let path = directory; path.length >= firstCreated.length; path = dirname(path))
    await syncDirectory(dirname(path));
}
