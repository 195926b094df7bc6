import { ConclaveError, type KeyEntry } from '@conclave/client';
import { listLocks } from '@conclave/client/admin';
import { assessJob, type JobRecord, readJobRecord } from '@conclave/client/internal';
import { may } from '../../auth/user.ts';
import { client, clientIn } from '../../cluster/connection.ts';
import { coveredPrefixes } from '../../namespaces/coverage.ts';
import { chosenNamespace, hrefTo } from '../../router.ts';
import { type JobId, parseJobKey } from '../jobs/job.ts';
import { fetchInstances } from '../jobs/queries.ts';
import { findPlainPrefixes } from '../keys/queries.ts';
import { cachedReader, type Item, isRecent, listNewest, readEach, type Scanner } from './scan.ts';

const maxJobsPerKind = 1_000;
const maxLocks = 5_000;
/** The SDK's limit. Other writers can store a megabyte, which the browser would have to lay out. */
const maxErrorLength = 1_024;
const searchIntervalMs = 60_000;

interface Stored {
  readonly id: JobId;
  readonly revision: number;
  /** `null` if the record is invalid. */
  readonly job: JobRecord | null;
}

/** Finds the jobs whose latest run has failed, and the scheduled jobs that no instance runs. */
export function jobScanner(signal: AbortSignal): Scanner {
  // A prefix stays when its last instance stops, because that is when its jobs need attention.
  const seen = new Set(may.peek().jobNamespaces);
  let searchDueMs = 0;
  const readJobs = cachedReader(async (key) => readJob(key, signal));
  return async () => {
    if (seen.size > 0 && performance.now() >= searchDueMs) {
      for (const found of await searchPrefixes(signal)) seen.add(found);
      searchDueMs = performance.now() + searchIntervalMs;
    }
    const prefixes = coveredPrefixes(seen).filter((prefix) => may.peek().readPrefix(`${prefix}jobs/`));
    const lists = await readEach(['cron', 'once'] as const, async (kind) => {
      const { keys, more } = await listNewest(
        prefixes.map((prefix) => `${prefix}jobs/${kind}/`),
        signal,
      );
      return { keys: keys.slice(0, maxJobsPerKind), more: more || keys.length > maxJobsPerKind };
    });
    const stored = await readJobs(lists.flatMap(({ keys }) => keys));
    const items = await readEach(stored, async (each) => toItem(each, signal));
    return { items, isPartial: lists.some(({ more }) => more) };
  };
}

/** Only the locks of its live instances reveal a nested prefix that is no namespace. */
async function searchPrefixes(signal: AbortSignal): Promise<string[]> {
  const found = await findPlainPrefixes('jobs/', signal);
  if (!may.peek().listedLockKinds.includes('lock')) return found;
  let count = 0;
  for await (const { name } of listLocks(client, { prefix: chosenNamespace.peek(), signal })) {
    found.push(parseJobKey(name)?.namespace ?? '');
    if (++count === maxLocks) break;
  }
  return found;
}

async function readJob({ key, modRevision: revision }: KeyEntry, signal: AbortSignal): Promise<Stored | null> {
  const id = parseJobKey(key);
  if (id === null) return null;
  try {
    const job = await readJobRecord(clientIn(id.namespace), id, 1, { signal });
    // A result can take 64 KiB, and would stay in the cache.
    return job === null
      ? null
      : { id, revision, job: { ...job, runs: job.runs.filter(({ state }) => state !== 'done') } };
  } catch (error) {
    if (!ConclaveError.is(error, 'INVALID_ARGUMENT')) throw error;
    return { id, revision, job: null };
  }
}

async function toItem({ id, job, revision }: Stored, signal: AbortSignal): Promise<Item | null> {
  const { kind, name, namespace } = id;
  const href = hrefTo('jobs', { show: kind, prefix: namespace, job: name });
  const common = { section: 'jobs', revision, title: namespace + name, href } as const;
  if (job === null)
    return {
      ...common,
      timeMs: null,
      badge: { tone: 'warn', text: 'Unreadable' },
      lines: ['Its record is not valid.'],
    };
  const [last] = job.runs;
  // A job stays failing while it runs again.
  if (last?.state === 'failed') {
    const item = {
      ...common,
      timeMs: last.endedAt.getTime(),
      badge: { tone: 'bad', text: 'Failed' },
      lines: [last.error.slice(0, maxErrorLength)],
    };
    return kind === 'cron' || isRecent(item) ? item : null;
  }
  // Only a job that has missed a run is worth another request, which tells a long run from a stopped instance.
  if (assessJob({ ...job, running: null, instances: null }, Date.now()).advice === undefined) return null;
  const { advice, ...badge } = assessJob({ ...job, instances: await fetchInstances(id, signal) }, Date.now());
  return advice === undefined ? null : { ...common, timeMs: job.cron?.next?.getTime() ?? null, badge, lines: [advice] };
}
