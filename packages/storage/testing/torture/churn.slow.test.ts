import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { StateStore } from '../../src/storage.ts';
import { founders, position } from '../conformance/fixtures.ts';
import { type Recipe, recipesOf, valueOf } from './churn.ts';
import { newDirectory, reopen } from './directories.ts';
import { exited, linesOf, start } from './processes.ts';

/** Relocation begins at about step 80. */
const firstKilledStep = 100;
const isSoak = Boolean(process.env['CONCLAVE_TEST_SOAK']);
const rounds = isSoak ? 20 : 3;

async function assertContents(state: StateStore, seed: string, steps: number): Promise<void> {
  const changes = Array.from({ length: steps }, (_, i) => recipesOf(seed, i + 1)).flat();
  const expected = new Map([...new Map(changes)].filter((pair): pair is [string, Recipe] => pair[1] !== null));
  for await (const batch of state.scan()) {
    for (const { key, value } of batch) {
      const name = Buffer.from(key).toString();
      const recipe = expected.get(name);
      assert.ok(recipe !== undefined && valueOf(recipe).equals(value), `${name} is wrong after step ${steps}`);
      expected.delete(name);
    }
  }
  assert.deepEqual([...expected.keys()], []);
}

test('kill -9 while blob files are relocated loses no record and leaks no file', async (context) => {
  const directory = await newDirectory(context);
  const folder = join(directory, 'state');
  const blobs = (): string[] => readdirSync(folder).filter((name) => name.endsWith('.blob'));
  const seed = String(isSoak ? randomInt(2 ** 32) : 0);
  context.diagnostic(`seed ${seed}`);
  let steps = firstKilledStep;
  for (let round = 0; round < rounds; round++) {
    const child = start('./churn.process.ts', [directory, seed]);
    context.after(() => child.kill('SIGKILL'));
    const killedStep = steps + 1 + ((Number(seed) + round) % 8);
    let durable = 0;
    for await (const line of linesOf(child)) {
      durable = Number(line);
      // Relocation follows a checkpoint.
      if (durable === killedStep) setTimeout(() => child.kill('SIGKILL'), (Number(seed) + 7 * round) % 30);
    }
    await exited(child);
    assert.equal(child.signalCode, 'SIGKILL');

    const storage = await reopen(directory);
    steps = Number(Buffer.from(storage.state.checkpointed!.digest));
    assert.ok(steps >= durable, `step ${durable} was durable, but the state is at ${steps}`);
    await assertContents(storage.state, seed, steps);
    await storage.close();
  }
  // A checkpoint writes one file.
  assert.ok(Number.parseInt(blobs().at(-1)!, 10) > steps, 'relocation has written no file');

  const storage = await reopen(directory);
  const changes = [];
  for await (const batch of storage.state.scan())
    changes.push(...batch.map(({ key }) => ({ key, value: null, isBulk: true })));
  const digest = new Uint8Array(0);
  await storage.state.checkpoint({ position: position(0, 0), configuration: founders, digest, changes });
  await storage.close();
  assert.deepEqual(blobs(), []);
});
