// Reads what `assessJob` needs, for the dashboard and the command line.
import { inspectLock } from '../admin/locks.ts';
import type { CallOptions } from '../call.ts';
import type { Client } from '../client.ts';
import { unwrap } from '../client-handle.ts';
import { inspectCron, listCronRuns } from './cron-state.ts';
import type { Job } from './job-status.ts';
import { inspectOnce } from './once.ts';

export interface JobName {
  readonly kind: 'cron' | 'once';
  readonly name: string;
}

export type JobRecord = Omit<Job, 'instances'>;

/** Returns the key of the job's record within its namespace. Its lock has the same name. */
export function jobKey({ kind, name }: JobName): string {
  return `jobs/${kind}/${encodeURIComponent(name)}`;
}

/**
 * Returns a job with its last `limit` runs, or `null` if it has no record. Results can be large, so the runs of
 * `previous` are reused until the next firing.
 */
export async function readJobRecord(
  client: Client,
  { kind, name }: JobName,
  limit: number,
  call: CallOptions,
  previous: JobRecord | null = null,
): Promise<JobRecord | null> {
  if (kind === 'once') {
    const run = await inspectOnce(client, name, call);
    if (run === null) return null;
    return run.state === 'running'
      ? { cron: null, running: run, runs: [] }
      : { cron: null, running: null, runs: [run] };
  }
  const cron = await inspectCron(client, name, call);
  if (cron === null) return null;
  const isCurrent = previous !== null && previous.cron?.last.getTime() === cron.last.getTime();
  const runs = isCurrent ? previous.runs : await listCronRuns(client, name, { ...call, limit });
  return { cron, running: cron.running, runs };
}

/** Returns the instances that hold or wait for the job's lock. Needs `locks read` for it. */
export async function readJobInstances(client: Client, job: JobName, call: CallOptions): Promise<Job['instances']> {
  const { holders, queue, waiting } = await inspectLock(client, unwrap(client).storedKey(jobKey(job)), call);
  const live = holders.filter(({ delayMs }) => delayMs === null);
  return { count: live.length + waiting, sessions: [...live, ...queue].map(({ session }) => session) };
}
