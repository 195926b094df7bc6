import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { MemberId } from '@conclave/core';
import type { Member } from '@conclave/member';
import type { MembershipState, Mutation, Operation } from '@conclave/protocol';
import { startMembers, type VirtualCluster } from '../../testing/cluster.ts';
import { bytes, RawClient, someSecret } from '../../testing/raw-client.ts';
import { until } from '../../testing/until.ts';
import { fingerprint } from '../in-memory/fake-signatures.ts';
import { clientUrlOf, peerUrlOf } from '../in-memory/member-cluster.ts';

/** A cluster with a background writer and operations that change its membership. */
class Fixture {
  readonly cluster: VirtualCluster;
  readonly #stopping = new AbortController();
  #acknowledged: string[] = [];
  #loop: Promise<void> = Promise.resolve();

  static async start(context: TestContext, count: number): Promise<Fixture> {
    const fixture = new Fixture(await startMembers(count));
    context.after(async () => {
      fixture.#stopping.abort();
      await fixture.#loop;
      await fixture.cluster.stop();
    });
    await until(() => fixture.cluster.leader !== null);
    return fixture;
  }

  private constructor(cluster: VirtualCluster) {
    this.cluster = cluster;
  }

  /** Writes through the current leader until `verify` is called. */
  startWriter(): void {
    const write = async (): Promise<void> => {
      for (let i = 0; !this.#stopping.signal.aborted; i++) {
        const key = `k${i}`;
        await this.call({ type: 'put', key: bytes(key), value: bytes(key), lease: null, returnPrevious: false });
        this.#acknowledged.push(key);
        // Without a pause, each second of virtual time would hold thousands of writes.
        await this.cluster.sleep(5);
      }
    };
    this.#loop = write();
    this.#loop.catch(() => {});
  }

  /** Waits for ten more acknowledged writes. */
  async waitForProgress(): Promise<void> {
    const target = this.#acknowledged.length + 10;
    await until(() => this.#acknowledged.length >= target);
  }

  /** Stops the writer, and checks that the given members have every acknowledged write. */
  async verify(ids: readonly number[]): Promise<void> {
    this.#stopping.abort();
    await this.#loop;
    const range = { key: bytes('k'), end: bytes('l') };
    for (const id of ids) {
      const client = new RawClient(this.#member(id));
      const countOptions = { keysOnly: true, countOnly: true, modifiedSince: null } as const;
      const found = await client.call({
        type: 'range',
        range,
        revision: null,
        limit: 0,
        order: 'ascending',
        ...countOptions,
      });
      assert.ok(found.type === 'range');
      assert.equal(found.count, this.#acknowledged.length);
    }
  }

  /** Sends an operation to the current leader, and retries after transient errors. */
  async call(operation: Operation): ReturnType<RawClient['call']> {
    for (;;) {
      await until(() => this.cluster.leader !== null);
      const leader = this.cluster.leader ?? 0;
      const member = this.cluster.member(leader);
      if (member === undefined || member.removed !== null) continue;
      const client = new RawClient(member);
      let isOver = false;
      const isGone = (): boolean => this.cluster.member(leader) !== member || member.removed !== null;
      const removed = until(() => isOver || isGone()).then(() => null);
      try {
        const result = await Promise.race([client.call(operation), removed]);
        if (result !== null) return result;
      } catch (error) {
        if (!/UNAVAILABLE|OUTCOME_UNKNOWN|not recorded yet/.test(String(error))) throw error;
        await this.cluster.sleep(1);
      } finally {
        isOver = true;
        client.close();
      }
    }
  }

  /** Registers a new member and starts it. */
  async add(role: 'voter' | 'learner' = 'voter'): Promise<number> {
    const secret = someSecret().slice(0, 16);
    const joinSecretHash = fingerprint(secret);
    const id = Math.max(...this.cluster.ids) + 1;
    const addresses = { clientUrl: clientUrlOf(id), peerUrl: peerUrlOf(id) };
    const added = await this.call({ type: 'memberAdd', name: null, ...addresses, joinSecretHash, role });
    assert.deepEqual(added, { type: 'memberAdd', member: id });
    await this.cluster.join(id, secret);
    return id;
  }

  async setRole(member: number, role: Extract<Mutation, { type: 'memberRole' }>['role']): Promise<void> {
    await this.call({ type: 'memberRole', member, role });
  }

  /** Waits until all listed members report exactly this configuration. */
  async waitForConfiguration(voters: readonly number[], learners: readonly number[] = []): Promise<void> {
    const expected = JSON.stringify([voters, learners]);
    await until(() =>
      [...voters, ...learners].every((id) => {
        const members = this.cluster.member(id)?.status.members ?? [];
        const idsWith = (membership: MembershipState): number[] =>
          members.filter((row) => row.membership === membership).map((row) => row.id);
        return (
          members.length === voters.length + learners.length &&
          JSON.stringify([idsWith('voter'), idsWith('learner')]) === expected
        );
      }),
    );
  }

  #member(id: number): Member {
    const member = this.cluster.member(id);
    if (member === undefined) throw new Error(`member ${id} does not run`);
    return member;
  }
}

test('a cluster grows from one member to five and shrinks to three under load, removing its first leader', async (context) => {
  const fixture = await Fixture.start(context, 1);
  await fixture.waitForConfiguration([1]);
  fixture.startWriter();
  await fixture.add();
  await fixture.add();
  await fixture.waitForConfiguration([1, 2, 3]);
  await fixture.waitForProgress();
  await fixture.add();
  await fixture.add();
  await fixture.waitForConfiguration([1, 2, 3, 4, 5]);
  await fixture.waitForProgress();
  await fixture.setRole(1, 'removed');
  await fixture.setRole(2, 'removed');
  await fixture.waitForConfiguration([3, 4, 5]);
  await fixture.waitForProgress();
  await fixture.verify([3, 4, 5]);
});

test('one member is replaced by another while clients write', async (context) => {
  const fixture = await Fixture.start(context, 3);
  fixture.startWriter();
  const next = await fixture.add();
  await fixture.waitForConfiguration([1, 2, 3, next]);
  await fixture.cluster.kill(2);
  await fixture.setRole(2, 'removed');
  await fixture.waitForConfiguration([1, 3, next]);
  await fixture.waitForProgress();
  await fixture.verify([1, 3, next]);
});

test('the next leader completes a membership change if the leader is killed partway through', async (context) => {
  const fixture = await Fixture.start(context, 3);
  fixture.startWriter();
  for (const step of ['added', 'joint']) {
    const before = fixture.cluster.ids.filter((id) => fixture.cluster.member(id) !== undefined);
    const next = await fixture.add();
    const leader = fixture.cluster.leader ?? 0;
    const hasPromotionStarted = (): boolean => {
      const { voters, votersOutgoing } = (fixture.cluster.member(leader) as Member).raft.configuration;
      return votersOutgoing.length > 0 || voters.includes(next as MemberId);
    };
    if (step === 'joint') while (!hasPromotionStarted()) await fixture.cluster.virtualTime.nextEvent();
    await fixture.cluster.kill(leader);
    await fixture.cluster.restart(leader);
    await fixture.waitForConfiguration([...before, next]);
    await fixture.waitForProgress();
  }
  await fixture.verify([1, 2, 3, 4, 5]);
});

test('a learner can be promoted to voter and demoted again', async (context) => {
  const fixture = await Fixture.start(context, 1);
  const id = await fixture.add('learner');
  await fixture.waitForConfiguration([1], [id]);
  assert.equal(fixture.cluster.member(1)?.status.members.find((row) => row.id === id)?.role, 'learner');
  await fixture.setRole(id, 'voter');
  await fixture.waitForConfiguration([1, id]);
  await fixture.setRole(id, 'learner');
  await fixture.waitForConfiguration([1], [id]);
});

test('the removal of a voter waits until a majority of the remaining voters is reachable', async (context) => {
  const fixture = await Fixture.start(context, 3);
  await fixture.waitForConfiguration([1, 2, 3]);
  const leader = fixture.cluster.leader ?? 0;
  const [live = 0, dead = 0] = fixture.cluster.ids.filter((id) => id !== leader);
  await fixture.cluster.kill(dead);
  await until(() => fixture.cluster.member(leader)?.raft.peers.find(({ id }) => id === dead)?.state === 'probe');
  // A client's request would be refused.
  const { writes } = (fixture.cluster.member(leader) as Member).service;
  writes.proposer.proposeInternal(() => ({ type: 'memberRole', member: live, role: 'removed' }));
  await until(
    () => fixture.cluster.member(leader)?.status.members.some(({ membership }) => membership === 'leaving') === true,
  );
  await fixture.call({ type: 'put', key: bytes('x'), value: bytes('x'), lease: null, returnPrevious: false });
  const { configuration } = (fixture.cluster.member(leader) as Member).raft;
  assert.deepEqual(configuration.voters, [1, 2, 3]);
  await fixture.cluster.restart(dead);
  await fixture.waitForConfiguration([leader, dead].toSorted((a, b) => a - b));
});

test('a removed member redirects its clients and causes no election', async (context) => {
  const fixture = await Fixture.start(context, 3);
  await fixture.waitForConfiguration([1, 2, 3]);
  const leader = fixture.cluster.leader ?? 0;
  const removed = fixture.cluster.ids.find((id) => id !== leader) ?? 0;
  const member = fixture.cluster.member(removed) as Member;
  const client = new RawClient(member);
  await client.wait('welcome');
  await fixture.setRole(removed, 'removed');
  const { error } = await client.wait('goodbye');
  assert.match(error.message, /was removed from the cluster: its members are at ws:/);
  const notified = client.received.findLast((message) => message.type === 'membersChanged');
  assert.deepEqual(
    notified?.type === 'membersChanged' ? notified.members.map(({ id }) => id) : [],
    fixture.cluster.ids.filter((id) => id !== removed),
  );
  assert.match((await new RawClient(member).wait('goodbye')).error.message, /was removed/);
  const { term } = (fixture.cluster.member(leader) as Member).raft;
  await fixture.waitForConfiguration(fixture.cluster.ids.filter((id) => id !== removed));
  await fixture.call({ type: 'put', key: bytes('x'), value: bytes('x'), lease: null, returnPrevious: false });
  assert.equal((fixture.cluster.member(leader) as Member).raft.term, term);
});

test('a leader change is not broadcast to clients', async (context) => {
  const fixture = await Fixture.start(context, 3);
  await fixture.waitForConfiguration([1, 2, 3]);
  // Members announce the founding of the cluster once.
  await fixture.cluster.sleep(2_000);
  const leader = fixture.cluster.leader ?? 0;
  const clients = fixture.cluster.ids.map((id) => new RawClient(fixture.cluster.member(id) as Member));
  for (const client of clients) await client.wait('welcome');
  await fixture.cluster.member(leader)?.transferLeadership(null);
  await until(() => ![null, leader].includes(fixture.cluster.leader));
  // Any notification about the election would arrive before these responses.
  for (const client of clients)
    await client.call({ type: 'put', key: bytes('x'), value: bytes('x'), lease: null, returnPrevious: false });
  const notified = clients.flatMap(({ received }) => received.map(({ type }) => type));
  assert.ok(!notified.includes('membersChanged'), notified.join());
});

test('a leader transfers leadership before it is removed', async (context) => {
  const fixture = await Fixture.start(context, 3);
  await fixture.waitForConfiguration([1, 2, 3]);
  const removed = fixture.cluster.leader ?? 0;
  const member = fixture.cluster.member(removed) as Member;
  const roles: string[] = [];
  const observe = async (): Promise<void> => {
    while (member.removed === null) {
      const { configuration, role } = member.raft;
      if (configuration.votersOutgoing.length > 0) roles.push(role);
      await fixture.cluster.virtualTime.nextEvent();
    }
  };
  await Promise.all([observe(), fixture.setRole(removed, 'removed')]);
  assert.ok(roles.length > 0, 'the joint configuration was not seen');
  assert.ok(!roles.includes('leader'), 'it led the change');
  await fixture.waitForConfiguration(fixture.cluster.ids.filter((id) => id !== removed));
});

test('a member that was removed while it was down learns of that when it restarts', async (context) => {
  const fixture = await Fixture.start(context, 3);
  await fixture.waitForConfiguration([1, 2, 3]);
  const removed = fixture.cluster.ids.find((id) => id !== fixture.cluster.leader) ?? 0;
  await fixture.cluster.kill(removed);
  await fixture.setRole(removed, 'removed');
  await fixture.waitForConfiguration(fixture.cluster.ids.filter((id) => id !== removed));
  await fixture.cluster.restart(removed);
  await until(() => fixture.cluster.member(removed)?.removed !== null);
  assert.match(fixture.cluster.member(removed)?.removed ?? '', /says that this member was removed from the cluster/);
});

test('peers reject a member with a wiped disk, and a new member with a wrong join token', async (context) => {
  const fixture = await Fixture.start(context, 3);
  const id = await fixture.add();
  await fixture.waitForConfiguration([1, 2, 3, id]);
  await fixture.cluster.wipe(id);
  const countRejectingPeers = (reason: RegExp): number =>
    new Set(fixture.cluster.logs.filter(({ message }) => reason.test(message)).map(({ by }) => by)).size;
  await until(() => countRejectingPeers(/was its disk wiped/) === 3);
  const next = Math.max(...fixture.cluster.ids) + 1;
  const addresses = { clientUrl: clientUrlOf(next), peerUrl: peerUrlOf(next) };
  const joinSecretHash = new Uint8Array(32);
  await fixture.call({ type: 'memberAdd', name: null, ...addresses, joinSecretHash, role: 'voter' });
  await fixture.cluster.join(next, new Uint8Array(16));
  await until(() => countRejectingPeers(/missing or wrong join token/) === 3);
});

test('lease reads are turned on and off for the cluster as a whole', async (context) => {
  const fixture = await Fixture.start(context, 3);
  for (const leaseReads of [true, false]) {
    await fixture.call({ type: 'clusterSet', leaseReads });
    await until(() =>
      fixture.cluster.ids.every((id) => fixture.cluster.member(id)?.raft.configuration.leaseReads === leaseReads),
    );
  }
});
