import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Acknowledged, configurationOf, type Index, type MemberId, type Term } from '@conclave/core';
import { supportedLevels } from '@conclave/protocol';
import type { LogStore } from '@conclave/storage';
import { initMemoryStorage, MemoryDisk, openMemoryStorage } from '@conclave/storage/memory';
import { stubContext, stubMessenger } from '../../testing/stubs.ts';
import { Directory } from './directory.ts';
import { Enrollment } from './enrollment.ts';
import { decodeHello, encodeHello, PeerHandshake, type PeerHello } from './handshake.ts';

const ids = [1, 2] as MemberId[];
const [self, peer] = ids as [MemberId, MemberId];
const storeUuid = '00000000-0000-4000-8000-000000000002';

function pair(term: number, index: number): Acknowledged {
  return { term: term as Term, index: index as Index };
}

function hello(changes: Partial<PeerHello> = {}): PeerHello {
  return {
    clusterId: 'c',
    memberId: peer,
    to: self,
    storeUuid,
    bootId: 7,
    acknowledged: pair(3, 10),
    minLevel: 1,
    maxLevel: 1,
    peerUrl: 'ws://p2:1',
    proof: null,
    endorsements: [],
    ...changes,
  };
}

async function openLog(): Promise<LogStore> {
  const disk = new MemoryDisk();
  const own = { clusterId: 'c', memberId: self };
  initMemoryStorage(disk, { ...own, storeUuid: '00000000-0000-4000-8000-000000000001', configuration });
  return (await openMemoryStorage(disk, own)).log;
}

const configuration = configurationOf(ids);

function hash(bytes: Uint8Array): Uint8Array {
  return Uint8Array.from(bytes, (byte) => byte ^ 0xff);
}

interface Handshake extends Pick<PeerHandshake, 'witness'> {
  /** By default, the connection uses the sender's own key. */
  admit(hello: PeerHello, key?: string): Promise<void>;
}

const founders = ids.map((id) => ({ id, name: '', clientUrl: '', peerUrl: '' }));

async function createHandshake(
  directory = new Directory(self, founders, configuration),
  level = 1,
): Promise<Handshake> {
  return handshakeFor(await openLog(), directory, level);
}

function handshakeFor(log: LogStore, directory: Directory, level: number): Handshake {
  const settings = { clusterId: 'c', id: self, key: 'key-1', enrollment: { by: 'network' } } as const;
  const context = stubContext({ hash, settings, machine: { level }, store: { log } });
  const handshake = new PeerHandshake(context, directory, new Enrollment(context, directory, stubMessenger()));
  return {
    witness: (...args) => handshake.witness(...args),
    admit: async (sent, key = `key-${sent.memberId}`) => handshake.admit(sent, { key, binding: new Uint8Array(0) }),
  };
}

test('the layout of a hello is frozen, and fields that a later release appends are ignored', () => {
  const sent = hello({ maxLevel: 2, proof: Uint8Array.of(9) });
  const frozen =
    '3ff00000000000004000000000000000000000016340000000000000003ff00000000000000000002430303030303030302d' +
    '303030302d343030302d383030302d303030303030303030303032401c000000000000400800000000000040240000000000' +
    '000000000977733a2f2f70323a3101000000010900000000';
  assert.equal(Buffer.from(encodeHello(sent)).toString('hex'), frozen);
  assert.deepEqual(decodeHello(Uint8Array.from(Buffer.from(`${frozen}0102`, 'hex'))), sent);
});

test('a hello round-trips', () => {
  for (const proof of [null, Uint8Array.of(1, 2)]) {
    assert.deepEqual(decodeHello(encodeHello(hello({ proof }))), hello({ proof }));
  }
});

test("a founder that trusts the network keeps the first key it sees, unless that is another member's", async () => {
  const handshake = await createHandshake();
  await assert.rejects(handshake.admit(hello(), 'key-1'), /uses the key of another member/);
  await handshake.admit(hello());
  await assert.rejects(handshake.admit(hello(), 'other'), /different key/);
});

test('a hello with the wrong cluster, the wrong receiver or an unknown sender is rejected', async () => {
  const handshake = await createHandshake();
  await assert.rejects(handshake.admit(hello({ clusterId: 'd' })), /belongs to another cluster/);
  await assert.rejects(handshake.admit(hello({ to: peer })), /dialed member 2, but reached member 1/);
  await assert.rejects(handshake.admit(hello({ memberId: 9 as MemberId })), /member 9 is not a member/);
});

test('a peer that returns with a different store ID is rejected', async () => {
  const handshake = await createHandshake();
  await handshake.admit(hello());
  const other = '00000000-0000-4000-8000-000000000003';
  await assert.rejects(handshake.admit(hello({ storeUuid: other, bootId: 8 })), /was its disk wiped/);
});

test('a restarted peer that recovered less than it had acknowledged is rejected', async () => {
  const handshake = await createHandshake();
  await handshake.admit(hello());
  handshake.witness(peer, pair(3, 12));
  await assert.rejects(
    handshake.admit(hello({ bootId: 8, acknowledged: pair(3, 11) })),
    /has lost acknowledged entries/,
  );
  await assert.rejects(handshake.admit(hello({ bootId: 8, acknowledged: pair(2, 50) })), { verdict: 'lost' });
  await handshake.admit(hello({ bootId: 8, acknowledged: pair(3, 12) }));
});

test('a later hello of the same process may be older than its acknowledgements', async () => {
  const handshake = await createHandshake();
  await handshake.admit(hello());
  // This acknowledgement overtakes the hello on another channel.
  handshake.witness(peer, pair(3, 12));
  await handshake.admit(hello({ acknowledged: pair(3, 11) }));
});

test('late hellos of dead processes do not get the live process rejected', async () => {
  const handshake = await createHandshake();
  const live = { bootId: 8 };
  await handshake.admit(hello(live));
  for (let dead = 100; dead < 200; dead++) {
    await handshake.admit(hello({ bootId: dead, acknowledged: pair(3, 10 + dead) }));
    handshake.witness(peer, pair(3, 11 + dead));
    await handshake.admit(hello({ ...live, acknowledged: pair(3, 10 + dead) }));
  }
  await assert.rejects(handshake.admit(hello({ bootId: 9 })), { verdict: 'lost' }, 'a new process is still checked');
});

const secret = new Uint8Array(16).fill(5);
const row = {
  name: 'a',
  clientUrl: 'ws://a:1',
  peerUrl: 'ws://a:2',
  joinSecretHash: null,
  enrollByMs: 1,
  endorsements: [],
};
const table = {
  nextMember: 5,
  changedAt: 40,
  leaseReads: false,
  level: 1,
  members: [
    { ...row, member: 1, role: 'voter', key: 'key-1' },
    { ...row, member: 3, role: 'learner', key: null, joinSecretHash: hash(secret) },
    { ...row, member: 4, role: 'removed', key: 'key-4' },
  ],
} as const;

function seeded(counted: readonly number[] = [1]): Directory {
  const directory = new Directory(self, [], configuration);
  directory.update(table, configurationOf(counted as MemberId[]), []);
  return directory;
}

test('a joining member needs its secret, and is admitted once its key is recorded', async () => {
  const directory = seeded();
  const handshake = await createHandshake(directory);
  const joining = { memberId: 3 as MemberId };
  await assert.rejects(handshake.admit(hello(joining)), /missing or wrong join token/);
  await assert.rejects(
    handshake.admit(hello({ ...joining, proof: new Uint8Array(16) })),
    /missing or wrong join token/,
  );
  await assert.rejects(handshake.admit(hello({ ...joining, proof: secret })), /not recorded yet/);
  directory.learnKeys(self, 41, [[joining.memberId, 'key-3']]);
  await assert.rejects(handshake.admit(hello({ ...joining, proof: secret }), 'thief'), /different key/);
  await handshake.admit(hello(joining));
  const other = { storeUuid: '00000000-0000-4000-8000-000000000009', bootId: 8, proof: secret };
  await assert.rejects(handshake.admit(hello({ ...joining, ...other })), /was its disk wiped/);
});

test('the join secret of a repair does not expire', () => {
  const authenticate = (successor: number) => (): void => {
    const context = stubContext({
      hash,
      clock: { wallMs: () => row.enrollByMs + 1 },
      settings: { enrollment: { by: 'none' } },
      machine: { lastRepair: { successor } },
    });
    const joining = hello({ memberId: 3 as MemberId, proof: secret });
    new Enrollment(context, seeded(), stubMessenger()).authenticate(joining, { key: 'key-3', binding: secret });
  };
  assert.throws(authenticate(1), /did not start within a day/);
  assert.throws(authenticate(3), /not recorded yet/);
});

test('a removed member is rejected, even if the table has forgotten it, once it has left the configuration', async () => {
  for (const memberId of [2, 4] as MemberId[]) {
    const handshake = await createHandshake(seeded());
    await assert.rejects(handshake.admit(hello({ memberId })), { verdict: 'removed' });
  }
  await (await createHandshake(seeded([1, 4]))).admit(hello({ memberId: 4 as MemberId }));
});

test('an unknown member is admitted only with the key from the newest table that a peer passed on', async () => {
  const directory = seeded();
  const handshake = await createHandshake(directory);
  const memberId = 5 as MemberId;
  await assert.rejects(handshake.admit(hello({ memberId })), /member 5 is not a member/);
  directory.learnKeys(self, 41, [[memberId, 'key-5']]);
  await assert.rejects(handshake.admit(hello({ memberId }), 'other'), /different key/);
  await handshake.admit(hello({ memberId }));
  directory.learnKeys(self, 42, []);
  directory.learnKeys(self, 41, [[memberId, 'key-5']]);
  await assert.rejects(handshake.admit(hello({ memberId })), /member 5 is not a member/);
});

test('a key that a member passed on stops working when that member is removed', async () => {
  const [stolen, planted] = [4 as MemberId, 9 as MemberId];
  const directory = seeded([self, stolen]);
  const handshake = await createHandshake(directory);
  directory.learnKeys(stolen, 1_000, [[planted, 'key-9']]);
  await handshake.admit(hello({ memberId: planted }));
  directory.announce(planted, 'ws://p9:1');
  directory.learnKeys(planted, 2_000, [[planted, 'key-9']]);
  directory.update(table, configurationOf([self]), []);
  await assert.rejects(handshake.admit(hello({ memberId: planted })), /is not a member/);
  assert.ok(
    directory.routes.every(({ id }) => id !== planted),
    'its connections stay open',
  );
});

test('an endorsed founder cannot pass on keys that outlast the removal of its endorser', () => {
  const [stolen, founder, planted] = [4, 3, 9] as [MemberId, MemberId, MemberId];
  const directory = new Directory(self, [{ id: founder, name: '', clientUrl: '', peerUrl: '' }], configuration);
  directory.update(table, configurationOf([self, stolen]), []);
  directory.learnEndorsedKey(founder, 'key-3', [stolen]);
  const keys = new Map([founder, planted].map((id) => [id, `key-${id}`]));
  for (const changedAt of [41, 42]) directory.learnKeys(founder, changedAt, keys);
  assert.equal(directory.keyOf(planted), 'key-9');
  directory.update(table, configurationOf([self]), []);
  assert.deepEqual([directory.keyOf(founder), directory.keyOf(planted)], [null, null]);
});

test('a member holds no more endorsed keys than a cluster can have members', () => {
  const directory = seeded();
  const accepted = Array.from({ length: 100 }, (_, i) => directory.learnEndorsedKey((5 + i) as MemberId, 'k', [self]));
  assert.equal(accepted.filter(Boolean).length, 41);
});

test('the store IDs of removed members are forgotten, so members can be replaced indefinitely', async () => {
  const log = await openLog();
  const directory = new Directory(self, [], configuration);
  const handshake = handshakeFor(log, directory, 1);
  const present = (id: number): object => ({ ...table.members[0], member: id, key: `key-${id}` });
  for (let id = 2; id < 1_100; id++) {
    directory.update(
      { ...table, nextMember: id + 1, members: [present(1), present(id)] as never },
      configurationOf([self]),
      [],
    );
    await handshake.admit(hello({ memberId: id as MemberId }));
  }
  assert.deepEqual([...log.peerStores.keys()], [1_099]);
  await assert.rejects(handshake.admit(hello({ memberId: 500 as MemberId })), { verdict: 'removed' });
});

test('of two concurrent peers with one member ID, the second is rejected without a fatal error', async () => {
  const handshake = await createHandshake();
  const other = '00000000-0000-4000-8000-000000000003';
  const both = await Promise.allSettled([
    handshake.admit(hello()),
    handshake.admit(hello({ storeUuid: other, bootId: 8 })),
  ]);
  assert.deepEqual(
    both.map(({ status }) => status),
    ['fulfilled', 'rejected'],
  );
  assert.equal(both[1]?.status === 'rejected' && (both[1].reason as Error).name, 'PeerRefusedError');
});

test('a peer that does not support the cluster level is rejected', async () => {
  const handshake = await createHandshake(undefined, 2);
  await assert.rejects(
    handshake.admit(hello({ maxLevel: 1 })),
    /supports up to level 1, but the cluster is at level 2/,
  );
  await handshake.admit(hello({ maxLevel: 2 }));
});

test('a peer is admitted only if the two releases have a level in common', async () => {
  const handshake = await createHandshake();
  const { maxLevel } = supportedLevels;
  await assert.rejects(
    handshake.admit(hello({ minLevel: maxLevel + 1, maxLevel: maxLevel + 2 })),
    /upgrade one release at a time/,
  );
  await handshake.admit(hello({ minLevel: maxLevel, maxLevel: maxLevel + 1 }));
});
