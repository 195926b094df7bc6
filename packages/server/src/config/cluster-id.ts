// A cluster ID is the cluster's name, a dash and twelve hex digits. A restore appends a suffix.
import { createHmac } from 'node:crypto';
import { originalClusterId } from '@conclave/protocol';

const digits = 12;

/** Derives the ID that all founders agree on. It is unique only if `seed` is. It does not depend on addresses. */
export function deriveClusterId(name: string, founders: readonly number[], seed: Uint8Array | null): string {
  const description = JSON.stringify([name, founders.toSorted((a, b) => a - b)]);
  const hash = createHmac('sha256', seed ?? '').update(description);
  return `${name}-${hash.digest('hex').slice(0, digits)}`;
}

export function clusterName(clusterId: string): string {
  return originalClusterId(clusterId).slice(0, -digits - 1);
}

export function isRestored(clusterId: string): boolean {
  return originalClusterId(clusterId) !== clusterId;
}
