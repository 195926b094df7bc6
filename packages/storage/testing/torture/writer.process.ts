// Persists one entry per job and prints each durable index, until it is killed or a write fails.
// Arguments: directory, entry size in bytes, and number of jobs (0 for no limit).
import { argv, stdout } from 'node:process';
import { minBlobFileBytes } from '../../src/bounds.ts';
import { StorageError } from '../../src/storage-error.ts';
import { bytes, entries, founders, index, job, position } from '../conformance/fixtures.ts';
import { reopen } from './directories.ts';

const [directory, size, jobs] = argv.slice(2) as [string, string, string];

try {
  const storage = await reopen(directory);
  stdout.write('open\n');
  const end = Number(jobs) === 0 ? Number.POSITIVE_INFINITY : storage.log.tail + Number(jobs);
  for (let i = storage.log.tail + 1; i <= end; i++) {
    await storage.log.persist([job({ term: 1, commit: i - 1, entries: entries(i, i, 1, Number(size)) })]);
    stdout.write(`${i}\n`);
    if (i % 20 > 0) continue;
    const changes = [
      { key: bytes(`key ${i % 100}`), value: new Uint8Array(Number(size)).fill(i) },
      { key: bytes('blob'), value: new Uint8Array(minBlobFileBytes).fill(i), isBulk: true },
    ];
    await storage.state.checkpoint({
      position: position(index(i), 1),
      configuration: founders,
      digest: bytes(`${i}`),
      changes,
    });
  }
  await storage.close();
  stdout.write('closed\n');
} catch (error) {
  stdout.write(`${error instanceof StorageError ? error.code : String(error)}\n`);
}
