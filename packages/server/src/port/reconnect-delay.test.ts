import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bounds } from '../bounds.ts';
import { ReconnectDelay } from './reconnect-delay.ts';

test('a client that reconnects in a loop waits after a burst, for a limited time, and delays no other client', () => {
  const delays = new ReconnectDelay();
  for (let at = 0; at < bounds.shortConnectionBurst; at++) delays.closed('loop', 1, 0);
  assert.equal(delays.delayMs('loop', 0), 0);
  for (let at = 0; at < 10_000; at++) delays.closed('loop', 1, 0);
  assert.deepEqual([delays.delayMs('loop', 0), delays.delayMs('other', 0)], [bounds.maxReconnectDelayMs, 0]);
  assert.equal(delays.delayMs('loop', bounds.maxReconnectDelayMs), 0);
});

test('ten thousand long-lived connections of one proxy can all come back at once', () => {
  const delays = new ReconnectDelay();
  for (let at = 0; at < 10_000; at++) delays.closed('proxy', bounds.shortConnectionMs, 0);
  assert.equal(delays.delayMs('proxy', 0), 0);
});
