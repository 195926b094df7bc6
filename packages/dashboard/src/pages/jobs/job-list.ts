import { type JobId, readJobs, type StoredJob } from '@conclave/client/internal';
import { assessJob, type JobStatus } from '@conclave/formats';
import type { ReadonlySignal } from '@preact/signals';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import type { QueryResult } from '../../cluster/polling.ts';
import { type Findings, watchKeys } from '../../cluster/watch-keys.ts';
import { findNamespacesInUse, namespaces } from '../../namespaces/coverage.ts';
import { keepScanning } from '../inbox/scan.ts';
import { parseJobKey } from './job.ts';

export interface JobDetails extends StoredJob {
  /** As of the read. By a later clock, a run that has ended meanwhile would look as if it hangs. */
  readonly status: JobStatus;
}

export interface ListedJob {
  readonly id: JobId;
  readonly key: string;
  readonly revision: number;
  /** Missing unless the job has changed recently or has been visible. */
  details?: JobDetails | undefined;
}

export const recentRuns = 12;
export const maxDetailsPerKind = 1_000;

/** The keys of the rows that the Jobs page shows. */
export const visibleJobs: Set<string> = new Set();

/** The covered jobs that the user may read, latest change first. The inbox and the Jobs page share them. */
export const jobList: ReadonlySignal<QueryResult<Findings<ListedJob>>> = keepScanning((signal) => {
  const listJobs = watchKeys(signal, ({ key, modRevision }): ListedJob | null => {
    const id = parseJobKey(key);
    return id && { id, key, revision: modRevision };
  });
  return async () => {
    const created = new Set(namespaces.peek());
    // An application can use any number of prefixes, which must not crowd out the namespaces of others.
    const prefixes = (await findNamespacesInUse('jobs', signal))
      .filter((prefix) => may.peek().readPrefix(`${prefix}jobs/`))
      .toSorted((a, b) => Number(created.has(b)) - Number(created.has(a)));
    const listedMs = Date.now();
    const listed = await listJobs(prefixes.flatMap((prefix) => [`${prefix}jobs/cron/`, `${prefix}jobs/once/`]));
    const jobs = listed.items.toSorted((a, b) => b.revision - a.revision);
    const wanted = [...Map.groupBy(jobs, ({ id }) => id.kind).values()].flatMap((ofKind) =>
      ofKind.filter(({ key }, index) => index < maxDetailsPerKind || visibleJobs.has(key)),
    );
    // A run is interrupted without a change to its record.
    const due = wanted.filter(({ details }) => !details || (details.job?.running && !details.job.isInterrupted));
    const read = await fetchJobs(
      due.map(({ id }) => id),
      recentRuns,
      signal,
    );
    const fresh = new Map(read.map((stored) => [stored.key, withoutResults(stored)]));
    for (const job of jobs) {
      const stored = fresh.get(job.key) ?? job.details;
      job.details = stored && withStatus(stored, listedMs);
    }
    return { items: jobs, isPartial: listed.isPartial };
  };
});

export async function fetchJobs(ids: readonly JobId[], maxRuns: number, signal: AbortSignal): Promise<StoredJob[]> {
  return readJobs(client, ids, { maxRuns, mayReadLock: (name) => may.peek().readLock('lock', name), signal });
}

export function withStatus(stored: StoredJob, readMs: number): JobDetails {
  const invalid = { tone: 'warn', text: 'Unreadable', advice: `${stored.problem}` } as const;
  return { ...stored, status: stored.job === null ? invalid : assessJob(stored.job, readMs) };
}

/** The result of a one-time job can take 64 KiB, which is too much to keep for every job of a list. */
function withoutResults({ job, ...stored }: StoredJob): StoredJob {
  return { ...stored, job: job && { ...job, runs: job.runs.map((run) => ({ ...run, result: undefined })) } };
}
