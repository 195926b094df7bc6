import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultOptions } from './options.ts';
import { Progress } from './progress.ts';
import type { Index, MemberId } from './types.ts';

const i = (index: number): Index => index as Index;
/** The log of the leader. */
const log = { base: i(0), last: i(20) };
const options = { ...defaultOptions, id: 1 as MemberId, maxInFlightAppends: 2, maxInFlightBytes: 100 };

/** A peer that is known to hold everything up to `match`. */
function replicating(match: number): Progress {
  const progress = new Progress(i(match + 1), 0);
  progress.accepted(i(match), log, 0);
  return progress;
}

test('a probed peer gets one append at a time', () => {
  const progress = new Progress(i(5), 0);
  assert.ok(progress.mayReceive(options));
  progress.sent(i(9), 10, 0);
  assert.ok(!progress.mayReceive(options));
  assert.equal(progress.next, 5, 'next does not advance while probing');
});

test('appends are pipelined once one is accepted', () => {
  const progress = replicating(4);
  assert.equal(progress.state, 'replicate');
  progress.sent(i(5), 10, 0);
  assert.equal(progress.next, 6);
  assert.ok(progress.mayReceive(options));
});

test('the window is bounded in appends', () => {
  const progress = replicating(0);
  progress.sent(i(1), 1, 0);
  progress.sent(i(2), 1, 0);
  assert.ok(!progress.mayReceive(options));
  progress.accepted(i(1), log, 0);
  assert.ok(progress.mayReceive(options));
});

test('the window is bounded in bytes', () => {
  const progress = replicating(0);
  progress.sent(i(1), 100, 0);
  assert.ok(!progress.mayReceive(options));
  progress.accepted(i(1), log, 0);
  assert.ok(progress.mayReceive(options));
});

test('one acknowledgement frees all appends up to it', () => {
  const progress = replicating(0);
  progress.sent(i(3), 1, 0);
  progress.sent(i(7), 1, 0);
  progress.accepted(i(7), log, 0);
  assert.equal(progress.inFlight, 0);
  assert.equal(progress.match, 7);
});

test('a stale acknowledgement changes nothing', () => {
  const progress = replicating(5);
  progress.accepted(i(3), log, 0);
  assert.deepEqual([progress.match, progress.next], [5, 6]);
});

test('a rejection is stale if it is at or below match, or not for the current probe (etcd-io/raft #52)', () => {
  const progress = replicating(5);
  assert.ok(progress.isStaleRejection(i(5)));
  assert.ok(!progress.isStaleRejection(i(6)));
  const probing = new Progress(i(9), 0);
  assert.ok(probing.isStaleRejection(i(5)));
  assert.ok(!probing.isStaleRejection(i(8)));
});

test('next always exceeds match (etcd-io/raft #110, #149)', () => {
  assert.throws(() => replicating(5).probeFrom(i(5)), /must exceed match/);
});

test('returning to the probe state clears the window and the pending load', () => {
  const progress = replicating(5);
  progress.sent(i(6), 100, 0);
  progress.loading = 3;
  progress.probeFrom(i(6));
  assert.equal(progress.inFlight, 0);
  assert.ok(progress.mayReceive(options));
});

test('replication to a peer pauses while its entries are loading', () => {
  const progress = replicating(5);
  progress.loading = 3;
  assert.ok(!progress.mayReceive(options));
});
