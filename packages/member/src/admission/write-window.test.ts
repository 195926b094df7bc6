import assert from 'node:assert/strict';
import { test } from 'node:test';
import { disabledThrottle, stub } from '../../testing/stubs.ts';
import type { Caller } from '../access/caller.ts';
import { Mutation } from '../gateway/writes/mutation.ts';
import { bounds } from '../settings.ts';
import { type Write, Writer, WriteWindow } from './write-window.ts';

const megabyte = new Uint8Array(1_000_000);

function write(writer: Writer, bytes: number, steps = 0): Mutation {
  const operation = megabyte.subarray(0, bytes);
  const intent = {
    identity: { by: 'none' },
    author: null,
    reason: null,
    flow: null,
    rulesIndex: null,
    operation,
  } as const;
  return new Mutation(
    intent,
    { from: 'client', caller: stub<Caller>({}), writer, respond: () => {} },
    Number.POSITIVE_INFINITY,
    steps,
  );
}

/** Submits 2,000 writes, and returns those that were admitted immediately. */
function flood(window: WriteWindow<Write>, writer: Writer, bytes: number, steps = 0): Mutation[] {
  return Array.from({ length: 2_000 }, () => write(writer, bytes, steps)).filter((item) => window.enter(writer, item));
}

test('the window holds many small writes, but few large values and few long transactions', () => {
  const admitted = (bytes: number, steps = 0): number =>
    flood(new WriteWindow(disabledThrottle()), new Writer('a'), bytes, steps).length;
  assert.deepEqual([admitted(100), admitted(1_000_000), admitted(20_000, 1_000)], [964, 3, 3]);
});

test('a small write of another connection does not wait for a flood, and a large one waits for one turn', () => {
  const [window, flooding, other] = [new WriteWindow(disabledThrottle()), new Writer('a'), new Writer('a')];
  const inFlight = flood(window, flooding, 1_000_000);
  for (let i = 0; i < 2 * bounds.maxExpressWrites; i++) {
    const small = write(other, 100);
    assert.equal(window.enter(other, small), true);
    window.leave(other, small);
  }
  const large = write(other, 100_000);
  assert.deepEqual([window.enter(other, large), window.canAdmit], [false, false]);
  for (const item of inFlight) window.leave(flooding, item);
  assert.equal(window.admit().includes(large), true);
});

test('a client with many connections gets half of the express slots, and no more turns than another client', () => {
  const window = new WriteWindow(disabledThrottle());
  const [flooding, other] = [new Writer('a'), new Writer('b')];
  const inFlight = flood(window, flooding, 1_000_000);
  const writers = Array.from({ length: 10_000 }, () => new Writer('a'));
  assert.equal(writers.filter((item) => window.enter(item, write(item, 100))).length, bounds.maxExpressWrites / 2);
  const large = write(other, 100_000);
  assert.deepEqual([window.enter(other, write(other, 100)), window.enter(other, large)], [true, false]);
  for (const item of inFlight) window.leave(flooding, item);
  assert.equal(window.admit().includes(large), true);
});

test('a small write does not overtake the waiting writes of its own connection', () => {
  const [window, writer] = [new WriteWindow(disabledThrottle()), new Writer('a')];
  flood(window, writer, 1_000_000);
  assert.equal(window.enter(writer, write(writer, 100)), false);
});

test('the writes of a throttled client wait for its quota without blocking other clients', () => {
  let balanceMs = 0;
  const window = new WriteWindow({
    isExhausted: (client) => client === 'a' && balanceMs <= 0,
    deduct: (_client, _stage, costMs) => (balanceMs -= costMs),
    record: () => {},
  });
  const [throttled, other] = [new Writer('a'), new Writer('b')];
  assert.deepEqual([flood(window, throttled, 100).length, window.canAdmit], [0, false]);
  assert.equal(window.enter(other, write(other, 100_000)), true);
  balanceMs = 1;
  assert.equal(window.admit().length, 20);
});

test('a small write overtakes the throttled writes of another connection from the same address', () => {
  const window = new WriteWindow({ isExhausted: (_, stage) => stage === 'writes', deduct: () => {}, record: () => {} });
  assert.equal(flood(window, new Writer('proxy'), 1_000_000).length, 0);
  const neighbor = new Writer('proxy');
  assert.equal(window.enter(neighbor, write(neighbor, 100)), true);
});

test('clients share the window by cost, so small writes are not crowded out by large ones', () => {
  const [window, large, small] = [new WriteWindow(disabledThrottle()), new Writer('a'), new Writer('b')];
  const inFlight = flood(window, large, 1_000_000);
  flood(window, small, 100);
  for (const item of inFlight) window.leave(large, item);
  const { length } = window.admit();
  assert.ok(length > 300, `${length} writes were admitted`);
});
