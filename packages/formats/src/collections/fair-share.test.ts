import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FairShare, FlowShare } from './fair-share.ts';

function takeAll(share: FairShare, client: string): number {
  while (share.hasRoom(client)) share.take(client);
  return share.heldBy(client);
}

test('one greedy client gets half of the table, and a newcomer always finds a slot', () => {
  const share = new FairShare(100);
  assert.equal(takeAll(share, 'greedy'), 50);
  assert.equal(share.hasRoom('newcomer'), true);
});

test('greedy clients that compete end up with equal shares, and a third of the table stays free', () => {
  const share = new FairShare(120);
  const clients = ['a', 'b', 'c'];
  while (clients.some((client) => share.hasRoom(client))) {
    for (const client of clients) if (share.hasRoom(client)) share.take(client);
  }
  assert.deepEqual(
    clients.map((client) => share.heldBy(client)),
    [27, 27, 26],
  );
});

test('successive greedy clients leave slots for latecomers', () => {
  const share = new FairShare(100_000);
  const held = Array.from({ length: 100 }, (_, i) => takeAll(share, `client ${i}`));
  assert.deepEqual([held[0], held[1], held[2]], [50_000, 19_098, 9_318]);
  assert.equal(share.limit - share.taken, 538);
});

test('a client that holds nothing gets the last slot', () => {
  const share = new FairShare(1_000);
  share.take('others', 999);
  assert.deepEqual(
    [share.hasRoom('others'), share.hasRoom('newcomer'), share.hasRoom('newcomer', 2)],
    [false, true, false],
  );
});

test('a client can reuse released slots, but cannot release a slot twice', () => {
  const share = new FairShare(10);
  assert.equal(takeAll(share, 'a'), 5);
  share.release('a', 5);
  assert.deepEqual([share.taken, share.heldBy('a')], [0, 0]);
  assert.throws(() => share.release('a'), /a released 1 slots, but held 0/);
});

const flood = '10.0.0.1';

function fillConnection(share: FlowShare, flow: Parameters<FlowShare['take']>[0]): number {
  let taken = 0;
  for (; share.hasRoom(flow); taken++) share.take(flow);
  return taken;
}

test('one greedy connection leaves slots for others of its client, and half of the table for other clients', () => {
  const share = new FlowShare(10_000);
  assert.equal(fillConnection(share, { client: flood, connection: 1 }), 3_820);
  assert.equal(fillConnection(share, { client: flood, connection: 2 }), 709);
  for (let connection = 3; connection < 100; connection++) fillConnection(share, { client: flood, connection });
  assert.ok(share.limit - share.taken >= 4_900, `${share.taken} taken`);
  assert.equal(share.hasRoom({ client: flood, connection: 100 }), true, 'a new connection of the same client');
  assert.ok(fillConnection(share, { client: '10.0.0.2', connection: 1 }) > 1_000, 'another client');
});

test('a client with very many connections leaves a quarter of the table', () => {
  const share = new FlowShare(1_000);
  let connection = 1;
  while (fillConnection(share, { client: flood, connection }) > 0) connection += 1;
  assert.equal(share.taken, 750);
  assert.ok(fillConnection(share, { client: '10.0.0.2', connection: 1 }) > 40);
});

test('a connection can reuse released slots, but cannot release a slot twice', () => {
  const share = new FlowShare(100);
  const flow = { client: flood, connection: 7 };
  const taken = fillConnection(share, flow);
  for (let left = taken; left > 0; left--) share.release(flow);
  assert.equal(share.taken, 0);
  assert.throws(() => share.release(flow), /10\.0\.0\.1:7 released a slot that it did not hold/);
  assert.equal(fillConnection(share, flow), taken);
});
