// Every cluster counts its lease IDs from 1, so etcd clients see them with an offset that depends on the cluster.
// Otherwise the client of a replaced cluster could renew another client's lease, and never learn that its own is gone.
import { createHash } from 'node:crypto';
import { type LeaseId, originalClusterId } from '@conclave/protocol';
import type { Call } from '../call.ts';
import type { EchoedId } from '../schema/messages.ts';

type Cluster = Pick<Call['cluster'], 'clusterId' | 'incarnation'>;

/** How far a restore advances the lease counter. */
const idsPerIncarnation = 2 ** 40;

let cached = { clusterId: '', offset: 0 };

/** Returns a nonzero multiple of 2²⁰ up to 2⁵¹. A restore keeps it, because it keeps the leases. */
function offsetOf({ clusterId }: Cluster): number {
  if (cached.clusterId !== clusterId) {
    const hash = createHash('sha256').update(originalClusterId(clusterId)).digest().readUInt32BE() >>> 1;
    cached = { clusterId, offset: (hash + 1) * 2 ** 20 };
  }
  return cached.offset;
}

export function toEtcdLease(cluster: Cluster, id: LeaseId): number {
  return offsetOf(cluster) + id;
}

/** Returns `null` if this cluster cannot have granted the ID. That includes 0, which means "no lease" in etcd. */
export function fromEtcdLease(cluster: Cluster, id: EchoedId): LeaseId | null {
  const lease = Number(id) - offsetOf(cluster);
  return lease >= 1 && lease <= idsPerIncarnation * cluster.incarnation ? lease : null;
}
