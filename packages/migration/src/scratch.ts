import { tmpdir } from 'node:os';
import type { MemberId } from '@conclave/core';
import { createScratchFolder } from '@conclave/files/scratch';
import { supportedLevels } from '@conclave/protocol';
import {
  type Checkpoint,
  initStorage,
  openStorage,
  type StateRecord,
  type StateStore,
  type Storage,
  StorageError,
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
    if (!(error instanceof StorageError) || error.code !== 'no-space') throw error;
    throw new Error(`${tmpdir()} is full: set TMPDIR to a folder with room for two copies of the data`, {
      cause: error,
    });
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
