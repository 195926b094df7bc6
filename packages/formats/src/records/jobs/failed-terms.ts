// The record of an election whose leader function has thrown. Like a job's record, it is a key that the SDK writes.
import { ConclaveError } from '../../errors.ts';
import { type FailedRun, RecordFields, type StoredRecord } from './record-fields.ts';

/** The last recorded term of a series of failures. `attempt` counts the recorded ones, which may not be all. */
export interface FailedTerms extends FailedRun {
  /** When the first term of the series failed. */
  readonly since: Date;
  /** The start of the later term that has worked, or `null`. */
  readonly recoveredAt: Date | null;
}

/** A series ends after this long without a failure, even if no candidate is left to record a recovery. */
export const seriesGapMs = 300_000;

export function isFailing({ endedAt, recoveredAt }: FailedTerms, nowMs: number): boolean {
  return recoveredAt === null && nowMs - endedAt.getTime() < seriesGapMs;
}

/** Returns `null` for an invalid record. Any application can write one, and the next failure replaces it. */
export function parseFailedTerms(entry: StoredRecord): FailedTerms | null {
  try {
    const fields = RecordFields.of(entry);
    return { ...fields.failure(), since: fields.date('since'), recoveredAt: fields.optionalDate('recoveredAt') };
  } catch (error) {
    if (ConclaveError.is(error, 'INVALID_ARGUMENT')) return null;
    throw error;
  }
}
