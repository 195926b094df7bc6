import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { limits, type Operation } from '@conclave/protocol';
import { startMembers } from '../../testing/cluster.ts';
import { bytes, get, put, RawClient, someSecret } from '../../testing/raw-client.ts';
import { until } from '../../testing/until.ts';
import type { HostConnections, HostMemory } from '../environment.ts';
import { MemoryController, memoryStages } from './memory-controller.ts';

type Stage = keyof typeof memoryStages;

const limitBytes = 2 ** 30;
/** The reserve of 1 GiB is an eighth. */
const reserveStart = 7 / 8;

function acquire(name: string): Operation {
  const claims = [{ mode: 'exclusive', name: { kind: 'lock', name: bytes(name) } }] as const;
  return { type: 'lockAcquire', claims, wait: true, value: null, lockDelayMs: 0, heldLocks: [], priority: 0 };
}

/** A process whose memory is whatever the test sets. It would rather close its oldest connections. */
class FakeHost implements HostMemory, HostConnections {
  readonly Controller: typeof MemoryController = MemoryController;
  readonly shares = { heap: 0, resident: -reserveStart };
  readonly clients = new Map<string, RawClient>();
  samples = 0;
  isCapped = false;

  usedShare(): number {
    return this.shares.heap;
  }

  async collect(): Promise<number> {
    return this.shares.heap;
  }

  resident(): ReturnType<HostMemory['resident']> {
    this.samples++;
    return { usedBytes: (reserveStart + this.shares.resident) * limitBytes, limitBytes };
  }

  list(): ReturnType<HostConnections['list']> {
    const open = [...this.clients.values()].filter(({ client }) => !client.isClosed);
    return open.map((connection) => ({ flow: connection.client.flow, close: () => connection.close() }));
  }

  setCapped(isCapped: boolean): void {
    this.isCapped = isCapped;
  }

  get closed(): string[] {
    return [...this.clients].filter(([, { client }]) => client.isClosed).map(([name]) => name);
  }
}

/** Starts a member with a quiet lock holder, an idle client, and a lock holder that does not read its responses. */
async function setUp(context: TestContext) {
  const host = new FakeHost();
  const cluster = await startMembers(1, undefined, { memoryOf: () => host, connections: host });
  context.after(() => cluster.stop());
  await until(() => cluster.leader !== null);
  const member = cluster.member(1)!;
  const [holder, idle, hoarder] = [new RawClient(member), new RawClient(member), new RawClient(member)];
  host.clients.set('holder', holder).set('idle', idle).set('hoarder', hoarder);
  const secret = someSecret();
  const session = await holder.openSession(limits.maxTtlMs, secret);
  await holder.call(acquire('quiet'), { session, sequence: 1 });
  await hoarder.call(acquire('greedy'), { session: await hoarder.openSession(limits.maxTtlMs), sequence: 1 });
  await hoarder.call(put('large', 'x'.repeat(500_000)));
  hoarder.stopReading();
  void hoarder.call(get('large'));
  await cluster.sleep(1_000);
  const alarm = (): string | undefined => member.stats.alarms.find(({ kind }) => kind === 'memoryHigh')?.detail;
  return { alarm, claim: { session, secret, epoch: 1 }, cluster, host, idle, member };
}

const closedAt: Record<Stage, readonly string[]> = {
  delay: [],
  evict: ['hoarder'],
  shed: ['idle', 'hoarder'],
  shedHolders: ['holder', 'idle', 'hoarder'],
};

for (const measure of ['heap', 'resident'] as const) {
  test(`as ${measure} memory grows, each stage raises the alarm, and a quiet holder goes last`, async (context) => {
    const { alarm, claim, cluster, host, member } = await setUp(context);
    const { output } = member.admission.pools;
    const [{ total }, restingShare] = [output.limits, host.shares[measure]];
    assert.equal(alarm(), undefined);
    for (const [i, stage] of (Object.keys(memoryStages) as Stage[]).entries()) {
      host.shares[measure] = memoryStages[stage][measure] + (i + 1) / 1_000;
      await cluster.sleep(3_000);
      assert.deepEqual([host.closed, output.limits.total, host.isCapped], [closedAt[stage], total / 4, i > 0], stage);
      assert.match(alarm() ?? '', new RegExp(`Connections closed: ${closedAt[stage].length}$`));
    }

    const returned = new RawClient(member, {}, [claim]);
    host.clients.set('holder', returned);
    const peakShare = host.shares[measure];
    for (const share of [peakShare - 0.02, peakShare]) {
      host.shares[measure] = share;
      await cluster.sleep(35_000);
      assert.notEqual(alarm(), undefined, 'the alarm has cleared although the memory is still full');
    }
    assert.ok(
      member.service.quietHolders.has(returned.client.flow),
      'memory that returns to its peak has closed the holder again',
    );

    host.shares[measure] = restingShare;
    await until(() => alarm() === undefined);
    assert.deepEqual([output.limits.total, host.isCapped], [total, false]);
  });
}

for (const [measure, highShare] of [
  ['heap', memoryStages.delay.heap + 0.005],
  ['resident', memoryStages.evict.resident + 0.005],
] as const) {
  test(`watches have less room only while ${measure} memory is high, and not until the alarm clears`, async (context) => {
    const { alarm, cluster, host, member } = await setUp(context);
    const { output, watches } = member.admission.pools;
    const [outputBytes, watchBytes, restingShare] = [output.limits.total, watches.limits.total, host.shares[measure]];
    // Slow collections are rare, so most samples come between two of them.
    host.collect = async () => cluster.sleep(100).then(() => host.shares.heap);
    for (const episode of ['first', 'second']) {
      host.shares[measure] = highShare;
      await cluster.sleep(3_000);
      for (let ms = 0; ms < 2_000; ms += 100) {
        await cluster.sleep(100);
        assert.equal(watches.limits.total, watchBytes / 4, episode);
      }

      host.shares[measure] = restingShare;
      await cluster.sleep(1_000);
      assert.deepEqual([watches.limits.total, output.limits.total], [watchBytes, outputBytes / 4], episode);
      assert.notEqual(alarm(), undefined);
    }
  });
}

test('resident memory does not wait for a collection, and a jump counts as all of its steps', async (context) => {
  const { cluster, host } = await setUp(context);
  host.collect = async () => new Promise(() => {});
  host.shares.heap = 0.7;
  await cluster.sleep(2_000);
  host.shares.resident = memoryStages.shedHolders.resident + 0.005;
  await cluster.sleep(1_000);
  assert.deepEqual(host.closed, closedAt.shedHolders);
});

test('memory is measured once a second while idle, and more often the less a busy member has left', async (context) => {
  const { cluster, host, idle } = await setUp(context);
  const samplesPerSecond = async (work: () => unknown): Promise<number> => {
    const before = host.samples;
    for (let ms = 0; ms < 5_000; ms += 10) await Promise.all([work(), cluster.sleep(10)]);
    return Math.round((host.samples - before) / 5);
  };
  const ping = (): void => idle.send({ type: 'ping', id: 1 });
  assert.deepEqual([await samplesPerSecond(() => {}), await samplesPerSecond(ping)], [1, 10]);
  host.shares.resident = 0.1;
  assert.ok((await samplesPerSecond(() => {})) > 50);
});

test('memory is measured within a turn that keeps the timer from firing', async (context) => {
  const { cluster, host, idle } = await setUp(context);
  host.shares.resident = memoryStages.evict.resident + 0.005;
  cluster.skip(2_000);
  idle.send({ type: 'ping', id: 1 });
  await Promise.resolve();
  assert.deepEqual(host.closed, closedAt.evict);
});
