import { ConclaveError } from '@conclave/client';
import { type Job, readJob } from '@conclave/client/internal';
import { may } from '../../auth/user.ts';
import { client, clientIn } from '../../cluster/connection.ts';
import { maxMatches, type QueryResult, type Scan, useQuery, useScan } from '../../cluster/polling.ts';
import { type LivePagedList, usePagedList } from '../../cluster/use-paged-list.ts';
import { findNamespacesInUse } from '../../namespaces/coverage.ts';
import { readEach } from '../inbox/scan.ts';
import { type JobId, type JobKind, jobKey, parseJobKey } from './job.ts';

async function* listJobIds(
  namespaces: readonly string[],
  kind: JobKind,
  after: JobId | null,
): AsyncGenerator<JobId, void, void> {
  for (const namespace of namespaces.slice(after === null ? 0 : namespaces.indexOf(after.namespace))) {
    const folder = `${namespace}jobs/${kind}`;
    // `0` is the character after `/`.
    const range = { from: namespace === after?.namespace ? `${jobKey(after)}\0` : `${folder}/`, to: `${folder}0` };
    for await (const { key } of client.list(range, { keysOnly: true })) {
      const id = parseJobKey(key);
      if (id?.namespace === namespace) yield id;
    }
  }
}

/** Lists the jobs of all `namespaces`, which must not change between renders. */
export function useJobIds(namespaces: readonly string[], kind: JobKind): LivePagedList<JobId> {
  const compare = (a: JobId, b: JobId): number =>
    namespaces.indexOf(a.namespace) - namespaces.indexOf(b.namespace) ||
    Number(jobKey(a) > jobKey(b)) - Number(jobKey(a) < jobKey(b));
  return usePagedList((after) => listJobIds(namespaces, kind, after), compare);
}

export interface ListedJob {
  readonly id: JobId;
  /** `null` if its record is invalid. */
  readonly job: Job | null;
}

/** Reads the jobs with their last `maxRuns` runs while `isEnabled`. Sorting needs more than the visible rows. */
export function useAllJobs(
  namespaces: readonly string[],
  kind: JobKind,
  maxRuns: number,
  isEnabled: boolean,
): Scan<ListedJob> {
  async function listJobs(signal: AbortSignal): Promise<ListedJob[]> {
    const ids: JobId[] = [];
    for await (const id of listJobIds(namespaces, kind, null)) if (ids.push(id) === maxMatches) break;
    return readEach(ids, async (id) => fetchListedJob(id, maxRuns, signal));
  }
  return useScan(isEnabled ? 'jobs' : null, listJobs, () => true);
}

/** Returns the covered namespaces that have jobs which the user may read. */
export function useJobNamespaces(): Scan<string> {
  const listUsed = async (signal: AbortSignal): Promise<string[]> => findNamespacesInUse('jobs', signal);
  return useScan('namespaces', listUsed, (namespace) => may.peek().readPrefix(`${namespace}jobs/`));
}

/** Keeps a job and its last `maxRuns` runs up to date. The value is `null` if the job has no record. */
export function useJob(id: JobId, maxRuns: number): QueryResult<Job | null> {
  return useQuery(jobKey(id), async (signal) => fetchJob(id, maxRuns, signal));
}

async function fetchJob(id: JobId, maxRuns: number, signal: AbortSignal): Promise<Job | null> {
  const mayReadLock = may.peek().readLock('lock', jobKey(id));
  return readJob(clientIn(id.namespace), id, { maxRuns, mayReadLock, signal });
}

/** Returns `null` if the job has no record. */
export async function fetchListedJob(id: JobId, maxRuns: number, signal: AbortSignal): Promise<ListedJob | null> {
  try {
    const job = await fetchJob(id, maxRuns, signal);
    return job && { id, job: withoutResults(job) };
  } catch (error) {
    if (!ConclaveError.is(error, 'INVALID_ARGUMENT')) throw error;
    return { id, job: null };
  }
}

/** The result of a one-time job can take 64 KiB, which is too much to keep for every job of a list. */
function withoutResults(job: Job): Job {
  return { ...job, runs: job.runs.map((run) => ('result' in run ? { ...run, result: undefined } : run)) };
}
