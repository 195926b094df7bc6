import type { KeyEntry } from '@conclave/client';
import { assessJob, findFailure, runsForStatus } from '@conclave/client/internal';
import { may } from '../../auth/user.ts';
import { findNamespacesInUse } from '../../namespaces/coverage.ts';
import { hrefTo } from '../../router.ts';
import { parseJobKey } from '../jobs/job.ts';
import { fetchListedJob, type ListedJob } from '../jobs/queries.ts';
import { cachedReader, type Item, isRecent, listNewest, readEach, type Scanner } from './scan.ts';

const maxJobsPerKind = 1_000;
/** The SDK's limit. Other writers can store a megabyte, which the browser would have to lay out. */
const maxErrorLength = 1_024;

interface Stored extends ListedJob {
  readonly revision: number;
}

/** Finds the jobs whose latest run has failed, and those that hang or are overdue. */
export function jobScanner(signal: AbortSignal): Scanner {
  const readJobs = cachedReader(async (key) => readJob(key, signal));
  return async () => {
    const prefixes = (await findNamespacesInUse('jobs', signal)).filter((prefix) =>
      may.peek().readPrefix(`${prefix}jobs/`),
    );
    // A request can wait for a reconnect, and a run that has ended meanwhile must not look as if it hangs.
    const listedMs = Date.now();
    const lists = await readEach(['cron', 'once'] as const, async (kind) => {
      const { keys, more } = await listNewest(
        prefixes.map((prefix) => `${prefix}jobs/${kind}/`),
        signal,
      );
      return { keys: keys.slice(0, maxJobsPerKind), more: more || keys.length > maxJobsPerKind };
    });
    const stored = await readJobs(lists.flatMap(({ keys }) => keys));
    const items = stored.flatMap((each) => toItem(each, listedMs) ?? []);
    return { items, isPartial: lists.some(({ more }) => more) };
  };
}

async function readJob({ key, modRevision: revision }: KeyEntry, signal: AbortSignal): Promise<Stored | null> {
  const id = parseJobKey(key);
  if (id === null) return null;
  const listed = await fetchListedJob(id, runsForStatus, signal);
  return listed && { ...listed, revision };
}

function toItem({ id, job, revision }: Stored, nowMs: number): Item | null {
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
  const last = findFailure(job);
  // A job stays failing while it runs again.
  if (last !== null) {
    const item = {
      ...common,
      timeMs: last.endedAt.getTime(),
      badge: { tone: 'bad', text: 'Failed' },
      lines: [last.error.slice(0, maxErrorLength)],
    };
    return kind === 'cron' || isRecent(item) ? item : null;
  }
  const { advice, ...badge } = assessJob(job, nowMs);
  return advice === undefined ? null : { ...common, timeMs: job.cron?.next?.getTime() ?? null, badge, lines: [advice] };
}
