// The backup of a running cluster, for `snapshot save` and `snapshot schedule`.
import { constants, setPriority } from 'node:os';
import { backup } from '@conclave/client/admin';
import { type SnapshotSummary, writeSnapshot } from '@conclave/storage';
import { type ClientFlags, clientFlags, withClient } from '../client.ts';
import type { FlagTable } from '../command-line/flag.ts';
import { saveSnapshot } from '../snapshot-output.ts';

/** Generous, because the first chunk waits for a leader and a checkpoint. */
const chunkTimeoutMs = 30_000;

export const backupFlags: FlagTable<ClientFlags> = {
  ...clientFlags,
  timeoutMs: { ...clientFlags.timeoutMs, help: 'timeout per chunk', defaultHelp: `${chunkTimeoutMs}` },
};

export async function saveBackup(
  flags: ClientFlags,
  path: string,
  onWritten?: (bytes: number, estimatedTotal: number) => void,
): Promise<SnapshotSummary & { readonly isPlainFile: boolean }> {
  const { timeoutMs = chunkTimeoutMs } = flags;
  return withClient(flags, async ({ client }) =>
    saveSnapshot(path, async (sink) => writeSnapshot(sink, backup(client, { timeoutMs }), onWritten)),
  );
}

/** Keeps a backup from taking CPU time away from members on the same machine. */
export function lowerCpuPriority(): void {
  try {
    setPriority(constants.priority.PRIORITY_BELOW_NORMAL);
  } catch {
    // Some sandboxes forbid this. Continue at normal priority.
  }
}
