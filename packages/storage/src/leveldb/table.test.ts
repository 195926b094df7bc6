import assert from 'node:assert/strict';
import { mkdtempDisposable, readdir, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ClassicLevel } from 'classic-level';
import { findTableDamage } from './table.ts';

/** Has LevelDB write a table of several blocks. */
async function realTable(): Promise<Buffer> {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'conclave-table-'));
  const level = new ClassicLevel(directory.path, { compression: false });
  for (let i = 0; i < 200; i++) await level.put(`key ${i}`, `value ${i} `.repeat(10));
  await level.compactRange('', '~');
  await level.close();
  const name = (await readdir(directory.path)).find((fileName) => fileName.endsWith('.ldb'))!;
  return await readFile(join(directory.path, name));
}

test('a real table verifies, and any flipped byte, truncation or gap is detected', async () => {
  const table = await realTable();
  assert.ok(table.length > 3 * 4096, `${table.length} bytes`);
  assert.equal(await findTableDamage(table), null);
  for (let i = 0; i < table.length; i++) {
    const damaged = Buffer.from(table);
    damaged[i]! ^= 1 << (i % 8);
    // The footer has unused padding between the handles and the magic number.
    const padding = i >= table.length - 44 && i < table.length - 8;
    if (!padding) assert.notEqual(await findTableDamage(damaged), null, `byte ${i}`);
  }
  for (let length = 0; length < table.length; length += 11)
    assert.notEqual(await findTableDamage(table.subarray(0, length)), null);
  assert.notEqual(await findTableDamage(Buffer.concat([table.subarray(0, 1000), table.subarray(1005)])), null);
});
