import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/client';
import { GapTracker, LatencyHistogram, Measurement } from './measurement.ts';

test('rejections are counted by error code', () => {
  const measurement = new Measurement(0);
  measurement.recordFailure(new ConclaveError('OVERLOADED', 'the queue is full'));
  measurement.recordFailure(new ConclaveError('OVERLOADED', 'the queue is full'));
  measurement.recordFailure(new ConclaveError('UNAVAILABLE', 'no leader'));
  assert.deepEqual(
    [...measurement.errorsByCode],
    [
      ['OVERLOADED', 2],
      ['UNAVAILABLE', 1],
    ],
  );
  assert.deepEqual([measurement.errors, measurement.unknown], [3, 0]);
});

test('errors with unknown outcome are also counted separately', () => {
  const measurement = new Measurement(0);
  measurement.recordFailure(new ConclaveError('DEADLINE_EXCEEDED', 'too late', { outcome: 'unknown' }));
  assert.deepEqual([measurement.errors, measurement.unknown], [1, 1]);
});

test('invalid arguments and programming errors are rethrown', () => {
  const measurement = new Measurement(0);
  for (const error of [new ConclaveError('INVALID_ARGUMENT', 'no'), new TypeError('undefined is no function')]) {
    assert.throws(() => measurement.recordFailure(error), error);
  }
  assert.equal(measurement.errors, 0);
});

test('throughput counts operations that end in the window, and latency those that start in it', () => {
  const measurement = new Measurement(1_000);
  measurement.recordSuccess(900, 950);
  measurement.recordSuccess(950, 1_050);
  measurement.recordSuccess(1_100, 1_200);
  measurement.end(2_000);
  measurement.recordSuccess(1_900, 4_900);
  assert.equal(measurement.acknowledged, 4);
  assert.equal(measurement.measured, 2);
  assert.equal(measurement.latency.count, 2);
  // The slowest operation was still in flight when the window closed.
  assert.equal(Math.round(measurement.latency.maxMs / 10) * 10, 3_000);
});

test('percentiles are accurate to three digits', () => {
  const latency = new LatencyHistogram();
  for (let ms = 1; ms <= 1_000; ms++) latency.record(ms);
  assert.equal(latency.count, 1_000);
  assert.ok(Math.abs(latency.percentileMs(50) - 500) <= 1);
  assert.ok(Math.abs(latency.percentileMs(99) - 990) <= 1);
  assert.ok(Math.abs(latency.maxMs - 1_000) <= 1);
});

test('sub-millisecond latencies are preserved', () => {
  const latency = new LatencyHistogram();
  for (const ms of [0.25, 0.25, 0.75]) latency.record(ms);
  assert.equal(latency.percentileMs(50), 0.25);
  assert.equal(latency.maxMs, 0.75);
});

test('an empty histogram reports 0', () => {
  const latency = new LatencyHistogram();
  assert.equal(latency.percentileMs(99), 0);
  assert.equal(latency.maxMs, 0);
});

test('the longest gap between acknowledgements is reported', () => {
  const gap = new GapTracker();
  for (const ms of [100, 105, 1_405, 1_410]) gap.acknowledge(ms);
  assert.equal(gap.longestMs(0, 1_411), 1_300);
});

test('time before the first acknowledgement counts only if there is none', () => {
  const gap = new GapTracker();
  gap.acknowledge(900);
  assert.equal(gap.longestMs(0, 901), 1);
  assert.equal(new GapTracker().longestMs(0, 1_000), 1_000);
});

test('an unfinished gap counts until the end of the run', () => {
  const gap = new GapTracker();
  for (const ms of [100, 105]) gap.acknowledge(ms);
  assert.equal(gap.longestMs(0, 5_105), 5_000);
});
