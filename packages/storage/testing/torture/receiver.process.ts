// Receives a snapshot and prints each completed step.
// Arguments: source directory, receiver directory, and the step after which to pause until killed.
import { argv, stdout } from 'node:process';
import { StorageError } from '../../src/storage-error.ts';
import { job } from '../conformance/fixtures.ts';
import { reopen } from './directories.ts';

const [from, to, stopAt] = argv.slice(2) as [string, string, string];
const alive = setInterval(() => undefined, 1000);

async function report(line: string): Promise<void> {
  stdout.write(`${line}\n`);
  if (line === stopAt) await new Promise<never>(() => undefined);
}

try {
  const source = await reopen(from);
  const receiver = await reopen(to, { lowSpaceBytes: 0 });
  const exported = await source.snapshots.export();
  const { meta } = exported;
  const { index } = meta.position;
  await report('open');
  try {
    const staging = await receiver.snapshots.stage(meta);
    for await (const chunk of exported.chunks()) {
      await staging.write(chunk);
      await report(`chunk ${staging.next}`);
    }
    await staging.finish();
    await report('finished');
    await receiver.log.persist([job({ term: 1, commit: index, tail: index, snapshot: meta })]);
    await report('switched');
  } catch (error) {
    await report(error instanceof StorageError ? error.code : String(error));
    // A failed snapshot must leave the log writable.
    const { tail } = receiver.log;
    await receiver.log.persist([job({ term: 1, commit: tail, tail })]);
    await report('log writable');
  }
} catch (error) {
  await report(error instanceof StorageError ? error.code : String(error));
}
clearInterval(alive);
