import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Member } from '@conclave/member';
import type { HoldRef, LeaseId } from '@conclave/protocol';
import { startMembers } from '../../../testing/cluster.ts';
import { bytes, RawClient } from '../../../testing/raw-client.ts';
import { stubContext } from '../../../testing/stubs.ts';
import { until } from '../../../testing/until.ts';
import type { Timers } from '../../environment.ts';
import { defaultTuning } from '../../tuning.ts';
import { Keepalives } from './keepalives.ts';
import type { RenewalCallback } from './renewals.ts';

/** TTLs by session. */
const ttls: ReadonlyMap<LeaseId, number> = new Map([
  [1, 600],
  [10, 10_000],
  [300, 300_000],
]);

/** `Keepalives` with renewals and timers that the test completes by hand. */
class Fixture {
  readonly renewals: { readonly leases: readonly LeaseId[]; readonly done: RenewalCallback }[] = [];
  readonly responses: unknown[] = [];
  /** The delay of each timer that was set. */
  readonly waits: number[] = [];
  nowMs = 0;
  #timers: { run: () => void }[] = [];
  readonly keepalives: Keepalives;

  constructor() {
    const timers: Timers = {
      after: (delayMs, run) => {
        const timer = { run };
        this.waits.push(delayMs);
        this.#timers.push(timer);
        return () => void (this.#timers = this.#timers.filter((other) => other !== timer));
      },
      soon: (run) => run(),
    };
    this.keepalives = new Keepalives(
      stubContext({
        timers,
        clock: { nowMs: () => this.nowMs },
        machine: { sessionTtlMs: (lease) => ttls.get(lease) ?? null },
      }),
      { renew: (leases, _holds, done) => void this.renewals.push({ leases, done }) },
    );
  }

  submit(leases: readonly LeaseId[]): void {
    this.keepalives.submit({ leases, holds: [], done: (result) => this.responses.push(result) });
  }

  fireTimers(): void {
    for (const { run } of this.#timers.splice(0)) run();
  }
}

test('keepalives are renewed only when their batch is sent', () => {
  const fixture = new Fixture();
  fixture.submit([7]);
  fixture.submit([8]);
  assert.equal(fixture.renewals.length, 0);
  fixture.fireTimers();
  assert.deepEqual(
    fixture.renewals.map(({ leases }) => leases),
    [[7], [8]],
  );
});

test('the shortest TTL in a batch determines its delay', () => {
  const fixture = new Fixture();
  fixture.submit([300]);
  assert.deepEqual(fixture.waits, [250]);
  fixture.nowMs = 10;
  fixture.submit([10, 1]);
  fixture.submit([10]);
  assert.deepEqual(fixture.waits, [250, 15]);
  fixture.fireTimers();
  assert.equal(fixture.renewals.length, 3);
  const many = Array.from({ length: defaultTuning.fullKeepaliveBatch / 2 }, () => 300);
  fixture.submit(many.slice(1));
  fixture.submit(many);
  assert.deepEqual(fixture.waits, [250, 15, 250]);
  fixture.submit([300]);
  fixture.submit([300]);
  assert.deepEqual(fixture.waits, [250, 15, 250, 0], 'a full batch is sent immediately');
});

test('a keepalive without leases is sent too', () => {
  const fixture = new Fixture();
  fixture.submit([]);
  assert.deepEqual(fixture.waits, [250]);
});

test('keepalives fail if no leader confirms them or the member stops', () => {
  const fixture = new Fixture();
  fixture.submit([7]);
  fixture.fireTimers();
  fixture.renewals[0]?.done(null, []);
  assert.deepEqual(fixture.responses, [null]);
  fixture.submit([8]);
  fixture.keepalives.stop();
  fixture.submit([9]);
  assert.deepEqual(fixture.responses, [null, null, null]);
});

test('a keepalive reports a lost hold once the revocation is acknowledged, even through a member that lags', async (context) => {
  const cluster = await startMembers();
  context.after(() => cluster.stop());
  const clients: RawClient[] = [];
  for (const id of cluster.ids) {
    const client = new RawClient(cluster.member(id) as Member);
    await client.wait('welcome');
    clients.push(client);
  }
  await until(() => cluster.leader !== null);
  const operator = clients[cluster.ids.findIndex((id) => id === cluster.leader)]!;
  for (const [index, holder] of clients.entries()) {
    const session = await holder.openSession(60_000);
    const refs: HoldRef[] = [];
    for (const [i, text] of ['a', 'b', 'c'].entries()) {
      const name = { kind: 'lock', name: bytes(text) } as const;
      const claims = [{ mode: 'exclusive', name }] as const;
      const acquire = {
        type: 'lockAcquire',
        claims,
        wait: false,
        value: null,
        lockDelayMs: 0,
        heldLocks: [],
        priority: 0,
      } as const;
      const sequence = i + 1;
      const held = await holder.call(acquire, { session, sequence });
      assert.ok(held.type === 'lockAcquire' && held.state === 'held');
      refs.push({ session, sequence, fence: held.fence });
    }
    const call = async (id: number, holds: readonly HoldRef[]): Promise<readonly number[]> => {
      holder.send({ type: 'keepalive', id, leases: [session], holds });
      const result = await holder.response('keepaliveResponse', id);
      assert.deepEqual(result.leases, [{ lease: session, ttlMs: 60_000 }]);
      return result.lost;
    };
    assert.deepEqual(await call(100, refs), []);
    const [, b] = refs as [HoldRef, HoldRef];
    const name = { kind: 'lock', name: bytes('b') } as const;
    const resume = holder === operator ? null : cluster.stallDisk(cluster.ids[index]!);
    await operator.call({ type: 'lockRevoke', name, fence: b.fence, holder: null, now: true });
    const lost = await call(101, [...refs, { ...b, sequence: 99 }, { ...b, session: 999 }]);
    assert.deepEqual(lost, [1, 3, 4]);
    resume?.();
    await holder.call({ type: 'sessionClose', session, loss: null }, { session, sequence: 4 });
  }
});
