import { isInternalKey } from './config-keys.ts';

export const jobFolders = { once: 'jobs/once/', cron: 'jobs/cron/', runs: 'jobs/runs/' } as const;

/** A namespace may end with another separator than a slash. */
const jobName = /(?<![A-Za-z\d])jobs\/(?:cron|once)\/[^/]+$/;

/** Returns whether `cron` or `once` uses a lock of this name, in any namespace. */
export function isJobLock(name: string): boolean {
  return jobName.test(name);
}

/** Returns the namespace in which a key is the record of a job, or `null` if there is none. */
export function jobPrefixOf(key: string): string | null {
  const start = key.search(jobName);
  return start === -1 || isInternalKey(key) ? null : key.slice(0, start);
}
