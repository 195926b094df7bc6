// Both sides of a repair. The simulator covers crashes and races.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberId } from '@conclave/core';
import type { Membership } from '@conclave/state-machine';
import type { RepairStore } from '@conclave/storage';
import { leadership, stub, stubContext, stubMessenger } from '../../testing/stubs.ts';
import type { InternalProposer } from '../leader/internal-proposer.ts';
import type { Peers } from '../peers/peers.ts';
import type { Replication } from '../replication/replication.ts';
import { DamagedMember } from './damaged-member.ts';
import { decodeRepairAnswer, encodeRepairAnswer, encodeRepairRequest } from './messages.ts';
import { Repairs } from './repairs.ts';

const damage = { problem: 'bad log', isDiverged: false };
const member = 3 as MemberId;
const binding = new Uint8Array(32);
const urls = { clientUrl: 'ws://new:1', peerUrl: 'ws://new:2' };
const hmac = (): Uint8Array => new Uint8Array(32);

test('a key identifies a member that has moved, but the rejoin secret needs its recorded address', () => {
  const record = { member, ...urls, role: 'voter', key: 'key of 3', joinSecretHash: null } as const;
  const context = stubContext({
    hmac,
    settings: { clusterId: 'test', rejoinSecret: new Uint8Array(32) },
    machine: { lastRepair: null, membership: () => stub<Membership>({ members: [record] }) },
  });
  const peers = stub<Peers>({ messenger: stubMessenger() });
  const repairs = new Repairs(context, peers, stub<Replication>({}), stub<InternalProposer>({}));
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

test('no peer can make a member give up its ID while it has a reason to wait', async () => {
  const roster = { clusterId: 'test', member, members: [{ id: 1 as MemberId, ...urls, key: 'key of 1' }] };
  const offer = encodeRepairAnswer({ ...roster, outcome: 'offered', obstacle: null, proof: null });
  const givesUpId = async (isEnabled: boolean, obstacle: string | null): Promise<boolean> => {
    let hasMarker = false;
    const store = stub<RepairStore>({
      findObstacle: async () => obstacle,
      saveMarker: async () => void (hasMarker = true),
    });
    const credentials = { roster: { ...roster, joinSecret: null } };
    const damaged = new DamagedMember(
      { damage, marker: null, credentials, isOwnCluster: () => true, peerUrl: '', release: '', isEnabled },
      { ...stubContext(), store, createJoinSecret: () => new Uint8Array(16) },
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
