import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Client, ConclaveError } from '@conclave/client';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { mountDisks } from '@conclave/harness/processes/small-disk';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';

const timeout = 120_000;
/** Below the watermark of 256 MiB, and far more than this test writes. */
const remainingBytes = 100 * 1024 * 1024;
const members = 3;

test('members that are low on disk space accept deletes but no puts until space is freed', {
  timeout,
  skip: requires('linux', 'root'),
}, async (context) => {
  using folder = temporaryDirectory();
  using disks = mountDisks(folder.path, members);
  if (disks.reason !== null) return context.skip(disks.reason);
  const { byMember } = disks;
  await using cluster = await ProcessCluster.start({ members, directoryOf: (id) => disks.directoryOf(id) });
  await using client = await cluster.connect();
  await client.put('k', 'before');

  // If only the leader is low on space, leadership moves to another member.
  const low = await cluster.leader();
  byMember.get(low)?.fillExcept(remainingBytes);
  const next = await cluster.leader(low);
  await client.put('k', 'while one disk is low');

  for (const [id, disk] of byMember) if (id !== low) disk.fillExcept(remainingBytes);
  const rejection = await waitForNoSpace(client);
  assert.match(rejection.message, /disk space is low/);
  for (const id of cluster.ids) {
    const flags = ['--endpoints', cluster.endpoint(id), '--timeout', '1s'];
    const put = await runConclave(['put', 'k', 'v', ...flags]);
    assert.equal(put.code, 5, put.stderr);
    assert.match(put.stderr, /disk space is low/);
    assert.equal((await runConclave(['get', 'k', ...flags])).code, 0);
  }
  const { stdout } = await runConclave(['status', '--endpoints', cluster.endpoint(next)]);
  for (const id of cluster.ids) assert.match(stdout, new RegExp(`member ${id}: disk low`));
  assert.equal((await client.delete('k')).ok, true);
  assert.ok(cluster.member(next).output().includes('the disk is low: free up space'), cluster.output());

  const waiting = client.put('k', 'after');
  for (const disk of byMember.values()) disk.free();
  await waiting;
  assert.equal((await client.get('k'))?.text(), 'after');
  for (const { child, id } of cluster.processes) assert.equal(child.end, undefined, `member ${id}\n${child.output()}`);
});

async function waitForNoSpace(client: Client): Promise<ConclaveError> {
  return waitFor(
    async () => {
      try {
        await client.put('k', 'v', { timeoutMs: 400 });
        return null;
      } catch (error) {
        // During a leader change an attempt may get no response. Then the outcome is unknown or the deadline passes.
        if (ConclaveError.is(error, 'NO_SPACE')) return error.outcome === 'not-applied' ? error : null;
        assert.ok(ConclaveError.is(error, 'DEADLINE_EXCEEDED'), String(error));
        return null;
      }
    },
    waitTimeoutMs,
    () => 'no write failed with NO_SPACE and the outcome not-applied',
  );
}
