import { inspectLock } from '@conclave/client/admin';
import { cronRuns, inspectCron, inspectOnce } from '@conclave/client/jobs';
import { useRef } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { client, clientIn } from '../../cluster/connection.ts';
import { type QueryResult, useQuery } from '../../cluster/polling.ts';
import { type LivePagedList, usePagedList } from '../../cluster/use-paged-list.ts';
import { useLocksWhere } from '../locks/queries.ts';
import { type Job, type JobId, type JobKind, jobKey, parseJobKey } from './job.ts';

export function useJobIds(namespace: string, kind: JobKind): LivePagedList<JobId> {
  async function* listAfter(after: JobId | null): AsyncGenerator<JobId, void, void> {
    const folder = `${namespace}jobs/${kind}`;
    // `0` is the character after `/`.
    const range = { from: after === null ? `${folder}/` : `${jobKey(after)}\0`, to: `${folder}0` };
    for await (const { key } of client.list(range, { keysOnly: true })) {
      const id = parseJobKey(key);
      if (id !== null) yield id;
    }
  }
  return usePagedList(listAfter, (a, b) => Number(jobKey(a) > jobKey(b)) - Number(jobKey(a) < jobKey(b)));
}

/** Returns the namespaces that have a job with a live instance. Their locks reveal them without a scan of all keys. */
export function useActiveNamespaces(): readonly string[] {
  const { found } = useLocksWhere('jobs', ({ name }) => parseJobKey(name) !== null);
  return [...new Set(found.flatMap(({ name }) => parseJobKey(name)?.namespace ?? []))];
}

/** Keeps a job and its last `maxRuns` runs up to date. The value is `null` if the job has no record. */
export function useJob(id: JobId, maxRuns: number): QueryResult<Job | null> {
  const previous = useRef<Job | null>(null);
  return useQuery(jobKey(id), async (signal) => {
    const [record, instances] = await Promise.all([
      fetchRecord(id, maxRuns, previous.current, signal),
      fetchInstances(id, signal),
    ]);
    const before = previous.current?.instances ?? null;
    previous.current = record === null ? null : { ...record, instances };
    // A sole instance releases the lock for a moment after each run, so only a second empty result counts.
    return record === null
      ? null
      : { ...record, instances: instances?.count === 0 ? (before ?? instances) : instances };
  });
}

async function fetchRecord(
  { kind, name, namespace }: JobId,
  limit: number,
  previous: Job | null,
  signal: AbortSignal,
): Promise<Omit<Job, 'instances'> | null> {
  const scoped = clientIn(namespace);
  if (kind === 'once') {
    const run = await inspectOnce(scoped, name, { signal });
    if (run === null) return null;
    return run.state === 'running'
      ? { cron: null, running: run, runs: [] }
      : { cron: null, running: null, runs: [run] };
  }
  const cron = await inspectCron(scoped, name, { signal });
  if (cron === null) return null;
  // Results can be large, so the runs are fetched again only after another firing.
  const isCurrent = previous !== null && previous.cron?.last.getTime() === cron.last.getTime();
  const runs = isCurrent ? previous.runs : await cronRuns(scoped, name, { limit, signal });
  return { cron, running: cron.running, runs };
}

async function fetchInstances(id: JobId, signal: AbortSignal): Promise<Job['instances']> {
  if (!may.value.readLock('lock', jobKey(id))) return null;
  const { holders, queue, waiting } = await inspectLock(client, jobKey(id), { signal });
  const live = holders.filter(({ delayMs }) => delayMs === null);
  return { count: live.length + waiting, sessions: [...live, ...queue].map(({ session }) => session) };
}
