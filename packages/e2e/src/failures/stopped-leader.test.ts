import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect, type Lock } from '@conclave/client';
import { assertHistory } from '@conclave/harness/history/checkers';
import { HistoryRecorder } from '@conclave/harness/history/recorder';
import { outlastTtl } from '@conclave/harness/processes/outlast-ttl';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { isNotApplied } from '@conclave/harness/workers/key-store';

const timeout = 180_000;
/** Well above the duration of an election, so the session survives a leader change. */
const ttlMs = 6_000;
const reads = 64;

test('a deposed leader that resumes serves no stale read and expires no live lease, even if reelected (etcd#15247)', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  const old = await cluster.leader();
  const [follower = 0] = await cluster.followers();
  const recorder = new HistoryRecorder();
  // An idle client does not fail over, so its later reads queue up in the paused leader's socket.
  await using reader = await connect({
    endpoints: [cluster.endpoint(old)],
    preferLeader: false,
    identity: 'idempotency-key',
  });
  await using writer = await connect({ endpoints: [cluster.endpoint(follower)], preferLeader: false });
  await using keeper = await connect({ endpoints: [cluster.endpoint(follower)], preferLeader: false });
  await using session = await keeper.session({ ttlMs });
  await using lock = await keeper.lock('kept', { session });
  await keeper.put('ephemeral', 'alive', { session });
  const recorded = recorder.client('writer');
  const write = async (value: string): Promise<void> => {
    const put = async (): Promise<{ rev: number }> => ({ rev: (await writer.put('k', value)).revision });
    await recorded.record('put', 'k', { value }, put, isNotApplied);
  };
  const read = async (index: number): Promise<void> => {
    const get = async (): Promise<{ value: string | null; rev: number }> => {
      const { entries, revision } = await reader.list({ key: 'k' });
      const [entry = null] = entries;
      return { value: entry?.text() ?? null, rev: revision };
    };
    await recorder.client(`reader ${index}`).record('get', 'k', {}, get, isNotApplied);
  };
  await write('before');
  await read(0);
  // After one TTL, the session depends on renewals that only this leader has seen.
  await outlastTtl(writer, ttlMs);

  {
    using _paused = cluster.pause(old);
    await cluster.leader(old);
    await write('after');
    // The paused leader misses the renewals, so its own deadline for the session passes.
    await outlastTtl(writer, ttlMs);
    assert.equal(reader.state, 'ready', 'the reader lost its connection, so the old leader would not be tested');
    // A stale response would come at once. The reader may fail over later, if the old leader is slow to find its peers.
    const results = Array.from({ length: reads }, async (_, index) => read(index + 1));
    cluster.member(old).resume();
    await Promise.all(results);
  }
  await cluster.ready(old);
  await write('while another leads');
  // The old leader must not reuse the deadlines of its earlier term when it is reelected.
  await outlastTtl(writer, ttlMs);
  await forceReelection(cluster, old, lock);
  await write('at the end');
  await read(reads + 1);
  recorder.close();
  assertHistory(recorder.records);

  assert.equal(session.signal.aborted, false, String(session.signal.reason));
  assert.equal((await reader.get('ephemeral'))?.text(), 'alive');
  const guarded = await keeper.txn({ if: [lock.guard()], then: [{ put: 'guarded', value: 'yes' }] });
  assert.equal(guarded.ok, true);
});

/**
 * Pauses each leader in turn until member `id` wins an election. Back-to-back elections would starve the keepalives, so
 * this waits for the lock to be confirmed in between. Waiting for the session would not be enough, because a reconnect
 * renews the session before it confirms the lock.
 */
async function forceReelection(cluster: ProcessCluster, id: number, lock: Lock): Promise<void> {
  for (let leader = await cluster.leader(); leader !== id; leader = await cluster.leader()) {
    {
      using _paused = cluster.pause(leader);
      await cluster.leader(leader);
    }
    let left = lock.remainingMs();
    const isConfirmed = (): boolean => {
      const before = left;
      left = lock.remainingMs();
      return left > before;
    };
    await waitFor(isConfirmed, waitTimeoutMs, () => `the lock was not confirmed and has ${left} ms left`);
  }
}
