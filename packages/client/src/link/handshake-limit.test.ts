import assert from 'node:assert/strict';
import { test } from 'node:test';
import { handshakeBounds } from '../bounds.ts';
import type { SocketEvents } from '../environment.ts';
import { limitHandshakes } from './handshake-limit.ts';

test('a socket waits until an earlier one to its URL has opened, failed or been closed', (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const limit = handshakeBounds.maxHandshakesPerUrl;
  const started: SocketEvents[] = [];
  const open = limitHandshakes((_url, events) => {
    started.push(events);
    return { send: () => {}, close: () => {} };
  });
  const ignored: SocketEvents = { opened: () => {}, received: () => {}, closed: () => {} };
  const sockets = Array.from({ length: limit + 4 }, () => open('wss://a', ignored));
  assert.equal(started.length, limit);
  const startedBy = (action: () => unknown): number => {
    const before = started.length;
    action();
    context.mock.timers.tick(1);
    return started.length - before;
  };
  const counts = {
    otherUrl: startedBy(() => open('wss://b', ignored)),
    opened: startedBy(() => started[0]?.opened()),
    closedLater: startedBy(() => sockets[0]?.close()),
    failed: startedBy(() => started[1]?.closed('refused', false)),
    canceled: startedBy(() => sockets[2]?.close()),
    noneLeft: startedBy(() => [sockets.at(-1)?.close(), sockets[3]?.close()]),
  };
  assert.deepEqual(counts, { otherUrl: 1, opened: 1, closedLater: 0, failed: 1, canceled: 1, noneLeft: 0 });
});

test('the session that expires first connects first, unless it is too late or its client is connecting elsewhere', (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  let nowMs = 0;
  context.mock.method(performance, 'now', () => nowMs);
  const started: unknown[] = [];
  const open = limitHandshakes((_url, _events, trust) => {
    started.push(trust?.ca);
    return { send: () => {}, close: () => {} };
  });
  const ignored: SocketEvents = { opened: () => {}, received: () => {}, closed: () => {} };
  const running = Array.from({ length: handshakeBounds.maxHandshakesPerUrl }, () => open('wss://a', ignored));
  const busy = { ca: 'busy' };
  open('wss://b', ignored, busy, 1_000);
  const waiting = open('wss://a', ignored, busy, 1_000);
  for (const [ca, deadlineMs] of Object.entries({ none: undefined, missed: 100, later: 9_000, soon: 2_000 })) {
    open('wss://a', ignored, { ca }, deadlineMs);
  }
  nowMs = 50;
  for (const socket of running) socket.close();
  context.mock.timers.tick(1);
  assert.deepEqual(started.slice(-5), ['soon', 'later', 'none', 'missed', 'busy']);
  nowMs = 80;
  assert.equal(waiting.queuedMs?.(), 50);
});

test('a refusal fails the waiting sockets too, and pauses the next ones', (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const started: SocketEvents[] = [];
  const reasons: string[] = [];
  const open = limitHandshakes((_url, events) => {
    started.push(events);
    return { send: () => {}, close: () => {} };
  });
  const dial = () =>
    open('wss://a', { opened: () => {}, received: () => {}, closed: (reason) => reasons.push(reason) });
  const refusal = 'connect ECONNREFUSED 10.0.0.1:443';
  for (let i = 0; i < 100; i++) dial();
  dial().close();
  for (const events of started.splice(0)) events.closed(refusal, false);
  assert.deepEqual(reasons, Array(100).fill(refusal));
  dial();
  context.mock.timers.tick(handshakeBounds.refusedPauseMs - 1);
  assert.equal(started.length, 0);
  context.mock.timers.tick(1);
  assert.equal(started.length, 1);
  started.pop()?.closed(refusal, false);
  dial();
  assert.equal(started.length, 1, 'a refusal causes no pause if no socket is waiting');
  for (let i = 0; i < 100; i++) dial();
  for (const events of started.splice(0)) events.closed(refusal, false);
  for (let i = 0; i < 100; i++) dial();
  context.mock.timers.tick(handshakeBounds.refusedPauseMs);
  assert.equal(started.length, 1, 'one socket probes the URL');
  started.pop()?.opened();
  context.mock.timers.tick(1);
  assert.equal(started.length, handshakeBounds.maxHandshakesPerUrl);
});
