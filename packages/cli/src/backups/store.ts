import { createReadStream } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { openOutputFile } from '@conclave/files/output';
import { UsageError } from '../exit.ts';

/** A folder for backups, on a disk or in a bucket. A name is relative to the folder and has no slash. */
export interface BackupStore extends Disposable {
  /** Returns the path or URL of a file. */
  locate(name: string): string;
  /** Returns the names of the files in the folder, in any order. Files in subfolders are left out. */
  list(): Promise<string[]>;
  read(name: string): AsyncIterable<Uint8Array>;
  /** Creates the file once all of its bytes are stored. */
  write(name: string, bytes: AsyncIterable<Uint8Array>): Promise<void>;
  delete(name: string): Promise<void>;
}

export function openDirectory(directory: string): BackupStore {
  const locate = (name: string): string => join(directory, name);
  return {
    locate,
    async list() {
      const entries = await readdir(directory, { withFileTypes: true }).catch((error: NodeJS.ErrnoException) => {
        if (error.code === 'ENOENT') throw new UsageError(`the folder ${directory} does not exist`);
        throw error.code === 'ENOTDIR' ? new UsageError(`${directory} is not a folder`) : error;
      });
      // Reading a named pipe would block forever.
      return entries.filter((entry) => entry.isFile()).map(({ name }) => name);
    },
    read: (name) => createReadStream(locate(name)),
    async write(name, bytes) {
      await using file = await openOutputFile(locate(name));
      for await (const chunk of bytes) await file.write(chunk);
      await file.commit();
    },
    delete: async (name) => rm(locate(name), { force: true }),
    [Symbol.dispose]() {},
  };
}
