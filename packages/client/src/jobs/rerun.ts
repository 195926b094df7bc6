import { pickCallOptions, type WriteOptions, writeRules } from '../call/call.ts';
import { ConclaveError } from '../call/error.ts';
import type { Client } from '../client.ts';
import { beginCall } from '../client-handle.ts';
import { type JobName, readJobRecord } from './job-record.ts';
import type { Job } from './job-status.ts';
import { cronRequest, onceRequest } from './rerun-requests.ts';

/** A run that fails slowly can be followed by the record of the firings that it has held up. */
const maxRunsSearched = 2;

/**
 * Requests another attempt at a job's last run, which must have failed. Resolves once the request is stored, and
 * `describeRerun` says what follows. All requests for the same failure cause one run.
 * @throws `INVALID_ARGUMENT` if there is no such job, or its last run has not failed.
 */
export async function rerunJob(client: Client, job: JobName, options: WriteOptions = {}): Promise<void> {
  const write = beginCall(client, options, writeRules);
  const { name } = job;
  const record = await readJobRecord(client, job, maxRunsSearched, pickCallOptions(write));
  if (record === null) throw new ConclaveError('INVALID_ARGUMENT', `there is no job ${name}`);
  const last = record.runs.find(({ state }) => state !== 'skipped');
  if (last?.state !== 'failed') {
    const problem = last === undefined ? `${name} has no finished run` : `the last run of ${name} succeeded`;
    throw new ConclaveError('INVALID_ARGUMENT', `only a failed job can run again, and ${problem}`);
  }
  const { put: key, value } = 'firing' in last ? cronRequest(name, last) : onceRequest(name, last);
  await client.put(key, value, write);
}

/** Tells a person when a requested run will start. */
export function describeRerun({ cron, instances, running }: Job): string {
  if (cron === null) return 'Nothing runs now. The job runs again when a process next calls once() for it.';
  if (instances === null) return 'The job runs again as soon as an instance is up and free.';
  if (instances.count === 0)
    return 'No instance is running. The request waits until a process calls cron() for the job.';
  if (running === null) return 'One instance will run the job again now.';
  return `The job is running on ${running.by}. Unless that is already the rerun, it runs again once no firing is due.`;
}
