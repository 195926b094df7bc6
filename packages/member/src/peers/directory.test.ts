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
  directory.update({ nextMember: 4, changedAt: 1, leaseReads: false, members }, []);
  directory.announce(added, typo);
  assert.deepEqual(directory.members, [configured, { id: added, name: 'm', clientUrl: '', peerUrl: '' }]);
  assert.deepEqual(
    directory.routes.map(({ urls }) => urls),
    [[configured.peerUrl], []],
  );
});
