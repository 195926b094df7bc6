// Continues the history of `churn.ts`, whose step is the checkpoint's digest. An export is open some of the time.
// Usage: DIRECTORY SEED. Prints each step once it is durable.
import type { SnapshotExport } from '../../src/storage.ts';
import { founders, position } from '../conformance/fixtures.ts';
import { changesOf } from './churn.ts';
import { reopen } from './directories.ts';

const [directory = '', seed = ''] = process.argv.slice(2);
const storage = await reopen(directory);
let exported: SnapshotExport | undefined;
for (let step = Number(Buffer.from(storage.state.checkpointed?.digest ?? [])) + 1; ; step++) {
  const [digest, changes] = [Buffer.from(String(step)), changesOf(seed, step)];
  await storage.state.checkpoint({ position: position(0, 0), configuration: founders, digest, changes });
  console.log(step);
  if (step % 8 === 0) exported = await storage.snapshots.export();
  if (step % 8 === 1) await exported?.release();
}
