import type { MemberId } from '@conclave/core';
import { createScratchFolder, rethrowScratchError } from '@conclave/files/scratch';
import { supportedLevels } from '@conclave/protocol';
import {
  type Checkpoint,
  initStorage,
  openStorage,
  type StateRecord,
  type StateStore,
  type Storage,
} from '@conclave/storage';

/** A store in the system's temporary directory. Disposing it deletes it. */
export interface Scratch extends AsyncDisposable {
  readonly storage: Storage;
}

/** `writeInto` must end with a checkpoint at `position`. */
export async function createScratch(
  clusterId: string,
  { configuration, position }: Omit<Checkpoint, 'digest'>,
  writeInto: (state: StateStore) => Promise<void>,
): Promise<Scratch> {
  const folder = await createScratchFolder();
  const options = { directory: folder.path, clusterId, memberId: 1 as MemberId, reserveBytes: 0 };
  try {
    const restored = { position, level: supportedLevels.maxLevel, writeInto };
    await initStorage({ ...options, configuration, restored });
    const storage = await openStorage({ ...options, lowSpaceBytes: 0 });
    const dispose = async (): Promise<void> => {
      await using _folder = folder;
      await storage.close();
    };
    return { storage, [Symbol.asyncDispose]: dispose };
  } catch (error) {
    await folder[Symbol.asyncDispose]();
    return rethrowScratchError(error, 'two copies');
  }
}

/** Copies the records of a checkpoint into a temporary store. It does not verify them. */
export async function storeRecords(
  clusterId: string,
  { configuration, digest, position }: Checkpoint,
  batches: AsyncIterable<readonly StateRecord[]>,
): Promise<Scratch> {
  return createScratch(clusterId, { configuration, position }, async (state) => {
    for await (const changes of batches) await state.checkpoint({ position, configuration, digest, changes });
  });
}
