import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PagedList } from './paged-list.ts';

/** A fake listing that counts the rows it yields. */
class Store {
  numbers: number[];
  read = 0;

  constructor(count: number) {
    this.numbers = Array.from({ length: count }, (_, i) => 10 * (i + 1));
  }

  list(): PagedList<number> {
    return new PagedList(
      (after) => this.#listAfter(after ?? 0),
      (a, b) => a - b,
    );
  }

  async *#listAfter(after: number): AsyncGenerator<number, void, void> {
    for (const row of this.numbers.filter((number) => number > after)) {
      this.read++;
      yield row;
    }
  }
}

test('rows are fetched on demand and only once', async () => {
  const store = new Store(100_000);
  const list = store.list();
  await list.readTo(60);
  await list.readTo(1_000);
  assert.deepEqual([list.rows.length, store.read, list.isComplete], [1_000, 1_000, false]);
  await list.readTo(5_000);
  assert.deepEqual([list.rows.length, store.read], [5_000, 5_000]);
  assert.deepEqual(list.rows, store.numbers.slice(0, 5_000));
});

test('a refresh picks up additions and removals in the viewport only', async () => {
  const store = new Store(3_000);
  const list = store.list();
  await list.readTo(3_000);
  store.read = 0;
  store.numbers = [5, ...store.numbers.filter((number) => number !== 10_030), 10_035, 40_000].toSorted((a, b) => a - b);
  await list.refresh(1_000, 1_050);
  assert.equal(store.read < 100, true, `${store.read} were read`);
  assert.deepEqual(list.rows.slice(1_000, 1_004), [10_010, 10_020, 10_035, 10_040]);
  assert.equal(list.rows[0], 10, 'rows outside the viewport are not refreshed');
  await list.refresh(2_950, 3_010);
  assert.deepEqual([list.rows.at(-1), list.isComplete], [40_000, true]);
  store.numbers = [];
  await list.refresh(0, 60);
  await list.refresh(0, list.rows.length);
  assert.deepEqual([list.rows, list.isComplete], [[], true]);
});
