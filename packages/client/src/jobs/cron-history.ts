// The recent runs of a scheduled job, with one key for each.
import {
  ConclaveError,
  type CronRun,
  checkArgumentCount,
  checkOptions,
  integer,
  parseRun,
  runsPrefix,
} from '@conclave/formats';
import { type CallOptions, callRules } from '../call/call.ts';
import type { Client } from '../client.ts';
import { checkClient } from '../client-handle.ts';
import type { TxnStep } from '../keys/txn.ts';

export const defaultKeep = 100;
/** Without these, a job that runs every minute would have forgotten the night's failure by morning. */
const maxOlderFailures = 20;
/** Keeps the deletion of old runs within the size limit of a transaction. */
const maxDeletesPerTrim = 500;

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
