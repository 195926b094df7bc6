// The record of a scheduled job. Instances and operators both change it, always by compare-and-set.
import { limits } from '@conclave/protocol';
import { checkArgumentCount, checkOptions } from '../call/argument.ts';
import { type CallOptions, callRules, pickCallOptions, type WriteOptions, writeRules } from '../call/call.ts';
import { ConclaveError } from '../call/error.ts';
import type { Client } from '../client.ts';
import { beginCall, checkClient } from '../client-handle.ts';
import type { Entry } from '../keys/entry.ts';
import type { TxnDelete } from '../keys/txn.ts';
import { jobKey, runsPrefix } from './names.ts';
import { type FinishedRun, type Firing, type JobOutcome, RecordFields, type RunStart } from './records.ts';
import { now } from './turn.ts';

export const maxScheduleBytes = 1_024;
/** The record is padded to this size, so that it does not grow when a run starts and a full quota stops no job. */
const recordBytes = 640;
/** A run may end this long after the next firing without counting as having held it up. */
const overrunToleranceMs = 3_000;
const maxUtcOffsetMs = 86_400_000;

/** The result of `inspectCron`. */
export interface CronInfo {
  /** The cron expression of the instance that last took over the job. */
  readonly schedule: string;
  /** The IANA time zone of `schedule`. */
  readonly timezone: string;
  /** All firings up to and including this time have run or were skipped. */
  readonly last: Date;
  /** The offset of `timezone` at the latest firing, by the rules of the instance that reached it first, or `null`. */
  readonly utcOffsetMs: number | null;
  /** The first firing that has not started, or `null` if there is none. It is in the past if the job is overdue. */
  readonly next: Date | null;
  /** The run that has started and has no recorded outcome yet. */
  readonly running: (RunStart & Firing) | null;
  readonly isPaused: boolean;
  /** When an operator paused the job. `null` once an instance has skipped the firings of the pause. */
  readonly pausedAt: Date | null;
  /** Why the job is paused, if the operator gave a reason. */
  readonly pauseReason?: string | undefined;
  /** When an operator resumed the job. `null` once an instance has skipped the firings until then. */
  readonly resumedAt: Date | null;
  /** When an operator asked for a manual run. `null` once that has started. */
  readonly requestedAt: Date | null;
  /** The end of the last run that failed or held up a firing. */
  readonly troubledAt: Date | null;
}

/** A job's record, and what is needed to change it by compare-and-set. */
export interface StoredCron extends Pick<Entry, 'key' | 'modRevision'> {
  readonly info: CronInfo;
}

/**
 * Returns the schedule and progress of a job, or `null` if no instance has registered it.
 * @throws `INVALID_ARGUMENT` if the job's key does not hold a valid record.
 */
export async function inspectCron(client: Client, name: string, options: CallOptions = {}): Promise<CronInfo | null> {
  checkArgumentCount('inspectCron', arguments, 3);
  checkClient(client);
  checkOptions(options, callRules);
  return (await readCron(client, name, options))?.info ?? null;
}

export async function readCron(client: Client, name: string, call: CallOptions): Promise<StoredCron | null> {
  const entry = await client.get(jobKey({ kind: 'cron', name }), call);
  return entry && { key: entry.key, modRevision: entry.modRevision, info: parseCronInfo(entry) };
}

export function parseCronInfo(entry: Entry): CronInfo {
  const fields = RecordFields.of(entry);
  const last = fields.date('last');
  const offsetMs = fields.get('utcOffsetMs');
  const run = fields.optional('running');
  const running = run && { ...run.runStart(), firing: run.date('firing'), isManual: run.get('isManual') === true };
  return {
    schedule: fields.text('schedule', maxScheduleBytes),
    timezone: fields.text('timezone', maxScheduleBytes),
    last,
    utcOffsetMs: typeof offsetMs === 'number' && Math.abs(offsetMs) < maxUtcOffsetMs ? offsetMs : null,
    next: fields.optionalDate('next'),
    running: running !== null && (running.isManual || running.firing > last) ? running : null,
    isPaused: fields.get('isPaused') === true,
    pausedAt: fields.optionalDate('pausedAt'),
    ...(fields.get('pauseReason') !== undefined && { pauseReason: fields.text('pauseReason', limits.maxReasonBytes) }),
    resumedAt: fields.optionalDate('resumedAt'),
    requestedAt: fields.optionalDate('requestedAt'),
    troubledAt: fields.optionalDate('troubledAt'),
  };
}

export function serializeCron(info: CronInfo): string {
  return JSON.stringify(info).padEnd(recordBytes + (info.pauseReason?.length ?? 0));
}

/** Returns the time up to which all firings have started or were skipped. */
export function startedUntil({ last, running }: Pick<CronInfo, 'last' | 'running'>): Date {
  return running === null || running.isManual ? last : running.firing;
}

/** Returns the firing that the current run has held up by `nowMs`, or `null`. */
export function findHeldUp({ isPaused, next, running }: CronInfo, nowMs: number): Date | null {
  if (running === null || next === null || isPaused) return null;
  return nowMs - Math.max(next.getTime(), running.startedAt.getTime()) > overrunToleranceMs ? next : null;
}

/** Returns the record after its current run has ended, and the history's item for that run. */
export function endRun(before: CronInfo, ended: JobOutcome & Firing): { info: CronInfo; finished: FinishedRun } {
  const finished = { ...ended, heldUp: findHeldUp(before, ended.endedAt.getTime()) };
  const troubledAt = finished.state === 'failed' || finished.heldUp !== null ? finished.endedAt : before.troubledAt;
  return { info: { ...before, last: startedUntil(before), running: null, troubledAt }, finished };
}

export type CronAction = 'run' | 'withdraw' | 'pause' | 'resume';

/**
 * Makes an operator's action conditional. It receives the state that the action's write depends on, and throws to
 * refuse it. The state is `null` if the record is invalid.
 */
export type JobCheck = (job: { readonly cron: CronInfo | null; readonly running: RunStart | null } | null) => void;

/** Each returns `null` if the job is already in that state. */
const actions: Readonly<Record<CronAction, (info: CronInfo, time: Date) => CronInfo | null>> = {
  run: (info, time) => (info.requestedAt === null ? { ...info, requestedAt: time } : null),
  withdraw: (info) => (info.requestedAt === null ? null : { ...info, requestedAt: null }),
  pause: (info, time) => (info.isPaused ? null : { ...info, isPaused: true, pausedAt: info.pausedAt ?? time }),
  resume: (info, time) =>
    info.isPaused ? { ...info, isPaused: false, pauseReason: undefined, resumedAt: time } : null,
};

/**
 * Requests or withdraws a manual run, or pauses or resumes the schedule. Returns `false` if that changed nothing.
 * @throws `NOT_FOUND` if there is no such job.
 */
export async function controlCron(
  client: Client,
  name: string,
  action: CronAction,
  options: WriteOptions = {},
  check?: JobCheck,
): Promise<boolean> {
  const write = beginCall(client, options, writeRules);
  for (;;) {
    const stored = await readCron(client, name, pickCallOptions(write));
    if (stored === null) throw new ConclaveError('NOT_FOUND', `there is no scheduled job ${name}`);
    check?.({ cron: stored.info, running: stored.info.running });
    const changed = actions[action](stored.info, now(client));
    if (changed === null) return false;
    const put = async (info: CronInfo) =>
      client.put(stored.key, serializeCron(info), { ...write, ifRevision: stored.modRevision });
    const pauseReason = action === 'pause' ? write.reason : changed.pauseReason;
    const { ok } = await put({ ...changed, pauseReason }).catch(async (refusal: unknown) => {
      // A full quota has no room for the reason.
      if (action !== 'pause' || !ConclaveError.is(refusal, 'LIMIT_EXCEEDED')) throw refusal;
      return put(changed);
    });
    if (ok) return true;
  }
}

/**
 * Deletes a scheduled job and its history, even if its record is invalid. An instance that still has the job registers
 * it again, starting from now. A run in progress continues. Returns `false` if there was no such job.
 */
export async function deleteCron(client: Client, name: string, options: WriteOptions = {}): Promise<boolean> {
  checkArgumentCount('deleteCron', arguments, 3);
  checkClient(client);
  const { results } = await client.txn({ then: planDeletion(name) }, options);
  return results[0]?.deleted === 1;
}

export function planDeletion(name: string): [record: TxnDelete, history: TxnDelete] {
  return [{ delete: jobKey({ kind: 'cron', name }) }, { delete: { prefix: runsPrefix(name) } }];
}
