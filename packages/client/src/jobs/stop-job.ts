// An operator ends a run in two steps. Recording its outcome keeps every instance from starting it again. Revoking its
// lock then aborts its signal, and gives the function one TTL to end before the next run can start.

import {
  ConclaveError,
  endRun,
  type FailedRun,
  type Job,
  type JobName,
  jobKey,
  lastOutcome,
  parseValidJob,
  runsForStatus,
  serializeCron,
} from '@conclave/formats';
import { revokeLock } from '../admin/locks.ts';
import { whoami } from '../admin/whoami.ts';
import { pickCallOptions, type WriteOptions, writeRules } from '../call/call.ts';
import type { Client } from '../client.ts';
import { beginCall, getCore } from '../client-handle.ts';
import type { TxnStep } from '../keys/txn.ts';
import { describeInterruptions, isHistoryRefusal, runStep } from './cron-history.ts';
import { type JobCheck, planDeletion } from './cron-state.ts';
import { readJob } from './many-jobs.ts';
import { now } from './turn.ts';

/** Ends a job's current or interrupted run, and records it as failed. Returns `false` if there was none. */
export async function stopJob(
  client: Client,
  name: JobName,
  options: WriteOptions = {},
  check?: JobCheck,
): Promise<boolean> {
  const write = beginCall(client, options, writeRules);
  const [key, call] = [jobKey(name), pickCallOptions(write)];
  const { allows, principal } = await whoami(client, call);
  const mayRevoke = allows('locks revoke', key);
  const revoke = async (fence: number): Promise<boolean> =>
    mayRevoke && (await revokeLock(client, key, { ...write, fence })).revoked;
  for (;;) {
    const record = await client.get(key, call);
    const job = await readJob(client, name, {
      ...call,
      maxRuns: runsForStatus,
      mayReadLock: allows('locks read', key),
    });
    if (record === null || job === null) return false;
    check?.(job);
    const { isInterrupted, running } = job;
    if (running === null) {
      // An earlier call may have failed between the two steps.
      const last = lastOutcome(job);
      return last?.state === 'failed' && last.stoppedBy !== undefined && revoke(last.fence);
    }
    if (!isInterrupted && !mayRevoke)
      throw new ConclaveError('PERMISSION_DENIED', `ending the run of ${name.name} needs locks revoke on ${key}`);
    const { attempt, by, fence, startedAt } = running;
    const stoppedBy = principal ?? getCore(client).author ?? 'an operator';
    const prelude = isInterrupted ? `${describeInterruptions(attempt)}, and then ` : '';
    const error = `${prelude}stopped by ${stoppedBy}${write.reason ? `: ${write.reason}` : ''}`;
    const run: FailedRun = { state: 'failed', by, fence, attempt, startedAt, endedAt: now(client), error, stoppedBy };
    const [whole, short] = planSteps(name, job, run);
    const unchanged = [{ key, target: 'mod', op: '=', value: record.modRevision }] as const;
    const { ok } = await client.txn({ if: unchanged, then: whole }, write).catch(async (refusal: unknown) => {
      if (!isHistoryRefusal(refusal)) throw refusal;
      return client.txn({ if: unchanged, then: short }, write);
    });
    if (!ok) continue;
    await revoke(fence);
    return true;
  }
}

/** Returns the steps that record the run, and shorter ones that even a full quota admits. */
function planSteps(name: JobName, { cron }: Job, run: FailedRun): [whole: TxnStep[], short: TxnStep[]] {
  const put = jobKey(name);
  if (!cron?.running) {
    // An instance of rc.4 would run a failed job again. It rejects a state that it does not know.
    const step = (error: string): TxnStep => ({ put, value: JSON.stringify({ ...run, state: 'stopped', error }) });
    return [[step(run.error)], [step('stopped')]];
  }
  const { finished, info } = endRun(cron, { ...cron.running, ...run });
  const step = { put, value: serializeCron(info) };
  return [[runStep(name.name, finished), step], [step]];
}

/** Ends the run of a scheduled job and deletes the job. The run would otherwise go on where nobody can see it. */
export async function stopAndDeleteCron(
  client: Client,
  name: string,
  options: WriteOptions = {},
  check?: JobCheck,
): Promise<boolean> {
  const write = beginCall(client, options, writeRules);
  const id = { kind: 'cron', name } as const;
  await stopJob(client, id, write, check).catch((error: unknown) => {
    // An invalid record names no run.
    if (!ConclaveError.is(error, 'INVALID_ARGUMENT')) throw error;
  });
  const key = jobKey(id);
  for (;;) {
    const record = check && (await client.get(key, pickCallOptions(write)));
    if (record === null) return false;
    if (record) check(parseValidJob('cron', record, []));
    const unchanged = record ? [{ key, target: 'mod', op: '=', value: record.modRevision } as const] : [];
    const done = await client.txn({ if: unchanged, then: planDeletion(name) }, write);
    if (done.ok) return done.results[0].deleted === 1;
  }
}
