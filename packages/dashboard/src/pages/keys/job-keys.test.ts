import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { KeyEntry } from '@conclave/client';
import { FolderListing, type ReadKeys } from './folder-listing.ts';
import { jobFolderOf, withoutJobKeys } from './job-keys.ts';
import { formatKey, parseKey } from './key-name.ts';

test('only the folders that cron and once write count as job records', () => {
  const keys = ['jobs/cron/a', 'prod/shop/jobs/runs/a/1', 'jobs/queue/1', 'myjobs/once/a'];
  assert.deepEqual(keys.map(jobFolderOf), ['jobs/cron/', 'prod/shop/jobs/runs/', null, null]);
});

test('a listing seeks past a large folder of job records, and finds the keys after it', async () => {
  const keys = [...Array.from({ length: 5_000 }, (_, run) => `jobs/runs/a/${1_000 + run}`), 'orders/1'];
  let reads = 0;
  const read: ReadKeys = async (from, limit) => {
    reads++;
    const rest = keys.filter((key) => key >= formatKey(from));
    const entries = rest.slice(0, limit).map((key) => ({ keyBytes: parseKey(key) }) as KeyEntry);
    return { entries, more: rest.length > limit };
  };
  const listing = new FolderListing(parseKey(''), withoutJobKeys(read));
  await listing.readTo(10);
  assert.deepEqual([listing.rows.map(({ start }) => formatKey(start)), reads], [['orders/'], 2]);
});
