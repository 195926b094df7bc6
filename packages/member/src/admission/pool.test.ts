import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { AdmissionWorld } from '../../testing/event-loop.ts';
import { defaultTuning } from '../tuning.ts';
import { admissionLimits } from './limits.ts';
import { type Account, Pool } from './pool.ts';

const { requestOverheadBytes, smallBytes, windowBytes } = admissionLimits;
const { windowRequests } = defaultTuning;

/** Takes `amount` until the account has no room. Returns how often it fit. */
function fill(account: Account, amount: number): number {
  let count = 0;
  while (account.take(amount)) count++;
  return count;
}

test('a greedy connection gets 38%, its client three quarters, and the rest is left for other clients', () => {
  const world = new AdmissionWorld();
  const pool = new Pool(world.timers, { total: 1_000 });
  const alone = pool.open(world.flow('a'));
  assert.equal(Math.round(fill(alone, 1) / 10), 38);
  for (let i = 0; i < 1_000; i++) fill(pool.open(world.flow('a')), 1);
  assert.equal(pool.used, 749);
  assert.ok(fill(pool.open(world.flow('b')), 1) > 10);
});

test('a small first amount passes a flood of large ones from the same client', () => {
  const world = new AdmissionWorld();
  const pool = new Pool(world.timers, { total: 1_000 });
  for (let i = 0; i < 1_000; i++) pool.open(world.flow('a')).take(10);
  assert.equal(pool.open(world.flow('a')).take(3), true);
});

test('an amount that is larger than the pool is granted once the pool is empty', () => {
  const world = new AdmissionWorld();
  const pool = new Pool(world.timers, { total: 100 });
  const [first, second] = [pool.open(world.flow()), pool.open(world.flow())];
  assert.deepEqual([first.take(1_000), second.take(1_000)], [true, false]);
  second.wait(1_000, () => {});
  first.close();
  world.turn();
  assert.equal(second.used, 1_000);
});

test('accounts are granted room in the order in which they began to wait, and never within the release', () => {
  const world = new AdmissionWorld();
  const pool = new Pool(world.timers, { total: 100 });
  const granted: Account[] = [];
  let holder = pool.open(world.flow());
  holder.take(60);
  const waiting = [1, 2, 3].map(() => pool.open(world.flow()));
  for (const account of waiting) account.wait(60, () => granted.push(account));
  for (const next of waiting) {
    holder.add(-60);
    assert.equal(granted.length, 0);
    world.settle();
    assert.deepEqual(granted.splice(0), [next]);
    holder = next;
  }
});

test('an overdrawn pool evicts the largest account of the client that holds the most, and no more than it must', () => {
  const world = new AdmissionWorld();
  const pool = new Pool(world.timers, { total: 256 });
  const evicted: string[] = [];
  for (const [client, amounts] of Object.entries({ heavy: [40, 45, 40, 1], other: [55, 40], third: [60, 50] })) {
    for (const amount of amounts) {
      pool.open(world.flow(client), () => evicted.push(`${client} ${amount}`)).add(amount);
      assert.deepEqual(evicted, []);
      world.turn();
    }
  }
  assert.deepEqual([evicted, pool.used], [['heavy 45'], 286]);
});

test('an overdrawn pool spreads its evictions over many turns, and shrinking adds none', () => {
  const world = new AdmissionWorld();
  const pool = new Pool(world.timers, { total: 100 });
  for (let i = 0; i < 1_000; i++) pool.open(world.flow(`${i}`), () => {}).add(1);
  pool.resize(10);
  world.turn();
  assert.ok(pool.used > 900, `${pool.used} accounts are left`);
  world.settle();
  assert.equal(pool.used, 125);
});

test('one client cannot fill a pool with amounts that do not wait', () => {
  const world = new AdmissionWorld();
  const pool = new Pool(world.timers, { total: 100 });
  let isEvicted = false;
  pool.open(world.flow('slow reader'), () => (isEvicted = true)).add(99);
  world.turn();
  assert.deepEqual([isEvicted, pool.open(world.flow('other')).hasRoom(50)], [true, true]);
});

test('an account releases what it holds even if its client has authenticated under another name since', () => {
  const world = new AdmissionWorld();
  const pool = new Pool(world.timers, { total: 100 });
  const flow = { client: 'address', connection: 1 };
  const account = pool.open(flow);
  account.add(70);
  flow.client = '@principal';
  account.close();
  assert.equal(fill(pool.open(world.flow('address')), 1), 39);
});

test('what an account took before authentication counts toward the share of its principal', () => {
  const world = new AdmissionWorld();
  const pool = new Pool(world.timers, { total: 1_000 });
  for (let connection = 0; connection < 20; connection++) {
    const flow = { client: 'address', connection };
    const account = pool.open(flow);
    account.add(1);
    flow.client = '@principal';
    fill(account, 1);
  }
  assert.ok(pool.used < 550, `one principal holds ${pool.used} of 1,000`);
});

test('in a strict pool, a large amount gets no more than many small ones', () => {
  const world = new AdmissionWorld();
  const pool = new Pool(world.timers, { total: 1_000, isStrict: true });
  const take = (client: string, amount: number): boolean => pool.open(world.flow(client)).take(amount);
  assert.deepEqual([take('a', 501), take('a', 400), take('a', 101), take('a', 100)], [false, true, false, true]);
  assert.deepEqual([take('b', 191), take('b', 190)], [false, true]);
});

test('a pool never loses an amount or a waiter', async () => {
  const action = fc.record({
    type: fc.constantFrom('request', 'request', 'overdraw', 'release', 'cancel', 'close', 'turn'),
    connection: fc.nat(5),
    amount: fc.oneof(fc.integer({ min: 1, max: 10 }), fc.integer({ min: 1, max: 150 })),
  });
  const limits = fc.record({ total: fc.constant(100), perAccount: fc.constantFrom(30, 500), guaranteed: fc.nat(8) });
  const property = fc.property(limits, fc.array(action, { maxLength: 80, size: 'max' }), (poolLimits, actions) => {
    const world = new AdmissionWorld();
    const pool = new Pool(world.timers, poolLimits);
    const holders = Array.from({ length: 6 }, (_, i) => new Holder(pool, `client ${i % 3}`));
    const check = (): void => {
      for (const holder of holders) assert.equal(holder.account.used, sum(holder.held));
      assert.equal(pool.used, sum(holders.map(({ account }) => account.counted)));
    };
    for (const { amount, connection, type } of actions) {
      if (type !== 'turn') holders[connection]?.[type](amount);
      else {
        world.settle();
        for (const { account, waiting } of holders)
          for (const wanted of waiting.values()) assert.equal(account.hasRoom(wanted), false, 'lost wake-up');
      }
      check();
    }
    // Each round must serve at least one waiter, and there are no more waiters than actions.
    for (let round = 0; round <= actions.length; round++) {
      for (const holder of holders) while (holder.held.length > 0) holder.release();
      world.settle();
    }
    assert.deepEqual([pool.used, sum(holders.map(({ waiting }) => waiting.size))], [0, 0]);
  });
  await fc.assert(property, { numRuns: 300 });
});

function sum(amounts: readonly number[]): number {
  return amounts.reduce((a, b) => a + b, 0);
}

/** An account, and an independent record of what it holds and waits for. */
class Holder {
  readonly account: Account;
  readonly held: number[] = [];
  /** The amounts that wait, by the function that cancels each. */
  readonly waiting = new Map<() => void, number>();
  #isClosed = false;

  constructor(pool: Pool, client: string) {
    this.account = pool.open({ client, connection: 1 }, () => this.close());
  }

  request(amount: number): void {
    if (this.#isClosed) return;
    if (this.account.take(amount)) return void this.held.push(amount);
    const cancel = this.account.wait(amount, () => {
      assert.ok(this.waiting.delete(cancel), 'granted twice, or after it was canceled');
      this.held.push(amount);
    });
    this.waiting.set(cancel, amount);
  }

  overdraw(amount: number): void {
    this.account.add(amount);
    if (!this.#isClosed) this.held.push(amount);
  }

  release(): void {
    this.account.add(-(this.held.shift() ?? 0));
  }

  cancel(): void {
    const [oldest] = this.waiting.keys();
    if (oldest !== undefined && this.waiting.delete(oldest)) oldest();
  }

  close(): void {
    this.account.close();
    this.#isClosed = true;
    this.held.length = 0;
    this.waiting.clear();
  }
}

test('requests: a sole connection gets the whole window that the welcome announces, and no more', () => {
  const world = new AdmissionWorld();
  const account = world.admission.pools.requests.open(world.flow());
  const bytes = windowBytes / windowRequests + requestOverheadBytes;
  assert.equal(fill(account, bytes), windowRequests);
  account.add(-bytes);
  assert.equal(fill(account, bytes), 1);
});

test('requests: flooding connections get ever smaller windows, and a quiet connection is still served', () => {
  for (const bytes of [requestOverheadBytes, 100_000]) {
    const world = new AdmissionWorld();
    const open = (client: string): Account => world.admission.pools.requests.open(world.flow(client));
    const counts = Array.from({ length: 2_000 }, () => fill(open('a'), bytes));
    const [first = 0, last = 0] = [counts[0], counts.at(-1)];
    assert.ok(last < first / 10, `the first got ${first}, and the last ${last}`);
    assert.ok(fill(open('a'), requestOverheadBytes) >= smallBytes / requestOverheadBytes);
    assert.ok(fill(open('b'), bytes) > last, 'another client has a share of its own');
  }
});

test('requests: ten thousand connections of one client with a few requests each have room', () => {
  const world = new AdmissionWorld();
  const { requests } = world.admission.pools;
  for (let i = 0; i < 10_000; i++) {
    const account = requests.open(world.flow());
    for (let request = 0; request < 4; request++) assert.ok(account.take(1_000 + requestOverheadBytes));
  }
  assert.equal(requests.used, 0);
});
