// The keys of jobs, within their namespace. A job's lock has the same name as its record.
//   jobs/once/NAME      the current attempt or the outcome of a one-time job
//   jobs/cron/NAME      the schedule, progress and current run of a scheduled job
//   jobs/runs/NAME/RUN  its recent runs, in the order of their firings
//   jobs/terms/NAME     the latest failures of an election's leaders
//   jobs/shards/NAME    the plan of `runShards`, with a key below it for each instance

import { check, checkSize, shortText } from '../../arguments/rules.ts';
import { toBytes } from '../../arguments/to-bytes.ts';
import { sizeLimits } from '../../size-limits.ts';
import { jobFolders } from '../keys.ts';

export interface JobName {
  readonly kind: 'cron' | 'once';
  readonly name: string;
}

const maxEscapedNameBytes = sizeLimits.maxLockNameBytes - jobFolders.once.length;

export function jobKey({ kind, name }: JobName): string {
  return jobFolders[kind] + escapeName(name);
}

export function runsPrefix(name: string): string {
  return `${jobFolders.runs}${escapeName(name)}/`;
}

export function termsKey(election: string): string {
  return jobFolders.terms + escapeName(election);
}

export function shardsKey(name: string): string {
  return jobFolders.shards + escapeName(name);
}

/** Escapes the name, so that a slash in it cannot put one job's keys under another job's prefix. */
function escapeName(name: string): string {
  check('name', name, shortText(sizeLimits.maxKeyBytes, 1));
  const escaped = encodeURIComponent(name);
  checkSize('the URL-encoded name', toBytes(escaped, 'name'), 1, maxEscapedNameBytes);
  return escaped;
}

/** Returns the name that a part of a key stands for. Any client can write such keys, so it is `null` for no job's. */
export function parseJobName(escaped: string): string | null {
  try {
    const name = decodeURIComponent(escaped);
    return escapeName(name) === escaped ? name : null;
  } catch {
    return null;
  }
}
