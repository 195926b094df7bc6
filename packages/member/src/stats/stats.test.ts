import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Histogram, HistogramWindow, Meters } from '../meters.ts';
import { LeaderChanges } from './leader-changes.ts';
import { Sampler } from './sampler.ts';

const within = (value: number | null, expected: number, share = 1 / 16): boolean =>
  value !== null && Math.abs(value - expected) <= expected * share;

test('quantiles are accurate to 1/16 from a microsecond to half an hour', () => {
  for (const us of [1, 15, 16, 17, 250, 999, 4_097, 1_000_000, 1_800_000_000]) {
    const histogram = new Histogram();
    const window = new HistogramWindow(histogram);
    for (let i = 0; i < 98; i++) histogram.record(us / 1_000);
    for (let i = 0; i < 2; i++) histogram.record((us * 10) / 1_000);
    const { count, p50Us, p99Us } = window.take();
    assert.equal(count, 100);
    assert.equal(within(p50Us, us), true, `${p50Us} for ${us}`);
    assert.equal(within(p99Us, Math.min(us * 10, 2 ** 31)), true, `${p99Us} for ${us * 10}`);
  }
});

test('a window covers only the durations since it was last taken', () => {
  const histogram = new Histogram();
  const window = new HistogramWindow(histogram);
  histogram.record(1);
  window.take();
  histogram.record(100);
  assert.equal(within(window.take().p50Us, 100_000), true);
  assert.deepEqual(window.take(), { count: 0, p50Us: null, p99Us: null });
  assert.deepEqual([histogram.atMost(50), histogram.atMost(200)], [1, 2]);
});

test('a coarse sample aggregates the fine samples of its period', () => {
  const meters = new Meters();
  const [fine, coarse] = [new Sampler('minutes', meters, 0), new Sampler('hours', meters, 0)];
  const gauges = {
    isLeader: true,
    memoryBytes: 1,
    connections: 1,
    sessions: 0,
    watches: 0,
    pending: 0,
    logBytes: null,
    stateBytes: null,
    freeBytes: null,
  };
  let [writes, events, lagUs] = [0, 0, 0];
  const whole = [];
  for (let second = 1; second <= 15; second++) {
    for (let i = 0; i < second; i++) meters.writes.record(second);
    meters.events += 2;
    for (const sample of fine.take(second * 1_000, 0, gauges, second === 7 ? 900 : 5)) {
      writes += sample.writes.count;
      events += sample.events;
      lagUs = Math.max(lagUs, sample.loopLagUs);
    }
    whole.push(...coarse.take(second * 1_000, 0, gauges, second === 7 ? 900 : 5));
  }
  const [sample] = whole;
  assert.equal(whole.length, 1);
  assert.deepEqual([sample?.writes.count, sample?.events, sample?.loopLagUs], [writes, events, lagUs]);
  assert.deepEqual([writes, events, lagUs, sample?.periodMs], [120, 30, 900, 15_000]);
  assert.equal(within(sample?.writes.p50Us ?? null, 11_000), true);
});

test('the winner of an election knows its cause, which a failed transfer does not hide', () => {
  const changes = new LeaderChanges();
  const win = (wallMs: number): string => {
    changes.elected(2, wallMs);
    const { cause } = changes.latest;
    changes.elected(3, wallMs);
    return cause;
  };
  assert.equal(win(10), 'started');
  changes.disconnected(3);
  changes.connected(3);
  assert.equal(win(20), 'silent');
  changes.transferOffered('shutdown', 25);
  changes.disconnected(3);
  assert.equal(win(30), 'shutdown');
  changes.transferOffered('requested', 1_000);
  changes.disconnected(3);
  assert.equal(win(60_000), 'disconnected');
});
