import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { test } from 'node:test';
import { connectionsWithin, memoryBudgets } from '@conclave/member';
import { bounds } from '../bounds.ts';
import { ConnectionTable, connectionLimits, descriptorLimit, ReconnectDelay } from './connection-limits.ts';

test('client connections leave the file descriptors that storage and peer connections need', () => {
  for (const descriptors of [200, 256, 1_024, 4_096, 16_384, 1_048_576]) {
    const { clients, peers } = connectionLimits(descriptors, memoryBudgets.default);
    const tables = Math.min(1_000, Math.floor(descriptors / 5));
    assert.equal(clients + 2 * peers + tables + 64 <= descriptors, true, `${descriptors}`);
  }
  assert.deepEqual(connectionLimits(256, memoryBudgets.default), { clients: 77, peers: 32 });
  assert.deepEqual(connectionLimits(Number.POSITIVE_INFINITY, memoryBudgets.default), { clients: 12_800, peers: 256 });
});

test('a small memory budget lowers the limit for clients, but not for peers', () => {
  const { clients, peers } = connectionLimits(Number.POSITIVE_INFINITY, memoryBudgets.min);
  assert.deepEqual([clients, peers], [connectionsWithin(memoryBudgets.min), bounds.maxPeerConnections]);
  assert.ok(clients < bounds.maxClientConnections);
  // The warning at startup blames the open file limit, so no budget may cause it.
  assert.ok(clients >= bounds.fewClientConnections);
});

test('a member does not start with too few file descriptors', () => {
  assert.throws(
    () => connectionLimits(128, memoryBudgets.default),
    /this process may open 128 files, which is too few/,
  );
  assert.equal(descriptorLimit() > 128, true);
});

class FakeSocket extends EventEmitter {
  destroyed = false;
  readonly remoteAddress: string;

  constructor(remoteAddress: string) {
    super();
    this.remoteAddress = remoteAddress;
  }

  /** Emits `close` later, as a real socket does. */
  destroy(): void {
    this.destroyed = true;
  }
}

function filled(limit: number, address: string): { readonly table: ConnectionTable; readonly sockets: FakeSocket[] } {
  const table = new ConnectionTable(limit);
  const sockets = Array.from({ length: limit }, () => new FakeSocket(address));
  for (const socket of sockets) assert.equal(add(table, socket), null);
  return { table, sockets };
}

function add(table: ConnectionTable, socket: FakeSocket): FakeSocket | null {
  return table.add(socket as unknown as Socket) as unknown as FakeSocket | null;
}

function establish(table: ConnectionTable, socket: FakeSocket): boolean {
  return table.establish(socket as unknown as Socket);
}

test('one client can fill the port, and loses connections as other clients arrive', () => {
  const { sockets, table } = filled(16, '10.0.0.1');
  const others = ['10.0.0.2', '10.0.0.2', '10.0.0.3', '2001:db8::1'].map((address) => new FakeSocket(address));
  for (const [i, other] of others.entries()) assert.equal(add(table, other), sockets[i]);
  assert.equal(table.sockets.length, 16);
  assert.equal(
    others.some(({ destroyed }) => destroyed),
    false,
  );
  // The client's new connections evict only its own connections.
  assert.equal(add(table, new FakeSocket('10.0.0.1')), sockets[4]);
});

test('all addresses of an IPv6 /64 are one client', () => {
  const { sockets, table } = filled(4, '2001:db8::1');
  assert.equal(add(table, new FakeSocket('2001:db8::ffff')), sockets[0]);
  assert.equal(add(table, new FakeSocket('2001:db8:0:1::1')), sockets[1]);
});

test('eviction takes the oldest pending connection first, then the newest WebSocket', () => {
  const { sockets, table } = filled(32, '10.0.0.1');
  for (const socket of sockets.slice(0, 30)) assert.equal(establish(table, socket), true);
  const victims = Array.from({ length: 4 }, () => {
    const other = new FakeSocket('10.0.0.2');
    const victim = add(table, other);
    establish(table, other);
    return victim;
  });
  assert.deepEqual(victims, [sockets[30], sockets[31], sockets[29], sockets[28]]);
});

test('a flood of pending connections from many addresses closes no established connection', () => {
  const { sockets, table } = filled(32, '10.0.0.1');
  const established = sockets.filter((socket) => establish(table, socket));
  for (let i = 0; i < 100; i++) add(table, new FakeSocket(`10.0.1.${i}`));
  assert.equal(established.filter(({ destroyed }) => !destroyed).length, 30);
  // Among addresses with one connection each, the newcomer is not the one to lose it.
  for (const newcomer of [new FakeSocket('10.0.2.1'), new FakeSocket('10.0.0.1')]) {
    assert.notEqual(add(table, newcomer), newcomer);
  }
});

test("a port filled by one client rejects that client's next WebSocket, but not another client's", () => {
  const { sockets, table } = filled(32, '10.0.0.1');
  assert.equal(table.establishedLimit, 30);
  assert.equal(sockets.filter((socket) => establish(table, socket)).length, 30);
  const other = new FakeSocket('10.0.0.2');
  add(table, other);
  assert.equal(establish(table, other), true);
});

test('a shortage of memory closes pending connections, and then the newest of the largest client', () => {
  const { sockets, table } = filled(32, '10.0.0.1');
  const others = ['10.0.0.2', '10.0.0.2', '10.0.0.3'].map((address) => new FakeSocket(address));
  for (const socket of sockets.slice(0, 20)) establish(table, socket);
  for (const other of others) {
    add(table, other);
    establish(table, other);
  }
  for (const connection of table.list().slice(0, 16)) connection.close();
  assert.deepEqual(new Set(table.sockets), new Set([...sockets.slice(0, 13), ...others]));
});

test('every connection that is closed under a cap can come back', () => {
  const table = new ConnectionTable(640);
  const connect = (): boolean => {
    const socket = new FakeSocket('10.0.0.1');
    return add(table, socket) === null && establish(table, socket);
  };
  for (let round = 0; round < 3; round++) {
    for (let i = 0; i < 300; i++) assert.ok(connect());
    table.setCapped(true);
    for (const connection of table.list()) connection.close();
    table.setCapped(true);
  }
  assert.equal(table.limit, 380);
  table.setCapped(false);
  assert.equal(table.limit, 640);
});

test('a closed connection is removed exactly once', () => {
  const { sockets, table } = filled(2, '10.0.0.1');
  const [first, second] = sockets as [FakeSocket, FakeSocket];
  assert.equal(add(table, new FakeSocket('10.0.0.2')), first);
  first.emit('close');
  assert.equal(table.sockets.length, 2);
  second.emit('close');
  assert.equal(table.sockets.length, 1);
  assert.equal(add(table, new FakeSocket('10.0.0.3')), null);
});

test('a client that reconnects in a loop waits after a burst, for a limited time, and delays no other client', () => {
  const delays = new ReconnectDelay();
  for (let i = 0; i < bounds.shortConnectionMs / bounds.shortConnectionIntervalMs; i++) delays.closed('loop', 1, 0);
  assert.equal(delays.delayMs('loop', 0), 0);
  for (let i = 0; i < 10_000; i++) delays.closed('loop', 1, 0);
  assert.deepEqual([delays.delayMs('loop', 0), delays.delayMs('other', 0)], [bounds.maxReconnectDelayMs, 0]);
  assert.equal(delays.delayMs('loop', bounds.maxReconnectDelayMs), 0);
});

test('ten thousand long-lived connections of one proxy can all come back at once', () => {
  const delays = new ReconnectDelay();
  for (let i = 0; i < 10_000; i++) delays.closed('proxy', bounds.shortConnectionMs, 0);
  assert.equal(delays.delayMs('proxy', 0), 0);
});
