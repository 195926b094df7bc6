import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { startMembers } from '@conclave/member/testing/cluster.ts';
import { acceptRequest, type DirectRequest } from '../../testing/direct-http.ts';

test('a request keeps its waitMs to within a second without a quorum', async (context) => {
  const cluster = await startMembers(3);
  context.after(() => cluster.stop());
  const { clock } = cluster.world;
  const send = (request: DirectRequest): Promise<{ status: number; body: Record<string, string>; tookMs: number }> =>
    new Promise((resolve) => {
      const startMs = clock.nowMs();
      const exchange = acceptRequest(
        { member: cluster.member(1)!, randomBytes },
        {
          send: ({ body, status }) =>
            resolve({ status, body: JSON.parse(String(body)), tookMs: clock.nowMs() - startMs }),
          close: () => exchange.closed(),
        },
      );
      exchange.receive(request);
    });
  const { body: session } = await send({ method: 'POST', url: '/v1/session', body: { ttlMs: 300_000 } });
  const headers = { 'conclave-session': `${session['secret']}` };
  const acquire = (sequence: number, waitMs: number): ReturnType<typeof send> =>
    send({ method: 'PUT', url: `/v1/locks/${sequence}`, headers, body: { sequence, waitMs } });
  assert.equal((await acquire(1, 1)).status, 200);

  const poll = (url: string): ReturnType<typeof send> =>
    send({ method: 'GET', url: `${url}?seenRevision=0&waitMs=200` });
  const begunEarlier = poll('/v1/keys/a');
  await cluster.sleep(100);
  for (const id of cluster.ids) cluster.isolate(id);
  const responses = await Promise.all([acquire(2, 200), begunEarlier, poll('/v1/keys/a'), poll('/v1/elections/a')]);
  for (const { status, tookMs } of responses) assert.ok(status >= 500 && tookMs <= 1_200, `${status} in ${tookMs} ms`);
  assert.equal(responses[0].body['outcome'], 'unknown');

  const single = acquire(3, 0);
  await cluster.sleep(2_000);
  for (const id of cluster.ids) cluster.rejoin(id);
  assert.equal((await single).status, 200);
  assert.equal((await acquire(2, 200)).status, 200);
});
