import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberId } from '@conclave/core';
import { Directory } from './directory.ts';

const [self, founder, added] = [1, 2, 3] as [MemberId, MemberId, MemberId];
const configuration = {
  voters: [self, founder],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
  leaseReads: false,
};

test('a recorded or announced URL that cannot be parsed is neither dialed nor advertised', () => {
  const configured = { id: founder, name: 'm', clientUrl: 'ws://db:1', peerUrl: 'ws://db:2' };
  const directory = new Directory(self, [configured], configuration);
  const typo = 'ws://10.0.0.256:1';
  const row = { name: 'm', role: 'voter', key: null, endorsements: [], joinSecretHash: null, enrollByMs: 0 } as const;
  const members = [founder, added].map((member) => ({ ...row, member, clientUrl: typo, peerUrl: typo }));
  directory.update(
    { nextMember: 4, changedAt: 1, leaseReads: false, members },
    { ...configuration, voters: [founder] },
    [],
  );
  directory.announce(added, typo);
  assert.deepEqual(directory.members, [
    { ...configured, state: 'voter' },
    { id: added, name: 'm', clientUrl: '', peerUrl: '', state: 'joining' },
  ]);
  assert.deepEqual(
    directory.routes.map(({ urls }) => urls),
    [[configured.peerUrl], []],
  );
});

test('a roster has the leaving members, but no removed one, and gives an address to its newest member', () => {
  const directory = new Directory(self, [], configuration);
  const row = { name: 'm', key: 'key', endorsements: [], joinSecretHash: null, enrollByMs: 0, clientUrl: 'ws://c:1' };
  const roles = ['removed', 'removed', 'removed', 'voter'] as const;
  // Member 4 succeeds member 1. Raft has dropped member 3, but still sends it the news.
  const members = roles.map((role, i) => ({ ...row, member: i + 1, role, peerUrl: `ws://p${i % 3}:1` }));
  directory.update({ nextMember: 5, changedAt: 1, leaseReads: false, members }, configuration, [added]);
  assert.deepEqual(
    [directory.roster.map(({ id }) => id), directory.keys.map(([id]) => id)],
    [
      [2, 4],
      [1, 2, 4],
    ],
  );
});
