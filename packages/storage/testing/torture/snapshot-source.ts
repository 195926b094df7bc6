// A snapshot source for tests, and checks on its receiver.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import type { Storage } from '../../src/storage.ts';
import { bytes, entries, founders, job, position, text } from '../conformance/fixtures.ts';
import { newDirectory, reopen } from './directories.ts';

export interface SnapshotSource {
  readonly directory: string;
  readonly at: number;
  readonly values: ReadonlyMap<string, Buffer>;
}

/** Creates a closed directory with `records` values of 10 KB, checkpointed at entry 20. */
export async function createSnapshotSource(context: TestContext, records: number): Promise<SnapshotSource> {
  const directory = await newDirectory(context);
  const storage = await reopen(directory);
  const at = 20;
  await storage.log.persist([job({ term: 1, commit: at, entries: entries(1, at, 1) })]);
  const values = new Map<string, Buffer>();
  for (let record = 0; record < records; record++) values.set(`key ${record}`, randomBytes(10_000));
  await storage.state.checkpoint({
    position: position(at, 1),
    configuration: founders,
    digest: bytes(''),
    changes: [...values].map(([key, value]) => ({ key: bytes(key), value })),
  });
  await storage.close();
  return { directory, at, values };
}

export async function assertReceived({ log, state }: Storage, { at, values }: SnapshotSource): Promise<void> {
  assert.deepEqual([log.recovered.base.index, log.tail], [at, at]);
  let count = 0;
  for await (const batch of state.scan()) {
    for (const { key, value } of batch) {
      assert.deepEqual(Buffer.from(value), values.get(text(key)!));
      count++;
    }
  }
  assert.equal(count, values.size);
}

export async function stateNames(directory: string): Promise<string[]> {
  return (await readdir(directory)).filter((name) => name.startsWith('state'));
}
