import assert from 'node:assert/strict';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { test } from 'node:test';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { createFences, withFence } from '../../../../docs/examples/fencing/sqlite.ts';
import { StaleFence } from '../../../../docs/examples/fencing/stale-fence.ts';

const earlier = { name: 'orders/42', fence: 5 };
const later = { name: 'orders/42', fence: 6 };

function open(file: string): DatabaseSync {
  const database = new DatabaseSync(file);
  createFences(database);
  database.exec('CREATE TABLE IF NOT EXISTS counts (count INTEGER NOT NULL) STRICT');
  return database;
}

test('failed work rolls back both its writes and the fence', () => {
  using directory = temporaryDirectory();
  using database = open(join(directory.path, 'a.db'));
  const failing = (): void =>
    withFence(database, later, () => {
      database.exec('INSERT INTO counts VALUES (1)');
      throw new Error('no');
    });
  assert.throws(failing, { message: 'no' });
  withFence(database, earlier, () => database.exec('INSERT INTO counts VALUES (2)'));
  assert.deepEqual(
    database
      .prepare('SELECT count FROM counts')
      .all()
      .map(({ count }) => count),
    [2],
  );
});

test('the fence is shared between connections and survives reopening the file', () => {
  using directory = temporaryDirectory();
  const file = join(directory.path, 'a.db');
  {
    using first = open(file);
    using second = open(file);
    withFence(first, earlier, () => {});
    withFence(second, later, () => {});
    assert.throws(() => withFence(first, earlier, () => {}), StaleFence);
  }
  using again = open(file);
  assert.throws(() => withFence(again, earlier, () => {}), StaleFence);
  withFence(again, later, () => {});
});
