import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Member } from '@conclave/member';
import type { HoldRef, LeaseId } from '@conclave/protocol';
import { startMembers } from '../../../testing/cluster.ts';
import { bytes, RawClient } from '../../../testing/raw-client.ts';
import { stubContext } from '../../../testing/stubs.ts';
import type { TtlCallback } from '../../component.ts';
import type { Timers } from '../../environment.ts';
import { defaultTuning } from '../../tuning.ts';
import { type KeepaliveResult, Keepalives } from './keepalives.ts';

/** TTLs by session. */
const ttls: ReadonlyMap<LeaseId, number> = new Map([
  [1, 600],
  [10, 10_000],
  [300, 300_000],
]);

/** `Keepalives` with renewals, barriers and timers that the test completes by hand. */
class Fixture {
  readonly renewals: { readonly leases: readonly LeaseId[]; readonly done: TtlCallback }[] = [];
  readonly rounds: ((confirmed: boolean) => void)[] = [];
  readonly held = new Set<number>();
  readonly responses: (KeepaliveResult | null)[] = [];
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
        machine: {
          isHeld: ({ sequence }) => this.held.has(sequence),
          sessionTtlMs: (lease) => ttls.get(lease) ?? null,
        },
      }),
      { renew: (leases, done) => void this.renewals.push({ leases, done }) },
      { wait: (done) => void this.rounds.push(done) },
    );
  }

  submit(leases: readonly LeaseId[], ...sequences: readonly number[]): void {
    const holds = sequences.map((sequence): HoldRef => ({ session: 7, sequence, fence: 1 }));
    this.keepalives.submit({ leases, holds, done: (result) => this.responses.push(result) });
  }

  fireTimers(): void {
    for (const { run } of this.#timers.splice(0)) run();
  }
}

test('keepalives of one batch share a barrier, which starts only when the batch is sent', () => {
  const fixture = new Fixture();
  fixture.submit([7], 1);
  fixture.submit([8], 2);
  assert.deepEqual([fixture.renewals.length, fixture.rounds.length], [0, 0]);
  fixture.fireTimers();
  assert.deepEqual(
    fixture.renewals.map(({ leases }) => leases),
    [[7], [8]],
  );
  assert.equal(fixture.rounds.length, 1);
  fixture.submit([9]);
  fixture.fireTimers();
  assert.equal(fixture.rounds.length, 1, 'a keepalive without holds needs no barrier');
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

test('holds are checked after both the renewal and the barrier, in either order', () => {
  for (const leaderFirst of [true, false]) {
    const fixture = new Fixture();
    fixture.held.add(1).add(2);
    fixture.submit([7], 1, 2);
    fixture.fireTimers();
    const renew = (): void => fixture.renewals[0]?.done([1_000]);
    const barrierDone = (): void => {
      // This member applies a revocation while it waits for the barrier.
      fixture.held.delete(2);
      fixture.rounds[0]?.(true);
    };
    for (const confirm of leaderFirst ? [renew, barrierDone] : [barrierDone, renew]) {
      assert.deepEqual(fixture.responses, []);
      confirm();
    }
    assert.deepEqual(fixture.responses, [{ ttlsMs: [1_000], lost: [1] }]);
    fixture.fireTimers();
    assert.equal(fixture.responses.length, 1);
  }
});

test('if the barrier is late or fails, the session is renewed and its holds are reported as unknown', () => {
  const late = new Fixture();
  late.submit([7], 1);
  late.fireTimers();
  late.renewals[0]?.done([1_000]);
  assert.deepEqual(late.responses, []);
  late.fireTimers();
  assert.deepEqual(late.responses, [{ ttlsMs: [1_000], lost: null }]);
  late.rounds[0]?.(true);
  assert.equal(late.responses.length, 1);

  const refused = new Fixture();
  refused.submit([7], 1);
  refused.fireTimers();
  refused.rounds[0]?.(false);
  refused.renewals[0]?.done([1_000]);
  assert.deepEqual(refused.responses, [{ ttlsMs: [1_000], lost: null }]);
});

test('keepalives fail if no leader confirms them or the member stops', () => {
  const fixture = new Fixture();
  fixture.submit([7], 1);
  fixture.fireTimers();
  fixture.rounds[0]?.(true);
  fixture.renewals[0]?.done(null);
  assert.deepEqual(fixture.responses, [null]);
  fixture.submit([8]);
  fixture.keepalives.stop();
  fixture.submit([9]);
  assert.deepEqual(fixture.responses, [null, null, null]);
});

test('a keepalive through any member reports a lost hold once the revocation is acknowledged', async (context) => {
  const cluster = await startMembers();
  context.after(() => cluster.stop());
  const clients: RawClient[] = [];
  for (const id of cluster.ids) {
    const client = new RawClient(cluster.member(id) as Member);
    await client.wait('welcome');
    clients.push(client);
  }
  const [operator] = clients as [RawClient];
  for (const holder of clients) {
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
    const call = async (id: number, holds: readonly HoldRef[]): Promise<readonly number[] | null> => {
      holder.send({ type: 'keepalive', id, leases: [session], holds });
      const result = await holder.response('keepaliveResponse', id);
      assert.deepEqual(result.leases, [{ lease: session, ttlMs: 60_000 }]);
      return result.lost;
    };
    assert.deepEqual(await call(100, refs), []);
    const [, b] = refs as [HoldRef, HoldRef];
    const name = { kind: 'lock', name: bytes('b') } as const;
    await operator.call({ type: 'lockRevoke', name, fence: b.fence, holder: null, now: true });
    const lost = await call(101, [...refs, { ...b, sequence: 99 }, { ...b, session: 999 }]);
    assert.deepEqual(lost, [1, 3, 4]);
    await holder.call({ type: 'sessionClose', session }, { session, sequence: 4 });
  }
});
