import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Member } from '@conclave/member';
import { startMembers } from '../../testing/cluster.ts';
import { RawClient, someSecret } from '../../testing/raw-client.ts';
import { bounds } from '../settings.ts';

test('a hello that finds no room in time fails with OVERLOADED, so that its client tries again', async (context) => {
  const cluster = await startMembers(1);
  context.after(() => cluster.stop());
  const member = cluster.member(1) as Member;
  const { requests } = member.admission.pools;
  requests.open({ client: 'others', connection: 1 }).add(requests.limits.total);
  const sessions = Array.from({ length: 256 }, (_, i) => ({ session: i + 1, secret: someSecret(), epoch: 1 }));
  const client = new RawClient(member, {}, sessions);
  await cluster.sleep(bounds.helloTimeoutMs + 1);
  assert.equal((await client.wait('goodbye')).error?.code, 'OVERLOADED');
});
