import { type Client, ConclaveError } from '@conclave/client';
import { type SnapshotDelivery, snapshotDeliveries } from '@conclave/client/admin';

/** A smaller lag is normal under load and is not reported. */
const minReportedLag = 1_000;
const mebibyte = 1_048_576;

/** Describes the progress of each lagging member, keyed by member ID. */
export async function describeCatchUp(
  client: Client,
  { members }: ClusterStatus,
  timeoutMs: number,
): Promise<ReadonlyMap<number, string>> {
  const committed = Math.max(...members.map(({ commit }) => commit ?? 0));
  const catchUp = new Map<number, string>();
  for (const { applied, id, role } of members) {
    const lag = committed - (applied ?? committed);
    if (role !== 'unreachable' && lag >= minReportedLag) catchUp.set(id, `${lag} entries behind`);
  }
  for (const delivery of await fetchDeliveries(client, timeoutMs))
    catchUp.set(delivery.member, formatDelivery(delivery));
  return catchUp;
}

function formatDelivery({ bytes, percent }: SnapshotDelivery): string {
  if (bytes === 0) return 'waiting for a snapshot';
  const received = `${Math.floor(bytes / mebibyte)} MiB`;
  return percent === null ? `${received} of a snapshot` : `${percent}% of a snapshot (${received})`;
}

async function fetchDeliveries(client: Client, timeoutMs: number): Promise<readonly SnapshotDelivery[]> {
  try {
    return await snapshotDeliveries(client, { timeoutMs });
  } catch (error) {
    // Progress is only informational, and the leader may be unreachable.
    if (ConclaveError.is(error)) return [];
    throw error;
  }
}
