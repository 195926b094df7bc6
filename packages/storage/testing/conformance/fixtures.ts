import type {
  Acknowledged,
  Configuration,
  Entry,
  HardState,
  Index,
  LogPosition,
  MemberId,
  PersistJob,
  SnapshotMeta,
  Term,
} from '@conclave/core';
import { StorageError, type StorageErrorCode } from '../../src/storage-error.ts';

// Builders for test data. They take plain numbers and return core's branded types.

export const index = (value: number): Index => value as Index;
export const member = (value: number): MemberId => value as MemberId;

export const position = (logIndex: number, term: number): LogPosition => ({
  index: logIndex as Index,
  term: term as Term,
});

export const founders: Configuration = {
  voters: [member(1), member(2), member(3)],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
  leaseReads: false,
};

export function entry(logIndex: number, term: number, bytes = 16): Entry {
  const data = new Uint8Array(bytes).fill((logIndex * 31 + term) % 251);
  return { index: logIndex as Index, term: term as Term, kind: 1, data };
}

/** Builds entries `from` to `to`, inclusive. */
export function entries(from: number, to: number, term: number, bytes?: number): Entry[] {
  return Array.from({ length: to - from + 1 }, (_, i) => entry(from + i, term, bytes));
}

export interface JobShape {
  readonly term: number;
  readonly vote?: number;
  readonly commit?: number;
  readonly entries?: readonly Entry[];
  /** Needed when there are no entries. */
  readonly tail?: number;
  /** Defaults to the job's term and tail. */
  readonly acknowledged?: Acknowledged;
  /** Defaults to the snapshot's position, or the start of the log. */
  readonly base?: LogPosition;
  readonly snapshot?: SnapshotMeta;
}

let sequence = 0;

export function job(shape: JobShape): PersistJob {
  const tail = (shape.tail ?? shape.entries?.at(-1)?.index ?? 0) as Index;
  const term = shape.term as Term;
  const hardState: HardState = {
    term,
    vote: shape.vote === undefined ? null : member(shape.vote),
    commit: (shape.commit ?? 0) as Index,
  };
  sequence++;
  return {
    sequence,
    hardState,
    acknowledged: shape.acknowledged ?? { term, index: tail },
    entries: shape.entries ?? [],
    tail,
    base: shape.base ?? shape.snapshot?.position ?? position(0, 0),
    snapshot: shape.snapshot ?? null,
  };
}

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
export const text = (value: Uint8Array | null): string | null =>
  value === null ? null : new TextDecoder().decode(value);

/** Copies entry data into plain Uint8Arrays, so that `deepEqual` can compare them. */
export function plain(originals: readonly Entry[]): Entry[] {
  return originals.map((original) => ({ ...original, data: new Uint8Array(original.data) }));
}

/** Matches a StorageError that has this code and ends with its advice. */
export function hasCode(code: StorageErrorCode): (error: unknown) => boolean {
  return (error) => error instanceof StorageError && error.code === code && error.message.endsWith(`. ${error.action}`);
}
