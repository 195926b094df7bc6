import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import type { ConclaveError } from '@conclave/formats';
import { Harness, until } from '../../testing/harness.ts';
import type { TestNetwork } from '../../testing/network.ts';
import { startSecured } from '../../testing/secured.ts';
import { listLocks, revokeLock, setRole } from '../admin.ts';
import type { Client } from '../client.ts';
import { runShards, type ShardContext, type ShardOptions } from '../jobs.ts';
import { revokeLease } from '../leases.ts';

const ttlMs = 3_000;

type Work = (context: ShardContext) => Promise<unknown>;

const untilAborted: Work = async ({ signal }) => once(signal, 'abort');

interface Instance {
  readonly client: Client;
  readonly network: TestNetwork;
  readonly running: Map<number, ShardContext>;
  readonly done: Promise<void>;
  stop(): Promise<void>;
}

/** The processes that call `runShards` for the name `outbox`. */
class Fleet {
  readonly harness: Harness;
  readonly instances: Instance[] = [];
  /** Each call of a function while another had the same shard or another count, and its hold. */
  readonly overlaps: string[] = [];
  starts = 0;
  readonly #calls = new Set<ShardContext & { readonly count: number }>();

  constructor(harness: Harness) {
    this.harness = harness;
  }

  async add(count = 12, work = untilAborted, options: ShardOptions = {}, credentials?: string): Promise<Instance> {
    const { client, network } = await this.harness.client({ namespace: 'shop/', ...(credentials && { credentials }) });
    const [running, shutdown] = [new Map<number, ShardContext>(), new AbortController()];
    const run: Work = async (context) => {
      const call = { ...context, count };
      for (const other of this.#calls)
        if (other.remainingMs() > 0 && (other.shard === call.shard || other.count !== count))
          this.overlaps.push(`${call.shard} of ${count} beside ${other.shard} of ${other.count}`);
      this.starts++;
      this.#calls.add(call);
      running.set(call.shard, context);
      await work(context).finally(() => [this.#calls.delete(call), running.delete(call.shard)]);
    };
    const done = runShards(client, 'outbox', count, run, { ttlMs, signal: shutdown.signal, ...options });
    const instance = { client, network, running, done, stop: async () => (shutdown.abort('deploy'), done) };
    this.instances.push(instance);
    return instance;
  }

  /** Waits for these shares, checks that they last, and returns the calls that have started since the last time. */
  async settle(...shares: number[]): Promise<number> {
    const current = (): number[] => this.instances.map(({ running }) => running.size);
    await until(() => current().join() === shares.join());
    await this.harness.sleep(2 * ttlMs);
    assert.deepEqual([current(), this.overlaps], [shares, []]);
    const { starts } = this;
    this.starts = 0;
    return starts;
  }
}

test('a join moves only what it must, and a departure only its own shards', async (context) => {
  const fleet = new Fleet(await Harness.start(context, 1));
  const first = await fleet.add();
  assert.equal(await fleet.settle(12), 12);
  const before = new Map(first.running);
  const second = await fleet.add();
  assert.equal(await fleet.settle(6, 6), 6);
  for (const [shard, { fence, name }] of second.running) {
    assert.deepEqual([name, fence > before.get(shard)!.fence], [`shop/outbox/${shard}`, true]);
    assert.match(before.get(shard)!.signal.reason.message, /the shard moves to another instance/);
  }
  await fleet.add();
  assert.equal(await fleet.settle(4, 4, 4), 4);
  await first.stop();
  assert.equal(before.get(0)?.signal.reason, 'deploy');
  assert.equal(await fleet.settle(0, 6, 6), 4);
  assert.deepEqual(
    fleet.instances.flatMap(({ network }) => [...network.errors, ...network.warnings]),
    [],
  );
});

test('a shard moves only after its function has ended, and the others do not wait for it', async (context) => {
  const fleet = new Fleet(await Harness.start(context, 1));
  const drained = Promise.withResolvers<void>();
  const leaving = await fleet.add(2, async (each) => (each.shard === 0 ? drained.promise : untilAborted(each)));
  await fleet.settle(2);
  const stopped = leaving.stop();
  await fleet.add(2);
  await fleet.settle(1, 1);
  leaving.running.get(0)?.assertHeld();
  drained.resolve();
  await stopped;
  await fleet.settle(0, 2);
});

test('the shards of an instance that is cut off move within its TTL, and it joins again', async (context) => {
  const harness = await Harness.start(context);
  const fleet = new Fleet(harness);
  const [oldest, other] = [await fleet.add(), await fleet.add()];
  await fleet.settle(6, 6);
  oldest.network.cutOff();
  await harness.sleep(ttlMs + 200);
  assert.deepEqual([oldest.running.size, other.running.size], [0, 12]);
  oldest.network.down.clear();
  await fleet.settle(6, 6);
});

test('a departure does not wait for the oldest instance, if that hangs', async (context) => {
  const fleet = new Fleet(await Harness.start(context, 1));
  const oldest = await fleet.add(6, untilAborted, { ttlMs: 60_000 });
  await fleet.settle(6);
  const [leaving, staying] = [await fleet.add(6), await fleet.add(6)];
  await fleet.settle(2, 2, 2);
  oldest.network.cutOff();
  await leaving.stop();
  await fleet.harness.sleep(1_000);
  assert.equal(staying.running.size, 3);
});

test('a rolling deployment changes the count once the last old instance has stopped', async (context) => {
  const fleet = new Fleet(await Harness.start(context, 1));
  const old = [await fleet.add(4), await fleet.add(4)];
  await fleet.settle(2, 2);
  const newer = await fleet.add(6);
  await old[0]?.stop();
  await fleet.add(6);
  await fleet.settle(0, 4, 0, 0);
  assert.match(newer.network.warnings.join('|'), /^shards outbox: other instances run 4 shards instead of 6[^|]*$/);
  await old[1]?.stop();
  await fleet.settle(0, 0, 3, 3);
});

test('another count waits for an instance that has not learned of its revocation', async (context) => {
  const fleet = new Fleet(await Harness.start(context, 1));
  const old = await fleet.add(1);
  await fleet.settle(1);
  const newer = await fleet.add(2);
  old.network.cutOff();
  await revokeLease(newer.client, old.running.get(0)!.guard().holder.session);
  await fleet.settle(0, 2);
});

test('revoking a shard whose function hangs gives it to another instance', async (context) => {
  const fleet = new Fleet(await Harness.start(context, 1));
  const freed = Promise.withResolvers<void>();
  const hanging = await fleet.add(4, async (each) => (each.shard === 0 ? freed.promise : untilAborted(each)));
  await fleet.settle(4);
  const other = await fleet.add(4);
  await fleet.settle(2, 2);
  await revokeLock(other.client, 'outbox/0', { kind: 'election', fence: hanging.running.get(0)!.fence });
  await until(() => other.running.has(0));
  await fleet.settle(3, 2);
  freed.resolve();
  await fleet.settle(2, 2);
});

test('a failing shard is called again, is recorded, and disturbs no other', async (context) => {
  const fleet = new Fleet(await Harness.start(context, 1));
  let isBroken = true;
  const { client, running } = await fleet.add(3, async (each) => {
    if (each.shard === 1 && isBroken) throw new Error('no database');
    await untilAborted(each);
  });
  await until(() => fleet.starts > 8);
  const fence = running.get(0)?.fence;
  const { entries } = await client.list('jobs/terms/');
  assert.deepEqual(
    entries.map(({ key }) => key),
    ['jobs/terms/outbox%2F1'],
  );
  isBroken = false;
  await fleet.settle(3);
  assert.equal(running.get(0)?.fence, fence);
});

test('the instances repair their keys after somebody has deleted or overwritten them', async (context) => {
  const fleet = new Fleet(await Harness.start(context, 1));
  const [{ client }] = [await fleet.add(), await fleet.add()];
  await fleet.settle(6, 6);
  await client.delete({ prefix: 'jobs/' });
  await fleet.settle(6, 6);
  for (const garbage of ['{', '[1.5]', '[99999,99999]']) {
    for (const key of ['jobs/shards/outbox', 'jobs/shards/outbox/7']) await client.put(key, garbage);
    await fleet.settle(6, 6);
  }
});

test('one instance can run the largest count', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const [running, shutdown] = [new Set<ShardContext>(), new AbortController()];
  const work: Work = async (each) => {
    running.add(each);
    await untilAborted(each);
  };
  const done = runShards(client, 'many', 2_048, work, { signal: shutdown.signal });
  await until(() => running.size === 2_048 || network.errors.length > 0);
  await harness.sleep(20_000);
  assert.deepEqual([running.size, network.errors], [2_048, []]);
  shutdown.abort();
  await done;
  assert.deepEqual(await Array.fromAsync(listLocks(client, { kind: 'election' })), []);
});

test('closing the client ends the call quietly, also while it waits for its count', async (context) => {
  const fleet = new Fleet(await Harness.start(context, 1));
  await fleet.add(2);
  await fleet.settle(2);
  await fleet.add(3);
  await fleet.settle(2, 0);
  for (const { client, done, network } of fleet.instances.toReversed()) {
    await client.close();
    await done;
    assert.deepEqual([network.errors, network.timersRunning], [[], 0]);
  }
});

test('each missing permission rejects the call, and leaves nothing behind', async (context) => {
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  const { token } = await issue();
  const grants = ['elections hold shop/outbox/', 'semaphores hold shop/jobs/', 'keys read,write shop/jobs/'];
  for (const missing of grants.keys()) {
    await setRole(admin, 'app', grants.toSpliced(missing, 1));
    const { done } = await new Fleet(harness).add(2, untilAborted, {}, token);
    await assert.rejects(done, ({ code }: ConclaveError) => code === 'PERMISSION_DENIED');
    assert.deepEqual(await Array.fromAsync(listLocks(admin, { kind: 'semaphore' })), []);
  }
  await setRole(admin, 'app', grants);
  const fleet = new Fleet(harness);
  await fleet.add(2, untilAborted, {}, token);
  await fleet.settle(2);
});

test('invalid arguments reject the call instead of being retried', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  const cases: [string, number, object, RegExp][] = [
    ['', 2, {}, /name/],
    ['x'.repeat(1_020), 2, {}, /name/],
    ['s', 0, {}, /count must be an integer from 1 to 2048, got 0/],
    ['s', 2_049, {}, /count must be/],
    ['s', 2, { priority: 1 }, /unknown option priority/],
    ['s', 2, { value: new Uint8Array(5_000) }, /value/],
  ];
  for (const [name, count, options, message] of cases)
    await assert.rejects(runShards(client, name, count, untilAborted, options), { message });
});
