// The keys of a scheduled job:
//   jobs/cron/NAME         the schedule, the last handled firing and the current run
//   jobs/runs/NAME/FIRING  the outcome of each recent run, in chronological order
import { checkOptions } from '../argument.ts';
import { type CallOptions, callRules } from '../call.ts';
import type { Client } from '../client.ts';
import { checkClient } from '../client-handle.ts';
import type { Entry } from '../keys/entry.ts';
import type { TxnStep } from '../keys/txn.ts';
import type { Lock } from '../lock/handle.ts';
import {
  escapeName,
  invalidRecord,
  type JobOutcome,
  now,
  outcomeJson,
  parseDate,
  parseFields,
  parseOutcome,
  parseRunStart,
  type RunStart,
} from './run.ts';
import { parseSchedule } from './schedule.ts';

/** Keeps the deletion of old runs within the size limit of a transaction. */
const maxDeletesPerTrim = 500;

/** The stored state of a scheduled job. */
export interface CronState {
  /** The cron expression of the instance that last scheduled the job. Each instance follows its own. */
  readonly schedule: string;
  /** The IANA time zone of `schedule`. */
  readonly timezone: string;
  /** All firings up to and including this time have run or were skipped. */
  readonly last: Date;
  /** The run that has started and has no recorded outcome yet. */
  readonly running: (RunStart & { readonly firing: Date }) | null;
}

/** A finished run of a scheduled job. */
export type CronRun = JobOutcome & {
  /** The scheduled time of the run. */
  readonly firing: Date;
};

/** Returns `null` for a new job. */
export async function readState(client: Client, path: string): Promise<CronState | null> {
  const entry = await client.get(`jobs/cron/${path}`);
  return entry === null ? null : parseState(entry);
}

function parseState(entry: Entry): CronState {
  const fields = parseFields(entry);
  const { running, schedule, timezone } = fields;
  if (typeof schedule !== 'string' || typeof timezone !== 'string') {
    throw invalidRecord(entry, 'schedule or timezone is missing');
  }
  const state = { schedule, timezone, last: parseDate(entry, fields, 'last') };
  if (running === null) return { ...state, running };
  if (typeof running !== 'object') throw invalidRecord(entry, 'running is not an object');
  const start = running as Readonly<Record<string, unknown>>;
  return { ...state, running: { ...parseRunStart(entry, start), firing: parseDate(entry, start, 'firing') } };
}

/** The result of `inspectCron`. */
export interface CronInfo extends CronState {
  /**
   * The first firing that has not started, or `null` if the schedule has no more. It is in the past if the job is
   * overdue.
   */
  readonly next: Date | null;
}

/**
 * Returns the schedule and progress of a job, or `null` if no instance has ever registered it.
 * @throws `INVALID_ARGUMENT` if the job's key does not hold a valid record.
 */
export async function inspectCron(client: Client, name: string, options: CallOptions = {}): Promise<CronInfo | null> {
  checkClient(client);
  checkOptions(options, callRules);
  const entry = await client.get(`jobs/cron/${escapeName(name)}`, options);
  if (entry === null) return null;
  const fields = parseFields(entry);
  return { ...parseState(entry), next: fields['next'] === null ? null : parseDate(entry, fields, 'next') };
}

/** Includes the next firing, so that readers such as the dashboard need no cron parser. */
function serializeState(state: CronState): string {
  const { last, running, schedule, timezone } = state;
  return JSON.stringify({ ...state, next: parseSchedule(schedule, timezone).next(running?.firing ?? last) });
}

export function stateSteps(path: string, state: CronState): readonly TxnStep[] {
  return [{ put: `jobs/cron/${path}`, value: serializeState(state) }];
}

/** Returns the steps that atomically record an outcome and mark its firing as handled. */
export function outcomeSteps(path: string, state: CronState, { firing, ...outcome }: CronRun): readonly TxnStep[] {
  const key = `jobs/runs/${path}/${firing.toISOString()}`;
  return [
    { put: key, value: JSON.stringify(outcomeJson(outcome)) },
    ...stateSteps(path, { ...state, last: firing, running: null }),
  ];
}

/** Returns the recorded runs, newest first. */
export async function listRuns(client: Client, path: string, limit: number, call: CallOptions): Promise<CronRun[]> {
  const prefix = `jobs/runs/${path}/`;
  const runs: CronRun[] = [];
  for await (const entry of client.list({ prefix }, { ...call, reverse: true, limit })) {
    const outcome = parseOutcome(entry);
    const firing = new Date(entry.key.slice(prefix.length));
    if (outcome !== null) runs.push({ ...outcome, firing });
  }
  return runs;
}

/** Deletes the oldest runs in excess of `keep`. */
export async function trimRuns(client: Client, lock: Lock, path: string, keep: number): Promise<void> {
  const keys: Uint8Array[] = [];
  for await (const { keyBytes } of client.list({ prefix: `jobs/runs/${path}/` }, { keysOnly: true }))
    keys.push(keyBytes);
  const old = keys.slice(0, Math.min(maxDeletesPerTrim, Math.max(0, keys.length - keep)));
  if (old.length > 0) await client.txn({ if: [lock.guard()], then: old.map((key) => ({ delete: key })) });
}

/**
 * Repairs a job after an instance with a fast clock marked future firings as handled. The job resumes with the next
 * firing from now. Fix that clock first. Returns `false` if there was nothing to repair.
 */
export async function resetCron(client: Client, name: string, options: CallOptions = {}): Promise<boolean> {
  checkClient(client);
  const path = escapeName(name);
  const key = `jobs/cron/${path}`;
  for (;;) {
    const entry = await client.get(key, options);
    if (entry === null) return false;
    const { last, running, schedule, timezone } = parseState(entry);
    const currentTime = now(client);
    if (last <= currentTime) return false;
    const state: CronState = {
      schedule,
      timezone,
      last: currentTime,
      running: running !== null && running.firing <= currentTime ? running : null,
    };
    const { ok } = await client.put(key, serializeState(state), { ...options, ifRevision: entry.modRevision });
    if (ok) return true;
  }
}
