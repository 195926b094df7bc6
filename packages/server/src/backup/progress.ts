import type { SnapshotFile, StateRecord } from '@conclave/storage';

/** Progress of a long-running operation. */
export interface Progress {
  /** Label for display, such as `verifying`. */
  readonly phase: string;
  readonly done: number;
  /** `null` if unknown. */
  readonly total: number | null;
  readonly unit: 'bytes' | 'entries' | 'records';
}

export type OnProgress = (progress: Progress) => void;

/** Yields a file's records and reports the bytes read. At the end, it reports the start of phase `next`. */
export async function* readRecordsWithProgress(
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
