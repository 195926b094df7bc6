import { rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';

/** LevelDB's threads, or another process that tests a lock, can create a file while its directory is being removed. */
const maxRemovalAttempts = 3;

export interface TemporaryPath extends AsyncDisposable {
  readonly path: string;
}

const paths = new Set<string>();
let onTemporary = (): void => {};

/** Marks a file or directory to be removed on disposal, or else when the process exits. It need not exist yet. */
export function temporaryPath(path: string): TemporaryPath {
  onTemporary();
  if (paths.size === 0) process.on('exit', removeTemporaryPaths);
  paths.add(path);
  return {
    path,
    [Symbol.asyncDispose]: async () => {
      await rm(path, { recursive: true, force: true, maxRetries: maxRemovalAttempts });
      paths.delete(path);
      if (paths.size === 0) process.off('exit', removeTemporaryPaths);
    },
  };
}

/** Sets a function to call for each new temporary path. A program uses it to start handling signals. */
export function onTemporaryPath(listener: () => void): void {
  onTemporary = listener;
}

/** Removes all temporary paths. A program calls it before it dies of a signal, which skips the `exit` event. */
export function removeTemporaryPaths(): void {
  for (const path of paths) {
    for (let attempt = 0; attempt < maxRemovalAttempts; attempt++) {
      try {
        rmSync(path, { recursive: true, force: true });
        break;
      } catch {
        // The process is about to end, and the other paths must still be removed.
      }
    }
  }
}
