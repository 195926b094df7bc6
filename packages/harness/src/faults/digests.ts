// The last check of every run: all members must have the same state on disk.
import { EntryKind, type Index, type MemberId } from '@conclave/core';
import { type Digest, StateLoader, StateMachine, type ValueSource } from '@conclave/state-machine';
import { openStorage, type Storage } from '@conclave/storage';
import { type ProcessCluster, waitTimeoutMs } from '../processes/process-cluster.ts';
import { waitFor } from '../processes/wait-for.ts';
import type { Check } from './checks.ts';

const replayBytes = 8 * 1024 * 1024;
const digestBytes = 12;

/** Kills all members, rebuilds their state machines from disk at the same log index, and compares the digests. */
export async function checkDigests(cluster: ProcessCluster): Promise<Check> {
  const { applied, clusterId } = await waitForConvergence(cluster);
  await cluster.kill(...cluster.ids);
  const stores: Storage[] = [];
  try {
    for (const id of cluster.ids) {
      stores.push(await openStorage({ directory: cluster.directoryOf(id), clusterId, memberId: id as MemberId }));
    }
    // A member may have written a later checkpoint just before it was killed.
    const index = Math.max(applied, ...stores.map(({ state }) => state.checkpointed?.position.index ?? 0));
    const digests: string[] = [];
    for (const storage of stores) digests.push(await computeDigest(storage, index));
    const lines = cluster.ids.map((id, position) => `  member ${id}: ${digests[position]}`);
    const violations = new Set(digests).size > 1 ? [`the states differ at index ${index}\n${lines.join('\n')}`] : [];
    return { name: 'state digests', checked: index, violations };
  } finally {
    for (const storage of stores) await storage.close();
  }
}

async function waitForConvergence(cluster: ProcessCluster): Promise<{ clusterId: string; applied: number }> {
  await using client = await cluster.connect();
  return await waitFor(
    async () => {
      const { clusterId, members } = await client.status();
      const applied = members[0]?.applied ?? 0;
      return members.every((member) => member.applied === applied) ? { clusterId, applied } : null;
    },
    waitTimeoutMs,
    () => 'the members have not applied the same index',
  );
}

/** Loads the member's checkpoint, replays its log up to `index`, and returns the digest of that state. */
async function computeDigest(storage: Storage, index: number): Promise<string> {
  const machine = await loadCheckpoint(storage);
  while (machine.applied.index < index) {
    const entries = await storage.log.read((machine.applied.index + 1) as Index, index as Index, replayBytes);
    if (entries.length === 0)
      throw new Error(`a member's log ends at ${storage.log.tail}, before the applied index ${index}`);
    for (const { data, index: entryIndex, kind, term } of entries)
      machine.apply(entryIndex, term, kind === EntryKind.Command ? data : null);
  }
  const { count, high, low } = machine.digest();
  return `${count} records, ${high.toString(16)} ${low.toString(16)}`;
}

async function loadCheckpoint({ state }: Storage): Promise<StateMachine> {
  const values: ValueSource = { read: (key) => state.get(key) ?? undefined };
  if (state.checkpointed === null) return new StateMachine({ values });
  const { digest, position } = state.checkpointed;
  const loader = new StateLoader({ values, applied: position, digest: decodeDigest(digest) });
  for await (const batch of state.scan()) loader.add(batch);
  return loader.finish();
}

function decodeDigest(bytes: Uint8Array): Digest {
  const view = new DataView(bytes.buffer, bytes.byteOffset, digestBytes);
  return { count: view.getUint32(0), high: view.getUint32(4), low: view.getUint32(8) };
}
