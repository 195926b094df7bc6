import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits } from '@conclave/protocol';
import { startMembers } from '../../testing/cluster.ts';
import { bytes, put, RawClient } from '../../testing/raw-client.ts';
import { stubContext } from '../../testing/stubs.ts';
import { until } from '../../testing/until.ts';
import type { Member } from '../member.ts';
import { ClusterClock } from './cluster-clock.ts';
import { Compactor } from './compactor.ts';

test('history is compacted on the disks of all members, even if a slow watcher still needs it', async (context) => {
  const cluster = await startMembers();
  context.after(() => cluster.stop());
  await until(() => cluster.leader !== null);
  const client = new RawClient(cluster.member(1) as Member);
  await client.wait('welcome');
  const same = { bytes: null, extendedPrefixes: null, extendedAgeMs: null, extendedChanges: null };
  await client.call({ type: 'retentionSet', ageMs: 0, revisions: 32, ...same });
  client.send({
    type: 'watchCreate',
    isPacked: null,
    watch: 1,
    selectors: [{ key: bytes('k'), end: null }],
    from: { at: 'now' },
    keysOnly: false,
    previous: false,
    events: 'all',
    progressMs: null,
    onCompaction: 'error',
    // The watch receives one event and then stalls.
    creditBytes: 1,
  });
  await client.wait('watchCreated');
  const value = 'x'.repeat(1_000);
  for (let n = 0; n < 200; n++) await client.call(put('k', value));
  // Wait for the compaction first. The disks also have few records before the first checkpoint.
  await until(async () => {
    const result = await client.call({ type: 'history', key: bytes('k'), before: null, limit: 1 });
    return result.type === 'history' && result.oldest > 2;
  });
  // History may exceed its limit by a sixteenth before the next compaction is due.
  await until(() => cluster.ids.every((id) => cluster.countStoredVersions(id) <= 35));
  client.send({ type: 'watchCredit', watch: 1, bytes: limits.maxKeyBytes });
  const ended = await client.wait('watchEnded');
  assert.equal(ended.error?.code, 'COMPACTED');
});

const ampleMemory = { upkeep: () => null };

test('a leader proposes a due compaction even if its term is shorter than the check interval', () => {
  const context = stubContext({ machine: { isRetentionDue: () => true } });
  const proposed: unknown[] = [];
  const compactor = new Compactor(context, new ClusterClock(context.clock, 0), ampleMemory, {
    proposeInternal: (build) => proposed.push(build()),
  });
  compactor.start();
  compactor.stop();
  assert.deepEqual(proposed, [{ type: 'retentionApply' }]);
});

test('under constant load, the leader proposes a compaction at every check', () => {
  const due: (() => void)[] = [];
  const after = (_: number, run: () => void) => {
    due.push(run);
    return () => {};
  };
  const stub = stubContext({ machine: { isRetentionDue: () => true } });
  const context = { ...stub, timers: { ...stub.timers, after } };
  let proposals = 0;
  new Compactor(context, new ClusterClock(context.clock, 0), ampleMemory, {
    proposeInternal: () => proposals++,
  }).start();
  due.shift()?.();
  assert.equal(proposals, 2);
});
