import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits } from '@conclave/protocol';
import { between, compact, put, remove, txn } from '@conclave/state-machine/testing/operations.ts';
import { key, WatchWorld } from '../../testing/watching.ts';

const names = Array.from({ length: limits.maxEventsPerPart + 1 }, (_, i) => `k${10_000 + i}`);

/** Returns a world with more keys than one step may deliver. The second half is deleted first. */
function fill(): { world: WatchWorld; deleteAll: () => number } {
  const world = new WatchWorld();
  world.do(txn(names.map((name) => put(name, 'v'))));
  return { world, deleteAll: () => world.do(txn([remove(between('k15000', 'l')), remove(between('k', 'k15000'))])) };
}

test('a large revision reaches each watch whole and in order, both live and from history', () => {
  const { deleteAll, world } = fill();
  const [live, late, stalled] = [world.client(), world.client(), world.client()];
  const options = [
    {},
    {},
    { previous: true },
    { selectors: [between('k14999', 'k15001')] },
    { selectors: [between('z', '')] },
    { events: 'put' },
  ] as const;
  for (const [i, option] of options.entries()) live.watch(i + 1, option);
  stalled.watch(1);
  stalled.bufferedBytes = 100_000_000;
  const revision = deleteAll();
  world.do(put('z', '1'));
  world.state.checkpoint();
  for (const [i, option] of options.entries()) late.watch(i + 1, { ...option, from: { at: 'revision', revision } });
  world.settle();
  const deleted = [...names.slice(5_000), ...names.slice(0, 5_000)];
  const all = [`3: ${deleted.map((name) => `-${name}`).join(' ')}`, '4: z=1'];
  const withPrevious = [`3: ${deleted.map((name) => `-${name}(v)`).join(' ')}`, '4: z=1'];
  const expected = [all, all, withPrevious, ['3: -k15000 -k14999'], ['4: z=1'], ['4: z=1']];
  for (const client of [live, late]) {
    assert.deepEqual(
      options.map((_, i) => client.transcript(i + 1)),
      expected,
    );
  }
  assert.deepEqual(stalled.transcript(1), []);
  stalled.bufferedBytes = 0;
  world.advance(100);
  assert.deepEqual(stalled.transcript(1), all);
});

test('a watch gets no part of a large revision that is compacted while it is read', () => {
  const { deleteAll, world } = fill();
  const client = world.client();
  client.watch(1);
  client.watch(2, { onCompaction: 'resync' });
  deleteAll();
  world.do(compact(world.do(put('z', '1'))));
  world.state.machine.sweep(100_000);
  world.settle();
  assert.deepEqual([client.transcript(1), client.transcript(2)], [['ended COMPACTED'], ['state 4: z=1', 'synced 4']]);
});

test('previous values that do not fit end only the watches that ask for them', () => {
  const world = new WatchWorld();
  const value = new Uint8Array(limits.maxValueBytes);
  for (const name of names.slice(0, 25)) world.do({ ...put(name, ''), value });
  const client = world.client();
  client.watch(1, { previous: true });
  client.watch(2);
  const revision = world.do(remove({ key: key('k'), end: key('l') }));
  world.settle();
  const ended = client.messages.find((message) => message.type === 'watchEnded');
  assert.deepEqual([client.transcript(1), ended?.error?.details['oldest']], [['ended COMPACTED'], revision + 1]);
  assert.equal(client.transcript(2)[0]?.split(' ').length, 26);
});
