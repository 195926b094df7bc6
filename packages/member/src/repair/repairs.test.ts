// Both sides of a repair. The simulator covers crashes and races.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { configurationOf, type MemberId, type RaftStatus } from '@conclave/core';
import type { Membership } from '@conclave/state-machine';
import type { RepairStore } from '@conclave/storage';
import { leadership, stub, stubContext } from '../../testing/stubs.ts';
import type { InternalProposer } from '../component.ts';
import { fakeSignatures } from '../in-memory/fake-signatures.ts';
import { endorsementMessage } from '../peers/endorsements.ts';
import type { Peers } from '../peers/peers.ts';
import type { Replication } from '../replication/replication.ts';
import { DamagedMember } from './damaged-member.ts';
import { decodeRepairAnswer, decodeRepairRequest, encodeRepairAnswer, encodeRepairRequest } from './messages.ts';
import { Repairs } from './repairs.ts';

const damage = { problem: 'bad log', isDiverged: false };
const member = 3 as MemberId;
const binding = new Uint8Array(32);
const urls = { clientUrl: 'ws://new:1', peerUrl: 'ws://new:2' };
const randomBytes = (length: number): Uint8Array => new Uint8Array(length);
const hmac = (): Uint8Array => new Uint8Array(32);

test('a key identifies a member that has moved, but the rejoin secret needs its recorded address', () => {
  const record = { member, ...urls, role: 'voter', key: 'key of 3', joinSecretHash: null } as const;
  const context = stubContext({
    hmac,
    settings: { clusterId: 'test', rejoinSecret: new Uint8Array(32) },
    machine: { lastRepair: null, level: 1, membership: () => stub<Membership>({ members: [record] }) },
  });
  const repairs = new Repairs(
    context,
    stub<Peers>({ membership: { directory: { roster: [] } } }),
    stub<Replication>({}),
    stub<InternalProposer>({}),
  );
  repairs.leadershipChanged(leadership(2));
  const ask = (url: string, proof: Uint8Array | null): string => {
    const request = { ...damage, release: '', peerUrl: 'ws://old:2', obstacle: null, joinSecretHash: null, proof };
    const call = { peer: member, url, key: record.key, binding };
    return decodeRepairAnswer(repairs.answer(encodeRepairRequest(request), call)).outcome;
  };
  assert.equal(ask(urls.peerUrl, null), 'waiting');
  assert.throws(() => ask('ws://old:2', null), /needs the recorded address/);
  assert.throws(() => ask(urls.peerUrl, hmac()), /needs the recorded address/);
});

test('a request that is delayed until the successor has enrolled does not replace that successor', () => {
  const voters = [1, 2, 3] as MemberId[];
  const members = voters.map(
    (id) => ({ member: id, ...urls, role: 'voter', key: `key of ${id}`, joinSecretHash: null }) as const,
  );
  let nowMs = 0;
  const context = stubContext({
    hmac,
    clock: { nowMs: () => nowMs },
    raft: { status: () => stub<RaftStatus>({ configuration: configurationOf(voters) }) },
    settings: { clusterId: 'test', rejoinSecret: new Uint8Array(32) },
    machine: { lastRepair: null, level: 1, membership: () => stub<Membership>({ members }) },
  });
  const repairs = new Repairs(
    context,
    stub<Peers>({ membership: { directory: { roster: [] } } }),
    stub<Replication>({ reports: { lastHeard: () => null }, divergence: { matchedIndex: () => 1 } }),
    stub<InternalProposer>({}),
  );
  repairs.leadershipChanged(leadership(1, {}));
  const request = {
    ...damage,
    release: '',
    peerUrl: urls.peerUrl,
    obstacle: null,
    joinSecretHash: null,
    proof: hmac(),
  };
  const call = { peer: member, url: urls.peerUrl, key: 'key of an empty disk', binding };
  const ask = (): string => decodeRepairAnswer(repairs.answer(encodeRepairRequest(request), call)).outcome;
  nowMs += 3_600_000;
  repairs.membersChanged();
  assert.equal(ask(), 'waiting');
  nowMs += 3_600_000;
  assert.equal(ask(), 'offered');
});

test('no peer can make a member give up its ID while it has a reason to wait', async () => {
  const roster = { clusterId: 'test', member, members: [{ id: 1 as MemberId, ...urls, key: 'key of 1' }] };
  const offer = encodeRepairAnswer({
    ...roster,
    outcome: 'offered',
    obstacle: null,
    proof: null,
    from: member,
    endorsements: [],
    level: 1,
  });
  const givesUpId = async (isEnabled: boolean, obstacle: string | null): Promise<boolean> => {
    let hasMarker = false;
    const store = stub<RepairStore>({
      findObstacle: async () => obstacle,
      saveMarker: async () => void (hasMarker = true),
    });
    const credentials = { roster: { ...roster, joinSecret: null } };
    const damaged = new DamagedMember(
      { damage, marker: null, credentials, isOwnCluster: () => true, peerUrl: '', release: '', isEnabled },
      { ...stubContext(), store, randomBytes },
    );
    void damaged.repair();
    await new Promise(setImmediate);
    damaged.receive(offer, { key: 'key of 1', binding });
    await new Promise(setImmediate);
    return hasMarker;
  };
  assert.equal(await givesUpId(true, null), true);
  assert.equal(await givesUpId(false, null), false);
  assert.equal(await givesUpId(true, 'its disk is full'), false);
});

test('a damaged member recognizes a newer peer only by a chain from a key in its roster', async () => {
  const members = [1, 3].map((id) => ({ id: id as MemberId, ...urls, key: `key of ${id}` }));
  const roster = { clusterId: 'test', member, members, joinSecret: null };
  /** Returns the obstacle in the request after an answer from the last member, which the others have endorsed. */
  const obstacleAfter = async (path: readonly number[], key = `key of ${path.at(-1)}`): Promise<string | null> => {
    const damaged = new DamagedMember(
      {
        damage,
        marker: null,
        credentials: { roster },
        isOwnCluster: () => true,
        peerUrl: '',
        release: '',
        isEnabled: true,
      },
      {
        ...stubContext(),
        ...fakeSignatures(''),
        store: stub<RepairStore>({ findObstacle: async () => null }),
        randomBytes,
      },
    );
    void damaged.repair();
    await new Promise(setImmediate);
    const [first, ...rest] = path.map((id) => ({ member: id, key: `key of ${id}` }));
    const endorsements = rest.map((subject, i) => {
      const signer = rest[i - 1] ?? first ?? assert.fail('the path is empty');
      return { ...signer, signature: fakeSignatures(signer.key).sign(endorsementMessage('test', subject)) };
    });
    const from = path.at(-1) as MemberId;
    const connection = { key, binding };
    const obstacle = (): string | null => decodeRepairRequest(damaged.request(connection)).obstacle;
    assert.match(obstacle() ?? '', /has not recognized this peer/);
    const answer = { ...roster, members: [{ id: from, ...urls, key }], from, endorsements, level: 1 };
    damaged.receive(encodeRepairAnswer({ ...answer, outcome: 'waiting', obstacle: null, proof: null }), connection);
    return obstacle();
  };
  assert.equal(await obstacleAfter([1, 4, 5, 6]), null);
  await assert.rejects(obstacleAfter([1, 4], 'key of a thief'), /does not know the key/);
  for (const path of [
    [4, 5],
    [1, 2],
    [1, 2, 4],
  ])
    await assert.rejects(obstacleAfter(path), /does not know the key/);
});
