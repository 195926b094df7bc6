import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Input } from '@conclave/core';
import type { Member, MemberId } from '@conclave/member';
import type { MemberCluster } from '@conclave/member/in-memory';
import { startMembers } from '../../testing/cluster.ts';
import { put, RawClient } from '../../testing/raw-client.ts';
import { idleDriver, leadership, stubContext, stubMessenger } from '../../testing/stubs.ts';
import { until } from '../../testing/until.ts';
import type { PeerMessage } from '../peers/messages.ts';
import { LeaderTransfers } from './leader-transfers.ts';

async function startCluster(context: TestContext): Promise<MemberCluster> {
  const cluster = await startMembers();
  context.after(() => cluster.stop());
  await until(() => cluster.leader !== null);
  return cluster;
}

test('leadership is transferred under load without failing a write', async (context) => {
  const cluster = await startCluster(context);
  const clients = cluster.ids.map((id) => new RawClient(cluster.member(id) as Member));
  for (const client of clients) await client.wait('welcome');
  await clients[0]?.call(put('warm', 'up'));
  const load = { isOver: false };
  const loads = clients.map(async (client, i) => {
    let revision = 0;
    while (!load.isOver) {
      const result = await client.call(put(`k/${i}`, 'v'));
      assert.ok(result.type === 'put' && result.revision > revision);
      revision = result.revision;
    }
  });
  for (let time = 0; time < 5; time++) {
    const from = cluster.leader ?? 0;
    const to = cluster.ids.find((id) => id !== from) as MemberId;
    await cluster.member(from)?.transferLeadership(time % 2 === 0 ? to : null);
    await until(() => cluster.leader !== null);
    if (time % 2 === 0) assert.equal(cluster.leader, to);
    else assert.notEqual(cluster.leader, from);
  }
  load.isOver = true;
  await Promise.all(loads);
});

test('a failed transfer reports its reason, and the leader continues', async (context) => {
  const cluster = await startCluster(context);
  const leader = cluster.member(cluster.leader ?? 0) as Member;
  const other = cluster.ids.find((id) => id !== cluster.leader) as MemberId;
  await assert.rejects(leader.transferLeadership(9 as MemberId), { reason: 'invalid-target' });
  const follower = cluster.member(other) as Member;
  await assert.rejects(follower.transferLeadership(null), { reason: 'not-leader' });
  cluster.isolate(other);
  const client = new RawClient(leader);
  await client.wait('welcome');
  await client.call(put('k', 'v'));
  const transfer = assert.rejects(leader.transferLeadership(other), { reason: 'target-unreachable' });
  // This write waits, and is proposed after the transfer has failed.
  await client.call(put('k', 'w'));
  await transfer;
  assert.equal(leader.raft.role, 'leader');
});

/** Creates the transfers of the leader or of a follower of member 2, and records inputs, messages and timers. */
function setUp(isLeader: boolean): {
  readonly transfers: LeaderTransfers;
  readonly pushed: Input[];
  readonly sent: PeerMessage[];
  readonly timers: Set<() => void>;
} {
  const pushed: Input[] = [];
  const sent: PeerMessage[] = [];
  const timers = new Set<() => void>();
  const context = stubContext({
    timers: {
      after: (_delayMs, run) => {
        timers.add(run);
        return () => timers.delete(run);
      },
      soon: (run) => run(),
    },
  });
  const driver = { ...idleDriver, push: (input: Input) => pushed.push(input) };
  const transfers = new LeaderTransfers(
    context,
    driver,
    stubMessenger((message) => sent.push(message)),
  );
  transfers.leadershipChanged(isLeader ? leadership(1, {}) : leadership(2));
  return { transfers, pushed, sent, timers };
}

test('stopping fails local transfers, forwarded ones, and those that wait for the new leader', async () => {
  const own = setUp(true);
  const ended = own.transfers.begin(2 as MemberId, 'requested');
  assert.equal(own.pushed.length, 1);
  own.transfers.stop();
  await assert.rejects(ended, { name: 'TransferError', reason: 'not-leader' });
  await assert.rejects(own.transfers.begin(null, 'requested'), { reason: 'not-leader' });
  assert.equal(own.pushed.length, 1, 'no transfer starts after the stop');

  const forwarded = setUp(false);
  const pending = forwarded.transfers.request(null);
  assert.deepEqual([forwarded.sent.map(({ type }) => type), forwarded.timers.size], [['transferRequest'], 1]);
  forwarded.transfers.stop();
  await assert.rejects(pending, { reason: 'not-leader' });
  await assert.rejects(forwarded.transfers.request(null), { reason: 'not-leader' });
  assert.equal(forwarded.timers.size, 0, 'a timer would keep the process alive');

  const awaiting = setUp(true);
  const successor = awaiting.transfers.request(null);
  awaiting.transfers.completed(1);
  await new Promise((resolve) => setImmediate(resolve));
  awaiting.transfers.stop();
  await assert.rejects(successor, { reason: 'not-leader' });
});

test('a forwarded transfer without a response ends with the next leader or times out', async () => {
  const succeeded = setUp(false);
  const successor = succeeded.transfers.request(null);
  succeeded.transfers.leadershipChanged(leadership(null));
  succeeded.transfers.leadershipChanged(leadership(3));
  assert.equal(await successor, 3);
  assert.equal(succeeded.timers.size, 0);

  const silent = setUp(false);
  const pending = silent.transfers.request(null);
  silent.transfers.leadershipChanged(leadership(null));
  for (const fire of silent.timers) fire();
  await assert.rejects(pending, { reason: 'transfer-timeout' });
});

test('a transfer times out if the old leader steps down and no new one is elected', async () => {
  for (const isLeader of [true, false]) {
    const { timers, transfers } = setUp(isLeader);
    const successor = transfers.request(null);
    if (isLeader) transfers.completed(1);
    else transfers.handleResponse({ type: 'transferResponse', request: 1, failure: null });
    transfers.leadershipChanged(leadership(null));
    await new Promise((resolve) => setImmediate(resolve));
    assert.equal(timers.size, 1, 'a timeout is running');
    for (const fire of timers) fire();
    await assert.rejects(successor, { reason: 'transfer-timeout' });
  }
});
