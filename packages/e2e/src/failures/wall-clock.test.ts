import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { connect } from '@conclave/client';
import type { Child } from '@conclave/harness/processes/child';
import { outlastTtl } from '@conclave/harness/processes/outlast-ttl';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { Contest } from '@conclave/harness/workers/contest';
import { RecordedLoad } from '@conclave/harness/workers/recorded-load';

const timeout = 120_000;
const ttlMs = 2_000;
const hourMs = 3_600_000;
const writes = 100;

const shim = pathToFileURL(join(import.meta.dirname, 'wall-clock.mjs')).href;

/** An adjustable wall clock for the processes that are started with `env`. */
class WallClock {
  readonly #file: string;
  readonly env: Readonly<Record<string, string>>;

  constructor(directory: string, name: string) {
    this.#file = join(directory, name);
    writeFileSync(this.#file, '0');
    this.env = { CONCLAVE_TEST_WALL_CLOCK: this.#file, NODE_OPTIONS: `--import ${shim}` };
  }

  async set(aheadMs: number, ...processes: readonly Child[]): Promise<void> {
    writeFileSync(this.#file, `${aheadMs}`);
    for (const child of processes) child.signal('SIGUSR2');
    for (const child of processes) await child.line(new RegExp(`^wall clock ahead by ${aheadMs}$`), waitTimeoutMs);
  }
}

test('wall-clock jumps on members and clients neither expire nor extend a lock', {
  timeout,
}, async () => {
  using directory = temporaryDirectory();
  const [members, clients] = ['members', 'clients'].map((name) => new WallClock(directory.path, name)) as [
    WallClock,
    WallClock,
  ];
  await using cluster = await ProcessCluster.start({ env: members.env });
  await using load = await RecordedLoad.start(cluster);
  await using contest = await Contest.start(cluster, { kind: 'lock', subject: 'job', ttlMs });
  await using client = await connect({ endpoints: cluster.endpoints });
  const first = contest.startWorker('first', { env: clients.env });
  const fence = await first.waitForUse();
  const second = contest.startWorker('second', { env: clients.env });
  await contest.waitForQueue(1);
  const everyMember = cluster.ids.map((id) => cluster.member(id));
  const leader = cluster.member(await cluster.leader());
  for (const [memberMs, clientMs] of [
    [hourMs, -hourMs],
    [-hourMs, hourMs],
  ] as const) {
    await members.set(memberMs, ...everyMember);
    await clients.set(clientMs, first.child, second.child);
    // Move the leader's clock further, so that the members disagree too.
    await members.set(3 * memberMs, leader);
    await outlastTtl(client, ttlMs);
    await load.waitForWrites(writes);
    assert.deepEqual([first.isHolder, first.fences, second.fences], [true, [fence], []]);
  }
  await first.kill();
  assert.ok((await second.waitForUse()) > fence);
  await contest.verify();
  await load.verify();
});
