import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { guardDirectory, releaseDirectory } from './guardian.ts';

export interface TemporaryDirectory extends Disposable {
  readonly path: string;
}

/** Creates a directory that is removed on disposal or when this process exits, unless CONCLAVE_TEST_KEEP=1 is set. */
export function temporaryDirectory(): TemporaryDirectory {
  const path = mkdtempSync(join(tmpdir(), 'conclave-test-'));
  if (process.env['CONCLAVE_TEST_KEEP'] === '1') return { path, [Symbol.dispose]: () => {} };
  guardDirectory(path);
  return {
    path,
    [Symbol.dispose]: () => {
      rmSync(path, { recursive: true, force: true, maxRetries: 3 });
      releaseDirectory(path);
    },
  };
}
