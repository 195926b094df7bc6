// Counts the work of common requests in the recommended setup: three members, TLS and a token without admin rights.
// Heartbeats and a slow machine can only add to a count, so each is the lowest of many attempts.
import assert from 'node:assert/strict';
import { createHook, executionAsyncId } from 'node:async_hooks';
import { open } from 'node:fs/promises';
import { after, mock, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@conclave/client';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { ClientConnection } from '@conclave/member/src/gateway/connection.ts';
import { Replication } from '@conclave/member/src/replication/replication.ts';
import { until } from '@conclave/member/testing/until.ts';

const attempts = 100;

/** Callbacks of the whole process, by the type of their resource. */
const callbacks = { Immediate: 0, Timeout: 0 };
const types = new Map<number, keyof typeof callbacks>();
createHook({
  init: (id, type) => void ((type === 'Immediate' || type === 'Timeout') && types.set(id, type)),
  before: (id) => void (types.has(id) && callbacks[types.get(id)!]++),
}).enable();

const cluster = await SecureCluster.start({ members: 3, member: { electionMs: 3_000 } });
const members = [1, 2, 3].map((id) => cluster.member(id).member);
const leaderIndex = members.findIndex(({ raft }) => raft.role === 'leader');
const leader = members[leaderIndex]!;
const credentials = await cluster.tokenFor('shop', 'keys read,write *', 'locks read,hold *');
await cluster.admin.close();
const client = await connect({ endpoints: [cluster.endpoints[leaderIndex]!], ca: cluster.ca, credentials });
after(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

const file = await open(import.meta.filename);
const fileSyncs = mock.method(Object.getPrototypeOf(file) as typeof file, 'datasync').mock;
await file.close();
const requestFrames = mock.method(ClientConnection.prototype, 'receive').mock;
const peerFrames = members.map((member) => mock.method(member, 'receivePeer').mock);

let deferredSteps = 0;
// oxlint-disable-next-line typescript/unbound-method -- it is called with its `this` below
const { beginTurn } = Replication.prototype;
mock.method(Replication.prototype, 'beginTurn', function (this: Replication) {
  if (types.has(executionAsyncId())) deferredSteps++;
  beginTurn.call(this);
});

const counters = {
  /** Those of the leader's log, and of any other file. */
  syncs: () => leader.stats.meters.syncs.count + fileSyncs.callCount(),
  requestFrames: () => requestFrames.callCount(),
  peerFrames: () => peerFrames.reduce((sum, frames) => sum + frames.callCount(), 0),
  /** Work that any member or the client has deferred to a later turn of the event loop. */
  turns: () => callbacks.Immediate,
  /** Steps of Raft that waited for a later turn or a timer, instead of following their input at once. */
  deferredSteps: () => deferredSteps,
};
type Cost = Record<keyof typeof counters, number>;

/** Waits until every member has applied every entry. */
async function settle(): Promise<void> {
  await until(() => members.every(({ applied }) => applied === leader.applied));
  await sleep(5);
}

async function assertCostsAtMost(limit: Cost, request: () => Promise<unknown>): Promise<void> {
  const names = Object.keys(counters) as (keyof Cost)[];
  let costs = names.map(() => Number.POSITIVE_INFINITY);
  const findExcess = (): string[] => names.flatMap((name, i) => (costs[i]! > limit[name] ? `${costs[i]} ${name}` : []));
  for (let attempt = 0; attempt < attempts && findExcess().length > 0; attempt++) {
    await settle();
    const before = names.map((name) => counters[name]());
    await request();
    costs = names.map((name, i) => Math.min(costs[i]!, counters[name]() - before[i]!));
  }
  assert.deepEqual(findExcess(), [], `the limits are ${JSON.stringify(limit)}, but it took ${findExcess().join(', ')}`);
}

test('a lock takes one round of replication', async () => {
  let order = 0;
  await assertCostsAtMost({ syncs: 1, requestFrames: 1, peerFrames: 4, turns: 20, deferredSteps: 1 }, async () =>
    client.lock(`orders/${order++}`),
  );
});

test('a put takes one round of replication', async () => {
  await assertCostsAtMost({ syncs: 1, requestFrames: 1, peerFrames: 4, turns: 20, deferredSteps: 1 }, async () =>
    client.put('key', 'value'),
  );
});

test('a list of 1 MB takes no sync, and few turns', async () => {
  await Promise.all(Array.from({ length: 500 }, async (_, i) => client.put(`list/${i}`, new Uint8Array(2_000))));
  await assertCostsAtMost({ syncs: 0, requestFrames: 1, peerFrames: 4, turns: 30, deferredSteps: 2 }, async () => {
    for await (const _ of client.list({ prefix: 'list/' }));
  });
});

test('an idle cluster with held locks and a watch fires few timers', async () => {
  await using _watch = await client.watch('key');
  let perSecond = 0;
  // The samplers of memory take a few seconds to slow down.
  const isQuiet = async (): Promise<boolean> => {
    const [before, startedMs] = [callbacks.Timeout, performance.now()];
    await sleep(2_000);
    perSecond = (1_000 * (callbacks.Timeout - before)) / (performance.now() - startedMs);
    return perSecond <= 75;
  };
  await until(isQuiet, () => `three members and a client fire ${perSecond} timers per second`);
});
