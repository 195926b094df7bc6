export const jobFolders = { once: 'jobs/once/', cron: 'jobs/cron/', runs: 'jobs/runs/' } as const;

/** A namespace may end with another separator than a slash. */
const jobLock = /(?<![\w-])jobs\/(?:cron|once)\/[^/]+$/;

/** Returns whether `cron` or `once` uses a lock of this name, in any namespace. */
export function isJobLock(name: string): boolean {
  return jobLock.test(name);
}
