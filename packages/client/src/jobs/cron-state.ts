// The keys of a scheduled job:
//   jobs/cron/NAME             the schedule, the last handled firing and the current run
//   jobs/runs/NAME/RUN         the outcome of each recent run, in the order of the firings
//   jobs/reruns/cron/NAME/RUN  a request to repeat a failed run
import { checkArgumentCount, checkOptions, integer } from '../call/argument.ts';
import { type CallOptions, callRules } from '../call/call.ts';
import type { Client } from '../client.ts';
import { beginCall, checkClient } from '../client-handle.ts';
import type { Entry } from '../keys/entry.ts';
import type { TxnStep } from '../keys/txn.ts';
import type { Lock } from '../lock/handle.ts';
import {
  escapeName,
  invalidRecord,
  type JobOutcome,
  now,
  parseDate,
  parseFields,
  parseOutcome,
  parseRunStart,
  type RunEnd,
  type RunStart,
  writeGuarded,
} from './run.ts';
import { parseSchedule, type Schedule } from './schedule.ts';

export const maxScheduleBytes = 1_024;
export const defaultKeep = 100;
/** Without these, a job that runs every minute would have forgotten the night's failure by morning. */
const maxOlderFailures = 20;
/** Keeps the deletion of old runs within the size limit of a transaction. */
const maxDeletesPerTrim = 500;
/** The state is padded to this size. It then does not grow when a run starts, so a full quota does not stop the job. */
const stateBytes = 512;
/** Attempts are padded in keys, so that they sort as numbers. */
const attemptDigits = 6;

/** The stored state of a scheduled job. */
export interface CronState {
  /** The cron expression of the instance that last took over the job. */
  readonly schedule: string;
  /** The IANA time zone of `schedule`. */
  readonly timezone: string;
  /** All firings up to and including this time have run or were skipped. */
  readonly last: Date;
  /** The run that has started and has no recorded outcome yet. */
  readonly running: (RunStart & { readonly firing: Date }) | null;
  /** When a rerun ended, until the next firing is handled. `graceMs` counts from here for a firing that it held up. */
  readonly rerunEndedAt?: Date;
}

/** A finished run of a scheduled job, or a series of firings that did not run. */
export type CronRun = (JobOutcome | SkippedFirings) & {
  /** The scheduled time of the run, or of the last skipped firing. */
  readonly firing: Date;
};

/** Consecutive firings that were missed and not caught up. The other fields describe the instance that noticed. */
export interface SkippedFirings extends RunEnd {
  readonly state: 'skipped';
  readonly firstFiring: Date;
}

/** Returns a text such as "the firing of 2027-01-02T03:00:00.000Z". */
export function describeSkipped({ firing, firstFiring }: CronRun & SkippedFirings): string {
  const [first, last] = [firstFiring.toISOString(), firing.toISOString()];
  return first === last ? `the firing of ${last}` : `the firings from ${first} to ${last}`;
}

/** Returns `null` for a new job. */
export async function readState(client: Client, path: string, call: CallOptions): Promise<CronState | null> {
  const entry = await client.get(`jobs/cron/${path}`, call);
  return entry === null ? null : parseState(entry);
}

function parseState(entry: Entry): CronState {
  const fields = parseFields(entry);
  const { running, schedule, timezone } = fields;
  if (!isScheduleText(schedule) || !isScheduleText(timezone)) {
    throw invalidRecord(entry, `schedule and timezone must be strings of at most ${maxScheduleBytes} bytes`);
  }
  const rerun = 'rerunEndedAt' in fields && { rerunEndedAt: parseDate(entry, fields, 'rerunEndedAt') };
  const state = { schedule, timezone, last: parseDate(entry, fields, 'last'), ...rerun };
  if (running === null) return { ...state, running };
  if (typeof running !== 'object') throw invalidRecord(entry, 'running is not an object');
  const start = running as Readonly<Record<string, unknown>>;
  const firing = parseDate(entry, start, 'firing');
  const isOpen = firing > state.last || 'rerunOf' in start;
  return { ...state, running: isOpen ? { ...parseRunStart(entry, start), firing } : null };
}

function isScheduleText(value: unknown): value is string {
  return typeof value === 'string' && value.length <= maxScheduleBytes;
}

/** Returns the time up to which all firings have started or were skipped. */
export function startedUntil({ last, running }: CronState): Date {
  return running !== null && running.firing > last ? running.firing : last;
}

/** Returns the state once `run` has ended. A rerun does not move the schedule. */
export function stateAfter({ last, schedule, timezone }: CronState, { endedAt, firing, rerunOf }: CronRun): CronState {
  const progress = rerunOf === undefined ? { last: firing } : { last, rerunEndedAt: endedAt };
  return { schedule, timezone, ...progress, running: null };
}

/** Returns `null` if this instance cannot parse the schedule, for example because it does not know the time zone. */
export function storedSchedule({ schedule, timezone }: CronState): Schedule | null {
  try {
    return parseSchedule(schedule, timezone);
  } catch {
    return null;
  }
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
  checkArgumentCount('inspectCron', arguments, 3);
  checkClient(client);
  checkOptions(options, callRules);
  const entry = await client.get(`jobs/cron/${escapeName(name)}`, options);
  return entry && parseCronInfo(entry);
}

export function parseCronInfo(entry: Entry): CronInfo {
  const fields = parseFields(entry);
  return { ...parseState(entry), next: fields['next'] === null ? null : parseDate(entry, fields, 'next') };
}

/** Includes the next firing, so that readers such as the dashboard need no cron parser. */
function serializeState(state: CronState): string {
  const next = storedSchedule(state)?.next(startedUntil(state)) ?? null;
  return JSON.stringify({ ...state, next }).padEnd(stateBytes);
}

export function stateStep(path: string, state: CronState): TxnStep {
  return { put: `jobs/cron/${path}`, value: serializeState(state) };
}

export function runStep(path: string, { firing, ...outcome }: CronRun): TxnStep {
  return { put: `jobs/runs/${path}/${runId(firing, outcome.rerunOf)}`, value: JSON.stringify(outcome) };
}

/** Returns the last part of a run's key. A rerun sorts after the failure that it repeats, which stays on record. */
export function runId(firing: Date, rerunOf: number | undefined): string {
  return firing.toISOString() + (rerunOf === undefined ? '' : `+${String(rerunOf).padStart(attemptDigits, '0')}`);
}

/** Returns the time in a key that ends with a `runId`. */
export function firingText(key: string): string {
  return key.slice(key.lastIndexOf('/') + 1).replace(/\+\d+$/, '');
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
  const prefix = `jobs/runs/${escapeName(name)}/`;
  const { entries } = await client.list({ prefix }, { ...call, reverse: true, limit });
  return parseRuns(entries);
}

/** Leaves out invalid records. */
export function parseRuns(entries: readonly Entry[]): CronRun[] {
  return entries.flatMap((entry) => {
    try {
      const outcome = parseSkipped(entry) ?? parseOutcome(entry);
      const firing = parseDate(entry, { firing: firingText(entry.key) }, 'firing');
      return outcome === null ? [] : [{ ...outcome, firing }];
    } catch {
      return [];
    }
  });
}

function parseSkipped(entry: Entry): SkippedFirings | null {
  const fields = parseFields(entry);
  if (fields['state'] !== 'skipped') return null;
  const start = parseRunStart(entry, fields);
  return { ...start, endedAt: start.startedAt, state: 'skipped', firstFiring: parseDate(entry, fields, 'firstFiring') };
}

/** Deletes the oldest runs in excess of `keep`, except the last failures among them. */
export async function trimRuns(client: Client, lock: Lock, path: string, keep: number): Promise<void> {
  const prefix = `jobs/runs/${path}/`;
  const { count } = await client.list({ prefix }, { countOnly: true });
  if (count <= keep) return;
  const { entries } = await client.list({ prefix }, { limit: Math.min(count - keep, maxDeletesPerTrim) });
  const failures = entries.filter((entry) => parseRuns([entry])[0]?.state === 'failed');
  const kept = new Set(failures.slice(-Math.min(keep, maxOlderFailures)));
  const steps = entries.filter((entry) => !kept.has(entry)).map(({ keyBytes }) => ({ delete: keyBytes }));
  if (steps.length > 0) await writeGuarded(client, lock, steps);
}

/**
 * Repairs a job whose record is invalid, or in which an instance with a fast clock marked future firings as handled.
 * Fix that clock first. The job resumes with the next firing from now. Returns `false` if there was nothing to repair.
 */
export async function repairCron(client: Client, name: string, options: CallOptions = {}): Promise<boolean> {
  checkArgumentCount('repairCron', arguments, 3);
  const call = beginCall(client, options, callRules);
  const key = `jobs/cron/${escapeName(name)}`;
  for (;;) {
    const entry = await client.get(key, call);
    if (entry === null) return false;
    const state = parseStateOrNull(entry);
    const last = now(client);
    if (state !== null && startedUntil(state) <= last) return false;
    const unchanged = { ...call, ifRevision: entry.modRevision };
    const { ok } = await (state === null
      ? client.delete(key, unchanged)
      : client.put(key, serializeState({ ...state, last, running: null }), unchanged));
    if (ok) return true;
  }
}

function parseStateOrNull(entry: Entry): CronState | null {
  try {
    return parseState(entry);
  } catch {
    return null;
  }
}
