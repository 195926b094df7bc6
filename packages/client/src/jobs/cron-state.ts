// The record of a scheduled job. Instances and operators both change it, always by compare-and-set.
import {
  ConclaveError,
  type CronInfo,
  checkArgumentCount,
  checkOptions,
  jobKey,
  parseCronInfo,
  type RunStart,
  runsPrefix,
  serializeCron,
} from '@conclave/formats';
import { type CallOptions, callRules, pickCallOptions, type WriteOptions, writeRules } from '../call/call.ts';
import type { Client } from '../client.ts';
import { beginCall, checkClient } from '../client-handle.ts';
import type { Entry } from '../entries/entry.ts';
import type { TxnDelete } from '../keys/txn.ts';
import { now } from './turn.ts';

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
