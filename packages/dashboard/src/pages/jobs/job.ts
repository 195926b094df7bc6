import { type JobName, jobKey as keyInNamespace, limits, parseJobName } from '@conclave/client/internal';

export type JobKind = JobName['kind'];

/** Identifies a job. `namespace` is the prefix that the application passed to `client.namespace()`, if any. */
export interface JobId extends JobName {
  readonly namespace: string;
}

/** Returns the key of the job's record, which is also the name of its lock. */
export function jobKey(id: JobId): string {
  return id.namespace + keyInNamespace(id);
}

/** The inverse of `jobKey`. Returns `null` for any other key. */
export function parseJobKey(key: string): JobId | null {
  // It must be valid both as a key and as a lock name, or one refused request would fail the scan of all jobs.
  if (key.startsWith('\0') || new TextEncoder().encode(key).length > limits.maxLockNameBytes) return null;
  const [, namespace, kind, escaped] = /^(.*)jobs\/(cron|once)\/([^/]+)$/s.exec(key) ?? [];
  if (namespace === undefined || escaped === undefined) return null;
  const name = parseJobName(escaped);
  return name === null ? null : { namespace, kind: kind as JobKind, name };
}
