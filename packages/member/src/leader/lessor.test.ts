import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LeaseId } from '@conclave/protocol';
import { stubContext } from '../../testing/stubs.ts';
import type { InternalProposer } from '../component.ts';
import { ExpiryAlarm } from './expiry-alarm.ts';
import { Lessor } from './lessor.ts';

const heartbeatMs = 100;
const term = 7;

interface Timer {
  readonly atMs: number;
  readonly run: () => void;
}

/** A lessor in virtual time, with process pauses and a slow quorum. */
class Fixture {
  nowMs = 0;
  /** How long a confirmation of leadership takes. */
  confirmationMs = 1;
  /** When the expiry of each lease was proposed. */
  readonly expired = new Map<LeaseId, number>();
  readonly warnings: string[] = [];
  /** Whether proposals are applied immediately. */
  applies = true;
  /** If set, proposals wait here, as they do in the write pipeline. */
  queue: Parameters<InternalProposer['proposeInternal']>[0][] | null = null;
  readonly lessor: Lessor;
  #timers: Timer[] = [];

  constructor(leases: readonly { readonly lease: LeaseId; readonly ttlMs: number; readonly owner?: string }[]) {
    const owners = new Map(leases.map(({ lease, owner }) => [lease, owner ?? null]));
    const deadlines = { leases: leases.map((other) => ({ ...other, remainingMs: null })), delays: [] };
    const context = stubContext({
      settings: { heartbeatMs },
      machine: {
        deadlines: () => deadlines,
        ownerOf: (lease: LeaseId) => owners.get(lease),
        describeLease: () => null,
      },
      clock: { nowMs: () => this.nowMs, wallMs: () => 0 },
      timers: {
        after: (delayMs: number, run: () => void) => this.#after(delayMs, run),
        soon: (run: () => void) => void this.#after(0, run),
      },
      log: { info: () => {}, warn: (_: unknown, message: string) => this.warnings.push(message), error: () => {} },
    });
    const barrier = {
      wait: (done: (confirmed: boolean) => void) => void this.#after(this.confirmationMs, () => done(true)),
    };
    const proposer: InternalProposer = {
      proposeInternal: (build) => {
        if (this.queue !== null) return void this.queue.push(build);
        const operation = build();
        assert.ok(operation?.type === 'leaseExpire' && operation.term === term);
        this.expired.set(operation.lease, this.nowMs);
        if (this.applies) this.lessor.applied([{ type: 'leaseEnded', lease: operation.lease }]);
      },
    };
    this.lessor = new Lessor(context, term, { barrier, proposer, expiryAlarm: new ExpiryAlarm(context.log) });
    this.lessor.start(0);
  }

  #after(delayMs: number, run: () => void): () => void {
    const timer = { atMs: this.nowMs + delayMs, run };
    this.#timers.push(timer);
    return () => {
      this.#timers = this.#timers.filter((other) => other !== timer);
    };
  }

  runFor(durationMs: number): void {
    const untilMs = this.nowMs + durationMs;
    for (;;) {
      const [next] = this.#timers.toSorted((a, b) => a.atMs - b.atMs);
      if (next === undefined || next.atMs > untilMs) break;
      this.#timers = this.#timers.filter((other) => other !== next);
      this.nowMs = Math.max(this.nowMs, next.atMs);
      next.run();
    }
    this.nowMs = untilMs;
  }

  /** Advances time without running timers. */
  pause(durationMs: number): void {
    this.nowMs += durationMs;
  }
}

test('an expiry that a write has overtaken needs a new confirmation, even if the TTL has passed again', () => {
  const fixture = new Fixture([{ lease: 1, ttlMs: 1_000 }]);
  fixture.queue = [];
  fixture.runFor(1_100);
  fixture.lessor.touch(1);
  fixture.runFor(1_100);
  assert.equal(fixture.queue.shift()?.(), null);
  fixture.runFor(200);
  assert.equal(fixture.queue.shift()?.()?.type, 'leaseExpire');
});

test('a lock delay ends only after a quorum has confirmed the leader', () => {
  const fixture = new Fixture([]);
  [fixture.queue, fixture.confirmationMs] = [[], 500];
  fixture.lessor.applied([{ type: 'delayStarted', session: 1, sequence: 1, delayMs: 1_000 }]);
  fixture.runFor(1_400);
  assert.equal(fixture.queue.length, 0);
  fixture.runFor(200);
  assert.equal(fixture.queue.shift()?.()?.type, 'lockDelayEnd');
});

test('repeated short pauses do not keep a lease alive', () => {
  const fixture = new Fixture([{ lease: 1, ttlMs: 10_000 }]);
  // Each pause is much longer than a heartbeat, but far shorter than half the TTL.
  for (let n = 0; n < 10 && fixture.expired.size === 0; n++) {
    fixture.runFor(1_400);
    fixture.pause(600);
  }
  assert.ok((fixture.expired.get(1) ?? Number.POSITIVE_INFINITY) <= 12_000, `it expired at ${fixture.expired.get(1)}`);
});

test('a quorum that is always slow does not keep a lease alive', () => {
  const fixture = new Fixture([{ lease: 1, ttlMs: 10_000 }]);
  fixture.confirmationMs = 900;
  fixture.runFor(30_000);
  assert.equal(fixture.expired.get(1), 10_900);
});

test('a pause restarts only the TTLs that are shorter than twice its length', () => {
  const fixture = new Fixture([
    { lease: 1, ttlMs: 1_000 },
    { lease: 2, ttlMs: 5_000 },
  ]);
  fixture.runFor(250);
  fixture.pause(1_000);
  fixture.runFor(10_000);
  assert.equal(fixture.expired.get(1), 1_250 + 1_000 + fixture.confirmationMs);
  assert.equal(fixture.expired.get(2), 5_000 + fixture.confirmationMs);
  assert.deepEqual(fixture.warnings, ['the event loop stalled: extending leases with short TTLs']);
});

test('a lease does not expire if confirming leadership took more than half its TTL', () => {
  const fixture = new Fixture([
    { lease: 1, ttlMs: 1_000 },
    { lease: 2, ttlMs: 3_000 },
  ]);
  fixture.confirmationMs = 1_200;
  fixture.runFor(2_200);
  assert.deepEqual([...fixture.expired], []);
  fixture.confirmationMs = 1;
  fixture.runFor(1_000 + 10);
  assert.deepEqual([...fixture.expired.keys()], [2, 1]);
  assert.equal(fixture.expired.get(1), 2_200 + 1_000 + 1);
});

test('a write saves a lease until its expiry is proposed, and a later renewal waits for the outcome', () => {
  const fixture = new Fixture([{ lease: 1, ttlMs: 1_000 }]);
  fixture.confirmationMs = 50;
  fixture.runFor(1_020);
  fixture.lessor.touch(1);
  fixture.runFor(500);
  assert.equal(fixture.expired.size, 0);
  fixture.applies = false;
  fixture.runFor(1_000);
  assert.equal(fixture.expired.get(1), 1_020 + 1_000 + 50);
  const renewed: unknown[] = [];
  fixture.lessor.renew([1], (ttlsMs) => renewed.push(ttlsMs));
  fixture.runFor(100);
  assert.deepEqual(renewed, []);
  fixture.lessor.applied([{ type: 'leaseEnded', lease: 1 }]);
  fixture.runFor(50);
  assert.deepEqual(renewed, [[null]]);
});

test('a write that overtakes a queued expiry saves the lease, because its client counts on a full TTL', () => {
  const fixture = new Fixture([{ lease: 1, ttlMs: 1_000 }]);
  fixture.queue = [];
  fixture.runFor(1_010);
  const renewed: unknown[] = [];
  fixture.lessor.renew([1], (ttlsMs) => renewed.push(ttlsMs));
  fixture.runFor(10);
  fixture.lessor.touch(1);
  assert.deepEqual(
    fixture.queue.map((build) => build()),
    [null],
  );
  fixture.queue = null;
  fixture.runFor(1_100);
  assert.deepEqual(renewed, [[1_000]]);
  assert.equal(fixture.expired.get(1), 1_020 + 1_000 + 1);
});

test('a renewal that waits for the expiry of one lease keeps its other leases alive', () => {
  const fixture = new Fixture([
    { lease: 1, ttlMs: 1_000 },
    { lease: 2, ttlMs: 2_000 },
  ]);
  fixture.applies = false;
  fixture.runFor(1_500);
  fixture.lessor.renew([1, 2], () => {});
  fixture.runFor(1_500);
  assert.deepEqual([...fixture.expired.keys()], [1]);
});

test('stepping down fails the waiting renewals and proposes no further expiry', () => {
  const fixture = new Fixture([
    { lease: 1, ttlMs: 1_000 },
    { lease: 2, ttlMs: 5_000 },
  ]);
  fixture.applies = false;
  fixture.runFor(1_500);
  const renewed: unknown[] = [];
  fixture.lessor.renew([1], (ttlsMs) => renewed.push(ttlsMs));
  fixture.runFor(100);
  fixture.lessor.renew([2], (ttlsMs) => renewed.push(ttlsMs));
  fixture.lessor.stop();
  fixture.runFor(10_000);
  assert.deepEqual(renewed, [null, null]);
  assert.deepEqual([...fixture.expired.keys()], [1]);
});

test('a mass expiry is reported once and is not delayed', () => {
  const leases = Array.from({ length: 100 }, (_, n) => ({ lease: n + 1, ttlMs: n < 25 ? 1_000 : 60_000 }));
  const fixture = new Fixture(leases);
  fixture.runFor(2_000);
  assert.equal(fixture.expired.size, 25);
  assert.deepEqual(fixture.warnings, ['many leases expired together']);
  const few = new Fixture(leases.slice(10));
  few.runFor(2_000);
  assert.deepEqual([few.expired.size, few.warnings], [15, []]);
});

test("one principal's overdue leases do not delay the expiry of another's", () => {
  const flood = Array.from({ length: 5_000 }, (_, n) => ({ lease: n + 2, ttlMs: 1_000, owner: 'eve' }));
  const fixture = new Fixture([...flood, { lease: 1, ttlMs: 1_550, owner: 'ana' }]);
  fixture.runFor(1_950);
  assert.equal(fixture.expired.get(1), 1_600 + fixture.confirmationMs);
  assert.equal(fixture.expired.size, 1_000);
});

test('a write saves an overdue lease that waits for the rate limit', () => {
  const fixture = new Fixture(Array.from({ length: 300 }, (_, n) => ({ lease: n + 1, ttlMs: 1_000 + n / 1_000 })));
  fixture.pause(50);
  fixture.runFor(1_100);
  fixture.lessor.touch(300);
  fixture.runFor(990);
  assert.deepEqual([fixture.expired.size, fixture.expired.has(300)], [299, false]);
  fixture.runFor(100);
  assert.equal(fixture.expired.has(300), true);
});

test('a lease that a write saved does not use up the expiry rate limit', () => {
  const fixture = new Fixture(Array.from({ length: 201 }, (_, i) => ({ lease: i + 1, ttlMs: 1_000 })));
  fixture.runFor(1_050);
  fixture.lessor.touch(101);
  fixture.runFor(100);
  assert.deepEqual([fixture.expired.size, fixture.expired.has(101)], [200, false]);
});
