// Computes and validates changes to the log before anything is written. Shared by the LevelDB and memory stores.
import type {
  Acknowledged,
  Entry,
  HardState,
  Index,
  LogPosition,
  MemberId,
  PersistJob,
  SnapshotMeta,
  Term,
  TermRun,
} from '@conclave/core';
import { maxEntryBytes, maxPeerStores, maxPersistBytes } from '../bounds.ts';
import { isMemberId, isUuid } from '../identity.ts';
import { compareAcknowledged } from '../storage.ts';
import { assertUse, StorageError, throwMisuse } from '../storage-error.ts';

/** In-memory summary of the log. */
export interface LogHead {
  readonly hardState: HardState;
  readonly acknowledged: Acknowledged;
  readonly base: LogPosition;
  readonly tail: Index;
  readonly terms: readonly TermRun[];
}

export interface LogWrite {
  /** The head after the write. */
  readonly head: LogHead;
  /** `entries` replace the log from this index on. `null` if no entry is appended or replaced. */
  readonly from: Index | null;
  readonly entries: readonly Entry[];
  /** If set, the whole log is discarded first and restarts after this snapshot. */
  readonly snapshot: SnapshotMeta | null;
}

/**
 * Merges consecutive jobs into one write. Throws `misuse` if they contradict the log, each other, or the last durable
 * checkpoint.
 */
export function mergeJobs(head: LogHead, checkpointed: LogPosition | null, jobs: readonly PersistJob[]): LogWrite {
  assertUse(jobs.length > 0, 'persist needs at least one job');
  let merged: LogWrite = { head, from: null, entries: [], snapshot: null };
  let sequence = -1;
  let bytes = 0;
  for (const job of jobs) {
    if (!(job.sequence > sequence)) throwMisuse(`job ${job.sequence} cannot follow job ${sequence}`);
    sequence = job.sequence;
    for (const entry of job.entries) bytes += entry.data.length;
    if (bytes > maxPersistBytes) throwMisuse(`batch exceeds ${maxPersistBytes} bytes`);
    if (job.snapshot !== null) merged = resetToSnapshot(merged.head, checkpointed, job.snapshot);
    merged = addJob(merged, job);
    assertCheckpointCoversBase(merged, checkpointed);
  }
  return merged;
}

function resetToSnapshot(head: LogHead, checkpointed: LogPosition | null, snapshot: SnapshotMeta): LogWrite {
  const { index, term } = snapshot.position;
  // The snapshot must include everything committed or applied here, or clients would see the state go backward.
  const minIndex = Math.max(head.base.index + 1, head.hardState.commit, checkpointed?.index ?? 0);
  assertUse(index >= minIndex, `snapshot index must be at least ${minIndex}, got ${index}`);
  assertUse(
    term >= (checkpointed?.term ?? 0),
    `snapshot term ${term} is below the checkpoint term ${checkpointed?.term ?? 0}`,
  );
  const empty: LogHead = { ...head, base: snapshot.position, tail: index, terms: [] };
  return { head: empty, from: (index + 1) as Index, entries: [], snapshot };
}

function addJob({ head, from, entries, snapshot }: LogWrite, job: PersistJob): LogWrite {
  assertNoRegression(head, job);
  assertBase(head, from, job);
  const first = job.entries[0]?.index ?? ((job.tail + 1) as Index);
  if (!(first <= head.tail + 1)) throwMisuse(`entry ${first} leaves a gap after the last entry ${head.tail}`);
  const terms = first <= head.tail ? truncateTerms(head, first) : head.terms;
  assertContiguous(head, terms, first, job);
  const next: LogHead = {
    hardState: job.hardState,
    acknowledged: job.acknowledged,
    base: job.base,
    tail: job.tail,
    terms: runsAfter(runsWith(terms, job.entries), job.base.index, job.tail),
  };
  if (first > head.tail && job.entries.length === 0) return { head: next, from, entries, snapshot };
  if (from === null || first <= from) return { head: next, from: first, entries: job.entries, snapshot };
  return { head: next, from, entries: [...entries.slice(0, first - from), ...job.entries], snapshot };
}

function truncateTerms(head: LogHead, first: Index): readonly TermRun[] {
  assertUse(first > head.base.index, `cannot replace entry ${first}, the log is compacted up to ${head.base.index}`);
  assertUse(
    first > head.hardState.commit,
    `cannot replace entry ${first}, the commit index is ${head.hardState.commit}`,
  );
  return runsBefore(head.terms, first);
}

/** The base only moves forward, and only over durable, committed entries. */
function assertBase(head: LogHead, from: Index | null, { base, hardState }: PersistJob): void {
  const durable = from === null ? head.tail : from - 1;
  if (!(base.index >= head.base.index && base.index <= durable))
    throwMisuse(`base ${base.index} is outside the durable range ${head.base.index} to ${durable}`);
  const term = termAt(head.terms, head.base, base.index);
  if (base.term !== term) throwMisuse(`base ${base.index} has term ${base.term}, but that entry has term ${term}`);
  if (!(base.index <= hardState.commit))
    throwMisuse(`cannot compact up to ${base.index}, the commit index is ${hardState.commit}`);
}

/** An entry may be compacted only once the durable state includes it. */
function assertCheckpointCoversBase({ head, snapshot }: LogWrite, checkpointed: LogPosition | null): void {
  const maxBase = snapshot?.position.index ?? checkpointed?.index ?? 0;
  if (!(head.base.index <= maxBase))
    throwMisuse(`cannot compact up to ${head.base.index}, the state is durable only up to ${maxBase}`);
}

function assertNoRegression(head: LogHead, job: PersistJob): void {
  const { term, vote } = head.hardState;
  const next = job.hardState;
  if (!(next.term >= term)) throwMisuse(`term ${next.term} cannot follow term ${term}`);
  if (next.term === term && vote !== null && next.vote !== vote)
    throwMisuse(`cannot change the vote in term ${term} from ${vote} to ${next.vote}`);
  if (!(compareAcknowledged(job.acknowledged, head.acknowledged) >= 0))
    throwMisuse(
      `acknowledged index ${job.acknowledged.index} in term ${job.acknowledged.term} cannot follow index ` +
        `${head.acknowledged.index} in term ${head.acknowledged.term}`,
    );
}

function assertContiguous(head: LogHead, terms: readonly TermRun[], first: Index, job: PersistJob): void {
  let term = termAt(terms, head.base, (first - 1) as Index);
  let index: number = first;
  for (const entry of job.entries) {
    if (entry.index !== index) throwMisuse(`expected entry ${index}, got ${entry.index}`);
    if (!(entry.term >= term))
      throwMisuse(`entry ${index} of term ${entry.term} cannot follow an entry of term ${term}`);
    if (entry.data.length > maxEntryBytes)
      throwMisuse(`entry ${index} has ${entry.data.length} bytes, limit is ${maxEntryBytes}`);
    term = entry.term;
    index++;
  }
  if (job.tail !== index - 1) throwMisuse(`tail is ${job.tail}, but the last entry is ${index - 1}`);
  if (!(term <= job.hardState.term)) throwMisuse(`entry term ${term} exceeds the current term ${job.hardState.term}`);
}

/** Returns the term of an entry from `base` to the end of the log. */
export function termAt(runs: readonly TermRun[], base: LogPosition, index: Index): Term {
  if (index === base.index) return base.term;
  for (let i = runs.length - 1; i >= 0; i--) {
    if (runs[i]!.first <= index) return runs[i]!.term;
  }
  throw new RangeError(`no term is known for index ${index}`);
}

/** Returns the runs left after dropping the entries from `from` on. */
export function runsBefore(runs: readonly TermRun[], from: Index): readonly TermRun[] {
  return runs.length > 0 && runs.at(-1)!.first >= from ? runs.filter((run) => run.first < from) : runs;
}

/** Returns the runs left after compacting up to `base`, or the same array if they are unchanged. */
function runsAfter(runs: readonly TermRun[], base: Index, tail: Index): readonly TermRun[] {
  if (runs.length === 0 || runs[0]!.first > base) return runs;
  if (base === tail) return [];
  // The run that contains the first remaining entry.
  const covering = runs.findLastIndex((run) => run.first <= base + 1);
  const rest = runs.slice(covering + 1);
  return [{ term: runs[covering]!.term, first: (base + 1) as Index }, ...rest];
}

/** Returns the runs after appending entries, or the same array if no new term starts. */
export function runsWith(runs: readonly TermRun[], entries: readonly Entry[]): readonly TermRun[] {
  let term = runs.at(-1)?.term;
  let extended: TermRun[] | null = null;
  for (const entry of entries) {
    if (entry.term === term) continue;
    term = entry.term;
    extended ??= [...runs];
    extended.push({ term, first: entry.index });
  }
  return extended ?? runs;
}

type PeerStores = ReadonlyMap<MemberId, string>;

/**
 * Adds a peer's store UUID and drops those of `removed`. Returns the same map if the UUID is already recorded. Throws
 * `wrong-peer-store` or `too-many-peers`.
 */
export function withPeerStore(
  stores: PeerStores,
  memberId: MemberId,
  storeUuid: string,
  removed: readonly MemberId[],
): PeerStores {
  assertUse(isMemberId(memberId) && isUuid(storeUuid), `invalid member ID ${memberId} or store UUID ${storeUuid}`);
  assertUse(!removed.includes(memberId), `cannot both record and drop the store of member ${memberId}`);
  const recorded = stores.get(memberId);
  if (recorded === storeUuid) return stores;
  if (recorded !== undefined) {
    throw new StorageError(
      'wrong-peer-store',
      `Member ${memberId} has store ${storeUuid}, but previously had ${recorded}`,
    );
  }
  const next = new Map(stores).set(memberId, storeUuid);
  for (const id of removed) next.delete(id);
  if (next.size > maxPeerStores) {
    throw new StorageError(
      'too-many-peers',
      `Cannot record another peer store: ${stores.size} are recorded, limit is ${maxPeerStores}`,
    );
  }
  return next;
}

/** The log's interface to the state store, for compaction and for switching to a snapshot. */
export interface StateSwitch<State> {
  /** Position of the last durable checkpoint. The log is never compacted past it. */
  readonly checkpointed: LogPosition | null;

  /**
   * Reserves the staged snapshot so that it can no longer be aborted or replaced, and returns its state. Throws
   * `misuse` unless the staging is finished and matches `snapshot`.
   */
  claim(snapshot: SnapshotMeta): State;

  /** Makes the claimed snapshot the current state. Called once the switch is durable in the log. */
  adopt(): void;
}
