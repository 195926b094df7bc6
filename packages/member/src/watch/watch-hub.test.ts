import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { DamagedStateError } from '@conclave/state-machine';
import { compact, put, remove } from '@conclave/state-machine/testing/operations.ts';
import { key, type WatchConnection, WatchWorld } from '../../testing/watching.ts';
import { admissionLimits } from '../admission/limits.ts';
import type { Account } from '../admission/pool.ts';
import { bounds } from '../settings.ts';
import { WatchFilter } from './watch-filter.ts';
import { WatchIndex } from './watch-index.ts';

const singleKey = (name: string) => ({ key: key(name), end: null });
const onlyA = { selectors: [singleKey('a')] };

/** Makes the member so slow that each step of a task uses up its turn. */
function slowDown(world: WatchWorld, context: TestContext): void {
  context.mock.method(world.clock, 'nowMs', () => (world.nowMs += admissionLimits.turnMs));
}

/** Gives another connection of the test's client all the unsent output that the client may have. */
function fillOutput({ admission }: WatchWorld): Account {
  const { output } = admission.pools;
  const account = output.open({ client: 'test', connection: 0 });
  account.add(output.limits.total * 0.75);
  return account;
}

/** Makes the filters that ask for previous entries throw. */
function plantError({ mock }: TestContext, error: Error): void {
  mock.getter(WatchFilter.prototype, 'shape', function (this: WatchFilter) {
    if (this.previous) throw error;
    return 0;
  });
}

test('a bug in the events of one watch ends only that watch, both live and from history', (context) => {
  plantError(context, new TypeError('a planted bug'));
  const world = new WatchWorld();
  const [live, late] = [world.client(), world.client()];
  const options = [onlyA, { previous: true }, {}];
  for (const [i, option] of options.entries()) live.watch(i + 1, option);
  for (const value of ['1', '2']) world.do(put('a', value));
  for (const [i, option] of options.entries()) late.watch(i + 1, { ...option, from: { at: 'revision', revision: 1 } });
  world.settle();
  const all = ['2: a=1', '3: a=2'];
  for (const client of [live, late]) {
    assert.deepEqual(
      options.map((_, i) => client.transcript(i + 1)),
      [all, ['ended INTERNAL'], all],
    );
  }
});

test('a disk fault in the events of a watch stops the member', (context) => {
  plantError(context, new DamagedStateError('a planted fault'));
  const world = new WatchWorld();
  world.client().watch(1, { previous: true });
  assert.throws(() => world.do(put('a', '1')), DamagedStateError);
});

test('progress is sent as soon as the revision is reached, even if no watched key changed', () => {
  const world = new WatchWorld();
  const client = world.client();
  client.watch(1, onlyA);
  world.do(put('b', '1'));
  client.client.handle({ type: 'progressRequest', watches: [1, 99], revision: 0 });
  world.settle();
  assert.deepEqual(client.transcript(1), ['progress 2']);
  for (const revision of [4, 5, 6]) client.client.handle({ type: 'progressRequest', watches: [1], revision });
  world.do(put('a', '2'));
  world.settle();
  assert.deepEqual(client.transcript(1), ['progress 2', '3: a=2']);
  for (const value of ['3', '4', '5', '6']) world.do(put('b', value));
  world.settle();
  // Only the lowest and the highest pending request get a notification.
  assert.deepEqual(client.transcript(1).slice(2), ['progress 4', 'progress 6']);
});

test('an unsynced watch gets no progress until it has caught up', () => {
  const world = new WatchWorld();
  for (const value of ['1', '2', '3']) world.do(put('a', value));
  const client = world.client();
  client.watch(1, { from: { at: 'revision', revision: 1 }, creditBytes: 1 });
  client.client.handle({ type: 'progressRequest', watches: [1], revision: 0 });
  world.advance(1_000);
  assert.deepEqual(client.transcript(1), ['2: a=1']);
  client.client.handle({ type: 'watchCredit', watch: 1, bytes: 10_000 });
  world.advance(1_000);
  assert.deepEqual(client.transcript(1), ['2: a=1', '3: a=2', '4: a=3', 'progress 4']);
});

test('unsynced watches at different revisions share one read of history', () => {
  const world = new WatchWorld();
  const revisions = 50;
  for (let n = 1; n <= revisions; n++) world.do(put('a', `${n}`));
  world.state.checkpoint();
  const clients = Array.from({ length: 20 }, () => world.client());
  const { store } = world.state;
  store.reads = 0;
  for (const [at, client] of clients.entries()) {
    for (let id = 1; id <= 5; id++) client.watch(id, { from: { at: 'revision', revision: at + 2 } });
  }
  world.settle();
  for (const [i, client] of clients.entries()) {
    assert.equal(client.transcript(5).length, revisions - i);
    assert.equal(client.transcript(5)[0], `${i + 2}: a=${i + 1}`);
  }
  assert.equal(store.reads, 2, 'each of the two history blocks is read once');
});

test('an event that matches many watches is sent once per connection', () => {
  const world = new WatchWorld();
  const clients = [world.client(), world.client()];
  for (const client of clients) {
    for (let id = 1; id <= 100; id++) client.watch(id, id % 2 === 0 ? onlyA : {});
  }
  world.do(put('a', '1'));
  world.settle();
  for (const client of clients) {
    const events = client.messages.filter(({ type }) => type === 'watchEvents');
    assert.equal(events.length, 1);
    assert.equal(events[0]?.type === 'watchEvents' && events[0].watches.length, 100);
  }
});

test('a watch without credit or with a congested client does not delay other watches', () => {
  const world = new WatchWorld();
  const [stuck, other] = [world.client(), world.client()];
  stuck.watch(1);
  other.watch(1, { creditBytes: 1 });
  other.watch(2);
  stuck.bufferedBytes = world.admission.pools.output.limits.perAccount;
  for (const value of ['1', '2', '3']) world.do(put('a', value));
  world.advance(100);
  assert.deepEqual([stuck.transcript(1), other.transcript(1), other.transcript(2).length], [[], ['2: a=1'], 3]);
  stuck.bufferedBytes = 0;
  other.client.handle({ type: 'watchCredit', watch: 1, bytes: 1_000 });
  world.advance(100);
  assert.deepEqual([stuck.transcript(1).length, other.transcript(1).length], [3, 3]);
});

test('a watch that falls behind compaction is ended or resynchronized', () => {
  const world = new WatchWorld();
  const client = world.client();
  client.watch(1, { creditBytes: 1 });
  client.watch(2, { creditBytes: 1, onCompaction: 'resync' });
  for (const value of ['1', '2', '3', '4']) world.do(put('a', value));
  world.do(compact(5));
  for (const watch of [1, 2]) client.client.handle({ type: 'watchCredit', watch, bytes: 1_000 });
  world.settle();
  assert.deepEqual(client.transcript(1), ['2: a=1', 'ended COMPACTED']);
  assert.deepEqual(client.transcript(2), ['2: a=1', 'state 5: a=4', 'synced 5']);
});

test('an empty snapshot is reported as synced, and later events follow it', () => {
  const world = new WatchWorld();
  const client = world.client();
  world.do(put('b', '1'));
  client.watch(1, { ...onlyA, from: { at: 'snapshot' } });
  world.do(put('a', '1'));
  world.settle();
  assert.deepEqual(client.transcript(1), ['synced 2', '3: a=1']);
});

test('a revision that exceeds the budget of one turn reaches all watches over several turns', (context) => {
  const world = new WatchWorld();
  slowDown(world, context);
  const clients = Array.from({ length: 20 }, () => world.client());
  for (const client of clients) client.watch(1, { creditBytes: 2_000_000 });
  world.do(put('a', 'x'.repeat(1_000_000)));
  world.turn();
  const reached = (): number => clients.filter((client) => client.transcript(1).length === 1).length;
  assert.equal(reached() > 0 && reached() <= bounds.maxDeliveredBytes / 1_000_000 + 1, true, `${reached()} at once`);
  world.do(put('a', '2'));
  world.settle();
  for (const client of clients)
    assert.deepEqual(
      client.transcript(1).map((line) => line.length > 100),
      [true, false],
    );
});

test('watch memory is bounded across connections, and is freed when they close', () => {
  const world = new WatchWorld();
  const selectors = Array.from({ length: 64 }, (_, i) => ({ key: key(`${'k'.repeat(4_000)}${i}`), end: null }));
  const fill = (client: WatchConnection) => (): void => {
    for (let id = 1; ; id++) client.watch(id, { selectors });
  };
  const greedy = Array.from({ length: 40 }, () => world.client());
  for (const client of greedy) assert.throws(fill(client), { code: 'OVERLOADED' });
  const { watches: pool } = world.admission.pools;
  assert.ok(pool.used <= pool.limits.total, `${pool.used} of ${pool.limits.total} bytes`);
  const other = world.client();
  for (let id = 1; id <= 5; id++) other.watch(id);
  for (const { client } of greedy) client.close();
  assert.equal(pool.used, 0);
  other.watch(6, { selectors });
});

test('watches with many selectors leave and rejoin the index over several turns', (context) => {
  const world = new WatchWorld();
  const client = world.client();
  const ids = Array.from({ length: 40 }, (_, i) => i + 1);
  for (const id of ids) {
    const others = Array.from({ length: 63 }, (_, i) => ({ key: key(`b/${id}/${i}`), end: null }));
    client.watch(id, { selectors: [{ key: key('a'), end: null }, ...others], creditBytes: 1 });
  }
  slowDown(world, context);
  const mocks = (['add', 'remove'] as const).map((name) => context.mock.method(WatchIndex.prototype, name).mock);
  const updates = (): number => mocks.reduce((sum, mock) => sum + mock.callCount(), 0);
  const step = (run: () => void): void => {
    const before = updates();
    run();
    assert.ok(updates() - before <= bounds.indexedSelectorsPerStep, `one step made ${updates() - before} updates`);
  };
  const write = (): void => {
    step(() => world.do({ type: 'put', key: key('a'), value: key('v'), lease: null, returnPrevious: false }));
    for (let turn = 0; turn < 2 * ids.length; turn++) step(() => world.turn());
  };
  write();
  write();
  for (const id of ids) client.client.handle({ type: 'watchCredit', watch: id, bytes: 1_000 });
  write();
  write();
  // Each selector leaves the live index, joins that of the watches which catch up, and returns.
  assert.equal(updates(), 3 * 64 * ids.length);
  for (const id of ids) assert.deepEqual(client.transcript(id), ['2: a=v', '3: a=v', '4: a=v', '5: a=v']);
});

test('canceled watches do not accumulate in the index', (context) => {
  const client = new WatchWorld().client();
  const { mock } = context.mock.method(WatchIndex.prototype, 'remove');
  for (let id = 1; id <= 100; id++) {
    client.watch(id, { selectors: [singleKey(`${id}`)] });
    client.client.handle({ type: 'watchCancel', watch: id });
  }
  assert.equal(mock.callCount(), 99);
});

test('the puts of one entry share a budget for live events, and the watches catch up afterward', () => {
  const world = new WatchWorld();
  const keys = Array.from({ length: 12 }, (_, i) => `k${i}`);
  for (const name of keys) world.do(put(name, 'x'.repeat(1_000_000)));
  const clients = keys.map((name) => {
    const client = world.client();
    client.watch(1, { selectors: [singleKey(name)], previous: true });
    return client;
  });
  for (const name of keys) world.hub.publish(world.state.do(put(name, '')).events ?? assert.fail('no events'));
  const behind = clients.filter(({ client }) => client.lagBehind(world.state.machine.revision).watchesBehind > 0);
  assert.equal(behind.length, 7);
  world.settle();
  for (const client of clients) assert.equal(client.transcript(1).length, 1);
});

test('a large revision reaches a bounded number of connections per turn, even if they share a filter', (context) => {
  const world = new WatchWorld();
  slowDown(world, context);
  const clients = Array.from({ length: 30 }, () => world.client());
  for (const client of clients) client.watch(1);
  world.do(put('a', 'x'.repeat(1_000_000)));
  const served = (): number =>
    clients.filter(({ messages }) => messages.some(({ type }) => type === 'watchEvents')).length;
  for (let turn = 0; turn < 20; turn++) {
    const before = served();
    world.turn();
    assert.ok(served() - before <= 16, `one turn served ${served() - before} connections`);
  }
  assert.equal(served(), clients.length);
});

test('a revision that exceeds the budget of a turn still reaches every connection', () => {
  const world = new WatchWorld();
  for (let i = 0; i < 9; i++) world.do(put(`k${i}`, 'x'.repeat(1_000_000)));
  const clients = [world.client(), world.client()];
  for (const client of clients) client.watch(1, { previous: true, creditBytes: 20_000_000 });
  world.do(remove({ key: key('k'), end: key('l') }));
  for (let turn = 0; turn < 5; turn++) world.turn();
  for (const { client } of clients) assert.equal(client.lagBehind(world.state.machine.revision).watchesBehind, 0);
});

test('a connection that needs a copy for each watch gets a large event for few of them per step', (context) => {
  const world = new WatchWorld();
  const client = world.client();
  context.mock.getter(client.client, 'transcodeEvents', () => () => {});
  const ids = [1, 2, 3, 4, 5];
  for (const id of ids) client.watch(id);
  world.do(put('a', 'x'.repeat(600_000)));
  world.settle();
  const sizes = client.messages.flatMap((message) => (message.type === 'watchEvents' ? message.watches.length : []));
  assert.deepEqual(sizes, [2, 2, 1]);
});

for (const at of ['now', 'snapshot'] as const) {
  test(`a watch from ${at} waits for room for its large events, even if its connection has nothing unsent`, () => {
    const world = new WatchWorld();
    const otherConnection = fillOutput(world);
    const client = world.client();
    const write = (): unknown => world.do(put('a', 'x'.repeat(1_000_000)));
    if (at === 'snapshot') write();
    client.watch(1, { from: { at } });
    if (at === 'now') write();
    world.advance(1_000);
    assert.equal(client.messages.length, 1);
    otherConnection.close();
    world.advance(1_000);
    assert.ok(client.transcript(1).join().length > 1_000_000, 'the value was not delivered');
  });
}

test('a small snapshot is sent even if its client has no room for large messages', () => {
  const world = new WatchWorld();
  fillOutput(world);
  world.do(put('a', 'x'));
  const client = world.client();
  client.watch(1, { from: { at: 'snapshot' } });
  world.settle();
  assert.equal(client.messages.at(-1)?.type, 'watchSynced');
});

test('a watch from a future revision costs nothing until then, and misses nothing', (context) => {
  const world = new WatchWorld();
  const client = world.client();
  const { mock } = context.mock.method(WatchFilter.prototype, 'matches');
  for (const id of [1, 2]) client.watch(id, { from: { at: 'revision', revision: 5 } });
  client.client.handle({ type: 'watchCancel', watch: 2 });
  for (const value of ['2', '3']) world.do(put('a', value));
  world.settle();
  assert.equal(mock.callCount(), 0);
  for (const value of ['4', '5', '6']) world.do(put('a', value));
  world.settle();
  assert.deepEqual([client.transcript(1), client.transcript(2)], [['5: a=5', '6: a=6'], ['ended ']]);
});
