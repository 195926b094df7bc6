// The limits of the SDK, the member and the server are in separate files. These tests keep them consistent.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bounds as sdk, statsBounds } from '@conclave/client/src/bounds.ts';
import {
  baselineBytes,
  connectionsWithin,
  memberBounds as member,
  memoryBudgets,
  defaultTuning as tuning,
} from '@conclave/member';
import { connectionBytes, poolLimits } from '@conclave/member/src/admission/limits.ts';
import { memoryStages } from '@conclave/member/src/admission/memory-controller.ts';
import { heapShares } from '@conclave/member/src/replication/state-capacity.ts';
import { limits, statsSpans, wireLimits } from '@conclave/protocol';
import { bounds as server } from './bounds.ts';
import { stateCapacity } from './config/memory-budget.ts';
import { memberEnvironment } from './config/process-settings.ts';

const levels = Object.values(memoryStages);
const mib = 2 ** 20;

/** Each list must be strictly ascending. */
const relations: Readonly<Record<string, readonly number[]>> = {
  'a slow follower sends its clients away before their renewals time out': [
    member.maxBarrierDelayMs,
    tuning.renewalTimeoutMs,
  ],
  'a session claim can time out within its hello': [tuning.renewalTimeoutMs, member.helloTimeoutMs],
  'a renewal ends before the next lease checkpoint': [tuning.renewalTimeoutMs, tuning.leaseCheckpoints.everyMs],
  'a mirror needs no probes in a large fleet': [sdk.mirrorProgressMs, sdk.largeFleetSilenceMs / 2],
  'a client notices silence before its member does': [
    sdk.responseSilenceMs,
    sdk.eventSilenceMs,
    sdk.largeFleetSilenceMs,
    server.clientSilenceMs,
  ],
  "a member's timeout arrives before the client's own": [member.maxSweepMs, member.sweepMs, sdk.responseMarginMs],
  'a member catches up while the client waits for its verdict': [member.accessCatchUpMs, sdk.credentialsGraceMs],
  'statistics arrive before the client subscribes again': [statsSpans.minutes.periodMs, statsBounds.statsSilenceMs],
  'a healthy member reports before it counts as silent': [2 * member.housekeepingMs, member.minRepairSilenceMs],
  'a peer is probed repeatedly before it counts as down': [2 * server.peerProbeMs, server.peerSilenceMs],
  'a request times out before its connection stalls': [member.defaultDeadlineMs, member.maxClientStallMs],
  'the default TTLs are valid': [limits.minTtlMs, tuning.defaultTtl.shortMs, tuning.defaultTtl.longMs, limits.maxTtlMs],
  'forwarded writes are never dropped': [
    tuning.peerFrameBytes,
    2 * tuning.sendWindowBytes.max,
    server.maxPeerBufferedBytes,
  ],
  'one follower cannot fill the window of the leader': [tuning.forwardWindowMs, tuning.maxUnappliedMs],
  'a checkpoint starts before applying has to wait': [tuning.checkpointBytes, tuning.maxDirtyBytes],
  'the largest value fits into a frame': [
    limits.maxValueBytes,
    wireLimits.maxClientFrameBytes,
    server.maxPeerFrameBytes,
  ],
  'TLS pieces can grow': [server.minOutputPieceBytes, server.maxUnreservedBytes, server.maxOutputPieceBytes],
  'a TLS piece with the overhead of its records does not get pages of its own from malloc': [
    server.maxOutputPieceBytes * 1.01,
    Number(memberEnvironment['MALLOC_MMAP_THRESHOLD_']),
  ],
  'every level acts before V8 gives up': [...levels.map(({ heap }) => heap), heapShares.max],
  'every level acts within the reserve of a tenth': [...levels.map(({ resident }) => resident), 0.1],
  'the sizing table has room for its clients': [
    3_000,
    connectionsWithin(1_024 * mib),
    10_000,
    connectionsWithin(2_048 * mib),
  ],
};

for (const [relation, values] of Object.entries(relations))
  test(relation, () =>
    assert.deepEqual(
      values,
      [...new Set(values)].toSorted((a, b) => a - b),
    ),
  );

test('the client waits longer for a welcome than the member waits for a hello', () => {
  assert.ok(sdk.answerTimeoutMs > member.helloTimeoutMs);
});

/** Returns the most that each consumer may take, in MiB. */
function divide(budgetBytes: number): Record<string, number> {
  const { calls, input, lists, output, requests, tlsBuffers, uploads, watches } = poolLimits(budgetBytes);
  const bytes = {
    baseline: baselineBytes,
    connections: Math.min(connectionsWithin(budgetBytes), server.maxClientConnections) * connectionBytes,
    state: stateCapacity({ processBytes: budgetBytes, heapBytes: budgetBytes / 2 }),
    pools: [input, output, requests, tlsBuffers, uploads, watches].reduce((sum, { total }) => sum + total, 0),
    etcd: calls.total + lists.total,
  };
  return Object.fromEntries(Object.entries(bytes).map(([name, size]) => [name, Math.round(size / mib)]));
}

test('1 GiB is divided as docs/internals/overload.md says', () => {
  assert.deepEqual(divide(1_024 * mib), { baseline: 384, connections: 640, state: 240, pools: 544, etcd: 320 });
});

test('from 1 GiB on, any one consumer fits beside the baseline, and all together take about twice the budget', () => {
  for (const budgetBytes of [1_024 * mib, memoryBudgets.default, memoryBudgets.max]) {
    const sizes = Object.values(divide(budgetBytes));
    assert.ok(baselineBytes + Math.max(...sizes) * mib <= budgetBytes, sizes.join());
    assert.ok(sizes.reduce((sum, size) => sum + size) * mib < 2.1 * budgetBytes, sizes.join());
  }
});
