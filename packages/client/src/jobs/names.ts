// The keys of jobs, within their namespace. A job's lock has the same name as its record.
//   jobs/once/NAME      the current attempt or the outcome of a one-time job
//   jobs/cron/NAME      the schedule, progress and current run of a scheduled job
//   jobs/runs/NAME/RUN  its recent runs, in the order of their firings
//   jobs/terms/NAME     the latest failures of an election's leaders
//   jobs/shards/NAME    the plan of `runShards`, with a key below it for each instance
import { jobFolders, limits } from '@conclave/protocol';
import { check, checkSize, shortText } from '../call/argument.ts';
import { toBytes } from '../call/text.ts';

export interface JobName {
  readonly kind: 'cron' | 'once';
  readonly name: string;
}

const maxEscapedNameBytes = limits.maxLockNameBytes - jobFolders.once.length;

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
  check('name', name, shortText(limits.maxKeyBytes, 1));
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
