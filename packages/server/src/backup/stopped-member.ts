// Offline tools for the data directory of a stopped member. They work on a copy and never change the original.
import {
  contentsOf,
  FailedCommandError,
  omitRemovedValues,
  replay,
  replayBefore,
  type StateContents,
  writeSweptState,
} from '@conclave/member';
import { isRc3, migrate } from '@conclave/migration';
import {
  createReadOnlyCopy,
  type Identity,
  listMovedAside,
  openStorage,
  readIdentity,
  type Storage,
  type WrittenSnapshot,
  writeSnapshotFile,
} from '@conclave/storage';
import { isRestored } from '../config/cluster-id.ts';
import { findKeyDamage, hasParticipated } from '../peers/member-key.ts';
import type { OnProgress } from './progress.ts';
import { explainStateError } from './state-errors.ts';

/** The range of a member's log. The most up-to-date log has the highest `lastTerm`, then the highest `last`. */
export interface LogExtent {
  readonly term: number;
  /** Indexes of the first and last entries, and the term of the last. */
  readonly first: number;
  readonly last: number;
  readonly lastTerm: number;
  /** The stored commit index. It is saved lazily, so later entries may be committed too. */
  readonly commit: number;
}

export interface VerifiedData extends Identity {
  readonly storeUuid: string;
  readonly log: LogExtent;
  /** Index of the last checkpoint. */
  readonly checkpointed: number;
  readonly voters: readonly number[];
  /** The state after applying the whole log. */
  readonly contents: StateContents;
  /** Number of state records verified. */
  readonly records: number;
  /** Problems that lose no data, such as a torn batch or a damaged key. */
  readonly notes: readonly string[];
}

const needsMigration = 'it has the format of 1.0.0-rc.3: run `conclave data migrate` before you start the member';

/**
 * Runs all startup checks, verifies every state record and the digest, and replays the log. Rejects with StorageError.
 */
export async function verifyData(directory: string, onProgress?: OnProgress): Promise<VerifiedData> {
  return withStorageCopy(directory, { allowQuarantined: false }, onProgress, async (storage) => {
    const { state } = storage;
    let records = 0;
    for await (const batch of state.scan()) {
      records += batch.length;
      onProgress?.({ phase: 'verifying', done: records, total: null, unit: 'records' });
    }
    await using migrated = isRc3(state) ? await migrate(storage) : null;
    const current = migrated?.storage ?? storage;
    const { configuration, machine } = await replay(current, current.log.tail, replayProgress(onProgress));
    const keyDamage = hasParticipated(storage) ? await findKeyDamage(directory) : null;
    return {
      ...storage.identity,
      storeUuid: storage.storeUuid,
      log: extentOf(storage),
      checkpointed: state.checkpointed?.position.index ?? 0,
      voters: configuration.voters,
      contents: contentsOf(machine),
      records,
      notes: [...storage.notes, keyDamage ?? [], migrated === null ? [] : needsMigration].flat(),
    };
  });
}

export interface ExportedData extends WrittenSnapshot {
  readonly log: LogExtent;
  readonly contents: StateContents;
  /** Warnings for the operator, for example that the directory is quarantined. */
  readonly notes: readonly string[];
}

export interface ExportOptions {
  /** Omits the entries after the stored commit index. */
  readonly committedOnly?: boolean;
  readonly onProgress?: OnProgress | undefined;
}

/**
 * Writes a snapshot file from the last checkpoint plus the log, for recovery when the cluster is lost.
 *
 * Entries after the stored commit index are included by default, because they may have been acknowledged to clients
 * (docs/operations/disaster.md). A quarantined directory is exported with a note. So is a log with a command that
 * cannot be applied: the export ends before it.
 */
export async function exportData(
  directory: string,
  file: string,
  { committedOnly = false, onProgress }: ExportOptions = {},
): Promise<ExportedData> {
  return withStorageCopy(directory, { allowQuarantined: true }, onProgress, async (storage) => {
    const { log } = storage;
    const until = committedOnly ? log.recovered.hardState.commit : log.tail;
    await using migrated = isRc3(storage.state) ? await migrate(storage, until) : null;
    const current = migrated?.storage ?? storage;
    const notes = [...storage.notes, ...(migrated?.notes ?? [])];
    const onApplied = replayProgress(onProgress);
    const { machine, configuration } = await replay(current, until, onApplied).catch(async (error: unknown) => {
      if (!(error instanceof FailedCommandError)) throw error;
      notes.push(`The export lacks the end of the log, because ${error.message}`);
      return replayBefore(storage, error, onApplied);
    });
    await writeSweptState(current.state, machine, configuration);
    const exported = await current.snapshots.export(omitRemovedValues());
    try {
      const summary = await writeSnapshotFile(file, exported.chunks(), (done, total) =>
        onProgress?.({ phase: 'writing', done, total, unit: 'bytes' }),
      );
      return { ...summary, log: extentOf(storage), contents: contentsOf(machine), notes };
    } finally {
      await exported.release();
    }
  });
}

/** A data directory that an earlier restore has created. */
export interface EarlierRestore {
  readonly directory: string;
  readonly incarnation: number;
  /** Whether its cluster has elected a leader, as far as this member has seen. */
  readonly hasRun: boolean;
}

/** Looks at a directory and at those that restores have set aside for it. Skips any that is too damaged to tell. */
export async function findEarlierRestores(directory: string): Promise<EarlierRestore[]> {
  const found: EarlierRestore[] = [];
  for (const each of [directory, ...(await listMovedAside(directory))]) {
    const restore = await readRestore(each).catch(() => null);
    if (restore !== null) found.push(restore);
  }
  return found;
}

async function readRestore(directory: string): Promise<EarlierRestore | null> {
  if (!isRestored((await readIdentity(directory)).clusterId)) return null;
  return withStorageCopy(directory, { allowQuarantined: true }, undefined, async (storage) => {
    const { base, tail } = storage.log.recovered;
    await using migrated = isRc3(storage.state) ? await migrate(storage) : null;
    const { incarnation } = (await replay(migrated?.storage ?? storage, base.index)).machine;
    return { directory, incarnation, hasRun: tail > base.index };
  });
}

function replayProgress(onProgress: OnProgress | undefined): (done: number, total: number) => void {
  return (done, total) => onProgress?.({ phase: 'applying the log', done, total, unit: 'entries' });
}

export function extentOf({ log }: Storage): LogExtent {
  const { base, hardState, tail, terms } = log.recovered;
  const { commit, term } = hardState;
  return { term, first: base.index + 1, last: tail, lastTerm: terms.at(-1)?.term ?? base.term, commit };
}

export async function withStorageCopy<T>(
  directory: string,
  { allowQuarantined }: { readonly allowQuarantined: boolean },
  onProgress: OnProgress | undefined,
  work: (storage: Storage) => Promise<T>,
): Promise<T> {
  const { clusterId, memberId } = await readIdentity(directory);
  onProgress?.({ phase: 'opening', done: 0, total: null, unit: 'bytes' });
  await using copy = await createReadOnlyCopy(directory);
  try {
    const storage = await openStorage({
      clusterId,
      memberId,
      directory: copy.directory,
      reserveBytes: 0,
      lowSpaceBytes: 0,
      allowQuarantined,
    });
    try {
      return await work(storage);
    } finally {
      await storage.close();
    }
  } catch (error) {
    throw copy.explain(explainStateError(error, directory, 'corrupt'));
  }
}
