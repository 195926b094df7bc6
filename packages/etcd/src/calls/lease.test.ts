// The TTLs that the Lease service reports when the cluster is slow. A scripted member takes virtual time to respond.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Call } from '../call.ts';
import { leaseGrant, leaseKeepAlive } from './lease.ts';

/** Grants a lease and renews it once. Returns both TTLs. Each request to the member takes the next of `delaysMs`. */
async function reportedTtls(TTL: number, delaysMs: number[], turnMs = 0): Promise<unknown[]> {
  let [nowMs, ttlMs] = [0, 0];
  const respond = (reply: object): object => {
    nowMs += delaysMs.shift() ?? assert.fail('an unexpected request');
    return reply;
  };
  const call = {
    cluster: { clusterId: 'test', incarnation: 1 },
    member: { clock: { nowMs: () => nowMs } },
    header: () => ({}),
    keep: () => {},
    inTurn: async (_: number, work: () => void) => {
      nowMs += turnMs;
      work();
    },
    mutate: async (grant: { ttlMs: number }) => {
      ttlMs = grant.ttlMs;
      return respond({ lease: 1 });
    },
    control: async () => respond({ leases: [{ lease: 1, ttlMs }] }),
  } as unknown as Call;
  const granted = (await leaseGrant(call, { ID: 0, TTL })) as { ID: number; TTL: number };
  const renewed = await new Promise<{ TTL: number }>((resolve, end) => {
    const send = (response: object): void => resolve(response as { TTL: number });
    void leaseKeepAlive(call, { send, end }).receive(granted);
  });
  assert.deepEqual(delaysMs, []);
  return [granted.TTL, renewed.TTL];
}

test('prompt responses report the full TTL', async () => {
  assert.deepEqual(await reportedTtls(3, [500, 500]), [3, 3]);
});

test('a slow keepalive reports only the time that is left', async () => {
  assert.deepEqual(await reportedTtls(3, [1, 700]), [3, 2]);
});

test('a keepalive responds in the turn of its client, and that wait counts too', async () => {
  assert.deepEqual(await reportedTtls(3, [1, 1], 700), [3, 2]);
});

test('a slow grant renews its lease before it responds', async () => {
  assert.deepEqual(await reportedTtls(3, [4_000, 1, 1]), [3, 3]);
});

test('a keepalive that took the whole TTL is repeated, but not forever', async () => {
  assert.deepEqual(await reportedTtls(1, [1, 700, 1]), [1, 1]);
  assert.deepEqual(await reportedTtls(1, [1, 700, 700, 700]), [1, 0]);
});
