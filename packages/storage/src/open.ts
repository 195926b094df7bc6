import { chmod, readdir, rename, rm, stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { replaceDataFile } from '@conclave/files/output';
import { defaultLowSpaceBytes, defaultReserveBytes, stateWriteBufferBytes } from './bounds.ts';
import { assertOwnDirectory, directoryMode, lockDirectory } from './directory/file-system.ts';
import {
  classifyDirectory,
  encodeMemberFile,
  isStateName,
  type Layout,
  layoutOf,
  type MemberFile,
  readMemberFile,
  stateDatabase,
} from './directory/layout.ts';
import { readQuarantine } from './directory/quarantine.ts';
import { dropReserve, fillReserve, freeBytes, reserveIntact } from './directory/reserve.ts';
import { uuidBytes } from './encoding.ts';
import { assertIdentity, describeIdentity, sameIdentity } from './identity.ts';
import {
  assertUnlocked,
  type Database,
  type DatabaseOptions,
  openDatabase,
  openTrial,
  staggerWriteBuffer,
  verifyDatabase,
} from './leveldb/database.ts';
import type { Inspection } from './leveldb/inspect.ts';
import { AnchorFile } from './log/anchor.ts';
import { DiskLog } from './log/disk-log.ts';
import type { LogMeta } from './log/meta.ts';
import { readMeta, type VerifiedLog, verifyLog } from './log/read.ts';
import { assertSameOwner, checkAgainstAnchor, reconcile } from './recovery.ts';
import { assertPresent, scrubDirectory } from './scrub.ts';
import { SerialQueue } from './serial-queue.ts';
import { diskBackend } from './snapshot/disk-snapshots.ts';
import { Snapshots } from './snapshot/snapshots.ts';
import { type CheckpointRecord, decodeCheckpoint } from './state/checkpoint-record.ts';
import { DiskState } from './state/disk-state.ts';
import { checkpointKey } from './state/keys.ts';
import type { Identity, Pace, RecoveredLog, Space, StateStore, Storage, StoreIdentity } from './storage.ts';
import { asStorageError, isErrno, StorageError } from './storage-error.ts';

export interface OpenOptions extends Identity {
  readonly directory: string;
  /** Size of the reserve file, which is deleted if the disk is too full to open. 96 MiB by default, 0 for none. */
  readonly reserveBytes?: number;
  /** The low-space watermark, which `space()` reports. 256 MiB by default. */
  readonly lowSpaceBytes?: number;
  /** Shrinks LevelDB's write buffers, which take up to 96 MiB with the default of 1. */
  readonly bufferScale?: number;
  /** Opens a quarantined directory and reports the quarantine in `notes`. Only for offline tools, which never vote. */
  readonly allowQuarantined?: boolean;
  /** Sees the state before any file is changed, and can refuse it with a `StorageError`. */
  readonly checkFormat?: (state: StateStore) => void;
}

/** Space that opening needs for a MANIFEST and other small files. */
const openSlackBytes = 8 * 1024 * 1024;

/**
 * Verifies and opens the data directory of an existing member. Rejects with `not-initialized`, `half-restored`,
 * `wrong-member`, `wrong-owner`, `unknown-format`, `locked`, `corrupt`, `lost-acknowledged`, `diverged` or
 * `no-space`.
 */
export async function openStorage(options: OpenOptions): Promise<Storage> {
  assertIdentity(options);
  const layout = layoutOf(resolve(options.directory), options.bufferScale);
  const errorPrefix = `Opening ${layout.directory} failed`;
  const { member, quarantine } = await identify(layout, options).catch((error: unknown) => {
    throw asStorageError(error, errorPrefix);
  });
  const release = await lockDirectory(layout.directory);
  const opened: { close(): Promise<void> }[] = [];
  const notes = quarantine === null ? [] : [quarantine.found];
  try {
    return await open(layout, member, options, { opened, notes, release });
  } catch (error) {
    for (const part of opened.toReversed()) await part.close();
    release();
    throw asStorageError(error, errorPrefix);
  }
}

interface Opening {
  /** Resources to close if opening fails. */
  readonly opened: { close(): Promise<void> }[];
  readonly notes: string[];
  readonly release: () => void;
}

async function open(
  layout: Layout,
  { level, ...member }: MemberFile,
  options: OpenOptions,
  { opened, notes, release }: Opening,
): Promise<Storage> {
  const reserveBytes = options.reserveBytes ?? defaultReserveBytes;
  const inspection = await inspectLog(layout, member, reserveBytes, notes);
  const anchor = await AnchorFile.open(layout.anchor);
  opened.push(anchor);
  assertSameOwner('anchor', anchor.newest, member);

  const { inspectedState, state } = await checkCopies(layout, inspection, anchor, member, options);
  noteTornBatch(notes, inspectedState);

  // A failed call can make LevelDB read the originals differently, so they are checked too.
  const logDb = await openDatabase(staggerWriteBuffer(layout.log, member.memberId), inspection);
  opened.push(logDb);
  const log = await checkLog(logDb, anchor, member);
  const { firstIndexes, meta } = log;
  const stateDb = await openDatabase(staggerWriteBuffer(state, member.memberId), inspectedState);
  opened.push(stateDb);
  const { diskState, recovered } = await checkState(stateDb, log, member);

  // A crash may have left the anchor behind the log. Update it now, because Raft can repeat a vote or an
  // acknowledgement from the log without writing again.
  const { term, vote } = meta.hardState;
  await anchor.write({ term, vote, acknowledged: meta.acknowledged });
  await anchor.sync();
  // Delete only after all checks pass. If the log were outdated, an "unused" generation could be the only good one.
  notes.push(...(await removeUnusedStates(layout, basename(state.directory))));

  const lowSpaceBytes = options.lowSpaceBytes ?? defaultLowSpaceBytes;
  const snapshots = new Snapshots(diskBackend({ layout, member, lowSpaceBytes }), diskState);
  const storage = new DiskStorage({
    layout,
    member,
    level,
    log: new DiskLog({ db: logDb, anchor, meta, recovered, firstIndexes, stateSwitch: snapshots }),
    snapshots,
    notes,
    reserveBytes,
    lowSpaceBytes,
    reserveIntact: await reserveIntact(layout.reserve, reserveBytes),
    release,
  });
  await storage.restoreReserve();
  return storage;
}

/** Resolves to whether the directory has a member.json. Rejects with `unusable` if the disk fails. */
export async function hasMemberFile(directory: string): Promise<boolean> {
  const { memberFile } = layoutOf(resolve(directory));
  try {
    await stat(memberFile);
    return true;
  } catch (error) {
    // Initializing the directory explains such a path better.
    if (['ENOENT', 'ENOTDIR', 'EACCES'].some((code) => isErrno(error, code))) return false;
    throw asStorageError(error, `Reading ${memberFile} failed`);
  }
}

/**
 * Reads the identity from member.json without opening the databases. Rejects with `not-initialized`, `half-restored`,
 * `unknown-format` or `corrupt`.
 */
export async function readIdentity(directory: string): Promise<StoreIdentity> {
  return readMember(layoutOf(resolve(directory)));
}

/**
 * Marks the directory as uninitialized if its member never voted, admitted a peer or stored an entry, so that
 * `initStorage` can start over. Resolves to false if the member was in use. Rejects like `openStorage`.
 */
export async function discardUnusedStorage(directory: string): Promise<boolean> {
  const layout = layoutOf(resolve(directory));
  const storage = await openStorage({ directory, ...(await readMember(layout)), allowQuarantined: true });
  try {
    const { peerStores, recovered } = storage.log;
    const isUnused = peerStores.size === 0 && recovered.hardState.term === 0;
    if (!isUnused) return false;
    await rm(layout.roster, { force: true });
    await rename(layout.memberFile, layout.initializing);
    return true;
  } finally {
    await storage.close();
  }
}

async function identify(
  layout: Layout,
  expected: OpenOptions,
): Promise<{ readonly member: MemberFile; readonly quarantine: StorageError | null }> {
  const member = await readMember(layout);
  await assertOwnDirectory(layout.directory);
  if (!sameIdentity(member, expected)) {
    throw new StorageError(
      'wrong-member',
      `${layout.directory} belongs to ${describeIdentity(member)}, not to ${describeIdentity(expected)}`,
    );
  }
  const quarantine = await readQuarantine(layout);
  if (quarantine !== null && expected.allowQuarantined !== true) throw quarantine;
  return { member, quarantine };
}

async function readMember(layout: Layout): Promise<MemberFile> {
  const status = await classifyDirectory(layout);
  switch (status.kind) {
    case 'absent':
      throw new StorageError('not-initialized', `There is no directory ${layout.directory}`);
    case 'empty':
    case 'foreign':
      throw new StorageError('not-initialized', `${layout.directory} contains no member data`);
    case 'interrupted':
      throw new StorageError('not-initialized', `The initialization of ${layout.directory} was interrupted`);
    case 'half-restored':
      throw new StorageError('half-restored', `The restore of ${layout.directory} was interrupted`);
    case 'no-member-file':
      throw new StorageError('corrupt', `${layout.directory} holds ${status.found.join(', ')} but no member.json`);
    case 'initialized':
      break;
  }
  return readMemberFile(layout.memberFile);
}

/** Verifies the log's files before LevelDB touches them, and frees the reserve if opening needs the space. */
async function inspectLog(
  layout: Layout,
  member: StoreIdentity,
  reserveBytes: number,
  notes: string[],
): Promise<Inspection> {
  await chmod(layout.directory, directoryMode);
  // Check the lock first, so that a directory in use is never reported as corrupt. The log is always opened first.
  await assertUnlocked(layout.log);
  const inspection = await verifyDatabase(layout.log, uuidBytes(member.storeUuid));
  noteTornBatch(notes, inspection);
  const needed = openSlackBytes + inspection.logBytes + stateWriteBufferBytes;
  if ((await freeBytes(layout.directory)) < needed && (await reserveIntact(layout.reserve, reserveBytes))) {
    await dropReserve(layout.reserve);
    notes.push(`the disk is nearly full: deleted the reserve of ${reserveBytes} bytes to open the databases`);
  }
  return inspection;
}

/**
 * Runs the checks on copies of the databases, so that a refused start changes nothing. LevelDB rewrites its MANIFEST
 * and its write-ahead logs as it opens, and drops a last batch that is torn or damaged.
 */
async function checkCopies(
  layout: Layout,
  inspectedLog: Inspection,
  anchor: AnchorFile,
  member: StoreIdentity,
  { checkFormat }: OpenOptions,
): Promise<{ readonly state: DatabaseOptions; readonly inspectedState: Inspection }> {
  await rm(layout.trial, { recursive: true, force: true });
  try {
    await using logCopy = await openTrial(layout.trial, layout.log, inspectedLog);
    const log = await checkLog(logCopy, anchor, member);
    // The log's meta record selects the state generation.
    const state = stateDatabase(layout, log.meta.stateGeneration);
    await assertUnlocked(state);
    const inspectedState = await verifyDatabase(state, uuidBytes(member.storeUuid));
    await using stateCopy = await openTrial(layout.trial, state, inspectedState);
    const { diskState } = await checkState(stateCopy, log, member);
    const damage = await diskState.scrubBlobs(async () => {});
    if (damage !== null) throw new StorageError('corrupt', damage);
    checkFormat?.(diskState);
    return { state, inspectedState };
  } finally {
    await rm(layout.trial, { recursive: true, force: true });
  }
}

interface CheckedLog extends VerifiedLog {
  readonly meta: LogMeta;
}

async function checkLog(db: Database, anchor: AnchorFile, member: StoreIdentity): Promise<CheckedLog> {
  const meta = await readMeta(db);
  assertSameOwner('log', meta, member);
  checkAgainstAnchor(meta, anchor.newest.votingState);
  return { meta, ...(await verifyLog(db, meta)) };
}

async function checkState(
  db: Database,
  { meta, terms }: CheckedLog,
  member: StoreIdentity,
): Promise<{ readonly recovered: RecoveredLog; readonly diskState: DiskState }> {
  const record = await readCheckpoint(db);
  const recovered = reconcile(meta, terms, record, member);
  return { recovered, diskState: await DiskState.open(db, record) };
}

function noteTornBatch(notes: string[], { torn }: Inspection): void {
  if (torn !== null) notes.push(`${torn}, which was never acknowledged and has been dropped`);
}

/** Deletes state directories left by an incomplete snapshot or replaced by a complete one. Returns a note for each. */
async function removeUnusedStates(layout: Layout, current: string): Promise<string[]> {
  const unused = (await readdir(layout.directory)).filter((name) => isStateName(name) && name !== current);
  for (const name of unused) await rm(join(layout.directory, name), { recursive: true, force: true });
  return unused.map((name) => `removed unused ${name}/, left over from a snapshot transfer`);
}

async function readCheckpoint(db: Database): Promise<CheckpointRecord> {
  const value = await db.get(checkpointKey);
  if (value === undefined) throw new StorageError('corrupt', 'The state is damaged: it has no checkpoint record');
  return decodeCheckpoint(value);
}

interface DiskStorageParts {
  readonly layout: Layout;
  readonly member: StoreIdentity;
  readonly level: number;
  readonly log: DiskLog;
  readonly snapshots: Snapshots<DiskState>;
  readonly notes: readonly string[];
  readonly reserveBytes: number;
  readonly lowSpaceBytes: number;
  readonly reserveIntact: boolean;
  /** Releases the in-process directory lock. */
  readonly release: () => void;
}

class DiskStorage implements Storage {
  readonly identity: Identity;
  readonly storeUuid: string;
  readonly log: DiskLog;
  readonly snapshots: Snapshots<DiskState>;
  readonly notes: readonly string[];
  readonly #parts: DiskStorageParts;
  readonly #levelChanges = new SerialQueue();
  #level: number;
  #reserveIntact: boolean;
  #closing: Promise<void> | null = null;

  constructor(parts: DiskStorageParts) {
    const { member, log, snapshots, notes } = parts;
    this.identity = { clusterId: member.clusterId, memberId: member.memberId };
    this.storeUuid = member.storeUuid;
    this.log = log;
    this.snapshots = snapshots;
    this.notes = notes;
    this.#parts = parts;
    this.#level = parts.level;
    this.#reserveIntact = parts.reserveIntact;
  }

  get state(): DiskState {
    return this.snapshots.state;
  }

  get level(): number {
    return this.#level;
  }

  async raiseLevel(level: number): Promise<void> {
    if (this.#closing !== null) throw new StorageError('closed', 'The storage is closed');
    await this.#levelChanges.run(async () => {
      if (level <= this.#level) return;
      const { layout, member } = this.#parts;
      await replaceDataFile(layout.memberFile, encodeMemberFile({ ...member, level })).catch((error: unknown) => {
        throw asStorageError(error, 'Writing member.json failed');
      });
      this.#level = level;
    });
  }

  async space(): Promise<Space> {
    await assertPresent(this.#parts.layout, () => this.state);
    const free = await freeBytes(this.#parts.layout.directory);
    return { freeBytes: free, lowBytes: this.#parts.lowSpaceBytes, reserveIntact: this.#reserveIntact };
  }

  async restoreReserve(): Promise<boolean> {
    if (this.#reserveIntact) return true;
    const { layout, reserveBytes, lowSpaceBytes } = this.#parts;
    const free = await freeBytes(layout.directory);
    if (free < reserveBytes + lowSpaceBytes) return false;
    this.#reserveIntact = await fillReserve(layout.reserve, reserveBytes);
    return this.#reserveIntact;
  }

  async scrub(pace: Pace): Promise<string | null> {
    return scrubDirectory(this.#parts.layout, this.#parts.member, () => this.state, pace);
  }

  async close(): Promise<void> {
    this.#closing ??= this.#close();
    await this.#closing;
  }

  async #close(): Promise<void> {
    await this.#levelChanges.idle();
    try {
      await this.log.close();
    } finally {
      try {
        await this.snapshots.close();
      } finally {
        this.#parts.release();
      }
    }
  }
}
