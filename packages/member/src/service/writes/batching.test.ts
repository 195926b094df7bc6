// Batches in a cluster of three. Time is virtual, so every duration is exact.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { get, put, RawClient } from '../../../testing/raw-client.ts';
import { virtualTime } from '../../../testing/virtual-time.ts';
import { clientUrls, MemberCluster, Random, VirtualScheduler } from '../../in-memory/index.ts';
import type { Member } from '../../member.ts';
import { defaultTuning } from '../../tuning.ts';

const syncMs = 1;
const roundingMs = 1e-6;
const timeoutMs = 30_000;

/** Puts a key, and returns the revision. */
type Put = (key: string, valueBytes?: number) => Promise<number>;

class Fixture {
  readonly #scheduler = new VirtualScheduler();
  readonly cluster: MemberCluster;

  constructor(oneWayMs: number) {
    const carry = (_: string, deliver: () => void): unknown => this.#scheduler.after(oneWayMs, deliver);
    const world = { ...virtualTime(this.#scheduler), carry, syncMs, prng: (id: number) => new Random(id) };
    this.cluster = new MemberCluster(world, { urls: clientUrls(3), heartbeatMs: 100, electionMs: 1_000 });
  }

  /** Starts the cluster, and advances time until `body` has finished. */
  async run(body: (leader: Member) => Promise<void>): Promise<void> {
    const progress = { isDone: false };
    const advance = async (): Promise<void> => {
      for (await turn(); !progress.isDone; await turn()) assert.ok(this.#scheduler.step(timeoutMs), 'timed out');
    };
    await Promise.all([
      advance(),
      this.#start()
        .then(body)
        .finally(() => (progress.isDone = true)),
    ]);
  }

  async #start(): Promise<Member> {
    await this.cluster.start();
    while (this.cluster.leader === null) await this.sleep(100);
    // The new leader's own commands come first.
    await this.sleep(1_000);
    return this.cluster.member(this.cluster.leader)!;
  }

  async sleep(ms: number): Promise<void> {
    await new Promise<void>((resolve) => void this.#scheduler.after(ms, resolve));
  }

  async assertWithin(maxMs: number, write: Promise<unknown>): Promise<void> {
    const startMs = this.#scheduler.now;
    await write;
    const tookMs = this.#scheduler.now - startMs;
    assert.ok(tookMs <= maxMs + roundingMs, `took ${tookMs} ms, the limit is ${maxMs}`);
  }
}

async function connect(member: Member): Promise<Put> {
  const client = new RawClient(member);
  await client.wait('welcome');
  const session = await client.openSession(60_000);
  let sequence = 0;
  return async (key, valueBytes = 1) => {
    const result = await client.call(put(key, 'x'.repeat(valueBytes)), { session, sequence: ++sequence });
    return result.type === 'put' ? result.revision : assert.fail(result.type);
  };
}

async function concurrently<T>(count: number, action: (i: number) => Promise<T>): Promise<T[]> {
  return Promise.all(Array.from({ length: count }, async (_, i) => action(i)));
}

/** Checks that each key `k<i>` was written once, at `revisions[i]`. */
async function assertWrittenOnce(member: Member, revisions: readonly number[]): Promise<void> {
  const client = new RawClient(member);
  await client.wait('welcome');
  for (const [i, revision] of revisions.entries()) {
    const result = await client.call(get(`k${i}`));
    const entry = result.type === 'range' ? result.entries[0] : undefined;
    assert.deepEqual([entry?.modRevision, entry?.version], [revision, 1]);
  }
}

for (const oneWayMs of [1, 10, 50]) {
  test(`${oneWayMs} ms between members: a single put takes a round trip and a sync, and batches overlap`, async () => {
    const fixture = new Fixture(oneWayMs);
    const commitMs = 2 * oneWayMs + syncMs;
    await fixture.run(async (leader) => {
      const write = await connect(leader);
      for (const valueBytes of [256, 65_536]) {
        // The first burst opens the send window.
        await concurrently(24, async () => write('k', valueBytes));
        await fixture.sleep(commitMs);
        for (let i = 0; i < 5; i++) await fixture.assertWithin(commitMs, write('k', valueBytes));
        // A put can also find the disk busy with the previous batch.
        const maxMs = commitMs + defaultTuning.batchHold.minMs + defaultTuning.batchLinger.minMs + syncMs;
        await concurrently(24, async (i) => {
          await fixture.sleep((i * commitMs) / 12);
          await fixture.assertWithin(maxMs, write('k', valueBytes));
        });
      }
    });
  });
}

test('busy clients that start at different times end up in one batch', async () => {
  const fixture = new Fixture(0.25);
  const [writers, rounds] = [16, 10];
  await fixture.run(async (leader) => {
    const { batches } = leader.stats.meters;
    const clients = await concurrently(writers, async () => connect(leader));
    const before = batches.count;
    await concurrently(writers, async (i) => {
      await fixture.sleep((3 * i) / writers);
      for (let round = 0; round < rounds; round++) {
        await clients[i]!('k');
        await fixture.sleep(defaultTuning.batchLinger.minMs / (2 + (i % 2)));
      }
    });
    assert.ok(batches.count - before <= rounds + 3, `${batches.count - before} batches in ${rounds} rounds`);
    assert.ok(batches.lingers > 0, 'the leader lingered');
  });
});

test('two clients that take turns, as with a contended lock, share each batch', async () => {
  const fixture = new Fixture(0.25);
  const rounds = 20;
  await fixture.run(async (leader) => {
    const { batches } = leader.stats.meters;
    const clients = await concurrently(2, async () => connect(leader));
    const before = batches.count;
    await concurrently(2, async (i) => {
      await fixture.sleep(i / 10);
      for (let round = 0; round < rounds; round++, await fixture.sleep((1 + i) / 10)) await clients[i]!('k');
    });
    assert.ok(batches.count - before <= rounds + 2, `${batches.count - before} batches in ${rounds} rounds`);
  });
});

test('an occasional write costs a sequential writer at most one linger and its own sync', async () => {
  const fixture = new Fixture(0.25);
  const [rounds, commitMs] = [20, 0.5 + syncMs];
  await fixture.run(async (leader) => {
    const [steady, occasional] = [await connect(leader), await connect(leader)];
    await fixture.sleep(10);
    const writeAll = async (): Promise<void> => {
      for (let round = 0; round < rounds; round++) await steady('k');
    };
    await Promise.all([
      fixture.assertWithin(rounds * commitMs + defaultTuning.batchLinger.minMs + syncMs, writeAll()),
      fixture.sleep(5).then(async () => occasional('other')),
    ]);
  });
});

test('local and forwarded puts share an entry, and each gets its own response', async () => {
  const fixture = new Fixture(0.25);
  await fixture.run(async (leader) => {
    const clients = await concurrently(3, async (i) => connect(fixture.cluster.member(i + 1)!));
    const write = await connect(leader);
    await fixture.sleep(10);
    const inFlight = concurrently(3, async () => write('holds the next batch'));
    await fixture.sleep(0.1);
    const { lastIndex } = leader.raft;
    const revisions = await concurrently(12, async (i) => clients[i % 3]!(`k${i}`));
    await inFlight;
    assert.equal(leader.raft.lastIndex, lastIndex + 1);
    await assertWrittenOnce(leader, revisions);
  });
});

test('the puts of an overwritten entry are retried with the next leader', async () => {
  const fixture = new Fixture(1);
  const { cluster } = fixture;
  await fixture.run(async (deposed) => {
    const write = await connect(deposed);
    await fixture.sleep(10);
    const { id, lastIndex } = deposed.raft;
    cluster.isolate(id);
    const revisions = concurrently(5, async (i) => write(`k${i}`));
    while (cluster.leader === null) await fixture.sleep(10);
    assert.equal(deposed.raft.lastIndex, lastIndex + 1);
    cluster.rejoin(id);
    await assertWrittenOnce(deposed, await revisions);
  });
});
