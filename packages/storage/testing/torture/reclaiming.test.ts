import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { newDirectory, reopen } from './directories.ts';
import { exited, linesOf, start } from './processes.ts';
import { queueKey, queueValue, readHead } from './queue-records.ts';

const queueLength = 32;
const roundStep = process.env['CONCLAVE_TEST_SOAK'] ? 1 : 2;

/** Returns whether the last process that opened the state began to reclaim space. */
function hasReclaimed(directory: string): boolean {
  const database = readdirSync(directory).find((name) => name.startsWith('state'))!;
  return readFileSync(join(directory, database, 'LOG'), 'latin1').includes('Manual compaction');
}

test('kill -9 while space is reclaimed loses no record and brings none back', async (context) => {
  const directory = await newDirectory(context);
  for (let round = 0; round < 12; round += roundStep) {
    const child = start('./reclaimer.process.ts', [directory, String(queueLength)]);
    context.after(() => child.kill('SIGKILL'));
    let durable = 0;
    // Each round writes a little longer, so that the kills hit different steps of a compaction.
    let remainingWrites = round * 3;
    for await (const line of linesOf(child)) {
      durable = Number(line);
      if (hasReclaimed(directory) && remainingWrites-- === 0) child.kill('SIGKILL');
    }
    await exited(child);
    assert.equal(child.signalCode, 'SIGKILL');

    const storage = await reopen(directory);
    const head = readHead(storage.state);
    assert.ok(head >= durable, `record ${durable} was durable, but the queue ends at ${head}`);
    for (let number = 1; number <= head; number++) {
      const found = storage.state.get(queueKey(number));
      if (number <= head - queueLength) assert.equal(found, null, `record ${number} was deleted`);
      else assert.ok(found !== null && queueValue(number).equals(found), `record ${number} is missing or wrong`);
    }
    await storage.close();
  }
});
