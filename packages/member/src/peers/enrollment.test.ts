import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberId } from '@conclave/core';
import type { EnrollmentMethod, Member } from '@conclave/member';
import {
  clientUrlOf,
  clientUrls,
  MemberCluster,
  peerUrlOf,
  Random,
  VirtualScheduler,
} from '@conclave/member/in-memory';
import { hashJoinSecret, joinSecretBytes, limits } from '@conclave/protocol';
import type { RepairStore, Roster } from '@conclave/storage';
import { RawClient } from '../../testing/raw-client.ts';
import { stub, stubContext } from '../../testing/stubs.ts';
import { fakeSignatures, fingerprint } from '../in-memory/fake-signatures.ts';
import { DamagedMember } from '../repair/damaged-member.ts';
import { decodeRepairRequest, encodeRepairAnswer } from '../repair/messages.ts';
import { decodeHello } from './handshake.ts';

const joinCrypto = { hash: fingerprint, ...fakeSignatures('') };
const joinSecret = new Uint8Array(joinSecretBytes(2)).fill(4);
const foundingSecret: EnrollmentMethod = { by: 'secret', secret: new Uint8Array(32).fill(1) };
const maxSimulatedMs = 60_000;

/** Three founders that share a secret, in virtual time. */
class Fixture {
  readonly cluster: MemberCluster;
  wallOffsetMs = 0;
  /** Connections, as `from>to`, that lose their frames. */
  readonly lossy = new Set<string>();
  /** Connections that have carried a frame. */
  readonly used = new Set<string>();
  readonly #scheduler = new VirtualScheduler();

  constructor() {
    const scheduler = this.#scheduler;
    const random = new Random(1);
    this.cluster = new MemberCluster(
      {
        clock: { nowMs: () => scheduler.now, wallMs: () => Math.floor(scheduler.now) + this.wallOffsetMs },
        timers: {
          after: (delayMs, run) => {
            const event = scheduler.after(delayMs, run);
            return () => scheduler.cancel(event);
          },
          soon: (run) => void scheduler.after(0, run),
        },
        carry: (path, deliver) => {
          this.used.add(path);
          if (!this.lossy.has(path)) scheduler.after(1, deliver);
        },
        prng: (id) => random.fork(`member ${id}`),
      },
      { urls: clientUrls(3), electionMs: 1_000, heartbeatMs: 100 },
    );
    for (const id of this.cluster.ids) this.cluster.enrollments.set(id, foundingSecret);
  }

  static async start(...ids: readonly number[]): Promise<Fixture> {
    const fixture = new Fixture();
    for (const id of ids) await fixture.cluster.restart(id);
    await fixture.enrolled(ids, ids);
    return fixture;
  }

  member(id: number | null): Member {
    return this.cluster.member(id ?? 0) ?? assert.fail(`member ${id} is not running`);
  }

  async until(condition: () => boolean): Promise<void> {
    while (!condition()) {
      if (!this.#scheduler.step(maxSimulatedMs)) assert.fail(`stuck: ${JSON.stringify(this.cluster.logs.slice(-5))}`);
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  async run<T>(work: Promise<T>): Promise<T> {
    let isDone = false;
    const [result] = await Promise.all([work.finally(() => (isDone = true)), this.until(() => isDone)]);
    return result;
  }

  /** Waits until each of the `observers` has applied the keys of all `members`. */
  async enrolled(members: readonly number[], observers: readonly number[]): Promise<void> {
    await this.until(() => observers.every((by) => members.every((id) => this.member(by).keys.has(id as MemberId))));
  }

  async logged(pattern: RegExp): Promise<void> {
    await this.until(() => this.cluster.logs.some(({ message }) => pattern.test(message)));
  }

  async add(id = 4, secret = joinSecret): Promise<void> {
    await this.until(() => this.cluster.leader !== null);
    const urls = { clientUrl: clientUrlOf(id), peerUrl: peerUrlOf(id) };
    const client = new RawClient(this.member(this.cluster.leader));
    const joinSecretHash = hashJoinSecret(joinCrypto, secret);
    await this.run(client.call({ type: 'memberAdd', name: null, ...urls, joinSecretHash, role: 'voter' }));
  }

  async addLeader(id = 4): Promise<void> {
    await this.add(id);
    await this.cluster.join(id, joinSecret);
    await this.until(() => this.member(id).status.members.at(-1)?.membership === 'voter');
    await this.run(this.member(this.cluster.leader).transferLeadership(id as MemberId));
    await this.until(() => this.cluster.leader === id);
  }

  async replace(member: number, successor: number): Promise<void> {
    await this.addLeader(successor);
    await this.run(new RawClient(this.member(successor)).call({ type: 'memberRole', member, role: 'removed' }));
    await this.until(() => !this.member(successor).keys.has(member as MemberId));
    await this.cluster.kill(member);
  }

  async remove(member: number): Promise<void> {
    const others = this.cluster.ids.filter((id) => id !== member);
    await this.run(
      new RawClient(this.member(this.cluster.leader)).call({ type: 'memberRole', member, role: 'removed' }),
    );
    await this.until(() => others.every((id) => !this.member(id).keys.has(member as MemberId)));
    await this.cluster.kill(member);
  }

  /** Starts a member that still trusts the removed member 1, which tries to enroll with parts of the hello it gets. */
  async joinPastRemoved(id: number, secret: Uint8Array): Promise<void> {
    await this.until(() => this.member(2).status.members.at(-1)?.id === id);
    await this.cluster.join(id, secret);
    const hello = decodeHello(this.member(id).hello(1 as MemberId, { key: 'key-1', binding: secret }));
    const whole = hello.proof ?? assert.fail('the hello has no proof');
    for (const proof of [whole, whole.slice(64), whole.slice(0, 16), hashJoinSecret(joinCrypto, secret)]) {
      for (const key of ['key-1', 'a new key']) {
        const admitted = this.member(2).admit({ ...hello, to: 2 as MemberId, proof }, { key, binding: secret });
        await assert.rejects(admitted, /missing or wrong join token/);
      }
    }
    await this.enrolled([id], [2, id]);
    assert.equal(this.member(2).keys.get(id as MemberId), `key-${id}`);
  }

  /** Starts founder 3, and stops all members once they have admitted it, before its key is committed. */
  async interruptEnrollment(): Promise<void> {
    const leader = this.cluster.leader ?? 0;
    const { lastIndex } = this.member(leader).raft;
    for (const id of this.cluster.ids) this.lossy.add(`${leader}>${id}`);
    await this.cluster.restart(3);
    await this.until(() => this.member(leader).raft.lastIndex > lastIndex);
    await this.cluster.stop();
    this.lossy.clear();
  }
}

test('a founder that starts late is enrolled, even by a leader that has no founding secret', async () => {
  const fixture = await Fixture.start(1, 2);
  await fixture.addLeader();
  await fixture.cluster.restart(3);
  await fixture.enrolled([1, 2, 3, 4], [3, 4]);
  assert.equal(fixture.cluster.leader, 4);
});

test('a member that was down while the leader joined learns its key from another member', async () => {
  const fixture = await Fixture.start(1, 2, 3);
  await fixture.cluster.kill(3);
  await fixture.addLeader();
  await fixture.cluster.restart(3);
  await fixture.enrolled([4], [3]);
  assert.equal(fixture.cluster.leader, 4);
});

test('a join token still works if all members crash before the key is committed', async () => {
  const fixture = await Fixture.start(1, 2, 3);
  const { cluster } = fixture;
  await fixture.add();
  const leader = cluster.leader ?? 0;
  await fixture.until(
    () =>
      fixture.member(leader).raft.configuration.learners.length === 1 &&
      fixture.member(leader).applied === fixture.member(leader).raft.lastIndex,
  );
  const { lastIndex } = fixture.member(leader).raft;
  for (const id of cluster.ids) fixture.lossy.add(`${leader}>${id}`);
  await cluster.join(4, joinSecret);
  await fixture.until(() => fixture.member(leader).raft.lastIndex > lastIndex);
  assert.equal(fixture.member(leader).keys.size, 3);
  await cluster.stop();
  const others = cluster.ids.filter((id) => id !== leader);
  for (const id of others) await cluster.restart(id);
  await fixture.enrolled([4], others);
});

test('a joining member reveals its secret only to the keys in its token, and only until it is enrolled', async () => {
  const fixture = await Fixture.start(1, 2, 3);
  const plainSecret = joinSecret.slice(0, joinSecretBytes(1));
  await fixture.add(4, plainSecret);
  await fixture.cluster.join(4, plainSecret);
  const proofFor = (id: number, key: string): Uint8Array | null =>
    decodeHello(fixture.member(4).hello(id as MemberId, { key, binding: joinSecret })).proof;
  assert.throws(() => proofFor(1, 'stranger'), /different key/);
  assert.throws(() => proofFor(9, 'stranger'), /not recorded/);
  assert.deepEqual(proofFor(1, 'key-1'), plainSecret);
  await fixture.enrolled([4], [4]);
  assert.equal(proofFor(1, 'key-1'), null);
});

test('a removed member that a join token lists cannot enroll with the hello that it receives', async () => {
  const fixture = await Fixture.start(1, 2, 3);
  await fixture.remove(1);
  await fixture.add();
  await fixture.joinPastRemoved(4, joinSecret);
});

for (const [source, rosterLevel, offerLevel] of [
  ['the offer', {}, 2],
  ['its roster, although the offer claims level 1', { level: 2 }, 1],
] as const) {
  test(`a removed member that a repair lists cannot enroll, if the damaged one has level 2 from ${source}`, async () => {
    const fixture = await Fixture.start(1, 2, 3);
    const { cluster } = fixture;
    await fixture.addLeader();
    await fixture.remove(1);
    await cluster.kill(3);
    const members = [{ id: 1 as MemberId, clientUrl: clientUrlOf(1), peerUrl: peerUrlOf(1), key: 'key-1' }];
    const roster = { clusterId: 'test', member: 3 as MemberId, members, joinSecret: null };
    const saved: Roster[] = [];
    const done = async (): Promise<void> => {};
    const store = stub<RepairStore>({
      findObstacle: async () => null,
      saveMarker: done,
      saveRoster: async (granted) => void saved.push(granted),
      keepDamagedFiles: done,
      removeMarker: done,
    });
    const damage = { problem: 'bad log', isDiverged: false };
    const credentials = { roster: { ...roster, ...rosterLevel } };
    const damaged = new DamagedMember(
      { damage, marker: null, credentials, isOwnCluster: () => true, peerUrl: '', release: '', isEnabled: true },
      { ...stubContext(), ...joinCrypto, store, randomBytes: (length) => new Uint8Array(length).fill(7) },
    );
    const repaired = damaged.repair();
    const connection = { key: 'key-1', binding: joinSecret };
    for (const outcome of ['offered', 'granted'] as const) {
      await new Promise(setImmediate);
      const sender = { from: 1 as MemberId, endorsements: [], proof: null, level: offerLevel };
      damaged.receive(encodeRepairAnswer({ ...roster, ...sender, outcome, obstacle: null }), connection);
    }
    await repaired;
    const joinSecretHash = decodeRepairRequest(damaged.request(connection)).joinSecretHash ?? assert.fail('no hash');
    const repair = { type: 'memberRepair', member: 3, successor: 5, joinSecretHash, problem: '' } as const;
    fixture.member(cluster.leader).service.writes.proposer.proposeInternal(() => repair);
    await fixture.joinPastRemoved(5, saved[0]?.joinSecret ?? assert.fail('no roster was saved'));
    assert.equal(saved[0]?.level, 2);
  });
}

test('an unused join token and the founding secret expire after a day', async () => {
  const fixture = await Fixture.start(1, 2);
  await fixture.add();
  fixture.wallOffsetMs = limits.enrollmentMs + 1;
  await fixture.cluster.restart(3);
  await fixture.cluster.join(4, joinSecret);
  for (const id of [3, 4]) await fixture.logged(new RegExp(`member ${id} did not start within a day`));
  assert.deepEqual([...fixture.member(1).keys.keys()], [1, 2]);
});

test('a founder with a wrong secret or none is refused, which does not lock out the real one', async () => {
  const fixture = await Fixture.start(1, 2);
  const { cluster } = fixture;
  for (const method of [{ by: 'secret', secret: joinSecret }, { by: 'network' }] as const) {
    cluster.enrollments.set(3, method);
    await cluster.wipe(3);
    cluster.logs.length = 0;
    await fixture.logged(/member 3 has a missing or wrong founding secret/);
  }
  cluster.enrollments.set(3, foundingSecret);
  await cluster.wipe(3);
  await fixture.enrolled([3], [1, 2, 3]);
});

test('the founding secret does not let a wiped founder back in', async () => {
  const fixture = await Fixture.start(1, 2, 3);
  await fixture.cluster.wipe(3);
  await fixture.logged(/member 3 has a different key than before: was its disk wiped/);
  assert.equal(fixture.member(3).applied, 0);
});

test('a wrong key is blamed on DNS, unless a process with that key has claimed to be the member', async () => {
  const fixture = await Fixture.start(1, 2, 3);
  await fixture.cluster.wipe(3);
  const dial = (key: string) => () => fixture.member(1).hello(3 as MemberId, { key, binding: joinSecret });
  const hello = decodeHello(fixture.member(3).hello(1 as MemberId, { key: 'key-1', binding: joinSecret }));
  assert.throws(dial('new'), /check DNS/);
  await assert.rejects(fixture.member(1).admit(hello, { key: 'new', binding: joinSecret }), /was its disk wiped/);
  assert.throws(dial('new'), /was its disk wiped/);
  assert.throws(dial('another'), /check DNS/);
});

test('founders that crash right after they met can form a majority more than a day later', async () => {
  const fixture = await Fixture.start(1, 2);
  const { cluster } = fixture;
  await fixture.interruptEnrollment();
  fixture.wallOffsetMs = limits.enrollmentMs + 1;
  await cluster.restart(1);
  await fixture.enrolled([1, 2], [1]);
  await cluster.restart(3);
  await fixture.until(() => cluster.leader !== null);
});

test('a founder that still needs the founding secret after a crash asks for it', async () => {
  const fixture = await Fixture.start(1, 2);
  const { cluster } = fixture;
  await fixture.interruptEnrollment();
  cluster.enrollments.set(1, { by: 'none' });
  await cluster.restart(1);
  const connection = { key: 'key-3', binding: joinSecret };
  assert.throws(() => fixture.member(1).hello(3 as MemberId, connection), /restart member 1 with --founding-secret/);
  await cluster.kill(1);
  cluster.enrollments.set(1, foundingSecret);
  for (const id of cluster.ids) await cluster.restart(id);
  await fixture.until(() => cluster.leader !== null);
});

test('a member that missed an enrollment admits the enrolled member after its token has expired', async () => {
  const fixture = await Fixture.start(1, 2, 3);
  const { cluster } = fixture;
  await fixture.add();
  await fixture.until(
    () =>
      fixture.member(3).raft.configuration.learners.length === 1 &&
      fixture.member(3).applied === fixture.member(3).raft.lastIndex,
  );
  await cluster.kill(3);
  await cluster.join(4, joinSecret);
  await fixture.enrolled([4], [4]);
  for (const id of [1, 2]) await cluster.kill(id);
  fixture.wallOffsetMs = limits.enrollmentMs + 1;
  await cluster.restart(3);
  await fixture.until(() => fixture.used.has('3>4'));
  await cluster.restart(1);
  await fixture.enrolled([4], [3]);
});

for (const replacements of [1, 2, 8]) {
  test(`a member that missed ${replacements} replacements forms a majority with the newest member`, async () => {
    const fixture = await Fixture.start(1, 2, 3);
    const { cluster } = fixture;
    await cluster.kill(3);
    let [older, newest] = [1, 2];
    for (let id = 4; id < 4 + replacements; id++) {
      await fixture.replace(older, id);
      [older, newest] = [newest, id];
    }
    await cluster.stop();
    for (const id of [3, newest]) await cluster.restart(id);
    await fixture.enrolled([newest], [3]);
    await fixture.add(4 + replacements);
  });
}

test('founders that crash right after their keys are recorded restart without the founding secret', async () => {
  const fixture = await Fixture.start(1, 2, 3);
  const { cluster } = fixture;
  await cluster.stop();
  for (const id of cluster.ids) {
    cluster.enrollments.set(id, { by: 'none' });
    await cluster.restart(id);
    assert.equal(fixture.member(id).keys.size, 3);
  }
  await fixture.until(() => cluster.leader !== null);
});

test('two founders that never met form a majority without the founding secret', async () => {
  const fixture = await Fixture.start(1, 2);
  const { cluster } = fixture;
  await cluster.kill(2);
  await cluster.restart(3);
  await fixture.enrolled([3], [3]);
  await cluster.stop();
  for (const id of [2, 3]) {
    cluster.enrollments.set(id, { by: 'none' });
    await cluster.restart(id);
  }
  await fixture.enrolled([3], [2]);
});

test('a member that crashes right after a removal still refuses the removed key', async () => {
  const fixture = await Fixture.start(1, 2, 3);
  const connection = { key: 'key-1', binding: joinSecret };
  const hello = decodeHello(fixture.member(1).hello(2 as MemberId, { ...connection, key: 'key-2' }));
  await fixture.replace(1, 4);
  await fixture.until(() => !fixture.member(2).keys.has(1 as MemberId));
  await fixture.cluster.stop();
  await fixture.cluster.restart(2);
  await assert.rejects(fixture.member(2).admit(hello, connection), { verdict: 'removed' });
});
