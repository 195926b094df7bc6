import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type BackupStore, backupName, pruneBackups } from './store.ts';

const nameOf = (year: number): string => backupName(new Date(Date.UTC(year, 0)), true);

/** Runs one job for each of the years `newest` at the same time, and returns the years whose backups remain. */
async function prune(years: readonly number[], keep: number, ...newest: readonly number[]): Promise<number[]> {
  const names = new Set(years.map(nameOf));
  const store = { list: async () => [...names], delete: async (name) => void names.delete(name) } as BackupStore;
  const run = async (year: number): Promise<void> => {
    for await (const name of pruneBackups(store, nameOf(year), keep)) assert.ok(!names.has(name));
  };
  await Promise.all(newest.map(run));
  return years.filter((year) => names.has(nameOf(year)));
}

test('two jobs that overlap leave the later backup', async () => {
  assert.deepEqual(await prune([2020, 2021, 2022], 1, 2021, 2022), [2022]);
});

test('backups from a clock that was ahead do not push out the recent ones', async () => {
  assert.deepEqual(await prune([2020, 2021, 2022, 2098, 2099], 2, 2022), [2021, 2022, 2098, 2099]);
});
