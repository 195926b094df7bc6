import type { LoadRequest } from '../src/output.ts';
import type {
  Acknowledged,
  BootState,
  Configuration,
  Entry,
  HardState,
  Index,
  LogPosition,
  MemberId,
  PersistJob,
  Term,
  TermRun,
} from '../src/types.ts';

/** A member's durable state: everything that survives a crash. */
export interface DiskImage {
  hardState: HardState;
  acknowledged: Acknowledged;
  /** The last compacted entry. `entries` starts right after it. */
  base: LogPosition;
  readonly entries: Entry[];
  checkpoint: Checkpoint;
}

/** A checkpoint of the test state machine, whose only state is its position in the log. */
export interface Checkpoint {
  readonly position: LogPosition;
  readonly configuration: Configuration;
}

interface InitialState {
  readonly entries?: readonly Entry[];
  readonly term?: number;
  readonly vote?: number | null;
  readonly commit?: number;
}

/** Creates the disk of a member that has not applied or compacted any entry. */
export function createDiskImage(
  configuration: Configuration,
  { entries = [], term = 0, vote = null, commit = 0 }: InitialState = {},
): DiskImage {
  const origin = { index: 0 as Index, term: 0 as Term };
  return {
    hardState: { term: term as Term, vote: vote as MemberId | null, commit: commit as Index },
    acknowledged: origin,
    base: origin,
    entries: [...entries],
    checkpoint: { position: origin, configuration },
  };
}

/** Recovers a boot state that leaves the first `unloadedEntries` entries on disk. */
export function readBootState(disk: DiskImage, unloadedEntries: number): BootState {
  const { acknowledged, base, checkpoint, entries, hardState } = disk;
  return {
    hardState,
    acknowledged,
    base,
    terms: termRunsOf(entries),
    tail: (base.index + entries.length) as Index,
    entries: entries.slice(unloadedEntries),
    applied: checkpoint.position.index,
    configuration: checkpoint.configuration,
  };
}

/** Reads the requested entries, or none if the first has been compacted since the request. */
export function readEntries({ base, entries }: DiskImage, { from, maxBytes }: LoadRequest): Entry[] {
  if (from <= base.index) return [];
  const loaded: Entry[] = [];
  let bytes = 0;
  for (const entry of entries.slice(from - base.index - 1)) {
    bytes += entry.data.byteLength;
    if (bytes > maxBytes && loaded.length > 0) break;
    loaded.push(entry);
  }
  return loaded;
}

/** Writes a job to the image. Throws if the job leaves the log inconsistent. */
export function writeJob(disk: DiskImage, job: PersistJob): void {
  if (job.snapshot !== null) {
    const { configuration, position } = job.snapshot;
    disk.entries.length = 0;
    disk.base = position;
    disk.checkpoint = { configuration, position };
  }
  const first = job.entries[0];
  if (first !== undefined) disk.entries.length = first.index - 1 - disk.base.index;
  disk.entries.push(...job.entries);
  disk.entries.splice(0, job.base.index - disk.base.index);
  disk.base = job.base;
  disk.hardState = job.hardState;
  disk.acknowledged = job.acknowledged;

  const tail = disk.base.index + disk.entries.length;
  if (tail !== job.tail) throw new Error(`job ${job.sequence} has tail ${job.tail}, but the log ends at ${tail}`);
  if (disk.base.index > disk.checkpoint.position.index)
    throw new Error(`job ${job.sequence} compacts the log to ${disk.base.index}, beyond the checkpoint`);
}

export function termRunsOf(entries: readonly Entry[]): TermRun[] {
  const runs: TermRun[] = [];
  for (const { index, term } of entries) if (runs.at(-1)?.term !== term) runs.push({ term, first: index });
  return runs;
}
