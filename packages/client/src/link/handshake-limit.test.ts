import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bounds } from '../bounds.ts';
import type { SocketEvents } from '../environment.ts';
import { limitHandshakes } from './handshake-limit.ts';

test('a socket waits until an earlier one to its URL has opened, failed or been closed', (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const limit = bounds.maxHandshakesPerUrl;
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
    noneLeft: startedBy(() => [sockets[limit]?.close(), sockets[3]?.close()]),
  };
  assert.deepEqual(counts, { otherUrl: 1, opened: 1, closedLater: 0, failed: 1, canceled: 1, noneLeft: 0 });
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
  context.mock.timers.tick(bounds.refusedPauseMs - 1);
  assert.equal(started.length, 0);
  context.mock.timers.tick(1);
  assert.equal(started.length, 1);
  started.pop()?.closed(refusal, false);
  dial();
  assert.equal(started.length, 1, 'a refusal causes no pause if no socket is waiting');
});
