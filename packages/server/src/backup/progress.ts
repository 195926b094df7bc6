import type { SnapshotFile, StateRecord } from '@conclave/storage';

/** How far work is that takes its time. */
export interface Progress {
  /** What is being done, for people: `verifying`. */
  readonly phase: string;
  readonly done: number;
  /** Null: nobody knows. */
  readonly total: number | null;
  readonly unit: 'bytes' | 'entries' | 'records';
}

export type OnProgress = (progress: Progress) => void;

/** The records of a file, and how much of it has been read. `next`: what is done with them when that is all. */
export async function* readWith(
  file: SnapshotFile,
  phase: string,
  onProgress: OnProgress | undefined,
  next?: string,
): AsyncGenerator<readonly StateRecord[], void, void> {
  for await (const records of file.records()) {
    onProgress?.({ phase, done: file.summary.fileBytes, total: file.size, unit: 'bytes' });
    yield records;
  }
  if (next !== undefined) onProgress?.({ phase: next, done: 0, total: null, unit: 'bytes' });
}
