import { type Client, ConclaveError } from '@conclave/client';
import { type SnapshotDelivery, snapshotDeliveries } from '@conclave/client/admin';

type Status = Awaited<ReturnType<Client['status']>>;

/** Some entries are always under way: less is not worth a word. */
const noteworthyEntries = 1_000;
const mebibyte = 1_048_576;

/** What the members that are not up to date still lack, in words, by their ids. */
export async function stillLacking(
  client: Client,
  { members }: Pick<Status, 'members'>,
  timeoutMs: number,
): Promise<ReadonlyMap<number, string>> {
  const committed = Math.max(...members.map(({ commit }) => commit ?? 0));
  const lacking = new Map<number, string>();
  for (const { applied, id, role } of members) {
    const left = committed - (applied ?? committed);
    if (role !== 'unreachable' && left >= noteworthyEntries) lacking.set(id, `${left} entries left`);
  }
  for (const delivery of await deliveries(client, timeoutMs)) lacking.set(delivery.member, shown(delivery));
  return lacking;
}

function shown({ bytes, percent }: SnapshotDelivery): string {
  if (bytes === 0) return 'waits for a snapshot';
  const taken = `${Math.floor(bytes / mebibyte)} MiB`;
  return percent === null ? `${taken} of a snapshot` : `${percent} % of a snapshot (${taken})`;
}

async function deliveries(client: Client, timeoutMs: number): Promise<readonly SnapshotDelivery[]> {
  try {
    return await snapshotDeliveries(client, { timeoutMs });
  } catch (error) {
    // Progress is only informational, and the leader may be unreachable.
    if (ConclaveError.is(error)) return [];
    throw error;
  }
}
