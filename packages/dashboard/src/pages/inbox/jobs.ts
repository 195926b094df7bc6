import { findFailure } from '@conclave/client/internal';
import { hrefTo } from '../../router.ts';
import type { ListedJob } from '../jobs/job-list.ts';
import { type Item, isRecent, maxErrorLength } from './scan.ts';

/** Returns an item if the job's latest run has failed, or if the job hangs or is overdue. */
export function toItem({ details, id }: ListedJob): Item | null {
  if (details === undefined) return null;
  const { job, revision, status } = details;
  // A job stays failing while it runs again.
  const failure = job && findFailure(job);
  const line = failure?.error.slice(0, maxErrorLength) ?? status.advice;
  if (line === undefined) return null;
  const { kind, name, namespace } = id;
  const causes = [job?.running?.startedAt, job?.cron?.requestedAt, job?.cron?.next, job?.runs[0]?.endedAt];
  const item: Item = {
    section: 'jobs',
    revision,
    timeMs: (failure?.endedAt ?? causes.find((time) => time && time.getTime() <= Date.now()))?.getTime() ?? null,
    title: namespace + name,
    href: hrefTo('jobs', { show: kind, prefix: namespace, job: name }),
    badge: failure === null ? status : { tone: 'bad', text: 'Failed' },
    lines: [line],
  };
  return kind === 'cron' || failure === null || isRecent(item) ? item : null;
}
