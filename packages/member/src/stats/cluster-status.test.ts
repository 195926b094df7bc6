import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits, wireLimits } from '@conclave/protocol';
import { startMembers } from '../../testing/cluster.ts';
import { RawClient } from '../../testing/raw-client.ts';
import { until } from '../../testing/until.ts';
import type { Member } from '../member.ts';

test('the status fits into its message while many removed learners linger', async (context) => {
  // Removed members linger for two election timeouts.
  const cluster = await startMembers(1, undefined, { electionMs: 20_000 });
  context.after(async () => cluster.stop());
  const member = cluster.member(1) as Member;
  const client = new RawClient(member);
  // A new leader records the founders and their keys before it accepts membership changes.
  await until(() => member.keys.size > 0);
  const learner = { type: 'memberAdd', name: null, joinSecretHash: new Uint8Array(32), role: 'learner' } as const;
  const urls = { clientUrl: 'ws://learner:1', peerUrl: 'ws://learner:2' };
  for (let id = 2; id < 2 + wireLimits.maxMembers + limits.maxVoters; id++) {
    await client.call({ ...learner, ...urls });
    await until(() => member.status.members.some((row) => row.id === id && row.membership === 'learner'));
    await client.call({ type: 'memberRole', member: id, role: 'removed' });
  }
  const response = await client.request((id) => ({ type: 'statusRequest', id }));
  assert.equal(response.type === 'status' && response.status.members[0]?.role, 'leader');
});
