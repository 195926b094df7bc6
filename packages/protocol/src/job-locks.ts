import { isInternalKey } from './config-keys.ts';

export const jobFolders = {
  once: 'jobs/once/',
  cron: 'jobs/cron/',
  runs: 'jobs/runs/',
  terms: 'jobs/terms/',
  shards: 'jobs/shards/',
} as const;

/** Returns the namespace in which a key or lock name belongs to a job or a leader, or `null` if there is none. */
export function jobPrefixOf(name: string): string | null {
  const start = name.search(/jobs\/(?:cron|once|terms|shards)\/[^/]+$/);
  return start === -1 || isInternalKey(name) ? null : name.slice(0, start);
}

/** Returns whether `cron`, `once` or `runShards` uses this name for itself. `myjobs/once/a` does not count. */
export function isJobLock(name: string): boolean {
  const namespace = jobPrefixOf(name);
  return namespace !== null && !/[A-Za-z\d]$/.test(namespace);
}
