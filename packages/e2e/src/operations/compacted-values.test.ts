import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { compact, saveSnapshot } from '@conclave/client/admin';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { exportData, testRestore } from '@conclave/server';
import { writeSnapshotFile } from '@conclave/storage';
import { LoneMember } from '../compatibility/lone-member.ts';

const keys = 600;
const isRemoved = (i: number): boolean => i % 10 === 5;
/** The backup takes several chunks, and most of each block stays. */
const valueOf = (i: number): string => `${isRemoved(i) ? 'password' : 'setting'}-${i}-`.padEnd(1_000, 'x');

test('a backup or an export right after a compaction holds none of the values that it has removed', async () => {
  using temporary = temporaryDirectory();
  const path = (name: string): string => join(temporary.path, name);
  const indexes = Array.from({ length: keys }, (_, i) => i);
  {
    await using member = await LoneMember.start(path('member'));
    await using client = await member.connect();
    await Promise.all(indexes.map(async (i) => client.put(`k/${i}`, valueOf(i))));
    for (const i of indexes.filter(isRemoved))
      await (i % 20 === 5 ? client.delete(`k/${i}`) : client.put(`k/${i}`, ''));
    await compact(client, (await client.status()).revision);
    await writeSnapshotFile(path('backup'), saveSnapshot(client));
  }
  await exportData(path('member'), path('export'));
  for (const name of ['backup', 'export']) {
    const text = readFileSync(path(name), 'latin1');
    assert.equal(text.includes('password'), false, name);
    assert.equal(text.match(/setting-/g)?.length, 0.9 * keys, name);
    assert.equal((await testRestore(path(name), temporary.path)).restored.keys, 0.95 * keys, name);
  }
});
