import { ProtocolError } from './error.ts';
import { limits } from './limits.ts';
import type { ClusterResource } from './operations/quotas.ts';

/** The quotas of the whole cluster, and what an admin can set them to. See docs/operations/quotas.md. */
export const clusterQuotas = {
  deleteKeys: { min: 1_024, initial: 100_000, max: 200_000 },
  txnOps: { min: 128, initial: 128, max: limits.maxRaisedTxnItems / 2 },
  requestBytes: { min: limits.maxValueBytes, initial: limits.maxValueBytes, max: limits.maxRaisedValueBytes },
} as const;

/** Returns the error for a request that exceeds a limit which follows from a quota of the cluster. */
export function overClusterQuota(resource: ClusterResource, problem: string, limit: number): ProtocolError {
  const flag = resource.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`);
  const remedy = `An admin can raise it with \`conclave quota set --${flag} N\`, up to ${clusterQuotas[resource].max}`;
  return new ProtocolError('TOO_LARGE', `${problem}; the limit is ${limit}. ${remedy}`, 'not-applied', {
    resource,
    limit,
  });
}
