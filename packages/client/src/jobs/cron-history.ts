// The recent runs of a scheduled job, with one key for each.
import { checkArgumentCount, checkOptions, integer } from '../call/argument.ts';
import { type CallOptions, callRules } from '../call/call.ts';
import { ConclaveError } from '../call/error.ts';
import type { Client } from '../client.ts';
import { checkClient } from '../client-handle.ts';
import type { Entry } from '../keys/entry.ts';
import type { TxnStep } from '../keys/txn.ts';
import { runsPrefix } from './names.ts';
import { type FinishedRun, RecordFields, type RunEnd } from './records.ts';

export const defaultKeep = 100;
/** Without these, a job that runs every minute would have forgotten the night's failure by morning. */
const maxOlderFailures = 20;
/** Keeps the deletion of old runs within the size limit of a transaction. */
const maxDeletesPerTrim = 500;

/** Consecutive firings that did not run. The fields of a run describe the instance that noticed. */
export interface SkippedFirings extends RunEnd {
  readonly state: 'skipped';
  readonly firstFiring: Date;
  /** The last of the firings. */
  readonly firing: Date;
  readonly cause: 'previous-run' | 'paused' | 'new-schedule' | 'no-instance';
}

/** An item in the history of a scheduled job. */
export type CronRun = FinishedRun | SkippedFirings;

/** Each completes a sentence that ends with "because". */
export const skipCauses: Readonly<Record<SkippedFirings['cause'], string>> = {
  'previous-run': 'the previous run was still in progress or being stopped',
  paused: 'the job was paused',
  'new-schedule': 'the schedule has changed',
  'no-instance': 'no instance could start in time',
};

/** Whether the firings were lost, as opposed to dropped by a pause or a deployment that somebody intended. */
export function isUnintended({ cause }: SkippedFirings): boolean {
  return cause === 'previous-run' || cause === 'no-instance';
}

/** Returns a text such as "the firing of 2027-01-02T03:00:00.000Z, because the job was paused". */
export function describeSkipped({ cause, firing, firstFiring }: SkippedFirings): string {
  const [first, last] = [firstFiring.toISOString(), firing.toISOString()];
  const firings = first === last ? `the firing of ${last}` : `the firings from ${first} to ${last}`;
  return `${firings}, because ${skipCauses[cause]}`;
}

export function describeInterruptions(attempts: number): string {
  return `the job was interrupted ${attempts === 1 ? 'once' : `${attempts} times`}`;
}

/** Whether a quota or a missing permission keeps a request from the history. The job must go on without it. */
export function isHistoryRefusal(error: unknown): error is ConclaveError {
  return ConclaveError.is(error, 'LIMIT_EXCEEDED') || ConclaveError.is(error, 'PERMISSION_DENIED');
}

export function runStep(name: string, run: CronRun): TxnStep {
  const suffix = run.state !== 'skipped' && run.isManual ? '+manual' : '';
  return { put: runsPrefix(name) + run.firing.toISOString() + suffix, value: JSON.stringify(run) };
}

/** Options for `listCronRuns`. */
export interface ListCronRunsOptions extends CallOptions {
  /** Maximum number of runs to return, at least 1. Default: 100. */
  readonly limit?: number;
}

/** Returns the recent runs and skipped firings of a scheduled job, newest first. Leaves out invalid records. */
export async function listCronRuns(
  client: Client,
  name: string,
  options: ListCronRunsOptions = {},
): Promise<CronRun[]> {
  checkArgumentCount('listCronRuns', arguments, 3);
  checkClient(client);
  checkOptions(options, { ...callRules, limit: integer(1) });
  const { limit = defaultKeep, ...call } = options;
  const { entries } = await client.list({ prefix: runsPrefix(name) }, { ...call, reverse: true, limit });
  return entries.flatMap((entry) => parseRun(entry) ?? []);
}

/** Returns `null` for an invalid record. */
export function parseRun(entry: Entry): CronRun | null {
  try {
    const fields = RecordFields.of(entry);
    const state = fields.oneOf('state', ['done', 'failed', 'skipped']);
    const firing = fields.date('firing');
    if (state === 'skipped') {
      const cause = fields.oneOf('cause', Object.keys(skipCauses) as SkippedFirings['cause'][]);
      return { state, ...fields.runEnd(), firstFiring: fields.date('firstFiring'), firing, cause };
    }
    const outcome = state === 'done' ? { state, ...fields.runEnd() } : fields.failure();
    return { ...outcome, firing, isManual: fields.get('isManual') === true, heldUp: fields.optionalDate('heldUp') };
  } catch (error) {
    if (ConclaveError.is(error, 'INVALID_ARGUMENT')) return null;
    throw error;
  }
}

/** Returns the steps that delete the oldest runs in excess of `keep`, except the last failures among them. */
export async function planTrim(client: Client, name: string, keep: number): Promise<TxnStep[]> {
  const prefix = runsPrefix(name);
  const { count } = await client.list({ prefix }, { countOnly: true });
  if (count <= keep) return [];
  const { entries } = await client.list({ prefix }, { limit: Math.min(count - keep, maxDeletesPerTrim) });
  const failures = entries.filter((entry) => parseRun(entry)?.state === 'failed');
  const kept = new Set(failures.slice(-Math.min(keep, maxOlderFailures)));
  return entries.filter((entry) => !kept.has(entry)).map(({ keyBytes }) => ({ delete: keyBytes }));
}
