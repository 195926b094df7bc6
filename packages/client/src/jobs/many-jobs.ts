// Reads any number of jobs, in any namespaces, with a few requests. The client must have no namespace.

import { ConclaveError, type Job, type JobName, jobKey, parseJob, runsPrefix, toBytes } from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { listEach, type RangePage } from '../bulk/list-each.ts';
import type { CallOptions } from '../call/call.ts';
import type { Client } from '../client.ts';
import { getCore } from '../client-handle.ts';
import type { Entry } from '../entries/entry.ts';
import { isStillHeld } from './turn.ts';

/** Identifies a job. `namespace` is the prefix that the application passed to `client.namespace()`, if any. */
export interface JobId extends JobName {
  readonly namespace: string;
}

export interface StoredJob {
  /** The key of the job's record, which is also the name of its lock. */
  readonly key: string;
  readonly revision: number;
  /** `null` if the record is invalid. */
  readonly job: Job | null;
  /** Why the record is invalid, or `null`. */
  readonly problem: string | null;
  /** Whether the history has more than `maxRuns`. */
  readonly hasOlderRuns: boolean;
}

interface ReadJobsOptions extends CallOptions {
  readonly maxRuns: number;
  /** A refused request would appear in the audit log, so the caller says where it has `locks read`. */
  readonly mayReadLock: (name: string) => boolean;
}

export function wholeJobKey(id: JobId): string {
  return id.namespace + jobKey(id);
}

/** Leaves out the jobs that have no record. */
export async function readJobs(root: Client, ids: readonly JobId[], options: ReadJobsOptions): Promise<StoredJob[]> {
  const { maxRuns, mayReadLock, ...call } = options;
  const scheduled = ids.filter(({ kind }) => kind === 'cron');
  const ranges = [
    ...ids.map((id) => ({ select: wholeJobKey(id) })),
    ...scheduled.map(({ name, namespace }) => ({
      select: { prefix: namespace + runsPrefix(name) },
      limit: maxRuns,
      reverse: true,
    })),
  ];
  const pages = await listEach(root, ranges, call);
  const histories = new Map(scheduled.map((id, index) => [id, pages[ids.length + index]]));
  const jobs = ids.flatMap((id, index) =>
    pages[index]!.entries.map((record) => toStored(id, record, histories.get(id))),
  );
  const running = jobs.filter(({ job, key }) => job?.running && mayReadLock(key));
  const unheld = await findUnheld(root, running, call);
  // A run may have ended since its record was read.
  const again = await listEach(
    root,
    unheld.map(({ key }) => ({ select: key })),
    { ...call, keysOnly: true },
  );
  const interrupted = new Set(unheld.filter(({ revision }, i) => again[i]!.entries[0]?.modRevision === revision));
  return jobs.map((each) => (interrupted.has(each) ? { ...each, job: { ...each.job!, isInterrupted: true } } : each));
}

function toStored({ kind }: JobId, record: Entry, history: RangePage | undefined): StoredJob {
  const common = { key: record.key, revision: record.modRevision, hasOlderRuns: history?.more === true };
  try {
    return { ...common, job: parseJob(kind, record, history?.entries ?? []), problem: null };
  } catch (error) {
    if (!ConclaveError.is(error, 'INVALID_ARGUMENT')) throw error;
    return { ...common, job: null, problem: error.message };
  }
}

/** Returns the jobs whose run does not hold the lock. A transaction only tells whether all do, so this bisects. */
async function findUnheld(root: Client, jobs: readonly StoredJob[], call: CallOptions): Promise<StoredJob[]> {
  if (jobs.length === 0) return [];
  if (jobs.length <= limits.maxTxnCompares) {
    const compares = jobs.map(({ job, key }) => {
      const name = { kind: 'lock', name: toBytes(key, 'name') } as const;
      return { target: 'lock', name, fence: job!.running!.fence, holder: null } as const;
    });
    const { result } = await getCore(root).query('job', { type: 'txn', compares, then: [], else: [] }, call);
    if (result.succeeded) return [];
    if (jobs.length === 1) return [...jobs];
  }
  const halves = [jobs.slice(0, jobs.length >> 1), jobs.slice(jobs.length >> 1)];
  return (await Promise.all(halves.map(async (half) => findUnheld(root, half, call)))).flat();
}

interface ReadJobOptions extends CallOptions {
  readonly maxRuns: number;
  /** A refused request would appear in the audit log, so the caller says whether it has `locks read`. */
  readonly mayReadLock: boolean;
}

/** Returns `null` if the job has no record. Throws INVALID_ARGUMENT if the record is invalid. */
export async function readJob(client: Client, name: JobName, options: ReadJobOptions): Promise<Job | null> {
  const { maxRuns, mayReadLock, ...call } = options;
  const key = jobKey(name);
  const [record, history] = await Promise.all([
    client.get(key, call),
    name.kind === 'cron' ? client.list(runsPrefix(name.name), { ...call, reverse: true, limit: maxRuns }) : null,
  ]);
  const job = record && parseJob(name.kind, record, history?.entries ?? []);
  if (!job?.running || !mayReadLock || (await isStillHeld(client, name, job.running, call))) return job;
  // The run may have ended since its record was read.
  return { ...job, isInterrupted: (await client.get(key, call))?.modRevision === record?.modRevision };
}
