import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bounds } from '../settings.ts';
import { ExpiryAlarm } from './expiry-alarm.ts';

function setUp(): { readonly alarm: ExpiryAlarm; readonly raised: unknown[] } {
  const raised: unknown[] = [];
  return { alarm: new ExpiryAlarm({ warn: (fields) => raised.push(fields) }), raised };
}

test('a mass expiry raises one alarm per window', () => {
  const { alarm, raised } = setUp();
  for (let n = 0; n < 50; n++) alarm.record(100 - n, n);
  // The threshold is a fifth of the 100 leases at the start of the window.
  assert.deepEqual(raised, [{ expired: 20, total: 100, withinMs: 19 }]);
  for (let n = 0; n < 30; n++) alarm.record(50, bounds.expiryAlarmWindowMs + n);
  assert.equal(raised.length, 2);
});

test('a small share, a small number or a slow series of expiries raises no alarm', () => {
  const { alarm, raised } = setUp();
  for (let n = 0; n < 199; n++) alarm.record(1_000, n);
  assert.deepEqual(raised, []);
  const few = setUp();
  for (let n = 0; n < bounds.minExpiriesForAlarm - 1; n++) few.alarm.record(20 - n, n);
  assert.deepEqual(few.raised, []);
  const slow = setUp();
  for (let n = 0; n < 100; n++) slow.alarm.record(100 - n, (n * bounds.expiryAlarmWindowMs) / 19);
  assert.deepEqual(slow.raised, []);
});
