// Reads what `assessJob` needs, for the dashboard, the command line and the metrics.
import type { KeyValue } from '@conclave/protocol';
import { inspectLock } from '../admin/locks.ts';
import type { CallOptions } from '../call/call.ts';
import type { Client } from '../client.ts';
import { toEntry } from '../keys/entry.ts';
import { KeySpace } from '../keys/key-space.ts';
import { inspectCron, listCronRuns, parseCronInfo, parseRuns } from './cron-state.ts';
import type { Job } from './job-status.ts';
import { inspectOnce, type OnceInfo, parseOnceInfo } from './once.ts';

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
 * `previous` are reused until another run ends.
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
    return run && toOnceRecord(run);
  }
  const cron = await inspectCron(client, name, call);
  if (cron === null) return null;
  const isCurrent =
    previous !== null &&
    previous.cron?.last.getTime() === cron.last.getTime() &&
    previous.cron.rerunEndedAt?.getTime() === cron.rerunEndedAt?.getTime();
  const runs = isCurrent ? previous.runs : await listCronRuns(client, name, { ...call, limit });
  return { cron, running: cron.running, runs };
}

/** Like `readJobRecord`, for a member that has the stored keys at hand. Throws INVALID_ARGUMENT. */
export function parseJobRecord(kind: JobName['kind'], stored: KeyValue, runs: readonly KeyValue[]): JobRecord {
  const space = new KeySpace();
  if (kind === 'once') return toOnceRecord(parseOnceInfo(toEntry(stored, space)));
  const cron = parseCronInfo(toEntry(stored, space));
  return { cron, running: cron.running, runs: parseRuns(runs.map((run) => toEntry(run, space))) };
}

function toOnceRecord(run: OnceInfo): JobRecord {
  return run.state === 'running' ? { cron: null, running: run, runs: [] } : { cron: null, running: null, runs: [run] };
}

/** Returns the instances that hold or wait for the job's lock. Needs `locks read` for it. */
export async function readJobInstances(client: Client, job: JobName, call: CallOptions): Promise<Job['instances']> {
  const { holders, queue, waiting } = await inspectLock(client, jobKey(job), call);
  const live = holders.filter(({ delayMs }) => delayMs === null);
  return {
    count: live.length + waiting,
    sessions: [...live, ...queue].map(({ owner, process, session }) => ({ session, owner, process })),
  };
}
