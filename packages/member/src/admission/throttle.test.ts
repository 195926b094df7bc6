import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberId } from '@conclave/core';
import { idleDriver, stubContext } from '../../testing/stubs.ts';
import type { Timers } from '../environment.ts';
import { Meters } from '../meters.ts';
import { decodePeerFrame, encodePeerFrames } from '../peers/codec.ts';
import type { Packed, PeerMessage } from '../peers/messages.ts';
import { bounds } from '../settings.ts';
import { Scheduler } from '../testing/scheduler.ts';
import { Budget } from './budget.ts';
import { type Stage, Throttle } from './throttle.ts';

const ids = [1, 2, 3] as MemberId[];
const largeFrameBytes = bounds.maxQuietBytes + 1;

/** A connection that tries to cause `rate` milliseconds of work in each millisecond. */
interface Demand {
  readonly budget: Budget;
  readonly throttle: Throttle;
  readonly rate: number;
}

/** The throttles of three members in virtual time. Their event loops lag unless a test says otherwise. */
class Cluster {
  readonly time = new Scheduler();
  readonly meters = new Meters();
  readonly warnings: unknown[] = [];
  lagMs = 2 * bounds.maxLoopLagMs;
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
    const context = stubContext({ clock, timers, log, meters, settings: { throttle: isEnabled } });
    this.#throttles = ids.map(
      (id) => new Throttle(context, { broadcast: (report) => this.#send(id, report) }, idleDriver),
    );
  }

  #send(from: MemberId, report: PeerMessage): void {
    const [frame = new Uint8Array()] = encodePeerFrames([report], bounds.peerFrameBytes);
    for (const to of ids.filter((id) => id !== from)) {
      this.#throttles[to - 1]?.receive(from, decodePeerFrame(frame, from, to)[0] as Packed<'usage'>);
    }
  }

  connect(member: number, host: string, rate = 0, stage: Stage = 'requests'): Demand {
    const throttle = this.#throttles[member - 1] as Throttle;
    return { throttle, budget: new Budget(throttle, { client: host, connection: 1 }, stage), rate };
  }

  /** Returns the part of each demand that was admitted. */
  run(forMs: number, ...demands: readonly Demand[]): number[] {
    const tallies = demands.map((demand) => ({ ...demand, admitted: 0 }));
    for (let i = 0; i < forMs; i++) {
      for (const tally of tallies.filter(({ budget }) => budget.allows(largeFrameBytes))) {
        tally.throttle.requested(tally.budget.client);
        tally.budget.charge(tally.rate);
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
    assertNear(flood, bounds.minThrottledRate);
    assert.equal(other, 1);
    assert.deepEqual(cluster.warnings, [{ client: 'flood' }]);
    assertNear(cluster.meters.throttledMs, 10_000);
  }
});

test('a flood gains nothing by using all members', () => {
  const cluster = new Cluster();
  const floods = ids.map((id) => cluster.connect(id, 'flood', 1));
  const [, ...admitted] = cluster.steady(cluster.connect(1, 'other', 0.01), ...floods);
  for (const part of admitted) assertNear(part, bounds.minThrottledRate / 3);
});

test('a flood is stopped within the turn in which it begins', () => {
  const cluster = new Cluster();
  cluster.run(1_000, cluster.connect(2, 'other', 0.02));
  const { budget } = cluster.connect(1, 'flood');
  let admittedMs = 0;
  for (; admittedMs < 1_000 && budget.allows(0); admittedMs++) budget.charge(1);
  assert.equal(admittedMs, bounds.unthrottledMs);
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
  flood.budget.charge(10_000);
  const { budget: quiet } = cluster.connect(1, 'proxy');
  assert.deepEqual([flood.budget.allows(100), quiet.allows(100), quiet.allows(largeFrameBytes)], [false, true, false]);
  cluster.run(bounds.maxThrottlePauseMs + bounds.throttlePeriodMs, other);
  assert.equal(flood.budget.allows(100), true);
});

test('the large responses of a client do not hold up its requests', () => {
  const cluster = new Cluster();
  const [responses, requests] = cluster.steady(
    cluster.connect(1, 'reader', 1, 'responses'),
    cluster.connect(1, 'reader', 0.01),
    cluster.connect(1, 'other', 0.01),
  );
  assertNear(responses, bounds.minThrottledRate);
  assert.equal(requests, 1);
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
