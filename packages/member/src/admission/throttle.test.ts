import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberId } from '@conclave/core';
import type { Flow } from '@conclave/protocol';
import { AdmissionWorld, exhaustQuota } from '../../testing/event-loop.ts';
import type { Timers } from '../environment.ts';
import { VirtualScheduler } from '../in-memory/scheduler.ts';
import { Meters } from '../meters.ts';
import { decodePeerFrame, encodePeerFrames } from '../peers/codec.ts';
import type { Packed, PeerMessage } from '../peers/messages.ts';
import { defaultTuning } from '../tuning.ts';
import { admissionLimits } from './limits.ts';
import { Throttle } from './throttle.ts';

const ids = [1, 2, 3] as MemberId[];
const { maxLoopLagMs, minThrottledRate, periodMs, smallBytes, unthrottledMs, usageWindowMs } = admissionLimits;
const largeBytes = smallBytes + 1;

type Kind = 'input' | 'requests';

/** A connection that tries to cause `rate` milliseconds of work in each millisecond. */
interface Demand {
  readonly rate: number;
  readonly isHeld: (bytes: number) => boolean;
  /** Sends a request that takes `costMs`. */
  readonly request: (costMs: number) => void;
}

/** The throttles of three members in virtual time. Their event loops lag unless a test says otherwise. */
class Cluster {
  readonly time = new VirtualScheduler();
  readonly meters = new Meters();
  readonly warnings: unknown[] = [];
  lagMs = 2 * maxLoopLagMs;
  readonly #throttles: readonly Throttle[];

  constructor(isEnabled = true) {
    const { meters, time } = this;
    const timers: Timers = {
      after: (delayMs, run) => {
        const event = time.after(delayMs + this.lagMs, run);
        return () => time.cancel(event);
      },
      soon: (run) => time.after(0, run),
    };
    const clock = { nowMs: () => time.now, wallMs: () => 0 };
    const log = { info: () => {}, warn: (fields: unknown) => this.warnings.push(fields), error: () => {} };
    const options = { clock, timers, log, meters, isEnabled };
    this.#throttles = ids.map((id) => new Throttle({ ...options, broadcast: (report) => this.#send(id, report) }));
  }

  #send(from: MemberId, report: PeerMessage): void {
    const [frame = new Uint8Array()] = encodePeerFrames([report], defaultTuning.peerFrameBytes);
    for (const to of ids.filter((id) => id !== from)) {
      this.#throttles[to - 1]?.receive(from, decodePeerFrame(frame, from, to)[0] as Packed<'usage'>);
    }
  }

  connect(member: number, client: string, rate = 0, kind: Kind = 'input'): Demand {
    const throttle = this.#throttles[member - 1] as Throttle;
    const flow: Flow = { client, connection: 1 };
    const request = (costMs: number): void => {
      throttle.requested(client);
      throttle.charge(flow, kind, costMs);
    };
    return { rate, isHeld: (bytes) => throttle.holds(flow, kind, bytes), request };
  }

  /** Returns the part of each demand that was admitted. */
  run(forMs: number, ...demands: readonly Demand[]): number[] {
    const tallies = demands.map((demand) => ({ ...demand, admitted: 0 }));
    for (let i = 0; i < forMs; i++) {
      for (const tally of tallies.filter(({ isHeld }) => !isHeld(largeBytes))) {
        tally.request(tally.rate);
        tally.admitted++;
      }
      this.time.runUntil(this.time.now + 1);
    }
    return tallies.map(({ admitted }) => admitted / forMs);
  }

  /** Like `run`, once the rates have settled. */
  steady(...demands: readonly Demand[]): number[] {
    this.run(5_000, ...demands);
    return this.run(5_000, ...demands);
  }
}

function assertNear(actual: number | undefined, expected: number): void {
  assert.ok(Math.abs((actual ?? 0) - expected) < expected / 5, `expected about ${expected}, got ${actual}`);
}

test('a flood is held to its guaranteed rate while another client waits on any member', () => {
  for (const member of [1, 2]) {
    const cluster = new Cluster();
    const [flood, other] = cluster.steady(cluster.connect(1, 'flood', 1), cluster.connect(member, 'other', 0.02));
    assertNear(flood, minThrottledRate);
    assert.equal(other, 1);
    assert.deepEqual(cluster.warnings, [{ client: 'flood' }]);
    assertNear(cluster.meters.throttledMs, 10_000);
  }
});

test('a flood gains nothing by using all members', () => {
  const cluster = new Cluster();
  const floods = ids.map((id) => cluster.connect(id, 'flood', 1));
  const [, ...admitted] = cluster.steady(cluster.connect(1, 'other', 0.01), ...floods);
  for (const part of admitted) assertNear(part, minThrottledRate / 3);
});

test('a flood is stopped within the turn in which it begins', () => {
  const cluster = new Cluster();
  cluster.run(1_000, cluster.connect(2, 'other', 0.02));
  const flood = cluster.connect(1, 'flood');
  let admittedMs = 0;
  for (; admittedMs < 1_000 && !flood.isHeld(0); admittedMs++) flood.request(1);
  assert.equal(admittedMs, unthrottledMs);
});

test('a throttled client is guaranteed twice the combined usage of all others', () => {
  const cluster = new Cluster();
  const [flood] = cluster.steady(cluster.connect(1, 'flood', 1), cluster.connect(2, 'other', 0.2));
  assertNear(flood, 0.4);
});

test('a sole client is not throttled, and neither are clients with similar loads', () => {
  for (const hosts of ['aaa', 'abc', 'ab']) {
    const cluster = new Cluster();
    const demands = hosts.split('').map((host, i) => cluster.connect(i + 1, host, 1 + i / 10));
    assert.deepEqual(new Set(cluster.steady(...demands)), new Set([1]), hosts);
  }
});

test('the full rate returns when the member stops lagging, or when the other client stops', () => {
  const cluster = new Cluster();
  const [flood, other] = [cluster.connect(1, 'flood', 1), cluster.connect(1, 'other', 0.01)];
  cluster.steady(flood, other);
  assert.deepEqual(cluster.steady(flood), [1]);
  cluster.steady(flood, other);
  cluster.lagMs = 0;
  assert.deepEqual(cluster.steady(flood, other), [1, 1]);
});

test('a quiet connection of a throttled address is served, and the debt of a client is limited', () => {
  const cluster = new Cluster();
  const [flood, other] = [cluster.connect(1, 'proxy', 1), cluster.connect(1, 'other', 0.01)];
  cluster.steady(flood, other);
  flood.request(10_000);
  const quiet = cluster.connect(1, 'proxy');
  assert.deepEqual([flood.isHeld(100), quiet.isHeld(100), quiet.isHeld(largeBytes)], [true, false, true]);
  cluster.run(usageWindowMs + periodMs, other);
  assert.equal(flood.isHeld(100), false);
});

test('the writes and large responses of a client do not hold up its input', () => {
  const cluster = new Cluster();
  const [requests, input] = cluster.steady(
    cluster.connect(1, 'reader', 1, 'requests'),
    cluster.connect(1, 'reader', 0.01),
    cluster.connect(1, 'other', 0.01),
  );
  assertNear(requests, minThrottledRate);
  assert.equal(input, 1);
});

test('a throttle that is turned off admits everything', () => {
  const cluster = new Cluster(false);
  assert.deepEqual(cluster.steady(cluster.connect(1, 'flood', 1), cluster.connect(1, 'other', 0.01)), [1, 1]);
});

test('an idle member runs no timer for the throttle', () => {
  const cluster = new Cluster();
  cluster.steady(cluster.connect(1, 'flood', 1), cluster.connect(2, 'other', 0.01));
  cluster.run(20_000);
  assert.equal(cluster.time.step(Number.POSITIVE_INFINITY), false);
});

test('HTTP requests are never quiet, because each of them is a new flow', () => {
  const { admission } = new AdmissionWorld();
  const newRequest = (): Flow => ({ client: 'flood', connection: 0 });
  exhaustQuota(admission, newRequest(), 'requests');
  assert.equal(admission.throttle.holds(newRequest(), 'requests', 100), true);
});
