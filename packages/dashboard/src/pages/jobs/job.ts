import type { JobId } from '@conclave/client/internal';
import { parseJobName } from '@conclave/formats';
import { limits } from '@conclave/protocol';

/** The inverse of `wholeJobKey`. Returns `null` for any other key. */
export function parseJobKey(key: string): JobId | null {
  // It must be valid both as a key and as a lock name, or one refused request would fail the scan of all jobs.
  if (key.startsWith('\0') || new TextEncoder().encode(key).length > limits.maxLockNameBytes) return null;
  const [, namespace, kind, escaped] = /^(.*)jobs\/(cron|once)\/([^/]+)$/s.exec(key) ?? [];
  if (namespace === undefined || escaped === undefined) return null;
  const name = parseJobName(escaped);
  return name === null ? null : { namespace, kind: kind as JobId['kind'], name };
}
