import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DamagedStateError } from '@conclave/state-machine';
import { put, remove, txn } from '@conclave/state-machine/testing/operations.ts';
import { key, WatchWorld } from '../../testing/watching.ts';
import { bounds } from '../settings.ts';
import { WatchFilter } from './watch-filter.ts';

/** Fills a history block of its own, so that each value takes one read. */
const blockValue = 'x'.repeat(13_000);
const fromStart = { from: { at: 'revision', revision: 1 } } as const;

const only = (...names: string[]) => ({ selectors: names.map((name) => ({ key: key(name), end: null })) });

/** Writes `a`, then 100 other keys, and then `b`. All values are on disk. */
function worldWithHistory(): WatchWorld {
  const world = new WatchWorld();
  world.do(put('a', '1'));
  for (let i = 0; i < 100; i++) world.do(put(`other/${i}`, blockValue));
  world.do(put('b', '2'));
  world.state.checkpoint();
  return world;
}

test('watches that catch up read only the values that they select, however many ranges they have', () => {
  const world = worldWithHistory();
  const client = world.client();
  const ids = Array.from({ length: bounds.indexedSelectorsPerStep }, (_, i) => i + 3);
  for (const id of ids) client.watch(id, { ...fromStart, ...only(`other/${id}/x`, `other/${id}/y`, `z${id}`) });
  client.watch(1, { ...fromStart, ...only('a') });
  client.watch(2, { ...fromStart, ...only('b') });
  world.settle();
  assert.deepEqual([client.transcript(1), client.transcript(2)], [['2: a=1'], ['103: b=2']]);
  assert.equal(world.state.store.reads, 2);
  world.do(put(`z${ids.at(-1)}`, '3'));
  world.settle();
  assert.deepEqual(client.transcript(ids.at(-1)!), [`104: z${ids.at(-1)}=3`]);
});

test('a watch causes no reads before its start, or for the kind of event that it leaves out', () => {
  const world = worldWithHistory();
  const client = world.client();
  client.watch(1, { ...fromStart, ...only('a') });
  client.watch(2, { from: { at: 'revision', revision: 103 } });
  client.watch(3, { ...fromStart, events: 'delete' });
  world.settle();
  assert.deepEqual(
    [1, 2, 3].map((id) => client.transcript(id)),
    [['2: a=1'], ['103: b=2'], []],
  );
  assert.equal(world.state.store.reads, 2);
});

test('a watch reads no other values of a revision that concerns it, and none if it asks only for keys', () => {
  for (const count of [10, 400]) {
    const world = new WatchWorld();
    const names = Array.from({ length: count }, (_, i) => `k${i}`);
    for (let i = 0; i < count; i += 50) world.do(txn(names.slice(i, i + 50).map((name) => put(name, blockValue))));
    world.do(remove({ key: key('k'), end: key('l') }));
    world.state.checkpoint();
    const revisions = world.state.machine.revision - 1;
    const { store } = world.state;
    const client = world.client();
    client.watch(1, { ...fromStart, ...only('k5') });
    world.settle();
    assert.deepEqual(client.transcript(1), [`2: k5=${blockValue}`, `${revisions + 1}: -k5`]);
    assert.equal(store.reads, 2);
    client.watch(2, { ...fromStart, keysOnly: true });
    world.settle();
    assert.equal(client.transcript(2).length, revisions);
    // Each revision, or part of a large one, takes one read for its author.
    assert.ok(store.reads <= 2 + 2 * revisions, `${store.reads} reads`);
  }
});

test('a watch that catches up is matched only against the revisions that concern it', (context) => {
  const world = new WatchWorld();
  const client = world.client();
  const ids = Array.from({ length: 100 }, (_, i) => i + 1);
  for (const id of ids) world.do(put(`k${id}`, '1'));
  const matches = context.mock.method(WatchFilter.prototype, 'matches');
  for (const id of ids) client.watch(id, { ...fromStart, ...only(`k${id}`) });
  world.settle();
  for (const id of ids) assert.deepEqual(client.transcript(id), [`${id + 1}: k${id}=1`]);
  assert.equal(matches.mock.callCount(), ids.length);
});

test('a watch that catches up never delivers a damaged value', () => {
  const world = worldWithHistory();
  for (const { value } of world.state.store.records.values()) if (value.length > blockValue.length) value[1_000]! ^= 1;
  const client = world.client();
  client.watch(1, { ...fromStart, ...only('other/50') });
  assert.throws(() => world.settle(), DamagedStateError);
  assert.deepEqual(client.transcript(1), []);
});
