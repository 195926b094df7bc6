import type { SnapshotSink } from '@conclave/storage';
import { openOutputFile } from '@conclave/trust/files';

/**
 * Lets `write` send a snapshot to a path that the user has named. A plain file is replaced only when the whole snapshot
 * is durable. `isPlainFile` is `false` for a pipe or a device, which cannot be read back.
 */
export async function saveSnapshot<Summary>(
  path: string,
  write: (sink: SnapshotSink) => Promise<Summary>,
): Promise<Summary & { readonly isPlainFile: boolean }> {
  const fail = (cause: Error): never => {
    throw new Error(`cannot write ${path}: ${cause.message}`, { cause });
  };
  await using file = await openOutputFile(path).catch(fail);
  const summary = await write({ write: async (chunk) => file.write(chunk).catch(fail) });
  await file.commit().catch(fail);
  return { ...summary, isPlainFile: file.isPlainFile };
}
