import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClusterClock } from './cluster-clock.ts';

function clockAt(clusterTimeMs: number): {
  readonly clock: ClusterClock;
  readonly advance: (durationMs: number) => number;
} {
  let nowMs = 5_000;
  const clock = new ClusterClock({ nowMs: () => nowMs, wallMs: () => 0 }, clusterTimeMs);
  return {
    clock,
    advance: (durationMs) => {
      nowMs += durationMs;
      return clock.stamp().clusterTimeMs;
    },
  };
}

test('cluster time starts at the last applied command and advances with the local clock', () => {
  const { advance } = clockAt(1_000);
  assert.equal(advance(250), 1_250);
});

test('commands from earlier leaders move cluster time forward, but never back', () => {
  const { clock, advance } = clockAt(1_000);
  advance(100);
  clock.advanceTo(3_000);
  assert.equal(advance(10), 3_010);
  clock.advanceTo(2_000);
  assert.equal(advance(10), 3_020);
});
