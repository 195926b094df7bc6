// Upgrades of a cluster in virtual time. The simulator adds faults and races, and `e2e` runs two real builds.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { LevelRange, Result } from '@conclave/protocol';
import { VirtualCluster } from '../../testing/cluster.ts';
import { put, RawClient } from '../../testing/raw-client.ts';
import { clientUrlOf, clientUrls, peerUrlOf } from '../in-memory/index.ts';

const older: LevelRange = { minLevel: 1, maxLevel: 1 };
const newer: LevelRange = { minLevel: 1, maxLevel: 2 };
/** Covers an election, and the expiry of a report. */
const settleMs = 4_000;
const dayMs = 86_400_000;

class Fixture {
  readonly cluster: VirtualCluster;

  private constructor(count: number) {
    this.cluster = new VirtualCluster(clientUrls(count), { heartbeatMs: 200, electionMs: 800 });
  }

  /** Founds a cluster with these releases. A founder with `null` is not started. */
  static async found(context: TestContext, ...releases: (LevelRange | null)[]): Promise<Fixture> {
    const fixture = new Fixture(releases.length);
    context.after(() => fixture.cluster.stop());
    for (const [index, release] of releases.entries()) if (release !== null) await fixture.#start(index + 1, release);
    await fixture.settle();
    return fixture;
  }

  get levels(): (number | undefined)[] {
    return this.cluster.ids.map((id) => this.cluster.member(id)?.status.level);
  }

  async settle(): Promise<void> {
    await this.cluster.sleep(settleMs);
  }

  async install(release: LevelRange, ...ids: number[]): Promise<void> {
    for (const id of ids) await this.#start(id, release);
    await this.settle();
  }

  async #start(id: number, release: LevelRange): Promise<void> {
    await this.cluster.kill(id);
    this.cluster.levels.set(id, release);
    await this.cluster.restart(id);
  }

  async connect(id = 1): Promise<RawClient> {
    const client = new RawClient(this.cluster.member(id)!);
    await client.wait('welcome');
    return client;
  }

  async finalize(level: number, through = 1): Promise<Result> {
    return (await this.connect(through)).call({ type: 'clusterLevel', level });
  }
}

test('an upgrade can be rolled back until it is finalized', async (context) => {
  const fixture = await Fixture.found(context, older, older, older);
  await fixture.install(newer, 1, 2, 3);
  await (await fixture.connect()).call(put('k', 'v'));
  assert.deepEqual(fixture.levels, [1, 1, 1]);
  await fixture.install(older, 1, 2, 3);

  await fixture.install(newer, 1, 2, 3);
  assert.deepEqual(await fixture.finalize(2), { type: 'clusterLevel', changed: true });
  assert.deepEqual(await fixture.finalize(2), { type: 'clusterLevel', changed: false });
  await fixture.settle();
  assert.deepEqual(fixture.levels, [2, 2, 2]);
  await assert.rejects(fixture.install(older, 3), /the cluster is at level 2, but this release supports up to level 1/);
});

test('finalizing is refused through any member while one is old, down or not started yet', async (context) => {
  const fixture = await Fixture.found(context, newer, newer, older);
  for (const through of fixture.cluster.ids)
    await assert.rejects(fixture.finalize(2, through), /UNSUPPORTED_VERSION member 3 supports up to level 1/);

  await fixture.install(newer, 3);
  await fixture.cluster.kill(3);
  await fixture.settle();
  await assert.rejects(fixture.finalize(2), /member 3 is unreachable/);

  await fixture.install(newer, 3);
  const client = await fixture.connect();
  const address = { name: null, clientUrl: clientUrlOf(4), peerUrl: peerUrlOf(4) };
  await client.call({ type: 'memberAdd', ...address, joinSecretHash: new Uint8Array(32), role: 'learner' });
  await fixture.settle();
  await assert.rejects(fixture.finalize(2), /member 4 is unreachable/);

  await client.call({ type: 'memberRole', member: 4, role: 'removed' });
  await fixture.settle();
  assert.deepEqual(await fixture.finalize(2), { type: 'clusterLevel', changed: true });
});

test('no encoding of the request gets a level past the leader that would stop every member', async (context) => {
  const client = await (await Fixture.found(context, newer)).connect();
  // MessagePack has wider forms of the array header and of the tag.
  for (const hex of ['9212cdffff', 'dc000212cdffff', '92cc12cdffff']) {
    const request = { identity: { by: 'none' }, reason: null, emergency: null, deadlineMs: null } as const;
    const response = await client.request((id) => ({
      type: 'mutate',
      id,
      ...request,
      operation: Buffer.from(hex, 'hex'),
    }));
    assert.equal(response.type, 'error', hex);
  }
});

test('a new cluster starts at the highest level that its running founders support', async (context) => {
  assert.deepEqual((await Fixture.found(context, newer, newer, newer)).levels, [2, 2, 2]);
  assert.deepEqual((await Fixture.found(context, newer, older, newer)).levels, [1, 1, 1]);
  const fixture = await Fixture.found(context, newer, newer, null);
  await fixture.install(older, 3);
  assert.ok(
    fixture.cluster.logs.some(({ message }) => message.startsWith('member 3 supports up to level 1')),
    'the late founder was not refused',
  );
  await fixture.install(newer, 3);
  assert.deepEqual(fixture.levels, [2, 2, 2]);
});

test('an alarm reminds of an upgrade that was not finalized within seven days', async (context) => {
  const fixture = await Fixture.found(context, older);
  await fixture.install(newer, 1);
  const alarmsAfter = async (days: number): Promise<string[]> => {
    fixture.cluster.skip(days * dayMs);
    await fixture.settle();
    return fixture.cluster.member(1)!.stats.alarms.map(({ detail, kind }) => `${kind}: ${detail}`);
  };
  assert.deepEqual(await alarmsAfter(6), []);
  assert.deepEqual(await alarmsAfter(1), [
    'upgradePending: it has supported level 2 for 7 days, but the cluster is at level 1',
  ]);
  await fixture.finalize(2);
  assert.deepEqual(await alarmsAfter(1), []);
});
