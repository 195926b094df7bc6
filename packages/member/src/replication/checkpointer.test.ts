import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Configuration, Index } from '@conclave/core';
import { MachineMember } from '@conclave/state-machine/testing/member.ts';
import { compact, put } from '@conclave/state-machine/testing/operations.ts';
import { startMembers } from '../../testing/cluster.ts';
import { get, put as putText, RawClient } from '../../testing/raw-client.ts';
import { idleDriver, stub, stubContext } from '../../testing/stubs.ts';
import { until } from '../../testing/until.ts';
import { Checkpointer } from './checkpointer.ts';
import type { DiskMonitor } from './disk-monitor.ts';

test('no sweep reads the state store while a snapshot replaces it', async ({ mock }) => {
  const member = new MachineMember();
  member.do(compact(member.do(put('key', 'value')).revision));
  const sweep = mock.method(member.machine, 'sweep');
  const turns: (() => void)[] = [];
  const position = { index: 0 as Index };
  const context = stubContext({
    machine: member.machine,
    raft: { configurationAt: () => stub<Configuration>({}) },
    store: { state: { checkpointed: { position }, checkpoint: async () => void position.index++ } },
    timers: { after: () => () => {}, soon: (run) => turns.push(run) },
  });
  const checkpointer = new Checkpointer(context, idleDriver, stub<DiskMonitor>({}));

  await checkpointer.flushUpTo(1 as Index);
  await checkpointer.suspend();
  turns.shift()!();
  assert.equal(sweep.mock.callCount(), 0);

  checkpointer.resume();
  await checkpointer.flushUpTo(2 as Index);
  turns.shift()!();
  assert.equal(sweep.mock.callCount(), 1);
});

for (const role of ['leader', 'follower'] as const) {
  test(`a ${role} applies little while its checkpoint is behind, and catches up afterward`, async (context) => {
    const cluster = await startMembers(3, undefined, { tuning: { checkpointBytes: 1_000, maxDirtyBytes: 5_000 } });
    context.after(() => cluster.stop());
    await until(() => cluster.leader !== null);
    const client = new RawClient(cluster.member(cluster.leader!)!);
    await client.wait('welcome');
    const id = cluster.ids.find((each) => (each === cluster.leader) === (role === 'leader'))!;
    const member = cluster.member(id)!;
    const before = member.applied;

    const resume = cluster.stallDisk(id, 'state');
    const flood = (async () => {
      for (let i = 0; i < 50; i++) await client.call(putText(`key${i}`, 'x'.repeat(1_000)));
    })();
    await cluster.sleep(2_000);
    assert.ok(member.applied - before < 10, `it has applied ${member.applied - before} entries`);
    // The writes wait outside the log, so the leader can still confirm reads and locks.
    const reader = new RawClient(cluster.member(cluster.leader!)!);
    await reader.wait('welcome');
    assert.equal((await reader.call(get('key0'))).type, 'range');

    resume();
    await flood;
    await until(() => member.applied - before >= 50);
  });
}
